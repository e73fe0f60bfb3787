using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>A client's request to change a shard. Executed against the shard's state, it becomes an entry, a repeat or a refusal.</summary>
public abstract record Command;

/// <summary>Opens an account.</summary>
/// <param name="Id">
/// The account's name. A second command with it is a repeat if the settings are the same, and otherwise a conflict.
/// </param>
/// <param name="Asset">Its asset.</param>
/// <param name="NormalSide">The side on which its balance grows.</param>
/// <param name="Overdraft">How far it may go against that side.</param>
/// <param name="Metadata">The client's metadata for it.</param>
public sealed record OpenAccount(
    AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, Metadata Metadata) : Command
{
    /// <summary>Opens an account whose normal side is credit, without an overdraft. The rest can be set as properties.</summary>
    /// <param name="id">The account's name.</param>
    public OpenAccount(AccountId id, Asset asset)
        : this(id, asset, NormalSide.Credit, Overdraft.None, Metadata.None)
    {
    }

    /// <summary>
    /// The debit limits that it has from the start, at most one for each period. If its rule of the chart has limits, it gets those for the
    /// other periods too. An empty list is the same as null.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DebitLimit>? DebitLimits
    {
        get;
        init => field = value is null or [] ? null : new ValueList<DebitLimit>([.. value]);
    }
}

/// <summary>Changes an account. A given value replaces the old one as a whole; null leaves it.</summary>
/// <param name="Id">The account.</param>
/// <param name="Revision">
/// The revision that the client expects: the change is refused if the account has another. Null to change it unconditionally.
/// </param>
public sealed record ChangeAccount(AccountId Id, int? Revision = null) : Command
{
    /// <summary>How far its balance may go below zero from now on. It may be less than the account owes.</summary>
    public Overdraft? Overdraft { get; init; }

    /// <summary>Its status from now on.</summary>
    public AccountStatus? Status { get; init; }

    /// <summary>The client's metadata for it.</summary>
    public Metadata? Metadata { get; init; }

    /// <summary>
    /// Its debit limits from now on, at most one for each period; empty for none. A changed limit keeps what is used. Any other list is
    /// refused if it omits a present limit that <see cref="RemoveLimits"/> does not name.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DebitLimit>? DebitLimits { get; init; }

    /// <summary>The periods whose debit limits it loses, with their use. Without <see cref="DebitLimits"/>, the others stay.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LimitPeriod>? RemoveLimits { get; init; }

    /// <summary>An extra amount or a reset for the present period of one of its limits. It needs a <see cref="Revision"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PeriodChange? ThisPeriod { get; init; }
}

/// <summary>Posts a pending transaction, in full or in part. The rest is released.</summary>
/// <param name="Id">The pending transaction.</param>
/// <param name="Amounts">
/// One amount for each transfer, each at most the reserved amount and not all zero; null for the full amounts.
/// </param>
public sealed record PostPending(TransactionId Id, IReadOnlyList<Amount>? Amounts) : Command
{
    /// <summary>The effective date of the posting, not after its block's time; null for the block's time.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>
    /// Instead of amounts, if the pending transaction was made with a total: the sum to post, taken from its transfers in order.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Amount? Total { get; init; }

    /// <summary>
    /// The amounts that must remain of the pending transaction; null for any. A settlement sets this, so that it misses no capture;
    /// clients do not.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ValueList<Amount>? IfRemaining { get; init; }
}

/// <summary>
/// Posts a part of a pending transaction as a transaction of its own, which can be refunded by itself. The rest stays reserved.
/// </summary>
/// <param name="Id">The new transaction's name.</param>
/// <param name="Reservation">The pending transaction.</param>
/// <param name="Amounts">
/// One amount for each transfer, each at most its remaining amount and not all zero; null for all remaining amounts.
/// </param>
public sealed record CapturePending(TransactionId Id, TransactionId Reservation, IReadOnlyList<Amount>? Amounts) : Command
{
    /// <summary>The effective date of the new transaction, not after its block's time; null for the block's time.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <inheritdoc cref="PostPending.Total"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Amount? Total { get; init; }
}

/// <summary>Releases a pending transaction.</summary>
/// <param name="Id">The pending transaction.</param>
public sealed record VoidPending(TransactionId Id) : Command
{
    /// <inheritdoc cref="PostPending.IfRemaining"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ValueList<Amount>? IfRemaining { get; init; }
}

