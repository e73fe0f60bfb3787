using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>Encodes and decodes <see cref="MemberMessage"/>s (docs/reference/formats.md, "Between members").</summary>
internal static class MemberCodec
{
    // The highest round that a decoded ballot may have. No real slot gets near it, and arithmetic on it cannot overflow.
    private const uint MaxRound = 1 << 30;

    public static byte[] Encode(MemberMessage message) => (message switch
    {
        MemberMessage.Ordered m => new Writer().U8(1).Bytes(m.Order.Span),
        MemberMessage.Proposed { Proposal: var m } => new Writer().U8(2).U64(m.Slot).Certificate(m.Certificate).Bytes(m.Content.Span),
        MemberMessage.Cast m => new Writer().U8(3).Ballot(m.Ballot).Ballots(m.Votes),
        MemberMessage.Certified m => new Writer().U8(4).Certificate(m.Certificate),
        MemberMessage.Decided m => new Writer().U8(5).Counted(m.Signature.Span).Bytes(m.Block.Span),
        MemberMessage.AskFor m => new Writer().U8(6).Hash(m.Hash),
        MemberMessage.Offered m => new Writer().U8(7).Bytes(m.Block.Span),
        MemberMessage.AskFrom m => new Writer().U8(8).U64(m.Height),
        MemberMessage.Probe m => new Writer().U8(9).U64(m.Number),
        MemberMessage.Status m => new Writer().U8(10).U64(m.Answers).U64(m.Height).Hash(m.Head).U64(m.NewestSlot).U8(m.TakesPart ? 1 : 0),
        MemberMessage.Accusation m => new Writer().U8(11).U8(m.Member).Bytes(Encoding.UTF8.GetBytes(m.Text)),
        MemberMessage.Change m => m.Signatures.Aggregate(
            new Writer().U8(12).U64(m.TreeSize).Hash(m.List).U8(m.Round).U8(m.Signatures.Count),
            (writer, one) => writer.U8(one.Member).Bytes(one.Signature.Span)),
        MemberMessage.Report m => new Writer().U8(13).U64(m.Height).Hash(m.Head),
        _ => throw new ArgumentException($"{message.GetType().Name} is not a kind of message.", nameof(message)),
    }).ToArray();

    /// <summary>
    /// Decodes a message. It checks that member numbers are below <paramref name="members"/>, except in a
    /// <see cref="MemberMessage.Change"/>. It verifies no signatures.
    /// </summary>
    /// <exception cref="FormatException">The bytes are not a message.</exception>
    public static MemberMessage Decode(ReadOnlyMemory<byte> bytes, int members)
    {
        var reader = new Reader(bytes, members);
        MemberMessage message = reader.U8() switch
        {
            1 => new MemberMessage.Ordered(reader.Rest()),
            2 => new MemberMessage.Proposed(new Proposal(reader.U64(), reader.Certificate(), reader.Rest())),
            3 => new MemberMessage.Cast(reader.Ballot(), reader.Ballots()),
            4 => new MemberMessage.Certified(reader.Certificate()),
            5 => new MemberMessage.Decided(reader.Counted(), reader.Rest()),
            6 => new MemberMessage.AskFor(reader.Hash()),
            7 => new MemberMessage.Offered(reader.Rest()),
            8 => new MemberMessage.AskFrom(reader.U64()),
            9 => new MemberMessage.Probe(reader.U64()),
            10 => new MemberMessage.Status(reader.U64(), reader.U64(), reader.Hash(), reader.U64(), reader.U8() == 1),
            11 => new MemberMessage.Accusation(reader.Member(), Encoding.UTF8.GetString(reader.Rest().Span)),
            12 => new MemberMessage.Change(reader.U64(), reader.Hash(), reader.U8(), reader.Signatures()),
            13 => new MemberMessage.Report(reader.U64(), reader.Hash()),
            var other => throw new FormatException($"There is no message of type {other}."),
        };
        return reader.Rest().IsEmpty ? message : throw new FormatException("Bytes are left over after a message.");
    }

    /// <summary>
    /// Decodes a record of the member's journal. Member numbers are not checked against the current list, since the record may date from an
    /// earlier list with more members.
    /// </summary>
    public static MemberMessage DecodeRecord(byte[] record) => Decode(record, byte.MaxValue);

    public static byte[] Encode(NewBlock block) => block.Orders
        .Aggregate(new Writer().U64((ulong)block.Time.Microseconds), (writer, order) => writer.Hash(order))
        .Bytes(block.Change.Span).ToArray();

