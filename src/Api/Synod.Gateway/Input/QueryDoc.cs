namespace Synod.Gateway;

/// <summary>A parameter of the query.</summary>
/// <param name="Description">Its effect.</param>
/// <param name="Default">The value without it; null for none.</param>
/// <param name="Choices">The allowed values, beside numbers if there is a <paramref name="Max"/>; null for any text.</param>
/// <param name="Max">For a whole number, its maximum (the minimum is <paramref name="Min"/>); otherwise null.</param>
/// <param name="MaxTimes">For a parameter that may be repeated, the most occurrences; otherwise null.</param>
/// <param name="Pattern">The pattern that a text must match; null for any.</param>
/// <param name="Min">The least number.</param>
/// <param name="Format">For a time, one of <see cref="Formats"/>; otherwise null.</param>
internal sealed record QueryDoc(
    string Name, string Description, string? Default = null, IReadOnlyList<string>? Choices = null, int? Max = null,
    int? MaxTimes = null, string? Pattern = null, int Min = 1, string? Format = null)
{
    private const string Key = "KEY";

    /// <summary>For a name with the wildcard KEY, the part before its dot; otherwise null.</summary>
    public string? MapName => Name.Split('.') is [var map, Key] ? map : null;

    /// <summary>True if a name in the query matches this parameter. The word KEY in a parameter's name is a wildcard.</summary>
    public bool Is(string name) => Name.EndsWith(Key, StringComparison.Ordinal)
        ? name.Length > Name.Length - Key.Length && name.StartsWith(Name[..^Key.Length], StringComparison.Ordinal)
        : name == Name;

    public static QueryDoc Accounts { get; } = new(
        "id", "An account to read. Repeat it for several. The other parameters are for lists.", MaxTimes: ReadAccounts.MaxIds,
        Pattern: Patterns.Id);

    public static QueryDoc Prefix { get; } = new(
        "prefix", "Only accounts whose ids begin with this; empty for all.", Pattern: Patterns.Prefix);

    public static QueryDoc Match { get; } = new(
        "match", "Only accounts whose ids fit this pattern, as in a chart. A * is one part between colons; as the last it is one or more.",
        Pattern: Patterns.Match);

    public static QueryDoc LimitUsedPercent { get; } = new(
        "limitUsedPercent", "Only accounts that have used at least this share of a debit limit, with their limits. 0: all that have one.",
        Max: 100, Min: 0);

    public static QueryDoc Search { get; } = new(
        "search", "Only accounts whose ids contain this, in upper or lower case.", Pattern: Patterns.Prefix);

    public static QueryDoc Text { get; } = new(
        "text", "Only accounts whose id or metadata values contain this, ignoring case and accents. Results have their metadata.");

    public static QueryDoc AccountPair { get; } = new(
        "metadata." + Key, "Only accounts whose metadata has this value under KEY.");

    public static QueryDoc Asset { get; } = new("asset", "Only accounts of this asset.", Pattern: Patterns.Asset);

    /// <summary>The filters of transactions.</summary>
    public static IReadOnlyList<QueryDoc> Transactions { get; } =
    [
        new("id", "Only the transaction with this id. Repeat it for several.", MaxTimes: TransactionFilter.MaxIds,
            Pattern: Patterns.Id),
        new("search", "Only transactions whose id, reference or metadata values contain this, ignoring case and accents."),
        new("reference", "Only transactions with this reference."),
        new("originalReference", "Only captures and refunds whose original transaction has this reference."),
        new("partOf", "Only the captures of this pending transaction.", Pattern: Patterns.Id),
        new("metadata." + Key, "Only transactions whose metadata has this value under KEY."),
        new("without", "Only transactions whose metadata lacks this key. Repeat it for several.", MaxTimes: Metadata.MaxPairs),
        new("account", "Only transactions that debit or credit this account.", Pattern: Patterns.Id),
        new("author", "Only transactions that were submitted by this author: the name of a key, the id of a user or the subject of a "
            + "token, or an author id."),
        new("status", "Only transactions with this status.", Choices: ["posted", "pending", "voided", "expired"]),
        new("reversed", "true: only transactions that have reversals. false: only the others.", Choices: ["true", "false"]),
        new("asset", "Only transactions that move this asset.", Pattern: Patterns.Asset),
        new("minAmount", "Only transactions with a transfer of at least this, in minor units.", Pattern: Patterns.Amount),
        new("maxAmount", "Only transactions with a transfer of at most this, in minor units.", Pattern: Patterns.Amount),
        new("sum", "With asset: only transactions whose accounts' positive net debits add up to this.", Pattern: Patterns.Amount),
        new("postedAmounts", "false: match a pending transaction that was posted by the amounts that it reserved. Default: true.",
            Choices: ["true", "false"]),
    ];

    public static QueryDoc Consistency { get; } = new(
        "consistency",
        "strong: linearizable, leadership is confirmed with a majority of acceptors after the request arrived. "
            + "local: the state in this process, which may be stale.",
        "strong", ["strong", "local"]);

    public static QueryDoc At { get; } = new(
        "at", "A block height of the account's shard, or an RFC 3339 time: the state after that block, or at that time. "
            + "The result is final, so a future block or time is refused.");

    public static QueryDoc EffectiveBefore { get; } = new(
        "effectiveBefore",
        "An RFC 3339 time, or a day, month, quarter or year of the ledger such as 2026-02, not in the future. The totals include "
        + "only postings effective before it, whenever they were recorded, and nothing pending.",
        Format: Formats.LedgerTime);

    public static QueryDoc DatesFrom { get; } = new(
        "effectiveFrom",
        "Only postings with this effective date or a later one: an RFC 3339 time, or a day, month, quarter or year such as 2026-02.",
        Format: Formats.LedgerTime);

    public static QueryDoc DatesBefore { get; } = new(
        "effectiveBefore", "Only postings with an earlier effective date than this.", Format: Formats.LedgerTime);

    public static QueryDoc ExpiresFrom { get; } = new(
        "expiresFrom", "Only grants with this expiry or a later one: an RFC 3339 time, or a day, month, quarter or year such as 2026-02.",
        Format: Formats.LedgerTime);

    public static QueryDoc ExpiresBefore { get; } = new(
        "expiresBefore", "Only grants with an earlier expiry than this.", Format: Formats.LedgerTime);

    public static QueryDoc Period { get; } = new(
        "period", "A day, month, quarter or year of the ledger, such as 2026-Q4, in place of effectiveFrom and effectiveBefore.");

    public static QueryDoc Known { get; } = new(
        "known", "With effectiveBefore: the value of known from an earlier response, to repeat it regardless of later postings.");

    public static QueryDoc AtTime { get; } = new(
        "at", "An RFC 3339 time: the state at that time.", Format: Formats.Time);

    public static QueryDoc Group { get; } = new(
        "group", "Group by this many leading parts of the ids, which colons separate; or by account, for a trial balance.",
        Choices: [WireNames.EachAccount], Max: SumAccounts.MaxParts);

    public static QueryDoc Under { get; } = new(
        "under", "One sum for the accounts with this prefix. The longest matching prefix wins. group applies to the other accounts.",
        MaxTimes: SumAccounts.MaxUnder, Pattern: Patterns.Id);

    public static QueryDoc JournalLimit { get; } = new("limit", "The page size.", "100", Max: ReadStatement.MaxLimit);

    public static QueryDoc Limit { get; } = new("limit", "The page size.", "100", Max: ReadStatement.MaxLimit);

    public static QueryDoc From { get; } = new(
        "from", "The index of the entry with which the last statement ended, or that of a balance that was proved. "
            + "Without it, the account's opening.");

    public static QueryDoc To { get; } = new("to", "The index of the stated balance to end with. Without it, the current balance.");

    public static QueryDoc Order { get; } = new(
        "order",
        "desc: newest first. asc: oldest first. effective: postings, by their effective date, newest first, with the balances in "
            + "that order.",
        ListOrders.NewestFirst, ListOrders.OfStatements);

    public static QueryDoc TransactionOrder { get; } = new(
        "order", "desc: as they were recorded, newest first. effective: posted transactions, by their effective date, newest first.",
        ListOrders.NewestFirst, ListOrders.OfTransactions);

    public static QueryDoc By { get; } = new("by", "The length of a step, in the ledger's time zone.", "day", ["day", "month"]);

    public static QueryDoc Cursor { get; } = new("cursor", "The value of next from the previous page.");

    public static QueryDoc AfterEvent { get; } = new(
        "after", "The cursor of the event to continue after; now for future events; start (default) for all. "
            + "The header Last-Event-ID overrides it when a stream reconnects.");

    public static QueryDoc Kind { get; } = new(
        "kind", "Only events of this kind. Repeat it for several. Default: all but metadata-changed and limit-warning.",
        Choices: [.. WireNames.EventNames.Select(known => known.Name)],
        MaxTimes: WireNames.EventNames.Count);

    public static QueryDoc Balances { get; } = new(
        "balances", "true: events have the balances of their shard's accounts, and other shards report theirs as synod.committed.",
        "false", ["true", "false"]);

    public static QueryDoc Crosses { get; } = new(
        "crosses",
        "Only events in which the balance of an account with the prefix crosses this threshold, in minor units. Implies balances.",
        Pattern: Patterns.Signed);

    public static QueryDoc Wait { get; } = new(
        "wait", "How many seconds to wait for the first event. A stream waits indefinitely.", "15", Max: 60, Min: 0);

    public static QueryDoc Deleted { get; } = new("deleted", "true: also the ledgers that were purged.", "false", ["true", "false"]);

    public static QueryDoc Force { get; } = new(
        "force", "true: also if scheduled transactions are open. They never post.", "false", ["true", "false"]);

    public static QueryDoc States { get; } = new(
        "state", "Only ledgers in this state, whatever deleted says. Repeat it for several states.",
        Choices: [.. ListLedgers.AllStates.Select(WireNames.Of)], MaxTimes: ListLedgers.AllStates.Length);

    public static QueryDoc LedgerLimit { get; } = new(
        "limit", "The page size. Without it, all ledgers are listed.", Max: ReadStatement.MaxLimit);

    public static QueryDoc Witnessed { get; } = new(
        "witnessed", "true: every part has the cosignatures of a quorum of witnesses. It waits for them, 15 seconds at most.", "false",
        ["true", "false"]);

    public static QueryDoc Of { get; } = new(
        "of", "The entry that gave the transaction its current status, the one that created it, or all versions of its metadata.",
        "latest", ["latest", "creation", "metadata"]);
}
