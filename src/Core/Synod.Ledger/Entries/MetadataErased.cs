using System.ComponentModel;
using System.Globalization;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>
/// The record of an erasure in a chain (docs/operate/erasure.md). Backups and mirrors that already have the blocks use it to repeat the
/// erasure. It is stored as the text of a setting, so that older programs can read the chain.
/// </summary>
/// <param name="Owner">The account or the transaction whose metadata was erased.</param>
/// <param name="Entries">The positions in the shard's tree of the entries that came with the metadata.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MetadataErased(MetadataOwner Owner, IReadOnlyList<ulong> Entries)
{
    /// <summary>The name of the setting.</summary>
    public const string SettingName = "erased-metadata";

    /// <summary>The most entries that one text has room for.</summary>
    public const int MaxEntries = 256;

    private const string Separator = ": ";

    /// <summary>The text of the setting: <c>account a: 17 40</c>.</summary>
    public string ToText() =>
        Owner + Separator + string.Join(' ', Entries.Select(entry => entry.ToString(CultureInfo.InvariantCulture)));

    /// <summary>The name of the setting for a consortium's member. Pass null for a ledger of one organisation.</summary>
    public static string SettingOf(string? member) => member is null ? SettingName : $"{member}:{SettingName}";

    /// <summary>The erasure that an entry records; null if it records none.</summary>
    public static MetadataErased? In(Entry entry)
    {
        if (entry is not SettingChanged { Name: var name, Value: var text } || text.Split(Separator) is not [var of, var positions]
            || !MetadataOwner.TryParse(of, out var owner) || (name != SettingName && name != SettingOf(MemberOf(owner))))
        {
            return null;
        }

        var words = positions.Split(' ');
        var entries = new ulong[words.Length];
        for (var i = 0; i < entries.Length; i++)
        {
            if (!ulong.TryParse(words[i], NumberStyles.None, CultureInfo.InvariantCulture, out entries[i]))
            {
                return null;
            }
        }

        return new MetadataErased(owner, entries);
    }

    /// <summary>
    /// The consortium member that holds the metadata and alone may erase it. Its name is the owner's id up to the first colon.
    /// </summary>
    public static string? MemberOf(MetadataOwner owner) =>
        (owner.Account?.Value ?? owner.Transaction!.Value.Value).Split(':') is [var member, _, ..] ? member : null;
}

/// <summary>The owner of metadata: an account or a transaction.</summary>
[DataContract]
public readonly record struct MetadataOwner
{
    private const string AccountWord = "account";
    private const string TransactionWord = "transaction";

    /// <summary>An account.</summary>
    public MetadataOwner(AccountId account) => Account = account;

    /// <summary>A transaction.</summary>
    public MetadataOwner(TransactionId transaction) => Transaction = transaction;

    /// <summary>The account; null for a transaction.</summary>
    [DataMember, JsonInclude]
    public AccountId? Account { get; private init; }

    /// <summary>The transaction; null for an account.</summary>
    [DataMember, JsonInclude]
    public TransactionId? Transaction { get; private init; }

    /// <summary>The owner of the metadata that an entry can have; null for other kinds of entries.</summary>
    public static MetadataOwner? Of(Entry entry) => entry switch
    {
        TransactionEntry transaction => new(transaction.Id),
        MetadataChanged changed => new(changed.Id),
        AccountOpened opened => new(opened.Id),
        AccountChanged changed => new(changed.Id),
        _ => null,
    };

    /// <summary>Reads what <see cref="ToString"/> writes.</summary>
    public static bool TryParse(string text, out MetadataOwner owner)
    {
        ArgumentNullException.ThrowIfNull(text);
        owner = text.Split(' ') switch
        {
            [AccountWord, var id] when AccountId.TryParse(id, out var account) => new MetadataOwner(account),
            [TransactionWord, var id] when TransactionId.TryParse(id, out var transaction) => new MetadataOwner(transaction),
            _ => default,
        };
        return owner != default;
    }

    /// <summary>The word <c>account</c> or <c>transaction</c>, and the id.</summary>
    public override string ToString() => Account is { } account ? $"{AccountWord} {account}" : $"{TransactionWord} {Transaction}";
}
