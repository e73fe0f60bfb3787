using System.Text;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>
/// Signs and verifies the ballots of one member list. It also converts ballots to and from a block's checkpoint signature, and turns
/// contradicting ballots into evidence.
/// </summary>
/// <remarks>
/// A ballot's <c>Proof</c> is its signature. In a ballot for a block (of the kind "vote" or "final"), the block's header follows the
/// signature. The checkpoint text that is signed is built from that header, so all ballots for one block hash sign the same checkpoint.
/// </remarks>
internal sealed class SignedBallots(MemberList list)
{
    /// <summary>Encodes the ballots that decided a block as the signature of that block's checkpoint.</summary>
    public static byte[] SignatureOf(IReadOnlyList<MemberVote> decision) => new MembersSignature(
        decision[0].Kind == VoteKind.Final,
        decision[0].Round,
        [.. decision.OrderBy(ballot => ballot.Member).Select(ballot => (ballot.Member, ballot.Proof[..Member.SignatureSize]))]).Encode();

    /// <summary>Signs a ballot.</summary>
    /// <param name="header">The header of the block that the ballot is for; null for a ballot to skip the round.</param>
    /// <param name="key">Its member's key.</param>
    /// <param name="cancellationToken">Stops the signing.</param>
    public async ValueTask<MemberVote> SignAsync(
        MemberVote ballot, BlockHeader? header, ICheckpointSigner key, CancellationToken cancellationToken)
    {
        var der = await key.SignAsync(Encoding.UTF8.GetBytes(TextOf(ballot, header)), cancellationToken);
        return WithProof(ballot, Member.SignatureOf(der), header);
    }

    /// <summary>Returns true if a ballot has a valid signature from the member that it names.</summary>
    public bool Verify(MemberVote ballot) => ballot.Member < list.Members.Count && TextOf(ballot) is { } text
        && list.Members[ballot.Member].HasSigned(Encoding.UTF8.GetBytes(text), ballot.Proof.Span[..Member.SignatureSize]);

    /// <summary>
    /// Unpacks a block's checkpoint signature into the ballots that decided the block; returns null if it is malformed or any ballot's
    /// signature is invalid.
    /// </summary>
    public IReadOnlyList<MemberVote>? DecisionOf(BlockHeader header, ReadOnlySpan<byte> signature)
    {
        if (MembersSignature.Read(signature, list) is not var (areFinals, round, signatures))
        {
            return null;
        }

        var ballot = new MemberVote(areFinals ? VoteKind.Final : VoteKind.Vote, header.Height, round, header.Hash().ToId(), 0);
        MemberVote[] ballots = [.. signatures.Select(one => WithProof(ballot with { Member = one.Member }, one.Signature.Span, header))];
        return ballots.All(Verify) ? ballots : null;
    }

    /// <summary>Returns the text that proves a member's misbehavior, built from two verified ballots that contradict each other.</summary>
    public string EvidenceOf(MemberVote one, MemberVote other) => NoteOf(one) + NoteOf(other);

    private static MemberVote WithProof(MemberVote ballot, ReadOnlySpan<byte> signature, BlockHeader? header) =>
        ballot with { Proof = (byte[])[.. signature, .. header?.Encode() ?? []] };

    private string NoteOf(MemberVote ballot) =>
        Evidence.NoteOf(list.Members[ballot.Member], TextOf(ballot)!, ballot.Proof.Span[..Member.SignatureSize]);

    /// <summary>
    /// Rebuilds the text that a ballot's signature covers; returns null if the ballot's proof is malformed, or has the header of another
    /// block.
    /// </summary>
    private string? TextOf(MemberVote ballot)
    {
        if (ballot.Kind == VoteKind.Skip || ballot.Proof.Length < Member.SignatureSize)
        {
            return ballot.Proof.Length == Member.SignatureSize ? TextOf(ballot, null) : null;
        }

        try
        {
            var header = BlockHeader.Decode(ballot.Proof.Span[Member.SignatureSize..]);
            return header.Height == ballot.Slot && header.Hash() == ballot.Block.ToHash() ? TextOf(ballot, header) : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private string TextOf(MemberVote ballot, BlockHeader? header) => header is null
        ? BallotText.ForSkip(list.Origin, ballot.Slot, ballot.Round, ballot.Block == BlockId.None ? null : ballot.Block.ToHash())
        : BallotText.For(
            new Checkpoint(list.Origin, header.TreeSize, header.TreeRoot, header.Height, ballot.Block.ToHash()).ToText(),
            list, ballot.Kind == VoteKind.Final, ballot.Round);
}
