using System.Buffers.Binary;
using System.ComponentModel;
using System.Text;

namespace Synod.Proofs;

/// <summary>
/// The signature under a consortium's checkpoint: the ballots that have decided its block (docs/reference/formats.md,
/// "Members' signature").
/// </summary>
/// <param name="AreFinals">True for finals of a quorum; false for votes of all.</param>
/// <param name="Round">Their round.</param>
/// <param name="Ballots">Each member's number and signature, in rising order.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MembersSignature(bool AreFinals, int Round, IReadOnlyList<(int Member, ReadOnlyMemory<byte> Signature)> Ballots)
{
    /// <summary>The most bytes of one: the votes of ten members.</summary>
    public const int MaxSize = HeadSize + (10 * BallotSize);

    private const int HeadSize = 1 + sizeof(uint);
    private const int BallotSize = 1 + Member.SignatureSize;

    /// <summary>Reads a signature; null unless it has the ballots of exactly the members that a decision needs. Verifies none.</summary>
    public static MembersSignature? Read(ReadOnlySpan<byte> bytes, MemberList list)
    {
        var count = bytes is [2, ..] ? list.Quorum : list.Members.Count;
        if (bytes is not [1 or 2, ..] || bytes.Length != HeadSize + (count * BallotSize) || bytes[1] > sbyte.MaxValue)
        {
            return null;
        }

        var ballots = new (int Member, ReadOnlyMemory<byte> Signature)[count];
        for (var i = 0; i < count; i++)
        {
            var ballot = bytes.Slice(HeadSize + (i * BallotSize), BallotSize);
            if (ballot[0] >= list.Members.Count || (i > 0 && ballot[0] <= ballots[i - 1].Member))
            {
                return null;
            }

            ballots[i] = (ballot[0], ballot[1..].ToArray());
        }

        return new MembersSignature(bytes[0] == 2, BinaryPrimitives.ReadInt32BigEndian(bytes[1..]), ballots);
    }

    /// <summary>True if each of its members has signed its ballot for a checkpoint.</summary>
    /// <param name="checkpoint">The checkpoint's text, UTF-8.</param>
    /// <param name="list">The list that it was read with.</param>
    public bool Verify(ReadOnlySpan<byte> checkpoint, MemberList list)
    {
        byte[] message = [.. checkpoint, .. Encoding.UTF8.GetBytes(BallotText.LineOf(list, AreFinals, Round))];
        return Ballots.All(ballot => list.Members[ballot.Member].HasSigned(message, ballot.Signature.Span));
    }

    /// <summary>Its bytes.</summary>
    public byte[] Encode()
    {
        byte[] head = [AreFinals ? (byte)2 : (byte)1, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(1), Round);
        return [.. head, .. Ballots.SelectMany(ballot => ballot.Signature.ToArray().Prepend((byte)ballot.Member))];
    }
}
