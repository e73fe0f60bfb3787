namespace Synod.Consensus;

/// <summary>The hash of a block.</summary>
/// <param name="High">Its first 16 bytes.</param>
/// <param name="Low">Its last 16 bytes.</param>
public readonly record struct BlockId(UInt128 High, UInt128 Low)
{
    /// <summary>No block.</summary>
    public static BlockId None => default;
}

/// <summary>What a member says about a round.</summary>
public enum VoteKind
{
    /// <summary>"This is the right block."</summary>
    Vote = 1,

    /// <summary>"A quorum has voted for this block, and I shall never skip this round."</summary>
    Final = 2,

    /// <summary>"This round is over for me." It names the member's vote in the round.</summary>
    Skip = 3,
}

/// <summary>A member's signed statement about a round of a slot.</summary>
/// <param name="Kind">What it says.</param>
/// <param name="Round">The round, from 0.</param>
/// <param name="Block">The block; <see cref="BlockId.None"/> for the skip of a member that has not voted.</param>
/// <param name="Member">The member's number.</param>
public sealed record MemberVote(VoteKind Kind, ulong Slot, int Round, BlockId Block, int Member)
{
    /// <summary>The signature, and whatever the host needs to verify it. The rules only pass it on.</summary>
    public ReadOnlyMemory<byte> Proof { get; init; }

    /// <summary>True if no honest member gives both ballots.</summary>
    public bool Contradicts(MemberVote other)
    {
        return (Member, Slot, Round) == (other.Member, other.Slot, other.Round) && (Kind, other.Kind) switch
        {
            (VoteKind.Final, VoteKind.Skip) or (VoteKind.Skip, VoteKind.Final) => true,

            // A quorum may have voted for another block than the member has.
            (VoteKind.Final, VoteKind.Vote) or (VoteKind.Vote, VoteKind.Final) => false,
            _ => Block != other.Block,
        };
    }
}
