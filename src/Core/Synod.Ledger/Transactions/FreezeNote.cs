using System.ComponentModel;
using System.Security.Cryptography;

namespace Synod.Ledger;

/// <summary>
/// The <see cref="Setting"/> by which a shard knows that an account of another shard is frozen, so that it holds back the account's
/// scheduled payments (docs/internals/cross-shard.md, "Freezes").
/// </summary>
/// <remarks>A note is never removed, so that a delayed copy of its first change cannot apply again.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FreezeNote
{
    private const string Prefix = "freezes/";

    /// <summary>The name of an account's note. It has a hash, since an account's id may be as long as a setting's name.</summary>
    public static string NameOf(AccountId id) => Prefix + Convert.ToHexStringLower(SHA256.HashData(id.AsSpan()));

    /// <summary>The note's text: the account's id, and the side that may not grow, or <c>none</c>.</summary>
    public static string TextOf(Account account) => account switch
    {
        { Status: not AccountStatus.Frozen } => $"{account.Id} none",
        { NormalSide: NormalSide.Credit } => $"{account.Id} debit",
        _ => $"{account.Id} credit",
    };

    /// <summary>True if these notes say that a side of an account is frozen.</summary>
    internal static bool Freezes(IReadOnlyDictionary<string, Setting> notes, AccountSide side) =>
        notes.GetValueOrDefault(NameOf(side.Account))?.Value == $"{side.Account} {(side.IsDebit ? "debit" : "credit")}";

    /// <summary>True for the name of a note.</summary>
    internal static bool IsName(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The account that a setting is the note of; null for any other setting.</summary>
    internal static AccountId? AccountOf(Setting note) =>
        IsName(note.Name) && AccountId.TryParse(note.Value.Split(' ')[0], out var id) ? id : null;
}
