using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <content> Postings, which are nearly all entries: a transaction on one shard that is posted at once and reverses nothing. Each consists
/// of its bytes from a <see cref="TransactionBatch"/> between a head and a tail, and needs no object. The tail may have a commitment to
/// metadata, and a date. </content>
public static partial class EntryCodec
{
    // Version, kind and time.
    private const int HeadSize = 2 + sizeof(ulong);

    // No commitment to metadata, and nothing that is reversed.
    private const int TailSize = 2;

    // Followed by the flags of the additions, and the date.
    private const int DatedTailSize = TailSize + 1 + sizeof(ulong);

    /// <summary>The size of a posting.</summary>
    /// <param name="transaction">Id, transfers and reference.</param>
    /// <param name="isDated">True if it has a date.</param>
    /// <param name="hasMetadata">True if it has a commitment.</param>
    internal static int SizeOfPosting(ReadOnlySpan<byte> transaction, bool isDated, bool hasMetadata) =>
        HeadSize + transaction.Length + (isDated ? DatedTailSize : TailSize) + (hasMetadata ? Hash256.Size : 0);

    /// <summary>Writes a posting.</summary>
    /// <param name="entry">The destination, of the length <see cref="SizeOfPosting"/>.</param>
    /// <param name="time">The time of its block.</param>
    /// <param name="transaction">Id, transfers and reference.</param>
    /// <param name="effectiveAt">Its date; null for none.</param>
    /// <param name="commitment">Its commitment to metadata; null for none.</param>
    internal static void WritePosting(
        Span<byte> entry, Timestamp time, ReadOnlySpan<byte> transaction, Timestamp? effectiveAt, in Hash256? commitment)
    {
        entry[0] = Version;
        entry[1] = (byte)EntryKind.TransactionPosted;
        BinaryPrimitives.WriteUInt64BigEndian(entry[2..], (ulong)time.Microseconds);
        transaction.CopyTo(entry[HeadSize..]);
        var tail = entry[(HeadSize + transaction.Length)..];
        tail[0] = commitment.HasValue ? (byte)1 : (byte)0;
        if (commitment is { } hash)
        {
            hash.CopyTo(tail[1..]);
            tail = tail[Hash256.Size..];
        }

        tail[1] = 0;
        if (effectiveAt is { } date)
        {
            entry[0] = VersionWithAdditions;
            tail[TailSize] = (byte)AdditionBits.Date;
            BinaryPrimitives.WriteUInt64BigEndian(tail[(TailSize + 1)..], (ulong)date.Microseconds);
        }
    }

    /// <summary>True if an entry is a well-formed posting. Use <see cref="Decode"/> for other entries.</summary>
    /// <exception cref="FormatException">It begins as a posting does, and is malformed.</exception>
    internal static bool IsPosting(ReadOnlySpan<byte> entry)
    {
        if (entry.Length < HeadSize || entry[0] is not (Version or VersionWithAdditions) || entry[1] != (byte)EntryKind.TransactionPosted)
        {
            return false;
        }

        var reader = new ByteReader(entry, "an entry");
        _ = reader.U16();
        _ = reader.Time();
        if (!reader.PassTransfers(mayBeNothing: HasAdditions(entry)))
        {
            return false;
        }

        reader.PassReference();
        var tailSize = reader.Left;
        var commitmentSize = reader.Commitment() is null ? 0 : Hash256.Size;
        if (tailSize != TailSizeOf(entry) + commitmentSize || reader.U8() != 0)
        {
            return false;
        }

        if (!HasAdditions(entry))
        {
            return true;
        }

        if (reader.U8() != (byte)AdditionBits.Date)
        {
            return false;
        }

        // Throws if the date is malformed.
        _ = reader.Time();
        return true;
    }

    /// <summary>The time of a posting.</summary>
    internal static Timestamp TimeOfPosting(ReadOnlySpan<byte> entry) =>
        new((long)BinaryPrimitives.ReadUInt64BigEndian(entry[2..]));

    /// <summary>The date of a posting; null for none.</summary>
    internal static Timestamp? DateOfPosting(ReadOnlySpan<byte> entry) =>
        HasAdditions(entry) ? new Timestamp((long)BinaryPrimitives.ReadUInt64BigEndian(entry[^sizeof(ulong)..])) : null;

    /// <summary>The id of a posting's transaction, as a slice of the entry.</summary>
    internal static TransactionId IdOfPosting(ReadOnlyMemory<byte> entry)
    {
        // Postings are always backed by an array.
        _ = MemoryMarshal.TryGetArray(entry, out var bytes);
        return TransactionId.OfChecked(bytes.Array!, bytes.Offset + HeadSize + 1, bytes[HeadSize]);
    }

    /// <summary>The reference of a posting; empty for none.</summary>
    internal static ReadOnlySpan<byte> ReferenceOfPosting(ReadOnlySpan<byte> entry) =>
        new ByteReader(FromReference(entry), "an entry").Bytes16();

    /// <summary>True if a posting has a commitment to metadata.</summary>
    internal static bool HasMetadata(ReadOnlySpan<byte> posting) => TailOf(posting)[0] != 0;

    /// <summary>A posting's commitment to metadata; null for none.</summary>
    internal static Hash256? CommitmentOfPosting(ReadOnlySpan<byte> entry) => new ByteReader(TailOf(entry), "an entry").Commitment();

    /// <summary>Where the transaction of a posting is in this array; empty if the posting is in another one.</summary>
    internal static BytesAt PlaceOfPosting(ReadOnlyMemory<byte> entry, byte[] array) =>
        MemoryMarshal.TryGetArray(entry, out var bytes) && bytes.Array == array
            ? new BytesAt(bytes.Offset + HeadSize, bytes.Offset + bytes.Count - TailOf(entry.Span).Length)
            : default;

    private static ReadOnlySpan<byte> FromReference(ReadOnlySpan<byte> posting)
    {
        var at = HeadSize + 1 + posting[HeadSize];
        var fields = 3 * BinaryPrimitives.ReadUInt16BigEndian(posting[at..]);
        for (at += sizeof(ushort); fields > 0; fields--)
        {
            at += 1 + posting[at];
        }

        return posting[at..];
    }

    private static ReadOnlySpan<byte> TailOf(ReadOnlySpan<byte> posting)
    {
        var reference = FromReference(posting);
        return reference[(sizeof(ushort) + BinaryPrimitives.ReadUInt16BigEndian(reference))..];
    }

    // Without a commitment.
    private static int TailSizeOf(ReadOnlySpan<byte> entry) => HasAdditions(entry) ? DatedTailSize : TailSize;
}
