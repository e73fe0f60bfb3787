namespace Synod.Runtime;

/// <summary>A home's answer about a leg that another shard holds.</summary>
/// <param name="Outcome">The outcome of the transaction.</param>
/// <param name="Decision">The home's entry with the decision; empty while it is undecided or only reserved.</param>
/// <param name="Posted">The transfers that the participant has to post, if it is committed; else null.</param>
public sealed record HoldDecision(HoldOutcome Outcome, EntryReference Decision, TransferList? Posted)
{
    /// <summary>The decision's effective date, if it is committed; else null.</summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>
    /// The posted part of a reservation, after which more parts may follow; null if the reservation is not posted in parts.
    /// </summary>
    public CapturedPart? Part { get; init; }
}

/// <summary>The outcome of a transaction, for one of its legs.</summary>
public enum HoldOutcome
{
    /// <summary>Its home has not decided.</summary>
    Undecided,

    /// <summary>It is pending: the leg is to be held until it is posted, voided or expired.</summary>
    Reserved,

    /// <summary>It is posted: the leg is to be committed.</summary>
    Committed,

    /// <summary>It will never be posted, or not with this leg: the leg is to be released.</summary>
    Released,
}
