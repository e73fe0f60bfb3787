namespace Synod.Runtime;

/// <summary>A coordinator shard's response when asked about a leg that another shard has prepared.</summary>
/// <param name="Outcome">The outcome of the transaction.</param>
/// <param name="Decision">
/// The coordinator shard's entry that records the decision; empty while the transaction is undecided or pending.
/// </param>
/// <param name="Posted">
/// The transfers that the shard with the leg must post; null unless the outcome is <see cref="HoldOutcome.Committed"/>.
/// </param>
public sealed record HoldDecision(HoldOutcome Outcome, EntryReference Decision, TransferList? Posted)
{
    /// <summary>The decision's effective date, if it is committed; else null.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>
    /// The partial capture that this decision posts, which more captures may follow; null if the pending transaction is not captured in
    /// parts.
    /// </summary>
    public CapturedPart? Part { get; init; }
}

/// <summary>The outcome of a transaction, for one of its legs.</summary>
public enum HoldOutcome
{
    /// <summary>The coordinator shard has not decided yet.</summary>
    Undecided,

    /// <summary>The transaction is pending: the leg must stay prepared until the transaction is posted, is voided or expires.</summary>
    Reserved,

    /// <summary>The transaction is posted: the leg must be committed.</summary>
    Committed,

    /// <summary>The transaction will never be posted, or only with another leg: this leg must be released.</summary>
    Released,
}
