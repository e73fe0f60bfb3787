using System.Numerics;
using System.Text.Json.Serialization;
using Synod.Proofs;

namespace Synod.Client;

/// <summary>A transaction with its current status.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Status">Its current status.</param>
/// <param name="Transfers">
/// The transfers as they were first posted or reserved. For a pending transaction that was posted, the resolution has the posted amounts.
/// </param>
/// <param name="Reference">The client's own reference; empty for none.</param>
/// <param name="Metadata">The client's metadata, in its newest version; null if erased.</param>
/// <param name="MetadataSalt">The salt of that version's hash in the chain, 32 bytes; null if there is none.</param>
/// <param name="Shard">The shard of the entry that gave the transaction its id.</param>
/// <param name="Height">That entry's block.</param>
/// <param name="Index">That entry's position in the shard's tree.</param>
/// <param name="Timestamp">The time of that block.</param>
/// <param name="ExpiresAt">For a pending transaction with a timeout, when it expires; otherwise null.</param>
/// <param name="Reverses">The transaction that this one undoes; null for none.</param>
/// <param name="ReversedBy">The reversal that undid the last remaining amount; null while some amount is not reversed.</param>
/// <param name="Resolution">How it ended; null if it is still pending, or never was.</param>
/// <param name="Seen">The block that the read saw.</param>
public sealed record TransactionDetails(
    TransactionId Id, TransactionStatus Status, IReadOnlyList<Transfer> Transfers, string Reference, Metadata? Metadata,
    byte[]? MetadataSalt, int Shard, ulong Height, ulong Index, Timestamp Timestamp, Timestamp? ExpiresAt,
    TransactionId? Reverses, TransactionId? ReversedBy, ResolutionDetails? Resolution, SeenBlock Seen)
{
    /// <summary>When it takes effect; null if nothing is posted.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>The number of changes of its metadata.</summary>
    public int Revision { get; init; }

    /// <summary>All transactions that undo this one or a part of it, posted or still pending, the oldest first.</summary>
    public IReadOnlyList<TransactionId> Reversals { get; init => field = value ?? []; } = [];

    /// <summary>True if it was posted regardless of the overdrafts of its accounts.</summary>
    public bool PastOverdraft { get; init; }

    /// <summary>For a capture, the pending transaction that it posts a part of; otherwise null.</summary>
    public TransactionId? PartOf { get; init; }

    /// <summary>The asset of each transfer; null for a caller who may not read the ledger.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Asset>? Assets { get; init; }

    /// <summary>For a capture or a refund, the reference of the first transaction; null for all other transactions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OriginalReference { get; init; }

    /// <summary>
    /// The balances of its accounts as of the response. Absent in lists. Accounts on other shards are left out.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AccountBalance>? Balances { get; init; }

    /// <summary>The total that it was submitted with, from which the ledger computed its amounts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Amount? Total { get; init; }

    /// <summary>The bounds that it was submitted with: ranges that some of its accounts had to be in afterwards.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Bound>? Bounds { get; init; }

    /// <summary>For a scheduled transaction, when the ledger posts it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? PostAt { get; init; }

    /// <summary>Its effects on grants; null for none, and for a caller who may not read the ledger.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<GrantChangeDetails>? GrantChanges { get; init; }

    /// <summary>While it is pending, the amount of each transfer that its captures have left. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Amount>? Remaining { get; init; }
}

/// <summary>A page of transactions.</summary>
/// <param name="Transactions">The transactions, newest first.</param>
/// <param name="Next">The cursor of the next page; null at the end.</param>
internal sealed record TransactionPage(IReadOnlyList<TransactionDetails> Transactions, string? Next) : IPage<TransactionDetails>
{
    IReadOnlyList<TransactionDetails> IPage<TransactionDetails>.Items => Transactions;
}

/// <summary>The balance of an account, in minor units.</summary>
/// <param name="Account">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="Balance">The posted balance; less than zero if the account owes.</param>
/// <param name="Available">The balance less reserved amounts. The overdraft is not included.</param>
public sealed record AccountBalance(
    AccountId Account, Asset Asset,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Balance,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Available);

/// <summary>How a pending transaction ended.</summary>
/// <param name="Kind">Posted, voided or expired.</param>
/// <param name="Transfers">The posted transfers; empty if nothing was posted.</param>
/// <param name="Height">The block that ended it.</param>
/// <param name="Index">The entry that ended it.</param>
/// <param name="Timestamp">The time of that block.</param>
public sealed record ResolutionDetails(
    TransactionStatus Kind, IReadOnlyList<Transfer>? Transfers, ulong Height, ulong Index, Timestamp Timestamp)
{
    /// <summary>The draws from grants that the posting used; null for none, and for a caller who may not read the ledger.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<GrantChangeDetails>? GrantChanges { get; init; }

    /// <summary>The transaction that replaced it; null unless it was voided by a replacement.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TransactionId? ReplacedBy { get; init; }

    /// <summary>
    /// For a replaced pending transaction, its accounts that the successor does not name; otherwise null. For these accounts the
    /// replacement is a cancellation. A caller sees only those that it may read.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AccountId>? DroppedAccounts { get; init; }
}

/// <summary>The status of a transaction.</summary>
[JsonConverter(typeof(WordConverter<TransactionStatus>))]
public enum TransactionStatus
{
    /// <summary>It has moved its amounts.</summary>
    [JsonStringEnumMemberName("posted")]
    Posted,

