using System.Buffers.Binary;

namespace Synod.Index;

/// <summary>
/// The file of all accounts' heads, which is read once, at the opening. It begins with the position after that of the newest
/// entry that has a line. Then it has for each account, by number: the count of its lines, the newest line, the newest line of
/// level 1, and that of each higher level. The count implies the number of levels. All are u64, little-endian. No account is
/// split between two parts.
/// </summary>
internal static class HeadsFile
{
    private const int PartBytes = 64 << 10;

    /// <summary>Writes the heads; the file is durable after a flush.</summary>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public static IndexFile Write(IndexFiles directory, SegmentName name, HeadTable heads) =>
        PartFile.Write(directory, name, Parts(heads));

    /// <summary>Reads the heads.</summary>
    /// <exception cref="CorruptRecordException">The file is damaged.</exception>
    public static HeadTable Read(IndexFiles directory, SegmentName name, long length)
    {
        using var file = directory.OpenToRead(name, length);
        return Read(file, length);
    }

    /// <summary>Reads the heads from an open file.</summary>
    /// <exception cref="CorruptRecordException">The file is damaged.</exception>
    public static HeadTable Read(IndexFile file, long length)
    {
        var heads = new HeadTable();
        for (var offset = 0L; offset < length;)
        {
            var isFirst = offset == 0;
            var rest = PartFile.Read(file, length, ref offset).Span;
            if (isFirst)
            {
                heads.EndOfEntries = Next(ref rest);
            }

            while (rest.Length > 0)
            {
                Take(ref rest, heads);
            }
        }

        return heads;
    }

    private static IEnumerable<ReadOnlyMemory<byte>> Parts(HeadTable heads)
    {
        var part = new byte[PartBytes];
        var count = sizeof(ulong);
        BinaryPrimitives.WriteUInt64LittleEndian(part, heads.EndOfEntries);
        for (var place = 0; place < heads.Count; place++)
        {
            var account = heads.NewestOf(place);
            var bytes = (1 + AccountHead.Levels + account.Higher.Length) * sizeof(ulong);
            if (part.Length - count < bytes)
            {
                yield return part.AsMemory(0, count);
                count = 0;
            }

            Write(part.AsSpan(count), account);
            count += bytes;
        }

        yield return part.AsMemory(0, count);
    }

    private static void Write(Span<byte> rest, in NewestLines account)
    {
        Put(ref rest, account.Head.Count);
        Put(ref rest, account.Head.Line.Value);
        Put(ref rest, account.Head.Sixteenth.Value);
        foreach (var line in account.Higher)
        {
            Put(ref rest, line.Value);
        }
    }

    private static void Take(ref ReadOnlySpan<byte> rest, HeadTable heads)
    {
        var place = heads.Count;
        var head = new AccountHead(Next(ref rest), new LinePosition(Next(ref rest)), new LinePosition(Next(ref rest)));
        heads[place] = head;
        if (head.HigherLevels > 0)
        {
            var higher = new LinePosition[head.HigherLevels];
            for (var i = 0; i < higher.Length; i++)
            {
                higher[i] = new LinePosition(Next(ref rest));
            }

            heads.SkipPointers.Set(place, higher);
        }
    }

    private static void Put(ref Span<byte> rest, ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(rest, value);
        rest = rest[sizeof(ulong)..];
    }

    private static ulong Next(ref ReadOnlySpan<byte> rest)
    {
        var value = BinaryPrimitives.ReadUInt64LittleEndian(rest);
        rest = rest[sizeof(ulong)..];
        return value;
    }
}

/// <summary>
/// A file of parts that is written once and read from its beginning to its end. A part is a u32 length, little-endian, as many
/// bytes, and a checksum over both, the file and the place.
/// </summary>
internal static class PartFile
{
    private const int FrameBytes = sizeof(uint) + Checksum.Bytes;

    /// <summary>Writes a file, which is durable after a flush.</summary>
    /// <exception cref="StoreException">The disk is full, or failed. The file is deleted.</exception>
    public static IndexFile Write(IndexFiles directory, SegmentName name, IEnumerable<ReadOnlyMemory<byte>> parts)
    {
        var file = directory.Create(name);
        try
        {
            var offset = 0L;
            var frame = Array.Empty<byte>();
            foreach (var part in parts)
            {
                var length = part.Length + FrameBytes;
                if (frame.Length < length)
                {
                    frame = new byte[length];
                }

                BinaryPrimitives.WriteInt32LittleEndian(frame, part.Length);
                part.Span.CopyTo(frame.AsSpan(sizeof(uint)));
                Checksum.Seal(file.Seed ^ (ulong)offset, frame.AsSpan(0, length));
                file.Write(frame.AsSpan(0, length), offset);
                offset += length;
            }

            return file;
        }
        catch
        {
            file.Discard();
            throw;
        }
    }

    /// <summary>Reads the next part.</summary>
    /// <param name="length">The file's length, in bytes.</param>
    /// <param name="offset">The part's offset; on return, that of the next one.</param>
    /// <exception cref="CorruptRecordException">The part is damaged.</exception>
    public static ReadOnlyMemory<byte> Read(IndexFile file, long length, ref long offset)
    {
        Span<byte> head = stackalloc byte[sizeof(uint)];
        var bytes = file.Read(head, offset) == head.Length ? BinaryPrimitives.ReadUInt32LittleEndian(head) : uint.MaxValue;
        if (bytes > length - offset - FrameBytes)
        {
            throw Damaged(offset);
        }

        var frame = new byte[bytes + FrameBytes];
        if (file.Read(frame, offset) != frame.Length || !Checksum.Matches(file.Seed ^ (ulong)offset, frame))
        {
            throw Damaged(offset);
        }

        offset += frame.Length;
        return frame.AsMemory(sizeof(uint), (int)bytes);

        CorruptRecordException Damaged(long at) => file.Damaged($"its part at byte {at} does not match its checksum");
    }
}
