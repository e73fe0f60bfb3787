using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;

namespace Synod.Consensus;

/// <summary>A position in a shard's chain, from 1: one instance of single-decree Paxos. Slot n decides block n.</summary>
/// <param name="Number">The position; 0 only before the first slot.</param>
public readonly record struct Slot(ulong Number)
{
    /// <summary>The slot after this one.</summary>
    public Slot Next => new(Number + 1);

    /// <summary>The position in decimal digits.</summary>
    public override string ToString() => Number.ToString(CultureInfo.InvariantCulture);
}

/// <summary>An acceptor's durable state of a slot. It is saved before any answer that rests on it is sent.</summary>
/// <param name="Promised">The highest ballot that was promised: the acceptor rejects lower ones.</param>
/// <param name="Vote">The highest ballot that was accepted, with its value; null for none.</param>
public sealed record SlotState(Ballot Promised, Vote? Vote)
{
    /// <summary>The state before the first request.</summary>
    public static SlotState Empty { get; } = new(Ballot.None, null);
}

/// <summary>A value that an acceptor accepted on a ballot.</summary>
/// <param name="Value">The value: opaque bytes that never change, here a block.</param>
public sealed record Vote(Ballot Ballot, ReadOnlyMemory<byte> Value)
{
    /// <inheritdoc/>
    public bool Equals(Vote? other) =>
        other is not null && Ballot == other.Ballot && Value.Span.SequenceEqual(other.Value.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Ballot, Value.Length);
}

/// <summary>The encoding of a <see cref="SlotState"/> in every store (docs/reference/formats.md, "Slot record").</summary>
public static class SlotRecord
{
    private const byte Version = 1;
    private const int BallotSize = 4 + 16;
    private const int EmptySize = 1 + BallotSize + 1 + SHA256.HashSizeInBytes;
    private const int VoteSize = BallotSize + 4;

    /// <summary>The record's bytes.</summary>
    public static byte[] Encode(SlotState state)
    {
        var record = EncodeWithoutChecksum(state);
        SHA256.HashData(record.AsSpan(..^SHA256.HashSizeInBytes), record.AsSpan(^SHA256.HashSizeInBytes));
        return record;
    }

    /// <summary>The record's bytes, whose last 32 the caller must set to the SHA-256 of the others.</summary>
    public static byte[] EncodeWithoutChecksum(SlotState state)
    {
        var value = state.Vote?.Value ?? default;
        var record = new byte[state.Vote is null ? EmptySize : EmptySize + VoteSize + value.Length];
        var rest = record.AsSpan();
        rest[0] = Version;
        rest = WriteBallot(rest[1..], state.Promised);
        rest[0] = state.Vote is null ? (byte)0 : (byte)1;
        rest = rest[1..];
        if (state.Vote is { } vote)
        {
            rest = WriteBallot(rest, vote.Ballot);
            BinaryPrimitives.WriteUInt32BigEndian(rest, (uint)value.Length);
            value.Span.CopyTo(rest[4..]);
        }

        return record;
    }

    /// <summary>Reads a record. The vote's value is a slice of <paramref name="record"/>, which must not change.</summary>
    /// <exception cref="FormatException">The bytes are not a valid record: the message says what is wrong.</exception>
    public static SlotState Decode(ReadOnlyMemory<byte> record) =>
        Decode(record, SHA256.HashData(record.Span[..Math.Max(0, record.Length - SHA256.HashSizeInBytes)]));

    /// <summary>The same, given the SHA-256 of all but the record's last 32 bytes.</summary>
    /// <exception cref="FormatException">The bytes are not a valid record: the message says what is wrong.</exception>
    public static SlotState Decode(ReadOnlyMemory<byte> record, ReadOnlySpan<byte> checksum)
    {
        var bytes = record.Span;
        if (bytes.Length < EmptySize)
        {
            throw new FormatException("The slot record is too short.");
        }

        // The checksum is checked first: if it matches, any other fault comes from the program that wrote the record, not from the disk.
        var body = bytes[..^SHA256.HashSizeInBytes];
        if (!checksum.SequenceEqual(bytes[body.Length..]))
        {
            throw new FormatException("The slot record's checksum does not match its bytes.");
        }

        if (body[0] != Version)
        {
            throw new FormatException($"The slot record has format version {body[0]}; this program reads version {Version}.");
        }

        var promised = ReadBallot(body[1..]);
        var rest = body[(1 + BallotSize)..];
        return rest[0] switch
        {
            0 when rest.Length == 1 => new SlotState(promised, null),
            1 => new SlotState(promised, ReadVote(record, body.Length, 1 + BallotSize + 1)),
            _ => throw new FormatException("The slot record's vote is malformed."),
        };
    }

    private static Vote ReadVote(ReadOnlyMemory<byte> record, int bodyLength, int at)
    {
        var rest = record.Span[at..bodyLength];
        if (rest.Length < VoteSize || BinaryPrimitives.ReadUInt32BigEndian(rest[BallotSize..]) != rest.Length - VoteSize)
        {
            throw new FormatException("The length of the slot record's value does not match its length field.");
        }

        return new Vote(ReadBallot(rest), record[(at + VoteSize)..bodyLength]);
    }

    private static Span<byte> WriteBallot(Span<byte> destination, Ballot ballot)
    {
        BinaryPrimitives.WriteUInt32BigEndian(destination, ballot.Round);
        BinaryPrimitives.WriteUInt128BigEndian(destination[4..], ballot.Proposer.Value);
        return destination[BallotSize..];
    }

    private static Ballot ReadBallot(ReadOnlySpan<byte> source) =>
        new(BinaryPrimitives.ReadUInt32BigEndian(source), new ProposerId(BinaryPrimitives.ReadUInt128BigEndian(source[4..])));
}
