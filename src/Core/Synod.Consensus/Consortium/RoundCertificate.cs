namespace Synod.Consensus;

/// <summary>The ballots that let a round begin, and say what may be proposed in it.</summary>
/// <remarks>
/// Votes for a block demand it. Skips of which more than f name a block demand it, since it may have had the votes of all. Other skips
/// demand nothing. The first quorum demands a block or is that of round 0, and all others demand nothing.
/// </remarks>
/// <param name="Quorums">A quorum for each of some neighbouring rounds, up to the one before <see cref="Round"/>.</param>
public sealed record RoundCertificate(IReadOnlyList<IReadOnlyList<MemberVote>> Quorums)
{
    /// <summary>Round 0 needs no ballots.</summary>
    public static RoundCertificate First { get; } = new([]);

    /// <summary>The round that it opens.</summary>
    public int Round => Quorums is [.., [var last, ..]] ? last.Round + 1 : 0;

    /// <summary>All its ballots.</summary>
    public IEnumerable<MemberVote> Ballots => Quorums.SelectMany(quorum => quorum);

    /// <summary>Checks all of the certificate but its signatures.</summary>
    /// <returns>The only block that may be proposed; <see cref="BlockId.None"/> for any; null if the certificate is invalid.</returns>
    public BlockId? Demand(Committee committee, ulong slot)
    {
        for (var i = 0; i < Quorums.Count; i++)
        {
            var quorum = Quorums[i];
            var round = Round - Quorums.Count + i;
            if (!Committee.AreAlike(quorum, committee.Quorum) || round < 0
                || (quorum[0].Slot, quorum[0].Round) != (slot, round) || quorum[0].Kind == VoteKind.Final)
            {
                return null;
            }

            var demands = DemandOf(quorum, committee) != BlockId.None;
            if (i == 0 ? !demands && round > 0 : demands)
            {
                return null;
            }
        }

        return Quorums.Count == 0 ? BlockId.None : DemandOf(Quorums[0], committee);
    }

    internal static BlockId DemandOf(IReadOnlyList<MemberVote> quorum, Committee committee) =>
        quorum.Select(ballot => ballot.Block)
            .FirstOrDefault(block => block != BlockId.None && quorum.Count(ballot => ballot.Block == block) > committee.MaxFaulty);
}

/// <summary>A leader's block for its round.</summary>
/// <param name="Certificate">The certificate of the round.</param>
/// <param name="Content">What to execute for a new block; empty if the certificate demands one.</param>
public sealed record Proposal(ulong Slot, RoundCertificate Certificate, ReadOnlyMemory<byte> Content)
{
    /// <summary>The round.</summary>
    public int Round => Certificate.Round;
}
