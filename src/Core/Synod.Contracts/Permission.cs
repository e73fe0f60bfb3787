using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Synod.Runtime;

/// <summary>The rights that a caller may have on a ledger.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Right
{
    /// <summary>Read everything.</summary>
    Read,

    /// <summary>Open and change accounts, move money, and read.</summary>
    Write,

    /// <summary>Everything.</summary>
    Administer,

    /// <summary>Submit transactions that exceed an account's overdraft limit.</summary>
    PastOverdraft,

    /// <summary>Submit transactions that debit some accounts.</summary>
    Debit,

    /// <summary>Submit transactions that credit some accounts.</summary>
    Credit,

    /// <summary>Call the application's grains. With a ledger, only those whose key is its name, or begins with it and a slash.</summary>
    Call,

    /// <summary>Read everything, and register a read replica.</summary>
    Follow,

    /// <summary>Read everything, and open and change accounts in ways that create no money.</summary>
    Manage,
}

/// <summary>
/// A right in one ledger or in all, for all accounts or for some (docs/operate/access.md, "API keys and permissions"). Its text is
/// <c>LEDGER/RIGHT:ACCOUNTS</c>, in which <c>LEDGER/</c> and <c>:ACCOUNTS</c> may be left out.
/// </summary>
/// <param name="Right">The right.</param>
/// <param name="Ledger">The ledger; null for all.</param>
/// <param name="Accounts">An account's id, or a prefix of ids followed by an asterisk; null for all.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Permission(Right Right, LedgerName? Ledger, string? Accounts)
{
    private static readonly Dictionary<string, Right> Rights = new()
    {
        ["read"] = Right.Read,
        ["write"] = Right.Write,
        ["administer"] = Right.Administer,
        ["past-overdraft"] = Right.PastOverdraft,
        ["debit"] = Right.Debit,
        ["credit"] = Right.Credit,
        ["call"] = Right.Call,
        ["follow"] = Right.Follow,
        ["manage"] = Right.Manage,
    };

    /// <summary>True if <see cref="Right.Manage"/> allows a command, whatever the state of its account.</summary>
    /// <remarks>A debit-normal account can be debited without limit, so it is a source of money like one with an overdraft.</remarks>
    public static bool IsManagement(Command command) => command switch
    {
        OpenAccount open => open.Overdraft == Overdraft.None && open.NormalSide == NormalSide.Credit,
        ChangeAccount change => (change.Overdraft ?? Overdraft.None) == Overdraft.None,
        _ => false,
    };

    /// <summary>Reads a permission.</summary>
    /// <param name="problem">Why the text is not a permission, in a sentence.</param>
    public static bool TryParse(
        string text, [NotNullWhen(true)] out Permission? permission, [NotNullWhen(false)] out string? problem)
    {
        ArgumentNullException.ThrowIfNull(text);
        permission = null;
        problem = null;
        var (what, accounts) = text.IndexOf(':', StringComparison.Ordinal) is >= 0 and var colon
            ? (text[..colon], text[(colon + 1)..])
            : (text, null);
        var slash = what.IndexOf('/', StringComparison.Ordinal);
        LedgerName ledger = default;
        if (!Rights.TryGetValue(what[(slash + 1)..], out var right))
        {
            problem = $"'{text}' is not a permission. " + AdviceOn(text, what[(slash + 1)..], slash + 1);
        }
        else if (slash >= 0 && !LedgerName.TryParse(what[..slash], out ledger))
        {
            problem = $"'{what[..slash]}' in '{text}' is not a valid ledger name.";
        }
        else if (accounts is not null && right is not (Right.Read or Right.Debit or Right.Credit))
        {
            problem = $"'{text}' is not a permission: only read, debit and credit can be limited to accounts.";
        }
        else if (accounts is not null && (accounts.Length == 0 || accounts[..^1].Contains('*', StringComparison.Ordinal)))
        {
            problem =
                $"'{text}' is not a permission: give an account id after the colon, or a prefix that ends in *, such as read:sellers:*.";
        }
        else
        {
            permission = new Permission(right, slash < 0 ? null : ledger, accounts);
        }

        return permission is not null;
    }

    /// <summary>
    /// True if this permission grants a right for all accounts of a ledger. If <paramref name="ledger"/> is null, it must grant the right
    /// in all ledgers.
    /// </summary>
    public bool Covers(Right right, LedgerName? ledger) => Accounts is null && Includes(right) && IsOf(ledger);

    /// <summary>True if it gives a right for an account.</summary>
    public bool Covers(Right right, LedgerName ledger, ReadOnlySpan<char> account) => Includes(right) && IsOf(ledger) && IsFor(account);

    /// <summary>True if it allows everything that another permission allows.</summary>
    public bool Includes(Permission other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return other.Accounts is null
            ? Covers(other.Right, other.Ledger)
            : Includes(other.Right) && IsOf(other.Ledger) && IsFor(other.Accounts);
    }

    /// <inheritdoc/>
    public override string ToString() =>
        (Ledger is { } ledger ? ledger + "/" : "") + WordOf(Right) + (Accounts is null ? "" : ":" + Accounts);

    private static string AdviceOn(string text, string word, int start) =>
        Rights.Keys.Where(known => known.StartsWith(word, StringComparison.OrdinalIgnoreCase)).ToList() is [var meant]
            ? $"Did you mean {text[..start]}{meant}{text[(start + word.Length)..]}?"
            : $"Use one of {string.Join(", ", Rights.Keys)}. To limit it to a ledger or to accounts, write shop/write or read:sellers:*.";

    private static string WordOf(Right right) => Rights.First(known => known.Value == right).Key;

    private bool IsOf(LedgerName? ledger) => Ledger is null || Ledger == ledger;

    private bool IsFor(ReadOnlySpan<char> account) => Accounts is null || (Accounts.EndsWith('*')
        ? account.StartsWith(Accounts.AsSpan()[..^1], StringComparison.Ordinal)
        : account.SequenceEqual(Accounts));

    private bool Includes(Right right) => Right == right || Right switch
    {
        Right.Administer => true,
        Right.Write => right is Right.Read or Right.Debit or Right.Credit or Right.Manage,
        Right.Follow or Right.Manage => right == Right.Read,
        _ => false,
    };
}
