namespace Synod.Consensus;

/// <summary>A task that a <see cref="SlotMember"/> gives its host. The host does them in their order.</summary>
public abstract record MemberEffect
{
    private MemberEffect()
    {
    }

    /// <summary>
    /// Sign the ballot and flush it to the journal, with its block and the votes. Only then send it to all members, this one included.
    /// </summary>
    /// <param name="Ballot">The ballot, not signed yet.</param>
    /// <param name="Votes">The quorum that a final rests on; empty for other ballots.</param>
    public sealed record Say(MemberVote Ballot, IReadOnlyList<MemberVote> Votes) : MemberEffect;

    /// <summary>Write the certificate of the new round to the journal, and send it to the others.</summary>
    public sealed record Announce(RoundCertificate Certificate) : MemberEffect;

    /// <summary>Call <see cref="SlotMember.TimeOut"/> after a while.</summary>
    /// <param name="IsForFinals">False for the time that a leader has; true for the wait after a quorum of votes.</param>
    public sealed record StartTimer(int Round, bool IsForFinals) : MemberEffect;

    /// <summary>Send a <see cref="Proposal"/> to all members, this one included.</summary>
    /// <param name="Demanded">The block to propose; <see cref="BlockId.None"/> for a new one.</param>
    public sealed record Lead(RoundCertificate Certificate, BlockId Demanded) : MemberEffect;

    /// <summary>Execute a proposal, and call <see cref="SlotMember.Executed"/> if it is good.</summary>
    /// <param name="Demanded">The block to fetch in place of its content; <see cref="BlockId.None"/> for a new one.</param>
    public sealed record Judge(Proposal Proposal, BlockId Demanded) : MemberEffect;

    /// <summary>Keep two ballots that convict their member.</summary>
    /// <param name="One">The earlier ballot.</param>
    /// <param name="Other">The ballot that contradicts it.</param>
    public sealed record Accuse(MemberVote One, MemberVote Other) : MemberEffect;
}