    /// <summary>
    /// Decodes the content of a proposal. Returns null if it is malformed, or names more signed batches than there are members.
    /// </summary>
    public static NewBlock? DecodeNewBlock(ReadOnlyMemory<byte> bytes, int members, bool isChange)
    {
        // A proposal that changes the members has no hashes of signed batches. The bytes after its time are the old members' signature
        // instead.
        var orderBytes = isChange && bytes.Length > sizeof(ulong) ? 0 : bytes.Length - sizeof(ulong);
        var (count, rest) = Math.DivRem(orderBytes, Hash256.Size);
        if (rest != 0 || count > members)
        {
            return null;
        }

        var reader = new Reader(bytes, members);
        var time = reader.U64();
        if (time >= (ulong)Timestamp.Max.Microseconds)
        {
            return null;
        }

        IReadOnlyList<Hash256> orders = [.. Enumerable.Range(0, count).Select(_ => reader.Hash())];
        return new NewBlock(new Timestamp((long)time), orders) { Change = reader.Rest() };
    }

    public static BlockId ToId(this Hash256 hash)
    {
        var bytes = hash.ToArray();
        return new BlockId(BinaryPrimitives.ReadUInt128BigEndian(bytes), BinaryPrimitives.ReadUInt128BigEndian(bytes.AsSpan(16)));
    }

    public static Hash256 ToHash(this BlockId id)
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, id.High);
        BinaryPrimitives.WriteUInt128BigEndian(bytes[16..], id.Low);
        return new Hash256(bytes);
    }

    private sealed class Writer
    {
        private readonly ArrayBufferWriter<byte> _bytes = new();

        public byte[] ToArray() => _bytes.WrittenSpan.ToArray();

        public Writer Bytes(ReadOnlySpan<byte> bytes)
        {
            _bytes.Write(bytes);
            return this;
        }

        public Writer U8(int value) => Number((ulong)value, 1);

        public Writer U64(ulong value) => Number(value, sizeof(ulong));

        public Writer Hash(Hash256 hash) => Bytes(hash.ToArray());

        public Writer Counted(ReadOnlySpan<byte> bytes) => Number((ulong)bytes.Length, sizeof(ushort)).Bytes(bytes);

        public Writer Ballot(MemberVote ballot) => U8((int)ballot.Kind).U64(ballot.Slot).Number((ulong)ballot.Round, sizeof(uint))
            .Hash(ballot.Block.ToHash()).U8(ballot.Member).Counted(ballot.Proof.Span);

        public Writer Ballots(IReadOnlyList<MemberVote> ballots) => ballots.Aggregate(U8(ballots.Count), (_, ballot) => Ballot(ballot));

        public Writer Certificate(RoundCertificate certificate) =>
            certificate.Quorums.Aggregate(Number((ulong)certificate.Quorums.Count, sizeof(ushort)), (_, quorum) => Ballots(quorum));

        private Writer Number(ulong value, int size)
        {
            Span<byte> bytes = stackalloc byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(bytes, value);
            return Bytes(bytes[^size..]);
        }
    }

    private sealed class Reader(ReadOnlyMemory<byte> bytes, int members)
    {
        private int _at;

        public ReadOnlyMemory<byte> Rest() => Take(bytes.Length - _at);

        public byte U8() => Take(1).Span[0];

        public ulong U64() => BinaryPrimitives.ReadUInt64BigEndian(Take(sizeof(ulong)).Span);

        public Hash256 Hash() => new(Take(Hash256.Size).Span);

        public ReadOnlyMemory<byte> Counted() => Take(U16());

        public int Member()
        {
            var member = U8();
            return member < members ? member : throw new FormatException($"There is no member {member}.");
        }

        public MemberVote Ballot()
        {
            var kind = (VoteKind)U8();
            var slot = U64();
            var round = BinaryPrimitives.ReadUInt32BigEndian(Take(sizeof(uint)).Span);
            return Enum.IsDefined(kind) && round <= MaxRound
                ? new MemberVote(kind, slot, (int)round, Hash().ToId(), Member()) { Proof = Counted() }
                : throw new FormatException("The kind or the round of a ballot is out of range.");
        }

        public MemberVote[] Ballots() => [.. Enumerable.Range(0, U8()).Select(_ => Ballot())];

        public (int, ReadOnlyMemory<byte>)[] Signatures() =>
            [.. Enumerable.Range(0, U8()).Select(_ => ((int)U8(), Take(Proofs.Member.SignatureSize)))];

        public RoundCertificate Certificate() => new([.. Enumerable.Range(0, U16()).Select(_ => Ballots())]);

        private ushort U16() => BinaryPrimitives.ReadUInt16BigEndian(Take(sizeof(ushort)).Span);

        private ReadOnlyMemory<byte> Take(int count)
        {
            if (count > bytes.Length - _at)
            {
                throw new FormatException("A message ends too early.");
            }

            var taken = bytes.Slice(_at, count);
            _at += count;
            return taken;
        }
    }
}
