using Synod.Ledger;

namespace Synod.Index;

/// <summary>Computes the totals of all accounts at a position, from an earlier file of totals and the lines after it.</summary>
/// <remarks>A search for one account's line takes ten or more scattered reads, which is too many for a sum over blobs.</remarks>
internal sealed class TotalsScan(ShardBlobs blobs)
{
    private const int BufferBytes = 256 << 10;

    // By the accounts' numbers.
    private readonly List<Totals> _totals = [];

    /// <summary>The totals include the entries before this position.</summary>
    public ulong Entries { get; private set; }

    /// <summary>The offset of the first line that they do not include.</summary>
    public long LinesEnd { get; private set; }

    /// <summary>An account's totals.</summary>
    public Totals this[int place] => place < _totals.Count ? _totals[place] : default;

    /// <summary>Reads the totals.</summary>
    /// <param name="start">The file to start from; null for the beginning of the chain.</param>
    /// <param name="end">Their committed length.</param>
    /// <param name="stopsAt">Gets an entry and the offset of its first line, and returns true to stop before that entry.</param>
    public async Task RunAsync(PublishedTotals? start, PagedFile lines, long end, Func<ulong, long, bool> stopsAt)
    {
        if (start is not null)
        {
            Load(await blobs.DownloadAsync(new Extent(start.File, 0, start.File.Length)));
            Entries = start.Entries;
            LinesEnd = start.LinesEnd;
        }

        using var loader = new PageLoader();
        var buffer = new byte[Math.Min(BufferBytes, end - LinesEnd)];
        for (var goesOn = true; goesOn && LinesEnd < end;)
        {
            var count = await loader.ScanAsync(() => lines.Read(buffer.AsSpan(0, (int)Math.Min(buffer.Length, end - LinesEnd)), LinesEnd));
            goesOn = Add(lines, buffer.AsSpan(0, count), isLast: LinesEnd + count == end, stopsAt);
        }
    }

    /// <summary>The totals as a file.</summary>
    public ResidentFile ToFile()
    {
        var file = new ResidentFile(blobs);
        Span<byte> record = stackalloc byte[1 + TotalsBytes.MaxSize];
        foreach (var totals in _totals)
        {
            record[0] = (byte)TotalsBytes.Write(record[1..], totals);
            file.Write(record[..(1 + record[0])], file.Length);
        }

        return file;
    }

    private void Load(ResidentFile file)
    {
        Span<byte> record = stackalloc byte[1 + TotalsBytes.MaxSize];
        for (var offset = 0L; offset < file.Length; offset += 1 + record[0])
        {
            file.Read(record, offset);
            _totals.Add(TotalsBytes.Decode(record.Slice(1, record[0])));
        }
    }

    // Returns false once it has stopped. A line that the buffer may cut is left to the next call.
    private bool Add(PagedFile lines, ReadOnlySpan<byte> bytes, bool isLast, Func<ulong, long, bool> stopsAt)
    {
        while (bytes.Length >= (isLast ? 1 : LineRecord.MaxBytes))
        {
            if (!LineRecord.TryRead(bytes, lines.Seed, LinesEnd, out var line))
            {
                throw lines.Damaged($"the statement line at byte {LinesEnd} does not match its checksum");
            }

            if (line.Entry >= Entries && stopsAt(line.Entry, LinesEnd))
            {
                return false;
            }

            while (_totals.Count <= line.Account)
            {
                _totals.Add(default);
            }

            var length = LineRecord.LengthOf(bytes);
            _totals[line.Account] = line.ToLine().Totals;
            Entries = line.Entry + 1;
            LinesEnd += length;
            bytes = bytes[length..];
        }

        return true;
    }
}
