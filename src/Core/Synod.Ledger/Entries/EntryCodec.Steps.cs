using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <content> The entries of plain transfers between two shards, written from the bytes of their transactions and read without an object.
/// Their bytes equal those of <see cref="Encode"/> for the same entries. </content>
public static partial class EntryCodec
{
    /// <summary>Writes the entry of a participant that holds a credit.</summary>
    /// <param name="writer">The destination.</param>
    /// <param name="time">The time of its block.</param>
    /// <param name="transaction">Id and transfer.</param>
    /// <param name="home">The shard that decides.</param>
    /// <param name="asset">The transfer's asset.</param>
    internal static void WritePrepared(
        ref ByteWriter writer, Timestamp time, scoped ReadOnlySpan<byte> transaction, int home, int attempt, Asset asset)
    {
        WriteHead(ref writer, Version, EntryKind.TransactionPrepared, time);
        writer.Bytes(transaction[..(1 + transaction[0])]);
        writer.U32(home);
        writer.U32(attempt);
        writer.Flag(false);
        writer.Bytes(transaction[(1 + transaction[0])..]);
        writer.Name(asset.Value);
    }

    /// <summary>Writes the decision of a home.</summary>
    /// <param name="writer">The destination.</param>
    /// <param name="time">The time of its block.</param>
    /// <param name="transaction">Id, transfer and reference.</param>
    /// <param name="asset">The transfer's asset.</param>
    /// <param name="vote">The participant's vote.</param>
    /// <param name="effectiveAt">The transaction's date; null for none.</param>
    internal static void WriteDecided(
        ref ByteWriter writer, Timestamp time, scoped ReadOnlySpan<byte> transaction, int attempt, Asset asset, LegVote vote,
        Timestamp? effectiveAt)
    {
        WriteHead(ref writer, effectiveAt is null ? Version : VersionWithAdditions, EntryKind.PostedAcrossShards, time);
        writer.Bytes(transaction);

        // No commitment to metadata, and nothing that is reversed.
        writer.U16(0);
        writer.U32(attempt);
        writer.Name(asset.Value);
        writer.U16(1);
        writer.U32(vote.Shard);
        Write(ref writer, vote.Prepared);
        if (effectiveAt is not null)
        {
            WriteDate(ref writer, effectiveAt);
        }
    }

    /// <summary>Writes the entry of a participant that posts a held credit.</summary>
    /// <param name="writer">The destination.</param>
    /// <param name="time">The time of its block.</param>
    /// <param name="transaction">Id and transfer.</param>
    /// <param name="prepared">The position of the entry that made the hold.</param>
    /// <param name="decision">The home's decision.</param>
    /// <param name="effectiveAt">The date of the decision.</param>
    internal static void WriteCommitted(
        ref ByteWriter writer, Timestamp time, scoped ReadOnlySpan<byte> transaction, ulong prepared, EntryReference decision,
        Timestamp effectiveAt)
    {
        WriteHead(ref writer, VersionWithAdditions, EntryKind.HoldCommitted, time);
        writer.Bytes(transaction[..(1 + transaction[0])]);
        writer.U64(prepared);
        Write(ref writer, decision);
        writer.Bytes(transaction[(1 + transaction[0])..]);
        WriteDate(ref writer, effectiveAt);
    }

    /// <summary>Writes the additions: a date, or none.</summary>
    internal static void WriteDate(ref ByteWriter writer, Timestamp? effectiveAt)
    {
        writer.U8(effectiveAt is null ? default : (byte)AdditionBits.Date);
        if (effectiveAt is { } date)
        {
            writer.Time(date);
        }
    }

    /// <summary>The kind of an entry, from its bytes.</summary>
    internal static EntryKind KindOf(ReadOnlySpan<byte> entry) => (EntryKind)entry[1];

    /// <summary>Reads an entry that one of the methods above has written. Its names are slices of the entry.</summary>
    internal static PlainStep ReadStep(ReadOnlyMemory<byte> entry)
    {
        var kind = KindOf(entry.Span);
        if (kind == EntryKind.TransactionPrepared)
        {
            return new PlainStep(IdOfPosting(entry), IsDecision: false, default, default, null);
        }

        // These entries are always backed by an array.
        _ = MemoryMarshal.TryGetArray(entry, out var segment);
        var bytes = segment.Array!;
        var at = segment.Offset + HeadSize;
        _ = Next();
        ulong? prepared = null;
        if (kind == EntryKind.HoldCommitted)
        {
            prepared = BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(at));
            at += (2 * sizeof(ulong)) + Hash256.Size;
        }

        at += sizeof(ushort);
        var debit = Next();
        var credit = Next();
        var amount = Next();
        var transfer = new Transfer(
            AccountId.OfChecked(bytes, debit.Offset, debit.Count), AccountId.OfChecked(bytes, credit.Offset, credit.Count),
            Amount.Of(amount));
        var reference = prepared is null && BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(at)) > 0
            ? new ByteReader(bytes.AsSpan(at), "an entry").Reference()
            : default;
        return new PlainStep(IdOfPosting(entry), IsDecision: prepared is null, transfer, reference, prepared);

        // A field with its length before it.
        ArraySegment<byte> Next()
        {
            var field = new ArraySegment<byte>(bytes, at + 1, bytes[at]);
            at += 1 + field.Count;
            return field;
        }
    }

    private static void WriteHead(ref ByteWriter writer, byte version, EntryKind kind, Timestamp time)
    {
        writer.U8(version);
        writer.U8((byte)kind);
        writer.Time(time);
    }
}

/// <summary>The entry of a step of a plain transfer between two shards, as far as the index needs it.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="IsDecision">True for the home's entry, which creates the transaction.</param>
/// <param name="Posted">The transfer, of which the entry posts one side; the default value if the entry only holds.</param>
/// <param name="Reference">The reference of a decision; empty for none.</param>
/// <param name="Prepared">The position of the entry whose hold it commits; null if it commits none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct PlainStep(TransactionId Id, bool IsDecision, Transfer Posted, Reference Reference, ulong? Prepared);