/// <summary>Undoes a posted transaction, or a part of it, by a new one with debits and credits exchanged. Nothing is ever edited.</summary>
/// <param name="Id">The new transaction's name.</param>
/// <param name="Reverses">The transaction to undo. It must be posted, and not yet fully reversed.</param>
/// <param name="Metadata">The client's metadata for it.</param>
/// <param name="Reference">The client's own reference.</param>
public sealed record ReverseTransaction(
    TransactionId Id, TransactionId Reverses, Metadata Metadata, Reference Reference) : Command
{
    /// <summary>Undoes a transaction, without a reference or metadata.</summary>
    /// <param name="id">The new transaction's name.</param>
    /// <param name="reverses">The transaction that it undoes.</param>
    public ReverseTransaction(TransactionId id, TransactionId reverses)
        : this(id, reverses, Metadata.None, default)
    {
    }

    /// <summary>The effective date of the new transaction, not after its block's time; null for the block's time.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>
    /// One amount for each transfer of the original, each at most its remaining amount and not all zero; null for all remaining amounts.
    /// </summary>
    public IReadOnlyList<Amount>? Amounts { get; init; }

    /// <summary>True to post regardless of overdrafts. An account that has spent the money then owes it.</summary>
    public bool PastOverdraft { get; init; }

    /// <inheritdoc cref="SubmitTransaction.PastFreeze"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PastFreeze { get; init; }

    /// <inheritdoc cref="SubmitTransaction.PastLimits"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PastLimits { get; init; }

    /// <summary>
    /// The terms on which the refund is only reserved, to be posted or voided later; null to post it at once. The original counts as
    /// refunded, except for the amounts that the pending transaction releases in the end.
    /// </summary>
    public PendingTerms? Pending { get; init; }

    /// <summary>
    /// True if the client asked for all that is left, and <see cref="Amounts"/> has the amounts that other shards hold for it. Ledgers set
    /// it; clients do not.
    /// </summary>
    public bool IsRest { get; init; }
}

/// <summary>Creates a ledger. Only the shard of the ledger <c>synod</c> executes it.</summary>
/// <param name="Name">The new ledger's name, not <c>synod</c>.</param>
/// <param name="Shards">How many shards it is split into, 1 to <see cref="ShardKey.MaxShards"/>. It cannot be changed.</param>
public sealed record CreateLedger(LedgerName Name, int Shards) : Command
{
    /// <summary>The time zone of its days and months, which cannot be changed: see <see cref="LedgerCalendar"/>.</summary>
    public string TimeZone { get; init; } = LedgerCalendar.Utc;

    /// <summary>1 if accounts whose ids have the same first part are on one shard; otherwise null. See <see cref="ShardLayout"/>.</summary>
    public int? Together { get; init; }

    /// <summary>The hash of its member list, if a consortium decides its blocks; otherwise null. Ledgers set it; clients do not.</summary>
    public Hash256? Members { get; init; }

    /// <summary>True if the ids of its events end with a mark of its creation. The service sets it; clients do not.</summary>
    public bool MarksEventIds { get; init; }
}

/// <summary>
/// Records an account's balance in its shard's chain. The ledger's service issues this when a proof is requested; clients do not.
/// </summary>
/// <param name="Id">The account.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StateBalance(AccountId Id) : Command;

/// <summary>Records an account's totals at a date whose books are closed. The ledger's service issues this; clients do not.</summary>
/// <param name="Id">The account.</param>
/// <param name="Before">The date.</param>
/// <param name="Debits">The posted debits that are effective before the date, from the shard's index.</param>
/// <param name="Credits">The same of credits.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StateClosedBalance(AccountId Id, Timestamp Before, Amount Debits, Amount Credits) : Command;

/// <summary>Gives a shard a chart of a higher revision than it has. The ledger's service issues this; clients do not.</summary>
/// <param name="Chart">The chart.</param>
public sealed record SetChart(Chart Chart) : Command
{
    /// <summary>The text of the chart's <see cref="ChartDeclaration"/> from now on; empty for none, and null to leave it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Declaration { get; init; }
}

/// <summary>
/// Changes a <see cref="Setting"/>, unless it has changed since the caller read it. Services around a ledger send this to its first shard;
/// clients do not.
/// </summary>
/// <param name="Name">The setting.</param>
/// <param name="Value">Its new text; empty to remove it.</param>
/// <param name="After">The position of the setting that it replaces; null if there must be none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ChangeSetting(string Name, string Value, ulong? After) : Command;
