using System.Buffers;
using System.Buffers.Binary;

namespace Synod.Index;

/// <summary>
/// The facts and corrections of unpublished blocks, block by block. A holder needs it to adopt the manifest of another, which ends at a
/// block of the other's choice. Positions cannot tell the blocks apart, since a block may add records with older ones.
/// </summary>
/// <remarks>A record has the height, the two counts, the facts, the corrections and a checksum. Only the writer uses a journal.</remarks>
internal sealed class Journal(PagedFile file) : IDisposable
{
    private const int FactsAt = sizeof(ulong);
    private const int CorrectionsAt = FactsAt + sizeof(int);
    private const int HeaderBytes = CorrectionsAt + sizeof(int);

    // Each read of a full page is a system call, and the record of a small block has some dozens of bytes.
    private const int ReadAheadBytes = 32 << 10;

    private long _end;
    private long _staged;

    public PagedFile File => file;

    public long UnpublishedBytes => file.UnpublishedBytes;

    /// <summary>Writes a block's records after the committed ones.</summary>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public void Stage(ulong height, ReadOnlySpan<FactRecord> facts, ReadOnlySpan<CorrectionRecord> corrections)
    {
        var length = LengthOf(facts.Length, corrections.Length);
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        var record = buffer.AsSpan(0, length);
        BinaryPrimitives.WriteUInt64LittleEndian(record, height);
        BinaryPrimitives.WriteInt32LittleEndian(record[FactsAt..], facts.Length);
        BinaryPrimitives.WriteInt32LittleEndian(record[CorrectionsAt..], corrections.Length);
        FactRecord.Write(facts, record[HeaderBytes..]);
        for (var i = 0; i < corrections.Length; i++)
        {
            corrections[i].Write(record[(LengthOf(facts.Length, i) - Checksum.Bytes)..]);
        }

        Checksum.Seal(file.Seed ^ (ulong)_end, record);
        file.Write(record, _end);
        _staged = _end + length;
        ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <summary>Commits the staged block.</summary>
    public void CountStaged() => _end = _staged;

    /// <summary>The committed blocks, in order.</summary>
    /// <exception cref="CorruptRecordException">The disk has damaged one.</exception>
    public IEnumerable<(ulong Height, FactRecord[] Facts, CorrectionRecord[] Corrections)> Read()
    {
        var ahead = ArraySegment<byte>.Empty;
        for (var offset = 0L; offset < _end;)
        {
            ahead = Fill(ahead, offset, HeaderBytes);
            var facts = BinaryPrimitives.ReadInt32LittleEndian(ahead.AsSpan(FactsAt));
            var corrections = BinaryPrimitives.ReadInt32LittleEndian(ahead.AsSpan(CorrectionsAt));
            var length = (int)Math.Clamp(LengthOf(facts, corrections), 0, _end - offset);
            ahead = Fill(ahead, offset, length);
            var record = ahead[..length];
            if (!Checksum.Matches(file.Seed ^ (ulong)offset, record))
            {
                throw new CorruptRecordException("The disk has damaged an unpublished page of the index. Restart this process.");
            }

            var block = (BinaryPrimitives.ReadUInt64LittleEndian(record), new FactRecord[facts], new CorrectionRecord[corrections]);
            FactRecord.Read(record.AsSpan(HeaderBytes), block.Item2);
            for (var i = 0; i < corrections; i++)
            {
                block.Item3[i] = CorrectionRecord.Read(record.AsSpan(LengthOf(facts, i) - Checksum.Bytes));
            }

            yield return block;
            offset += length;
            ahead = ahead[length..];
        }
    }

    public void Dispose() => file.Dispose();

    private static int LengthOf(int facts, int corrections) =>
        HeaderBytes + (facts * FactRecord.Bytes) + (corrections * CorrectionRecord.Bytes) + Checksum.Bytes;

    // Returns at least so many bytes from an offset on, given those that are read already.
    private ArraySegment<byte> Fill(ArraySegment<byte> ahead, long offset, int needed)
    {
        if (ahead.Count >= needed)
        {
            return ahead;
        }

        var bytes = new byte[Math.Max(needed, Math.Min(ReadAheadBytes, _end - offset))];
        file.Read(bytes, offset);
        return bytes;
    }
}
