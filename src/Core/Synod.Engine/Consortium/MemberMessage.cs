using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>A message between members, or a record of a member's journal (docs/reference/formats.md, "Between members").</summary>
internal abstract record MemberMessage
{
    private MemberMessage()
    {
    }

    /// <summary>The slot that a proposal, ballot or certificate belongs to; null for all other messages.</summary>
    public ulong? Slot => this switch
    {
        Proposed proposed => proposed.Proposal.Slot,
        Cast cast => cast.Ballot.Slot,
        Certified certified => certified.Certificate.Ballots.FirstOrDefault()?.Slot,
        _ => null,
    };

    /// <summary>
    /// A signed batch of commands (an <see cref="Order"/>). The sender is the member that signed it, or a leader that has proposed it.
    /// </summary>
    public sealed record Ordered(ReadOnlyMemory<byte> Order) : MemberMessage;

    /// <summary>A leader's proposal. Its content is a <see cref="NewBlock"/>.</summary>
    public sealed record Proposed(Proposal Proposal) : MemberMessage;

    /// <summary>
    /// A ballot that the sender has cast. <c>Votes</c> is normally empty. Only the journal's record of a ballot of the kind "final" has
    /// some: the quorum of votes that allowed the member to cast that ballot.
    /// </summary>
    public sealed record Cast(MemberVote Ballot, IReadOnlyList<MemberVote> Votes) : MemberMessage;

    /// <summary>The certificate of the sender's current round: the ballots that allowed that round to start.</summary>
    public sealed record Certified(RoundCertificate Certificate) : MemberMessage;

    /// <summary>A decided block without metadata, with its <see cref="MembersSignature"/>.</summary>
    public sealed record Decided(ReadOnlyMemory<byte> Signature, ReadOnlyMemory<byte> Block) : MemberMessage;

    /// <summary>Asks for the signed batch, or the undecided block, that has this hash.</summary>
    public sealed record AskFor(Hash256 Hash) : MemberMessage;

    /// <summary>
    /// A block, without its metadata, that is not necessarily decided yet. It is the response to <see cref="AskFor"/>, and the journal's
    /// record of a block that the member has voted for.
    /// </summary>
    public sealed record Offered(ReadOnlyMemory<byte> Block) : MemberMessage;

    /// <summary>Asks for a batch of decided blocks, starting at this height.</summary>
    public sealed record AskFrom(ulong Height) : MemberMessage;

    /// <summary>Asks another member how far its chain and voting have progressed. The response is a <see cref="Status"/>.</summary>
    public sealed record Probe(ulong Number) : MemberMessage;

    /// <summary>How far the sender's chain and voting have progressed.</summary>
    /// <param name="Answers">The number of the probe that it answers; 0 for none.</param>
    /// <param name="Height">The height of the sender's newest block.</param>
    /// <param name="Head">That block's hash.</param>
    /// <param name="NewestSlot">The newest slot that the sender has decided, or may have voted in.</param>
    /// <param name="TakesPart">False while the sender is not allowed to cast ballots.</param>
    public sealed record Status(ulong Answers, ulong Height, Hash256 Head, ulong NewestSlot, bool TakesPart) : MemberMessage;

    /// <summary>The text of <see cref="Evidence"/> against a member.</summary>
    public sealed record Accusation(int Member, string Text) : MemberMessage;

    /// <summary>The signatures with which members of the old member list approve the change to a new list.</summary>
    /// <param name="TreeSize">The tree size of the old list's last block.</param>
    /// <param name="List">The hash of the new list.</param>
    /// <param name="Round">0 for a planned change; 1 for a change after a stop, which rescues a stalled ledger.</param>
    /// <param name="Signatures">Each signer's number in the old list, and its signature.</param>
    public sealed record Change(
        ulong TreeSize, Hash256 List, int Round, IReadOnlyList<(int Member, ReadOnlyMemory<byte> Signature)> Signatures) : MemberMessage
    {
        public bool IsSame(Change other) => (TreeSize, List, Round) == (other.TreeSize, other.List, other.Round);
    }

    /// <summary>
    /// Sent by a member of the new list during a change of the members. It reports the sender's newest block, and says that the sender
    /// neither casts nor counts ballots of the old list.
    /// </summary>
    public sealed record Report(ulong Height, Hash256 Head) : MemberMessage;
}

/// <summary>
/// The content of a leader's proposal: the inputs for a new block. It has no results, because each member executes the inputs itself.
/// </summary>
/// <param name="Time">The leader's clock.</param>
/// <param name="Orders">The hashes of the signed batches to execute.</param>
internal sealed record NewBlock(Timestamp Time, IReadOnlyList<Hash256> Orders)
{
    /// <summary>
    /// The old members' signature on a change of the members. It is set, instead of <see cref="Orders"/>, only in the first slot of the new
    /// member list.
    /// </summary>
    public ReadOnlyMemory<byte> Change { get; init; }
}
