using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using Synod.Proofs;

namespace Synod.Client;

/// <summary>An account with its settings, its totals in minor units, and the block as of which they were read.</summary>
/// <param name="Id">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="NormalSide">The side on which its balance grows.</param>
/// <param name="Overdraft">How far its balance may go below zero.</param>
/// <param name="Metadata">The client's metadata; null if erased.</param>
/// <param name="MetadataSalt">The salt of the metadata's hash in the chain, 32 bytes; null if there is none.</param>
/// <param name="OpenedAt">When it was opened, in block time.</param>
/// <param name="DebitsPosted">All debits ever posted.</param>
/// <param name="CreditsPosted">All credits ever posted.</param>
/// <param name="DebitsPending">Debits that pending transactions hold.</param>
/// <param name="CreditsPending">Credits that pending transactions hold.</param>
/// <param name="Balance">The posted balance on the normal side; negative if the account owes.</param>
/// <param name="Held">The amounts held for transactions that other shards decide. No total includes them.</param>
/// <param name="Seen">The block as of which the totals were read.</param>
public sealed record AccountDetails(
    AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, Metadata? Metadata, byte[]? MetadataSalt,
    Timestamp OpenedAt, Amount DebitsPosted, Amount CreditsPosted, Amount DebitsPending, Amount CreditsPending,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Balance, HeldAmounts Held, SeenBlock Seen)
{
    /// <summary>
    /// The balance, less the amounts that pending and cross-shard transactions may still take. The overdraft is not included.
    /// </summary>
    [JsonConverter(typeof(SignedAmountConverter))]
    public BigInteger Available => Balance - Held.Against(NormalSide, DebitsPending, CreditsPending);

    /// <summary>Whether it is open, frozen or closed.</summary>
    public AccountStatus Status { get; init; }

    /// <summary>The number of changes since it was opened.</summary>
    public int Revision { get; init; }

    /// <summary>Its credits that expire, in the order in which debits draw from them; null for none, and in a read of the past.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<GrantDetails>? Grants { get; init; }

    /// <summary>The available amount without the amounts left of its grants; negative if the account owes. Null without grants.</summary>
    [JsonConverter(typeof(SignedAmountConverter)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BigInteger? Permanent => Grants?.Aggregate(Available, (rest, grant) => rest - grant.Left.Value);

    /// <summary>Its debit limits with their use, the shortest period first; null for none, and in a read of the past.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DebitLimitUsage>? DebitLimits { get; init; }
}

/// <summary>The amounts of an account that are held for transactions of other shards (docs/internals/cross-shard.md).</summary>
/// <param name="Debits">The maximum that those transactions can debit.</param>
/// <param name="Credits">The maximum that those transactions can credit.</param>
public sealed record HeldAmounts(Amount Debits, Amount Credits)
{
    /// <summary>The held and reserved amounts that would lower a balance on this side.</summary>
    internal BigInteger Against(NormalSide side, Amount debitsPending, Amount creditsPending) => side == NormalSide.Credit
        ? (BigInteger)debitsPending.Value + Debits.Value
        : (BigInteger)creditsPending.Value + Credits.Value;
}

/// <summary>Several accounts, all read as of one moment.</summary>
/// <param name="Accounts">The accounts, in the order in which they were named.</param>
public sealed record AccountList(IReadOnlyList<AccountDetails> Accounts)
{
    /// <summary>The totals include only postings effective before this date; null for current totals.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? EffectiveBefore { get; init; }

    /// <summary>
    /// Identifies the blocks that were read; null for current totals. Pass it with the same date to get the same result, regardless of
    /// later postings.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Known { get; init; }
}

/// <summary>An account in a list, with its totals in minor units.</summary>
/// <param name="Id">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="NormalSide">The side on which its balance grows.</param>
/// <param name="Overdraft">How far its balance may go below zero.</param>
/// <param name="DebitsPosted">All debits ever posted.</param>
/// <param name="CreditsPosted">All credits ever posted.</param>
/// <param name="DebitsPending">Debits that pending transactions hold.</param>
/// <param name="CreditsPending">Credits that pending transactions hold.</param>
/// <param name="Balance">The posted balance on the normal side; negative if the account owes.</param>
/// <param name="Held">The amounts held for transactions that other shards decide. No total includes them.</param>
public sealed record AccountSummary(
    AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, Amount DebitsPosted, Amount CreditsPosted,
    Amount DebitsPending, Amount CreditsPending, [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Balance,
    HeldAmounts Held)
{
    /// <summary>Whether it is open, frozen or closed.</summary>
    public AccountStatus Status { get; init; }

    /// <summary>
    /// The balance, less the amounts that pending and cross-shard transactions may still take. The overdraft is not included.
    /// </summary>
    [JsonConverter(typeof(SignedAmountConverter))]
    public BigInteger Available => Balance - Held.Against(NormalSide, DebitsPending, CreditsPending);

    /// <summary>Its newest metadata, in a search by text or metadata; null in other lists, and if it was erased.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Metadata? Metadata { get; init; }

    /// <summary>Its debit limits with their use; null unless the list is filtered by the used percentage of limits.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DebitLimitUsage>? DebitLimits { get; init; }
}

/// <summary>A filter for accounts. An account must match all conditions that are set.</summary>
public sealed record AccountQuery
{
    /// <summary>A text that the id or a value of the newest metadata contains, ignoring case and accents; null for any.</summary>
    public string? Text { get; init; }

    /// <summary>Pairs that the newest metadata must contain.</summary>
    public Metadata Metadata { get; init; } = Metadata.None;

    /// <summary>The exact beginning of the id; empty for any.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// A text that the id contains, in upper or lower case; null for any. Unlike <see cref="Text"/>, it reads no metadata.
    /// </summary>
    public string? Search { get; init; }

    /// <summary>The account's asset; null for any.</summary>
    public Asset? Asset { get; init; }

    /// <summary>A pattern that the id fits, written as in a chart, such as <c>*:promo</c>; null for any.</summary>
    public string? Match { get; init; }

    /// <summary>
    /// Only accounts that have used at least this percentage, 0 to 100, of one of their debit limits; null for any account. 0 selects all
    /// accounts that have a limit.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? LimitUsedPercent { get; init; }
}

/// <summary>Selects and groups the accounts of sums. An account must match all conditions that are set.</summary>
public sealed record BalanceQuery
{
    /// <summary>The exact beginning of the id; empty for any.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>A pattern that the id fits, written as in a chart, such as <c>*:promo</c>; null for any.</summary>
    public string? Match { get; init; }

    /// <summary>How many leading parts of the ids form a group; 0 for one group, or <see cref="SynodClient.EachAccount"/>.</summary>
    public int Group { get; init; }

    /// <summary>
    /// Up to 100 prefixes of ids that each make one group. An account belongs to the longest matching prefix, or else is grouped by its
    /// parts.
    /// </summary>
    public IReadOnlyList<string> Under { get; init; } = [];
}

/// <summary>A page of accounts.</summary>
/// <param name="Accounts">The accounts, in the order of their ids.</param>
/// <param name="Next">The cursor of the next page; null at the end.</param>
internal sealed record AccountPage(IReadOnlyList<AccountSummary> Accounts, string? Next) : IPage<AccountSummary>
{
    IReadOnlyList<AccountSummary> IPage<AccountSummary>.Items => Accounts;
}

/// <summary>The posted sums of accounts of one asset, in minor units.</summary>
/// <param name="Group">The common prefix of their ids; empty if they are not grouped.</param>
/// <param name="Asset">The asset.</param>
/// <param name="Accounts">How many accounts there are.</param>
/// <param name="Debits">All debits ever posted.</param>
/// <param name="Credits">All credits ever posted.</param>
/// <param name="Balance">Credits less debits, whatever the normal sides. Over all accounts of a ledger, it is zero.</param>
public sealed record GroupBalance(
    string Group, Asset Asset, long Accounts,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Debits,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Credits,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Balance);

/// <summary>The sums of accounts, by the leading parts of their ids and by asset.</summary>
internal sealed record BalanceList(IReadOnlyList<GroupBalance> Balances) : IPage<GroupBalance>
{
    IReadOnlyList<GroupBalance> IPage<GroupBalance>.Items => Balances;

    string? IPage<GroupBalance>.Next => null;
}

/// <summary>One line of an account's statement. The four amounts are the entry's changes of the four totals.</summary>
/// <param name="Index">The entry's position in the shard's tree, from 0.</param>
/// <param name="Height">Its block.</param>
/// <param name="Timestamp">Its block's timestamp.</param>
/// <param name="Kind">The entry's effect.</param>
/// <param name="Transaction">The transaction that the entry belongs to.</param>
/// <param name="Reference">The transaction's reference. A capture has that of the first transaction.</param>
/// <param name="DebitPosted">Change of the posted debits, minor units, signed.</param>
/// <param name="CreditPosted">Change of the posted credits.</param>
/// <param name="DebitPending">Change of the reserved debits.</param>
/// <param name="CreditPending">Change of the reserved credits.</param>
/// <param name="Balance">The posted balance after the entry.</param>
public sealed record StatementItem(
    ulong Index, ulong Height, Timestamp Timestamp, StatementKind Kind, TransactionId Transaction, string Reference,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger DebitPosted,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger CreditPosted,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger DebitPending,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger CreditPending,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Balance)
{
    /// <summary>The accounts that the transaction moves money to or from.</summary>
    public IReadOnlyList<AccountId> OtherSide { get; init; } = [];

    /// <summary>The effective date of the posting; null if the entry posted nothing.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>If the entry voids a pending transaction because another replaces it, that successor; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TransactionId? ReplacedBy { get; init; }

    /// <summary>
    /// For a replaced pending transaction, its accounts that the successor does not name; otherwise null. For these accounts the
    /// replacement is a cancellation. A caller sees only those that it may read.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AccountId>? DroppedAccounts { get; init; }
}

/// <summary>The order of a statement's lines.</summary>
public enum StatementOrder
{
    /// <summary>The newest line first.</summary>
    NewestFirst,

    /// <summary>The oldest line first.</summary>
    OldestFirst,

    /// <summary>
    /// Only postings, by <see cref="StatementItem.EffectiveAt"/>, the newest date first, with the balances in that order.
    /// </summary>
    NewestDateFirst,
}

/// <summary>The effect of an entry on an account.</summary>
[JsonConverter(typeof(WordConverter<StatementKind>))]
public enum StatementKind
{
    /// <summary>A transaction was posted at once.</summary>
    [JsonStringEnumMemberName("posted")]
    Posted,

    /// <summary>A pending transaction reserved its amounts.</summary>
    [JsonStringEnumMemberName("reserved")]
    Reserved,

    /// <summary>A pending transaction was posted.</summary>
    [JsonStringEnumMemberName("pending-posted")]
    PendingPosted,

    /// <summary>A pending transaction was voided.</summary>
    [JsonStringEnumMemberName("pending-voided")]
    PendingVoided,

    /// <summary>A pending transaction expired.</summary>
    [JsonStringEnumMemberName("pending-expired")]
    PendingExpired,

    /// <summary>A transaction that another shard decided was posted.</summary>
    [JsonStringEnumMemberName("committed")]
    Committed,
}

/// <summary>A page of a statement.</summary>
/// <param name="Account">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="Entries">The lines.</param>
/// <param name="Next">The cursor of the next page; null at the end.</param>
/// <param name="Seen">The block that the read saw.</param>
public sealed record StatementSlice(
    AccountId Account, Asset Asset, IReadOnlyList<StatementItem> Entries, string? Next, SeenBlock Seen) : IPage<StatementItem>
{
    /// <summary>The posted balance before the period, on the normal side; null unless the statement is of a period.</summary>
    [JsonConverter(typeof(SignedAmountConverter)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BigInteger? Opening { get; init; }

    /// <summary>The debits of the period, on all pages; null without a period.</summary>
    [JsonConverter(typeof(SignedAmountConverter)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BigInteger? Debits { get; init; }

    /// <summary>The credits of the period, on all pages; null without a period.</summary>
    [JsonConverter(typeof(SignedAmountConverter)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BigInteger? Credits { get; init; }

    /// <summary>The posted balance at the end of the period; null without a period.</summary>
    [JsonConverter(typeof(SignedAmountConverter)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BigInteger? Closing { get; init; }

    IReadOnlyList<StatementItem> IPage<StatementItem>.Items => Entries;
}

/// <summary>An entry that states the balance of an account. A balance proof with history can begin with it.</summary>
/// <param name="Index">The entry's position in the shard's tree.</param>
/// <param name="Height">The height of its block.</param>
/// <param name="Timestamp">The time of its block.</param>
/// <param name="Balance">The posted balance, on the account's normal side.</param>
public sealed record StatedBalanceDetails(
    ulong Index, ulong Height, Timestamp Timestamp, [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Balance);

/// <summary>A page of the balances of an account that were stated for proofs.</summary>
/// <param name="Account">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="Balances">The balances, newest first.</param>
/// <param name="Next">The cursor of the next page; null at the end.</param>
internal sealed record StatedBalancePage(AccountId Account, Asset Asset, IReadOnlyList<StatedBalanceDetails> Balances, string? Next)
    : IPage<StatedBalanceDetails>
{
    IReadOnlyList<StatedBalanceDetails> IPage<StatedBalanceDetails>.Items => Balances;
}

/// <summary>
/// The moment or block as of which an account is read. The result never changes, so a block or time that the ledger has not reached is
/// refused with <see cref="ProblemCodes.MalformedRequest"/>.
/// </summary>
public sealed record ReadPoint
{
    private ReadPoint(ulong? height, Timestamp? time)
    {
        Height = height;
        Time = time;
    }

    internal ulong? Height { get; }

    internal Timestamp? Time { get; }

    internal string Text => Height?.ToString(CultureInfo.InvariantCulture) ?? Time.ToString()!;

    /// <summary>The point just after the block at this height of the account's shard.</summary>
    public static ReadPoint AtHeight(ulong height) => new(height, null);

    /// <summary>The point just after the last block up to this time.</summary>
    public static ReadPoint AtTime(Timestamp time) => new(null, time);

    /// <summary>Parses the text that <see cref="ToString"/> returns, and returns false for any other.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out ReadPoint? point)
    {
        point = ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var height) ? AtHeight(height)
            : Timestamp.TryParse(text, out var time) ? AtTime(time) : null;
        return point is not null;
    }

    /// <summary>The height or the time, as the API takes it.</summary>
    public override string ToString() => Text;

    // Newtonsoft.Json would otherwise keep a property's initial value, since it has nothing to set.
    [OnDeserializing]
    private void RefuseFilling(StreamingContext context) =>
        throw new SerializationException($"To read a stored {GetType().Name}, call AddSynodSerialization() on the silo's services.");
}
