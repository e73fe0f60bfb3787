namespace Synod.Consensus;

/// <summary>The members of a consortium, numbered from 0, of which fewer than a third may lie (docs/operate/consortium.md).</summary>
/// <param name="Members">How many there are: 3f + 1.</param>
public readonly record struct Committee(int Members)
{
    /// <summary>How many may lie: f.</summary>
    public int MaxFaulty => (Members - 1) / 3;

    /// <summary>2f + 1. Two quorums share an honest member.</summary>
    public int Quorum => (2 * MaxFaulty) + 1;

    /// <summary>The member that proposes in a round.</summary>
    public int LeaderOf(ulong slot, int round) => (int)((slot + (ulong)round) % (ulong)Members);

    /// <summary>True if the ballots decide their block: votes of all, or finals of a quorum, in one round.</summary>
    public bool IsDecision(IReadOnlyList<MemberVote> ballots) =>
        ballots is [{ Kind: not VoteKind.Skip } first, ..] && AreAlike(ballots, first.Kind == VoteKind.Vote ? Members : Quorum);

    /// <summary>
    /// True if a reader has every block that was decided before it asked. A decided block has the votes of f + 1 honest members, and one
    /// of them is in every quorum.
    /// </summary>
    /// <param name="height">The reader's newest block.</param>
    /// <param name="newestSlots">For each member that has answered, the newest slot in which it has voted, or knows the decision.</param>
    public bool IsCurrent(ulong height, IEnumerable<ulong> newestSlots) => newestSlots.Count(slot => slot <= height) >= Quorum;

    /// <summary>True if exactly this many members gave the ballots, of one kind and round, and for one block unless they skip.</summary>
    internal static bool AreAlike(IReadOnlyList<MemberVote> ballots, int count) =>
        ballots.Count == count && ballots.DistinctBy(ballot => ballot.Member).Count() == count && ballots[0] is var first
        && ballots.All(ballot => (ballot.Kind, ballot.Slot, ballot.Round) == (first.Kind, first.Slot, first.Round)
            && (ballot.Kind == VoteKind.Skip || (ballot.Block == first.Block && ballot.Block != BlockId.None)));
}