    /// <summary>It reserves its amounts until it is posted, voided or expires.</summary>
    [JsonStringEnumMemberName("pending")]
    Pending,

    /// <summary>It was pending, and a client has voided or replaced it.</summary>
    [JsonStringEnumMemberName("voided")]
    Voided,

    /// <summary>It was pending, and its timeout has passed.</summary>
    [JsonStringEnumMemberName("expired")]
    Expired,
}

/// <summary>The result of a write.</summary>
/// <typeparam name="T">The type of the written item.</typeparam>
/// <param name="IsNew">
/// True if this request had the effect (201), and false if it was recognized as a retry (200). Even your first call can count as a retry,
/// since the client and the service resend it after a lost response. So do not tie side effects to this value.
/// </param>
/// <param name="Value">The item in its current state.</param>
public sealed record Written<T>(bool IsNew, T Value);

/// <summary>The outcome of one item of a batch.</summary>
/// <param name="Id">The account or the transaction; null if the item was too malformed to have one.</param>
/// <param name="Status">201 for a new item, 200 for a retry, and otherwise the status of <paramref name="Problem"/>.</param>
/// <param name="Shard">The shard of its entry.</param>
/// <param name="Height">The block of its entry.</param>
/// <param name="Index">The position of its entry in the shard's tree.</param>
/// <param name="Problem">Why the item failed; null if it succeeded.</param>
public sealed record ItemResult(
    string? Id, int Status, int? Shard = null, ulong? Height = null, ulong? Index = null, Problem? Problem = null)
{
    /// <summary>True if the item is in the chain, by this request or an earlier one; in a preview, if it would be.</summary>
    [JsonIgnore]
    public bool IsDone => Status is 200 or 201;

    /// <summary>In a preview of a new item: the amounts that it would post or reserve. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Transfer>? Transfers { get; init; }

    /// <summary>In a preview of a new item: its accounts on its home shard, as they would be after it. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AccountBalance>? Balances { get; init; }

    /// <summary>In a preview of a new item: the effects that it would have on grants. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<GrantChangeDetails>? GrantChanges { get; init; }

    /// <summary>In a preview of a new item: the amounts that would lapse at once, before <see cref="Balances"/>. Null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LapseDetails>? Lapses { get; init; }
}

/// <summary>The results of a batch, as the API wraps them.</summary>
internal sealed record ItemResults(IReadOnlyList<ItemResult> Results);

/// <summary>A filter for transactions. A transaction must match all conditions that are set.</summary>
public sealed record TransactionQuery
{
    /// <summary>Only the transactions with these ids, 1 to 100; null for any. An unknown id finds nothing.</summary>
    public IReadOnlyList<TransactionId>? Ids { get; init; }

    /// <summary>
    /// A text that the id, the reference or a value of the newest metadata contains, ignoring case and accents; null for any.
    /// </summary>
    public string? Search { get; init; }

    /// <summary>The client's own reference; empty for any.</summary>
    public Reference Reference { get; init; }

    /// <summary>Only captures and refunds whose first transaction has this reference; empty for any transaction.</summary>
    public Reference OriginalReference { get; init; }

    /// <summary>Only the captures of this pending transaction; null for any transaction.</summary>
    public TransactionId? PartOf { get; init; }

    /// <summary>Pairs that the newest metadata must contain.</summary>
    public Metadata Metadata { get; init; } = Metadata.None;

    /// <summary>
    /// Who submitted it: the name of a key, the id of an application's user, the subject of a token, or an
    /// <see cref="AuthorDetails.Author"/>. It is null for any author.
    /// </summary>
    public string? Author { get; init; }

    /// <summary>Keys that the newest metadata must lack. Erased metadata lacks every key.</summary>
    public IReadOnlyList<string> Without { get; init; } = [];

    /// <summary>Its current status; null for any.</summary>
    public TransactionStatus? Status { get; init; }

    /// <summary>True for transactions that have <see cref="TransactionDetails.Reversals"/>, false for the others; null for any.</summary>
    public bool? Reversed { get; init; }

    /// <summary>
    /// An account that it debits or credits; null for any. A single transfer must match the account, the asset and the amounts.
    /// </summary>
    public AccountId? Account { get; init; }

    /// <summary>The transfer's asset; null for any.</summary>
    public Asset? Asset { get; init; }

    /// <summary>The minimum amount that the transfer has posted, or else reserved; null for any.</summary>
    public Amount? MinAmount { get; init; }

    /// <summary>The maximum amount that the transfer has posted, or else reserved; null for any.</summary>
    public Amount? MaxAmount { get; init; }

    /// <summary>
    /// The transaction's total in the <see cref="Asset"/>, which must be set; null for any. The total is the sum of its accounts' positive
    /// net debits.
    /// </summary>
    public Amount? Sum { get; init; }

    /// <summary>False to match a pending transaction that was posted by the amounts that it reserved. Null counts as true.</summary>
    public bool? PostedAmounts { get; init; }

    /// <summary>Only transactions effective on or after this date; null for all.</summary>
    public Timestamp? EffectiveFrom { get; init; }

    /// <summary>Only transactions effective before this date; null for all.</summary>
    public Timestamp? EffectiveBefore { get; init; }

    /// <summary>
    /// True to list posted transactions by effective date, newest first. A filter on dates always has this order.
    /// </summary>
    public bool IsByDate { get; init; }
}
