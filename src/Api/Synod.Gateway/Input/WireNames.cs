using System.Collections.ObjectModel;
using System.Globalization;

namespace Synod.Gateway;

/// <summary>The ledger's values as the API spells them.</summary>
internal static class WireNames
{
    /// <summary>In place of a number of parts: a sum for each account.</summary>
    public const string EachAccount = "account";

    /// <summary>The kinds of events. Events of transactions have the same names as on a statement.</summary>
    public static IReadOnlyList<(string Name, EventKinds Kind)> EventNames { get; } =
    [
        ("account-opened", EventKinds.AccountOpened),
        ("posted", EventKinds.Posted),
        ("reserved", EventKinds.Reserved),
        ("pending-posted", EventKinds.PendingPosted),
        ("pending-voided", EventKinds.PendingVoided),
        ("pending-expired", EventKinds.PendingExpired),
        ("metadata-changed", EventKinds.MetadataChanged),
        ("limit-warning", EventKinds.LimitWarning),
    ];

    public static string Of(LedgerState state) => state.ToString().ToLowerInvariant();

    public static string Of(NormalSide side) => side == NormalSide.Debit ? "debit" : "credit";

    public static string Of(AccountStatus status) => status switch
    {
        AccountStatus.Frozen => "frozen",
        AccountStatus.Closed => "closed",
        _ => "open",
    };

    public static string Of(TransactionStatus status) => status switch
    {
        TransactionStatus.Pending => "pending",
        TransactionStatus.Voided => "voided",
        TransactionStatus.Expired => "expired",
        _ => "posted",
    };

    /// <summary>The kind of event that a word is for; none for any other word.</summary>
    public static EventKinds EventKindOf(string? name) => EventNames.FirstOrDefault(known => known.Name == name).Kind;

    public static string Of(ulong number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>The pairs in their order; null for erased metadata.</summary>
    public static IReadOnlyDictionary<string, string>? Of(Metadata? metadata) =>
        metadata is null ? null
        : metadata.Pairs.Count == 0 ? ReadOnlyDictionary<string, string>.Empty
        : new OrderedDictionary<string, string>(metadata.Pairs);

    /// <summary>The kind of an entry on a statement, and its transaction.</summary>
    public static (string Kind, TransactionId Transaction) StatementKind(Entry entry) => entry switch
    {
        TransactionPosted posted => ("posted", posted.Id),
        TransactionReserved reserved => ("reserved", reserved.Id),
        PendingPosted posted => ("pending-posted", posted.Id),
        PendingVoided voided => ("pending-voided", voided.Id),
        PendingExpired expired => ("pending-expired", expired.Id),
        HoldCommitted committed => ("committed", committed.Id),
        _ => throw new InvalidOperationException($"An entry {entry.GetType().Name} changes no account."),
    };
}

/// <summary>Effective dates, as the API writes them.</summary>
internal static class EffectiveDates
{
    public const string Request =
        "The effective date: RFC 3339, or a day of the ledger such as 2026-01-31, not in the future. Default: now.";

    /// <summary>The date of a transaction; null if nothing is posted.</summary>
    public static Timestamp? Find(TransactionView view) => Find(view.Creation) ?? Find(view.Resolution);

    /// <summary>The date of an entry that posts something; null for any other.</summary>
    public static Timestamp? Find(Entry? entry) =>
        entry is TransactionPosted or PendingPosted or HoldCommitted ? entry.EffectiveAt : null;
}
