using System.ComponentModel;

namespace Synod.Runtime;

/// <summary>
/// The outcome of a cross-shard transaction, as reported by the shard that decides it (the coordinator shard). It says what to do with one
/// prepared leg, which is another shard's part of the transaction.
/// </summary>
/// <param name="Outcome">The outcome of the transaction.</param>
/// <param name="Decision">
/// The coordinator shard's entry that records the decision; empty while the transaction is undecided or pending.
/// </param>
/// <param name="Posted">
/// The transfers that the shard with the leg must post; null unless the outcome is <see cref="HoldOutcome.Committed"/>.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HoldDecision(HoldOutcome Outcome, EntryReference Decision, TransferList? Posted)
{
    /// <summary>The decision's effective date, if it is committed; else null.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>
    /// The part of a pending transaction that this decision posts. More parts may follow. Null if the transaction is not posted in parts.
    /// </summary>
    public CapturedPart? Part { get; init; }

    /// <summary>The decisions of the parts that follow <see cref="Part"/>, in their order. Still more may follow these.</summary>
    public IReadOnlyList<HoldDecision> LaterParts { get; init; } = [];

    /// <summary>For a pending transaction: the size of the coordinator shard's tree at which it was still open. Otherwise 0.</summary>
    public ulong AsOf { get; init; }
}

/// <summary>The outcome of a cross-shard transaction, as it applies to one leg (one shard's part of the transaction).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum HoldOutcome
{
    /// <summary>The coordinator shard has not decided yet.</summary>
    Undecided,

    /// <summary>
    /// The transaction is pending: the shard must keep its part (leg) set aside until the transaction is posted, is voided or expires.
    /// </summary>
    Reserved,

    /// <summary>The transaction is posted: the shard must post its part (leg) too.</summary>
    Committed,

    /// <summary>
    /// The shard must release its prepared part (leg). Either the transaction will never be posted, or it will use a different leg.
    /// </summary>
    Released,
}
