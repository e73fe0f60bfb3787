using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>A message between members, or a record of a member's journal (docs/reference/formats.md, "Between members").</summary>
internal abstract record MemberMessage
{
    private MemberMessage()
    {
    }

    /// <summary>The slot whose rules it is for; null for other messages.</summary>
    public ulong? Slot => this switch
    {
        Proposed proposed => proposed.Proposal.Slot,
        Cast cast => cast.Ballot.Slot,
        Certified certified => certified.Certificate.Ballots.FirstOrDefault()?.Slot,
        _ => null,
    };

    /// <summary>An <see cref="Order"/>, from its member or from a leader that has proposed it.</summary>
    public sealed record Ordered(ReadOnlyMemory<byte> Order) : MemberMessage;

    /// <summary>A leader's proposal. Its content is a <see cref="NewBlock"/>.</summary>
    public sealed record Proposed(Proposal Proposal) : MemberMessage;

    /// <summary>The sender's ballot. In the journal a final has its quorum of votes.</summary>
    public sealed record Cast(MemberVote Ballot, IReadOnlyList<MemberVote> Votes) : MemberMessage;

    /// <summary>The certificate of the sender's round.</summary>
    public sealed record Certified(RoundCertificate Certificate) : MemberMessage;

    /// <summary>A decided block without metadata, with its <see cref="MembersSignature"/>.</summary>
    public sealed record Decided(ReadOnlyMemory<byte> Signature, ReadOnlyMemory<byte> Block) : MemberMessage;

    /// <summary>Asks for the order, or the undecided block, that has this hash.</summary>
    public sealed record AskFor(Hash256 Hash) : MemberMessage;

    /// <summary>A block without metadata that may not be decided yet.</summary>
    public sealed record Offered(ReadOnlyMemory<byte> Block) : MemberMessage;

    /// <summary>Asks for some decided blocks.</summary>
    public sealed record AskFrom(ulong Height) : MemberMessage;

    /// <summary>Asks for a <see cref="Status"/>.</summary>
    public sealed record Probe(ulong Number) : MemberMessage;

    /// <summary>The sender's chain.</summary>
    /// <param name="Answers">The number of the probe that it answers; 0 for none.</param>
    /// <param name="Height">Its newest block.</param>
    /// <param name="Head">That block's hash.</param>
    /// <param name="NewestSlot">The newest slot that it has decided, or may have voted in.</param>
    /// <param name="TakesPart">False while it may give no ballots.</param>
    public sealed record Status(ulong Answers, ulong Height, Hash256 Head, ulong NewestSlot, bool TakesPart) : MemberMessage;

    /// <summary>The text of <see cref="Evidence"/> against a member.</summary>
    public sealed record Accusation(int Member, string Text) : MemberMessage;

    /// <summary>Signatures of the old list's members under the change to a new one.</summary>
    /// <param name="TreeSize">The tree size of the old list's last block.</param>
    /// <param name="List">The hash of the new list.</param>
    /// <param name="Round">0 for a planned change, 1 after a stop.</param>
    /// <param name="Signatures">Each signer's number in the old list, and its signature.</param>
    public sealed record Change(
        ulong TreeSize, Hash256 List, int Round, IReadOnlyList<(int Member, ReadOnlyMemory<byte> Signature)> Signatures) : MemberMessage
    {
        public bool IsSame(Change other) => (TreeSize, List, Round) == (other.TreeSize, other.List, other.Round);
    }

    /// <summary>The newest block of a member of the new list, which gives and counts no ballots of the old one.</summary>
    public sealed record Report(ulong Height, Hash256 Head) : MemberMessage;
}

/// <summary>The content of a proposal. It has no result: each member computes its own.</summary>
/// <param name="Time">The leader's clock.</param>
/// <param name="Orders">The hashes of the orders to execute.</param>
internal sealed record NewBlock(Timestamp Time, IReadOnlyList<Hash256> Orders)
{
    /// <summary>In the first slot of a later list, the old list's signature of the change, in place of orders.</summary>
    public ReadOnlyMemory<byte> Change { get; init; }
}
