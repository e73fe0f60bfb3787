namespace Synod.Consensus;

/// <summary>One member's rules for the last block of a member list (docs/internals/consortium.md). Pure.</summary>
/// <param name="IsAgreed">True if a quorum has asked for the same next list, in the member's chain.</param>
/// <param name="IsStopped">True if its operator has stopped it, for a change after a stop.</param>
/// <param name="LastSize">The tree size of the change that it has signed, or has a quorum's signatures of; null for none.</param>
public readonly record struct ListEnd(bool IsAgreed, bool IsStopped, ulong? LastSize)
{
    /// <summary>True while the member gives and counts ballots of the list. Afterwards it reports its newest block.</summary>
    public bool IsOpen => !IsAgreed && !IsStopped && LastSize is null;

    /// <summary>True if the member may take a decided block of the list from another one.</summary>
    /// <param name="treeSize">The block's tree size.</param>
    /// <param name="hasReported">True if the sender has reported. Any other may have a block beyond all reports.</param>
    public bool MayFetch(ulong treeSize, bool hasReported) => !IsAgreed && !(treeSize > LastSize) && (hasReported || !IsStopped);

    /// <summary>True if the member is to sign that its newest block is the last one. It signs once, so there is one change.</summary>
    /// <param name="next">The members of the new list.</param>
    /// <param name="reports">How many of them report that block, with this one. Any other may have answered for a later block.</param>
    public bool MaySign(Committee next, int reports) => LastSize is null && (IsAgreed || (IsStopped && reports == next.Members));
}
