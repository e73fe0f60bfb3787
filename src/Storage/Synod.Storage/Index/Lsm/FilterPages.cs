namespace Synod.Index;

/// <summary>Asks a run's filter: the one in memory, or else the stored one, of which a key needs one page.</summary>
/// <remarks>A page that cannot be read is an exception, and never means that the run lacks the key.</remarks>
internal ref struct FilterProbe
{
    private readonly RunFile _run;
    private readonly BloomFilter? _filter;
    private readonly Span<byte> _page;
    private long _number = -1;

    /// <param name="run">The run.</param>
    /// <param name="page">Room for a page. Sorted keys share the pages that they read.</param>
    public FilterProbe(RunFile run, Span<byte> page)
    {
        _run = run;
        _filter = run.Filter;
        _page = page;
    }

    /// <summary>False if the run does not have the key.</summary>
    /// <exception cref="StoreException">The page is damaged, or cannot be read.</exception>
    public bool MayHave(in IdKey key)
    {
        if (_filter is not null)
        {
            return _filter.MayHave(key);
        }

        var (number, block) = Math.DivRem(BloomFilter.BlockOf(key, BloomFilter.Blocks(_run.Records)), RunPage.FilterBlocks);
        if (number != _number)
        {
            _run.ReadPages(RunPage.RecordPages(_run.Records) + number, _page);
            _number = number;
        }

        return BloomFilter.MayHave(_page[((int)block * BloomFilter.BlockBytes)..], key);
    }
}

/// <summary>Writes the filter of a cold run to its place behind the records. Sorted keys fill one page after the other.</summary>
/// <param name="file">The run's file, on a disk.</param>
/// <param name="records">How many records the run will have.</param>
internal sealed class FilterPageWriter(IndexFile file, long records)
{
    private readonly byte[] _page = new byte[RunPage.Bytes];
    private readonly long _blocks = BloomFilter.Blocks(records);
    private long _number;

    /// <summary>Adds the keys of sorted records, which must come after all earlier ones.</summary>
    public void Add(ReadOnlySpan<FactRecord> sorted)
    {
        foreach (ref readonly var record in sorted)
        {
            var (number, block) = Math.DivRem(BloomFilter.BlockOf(record.Key, _blocks), RunPage.FilterBlocks);
            WriteBefore(number);
            BloomFilter.Add(_page.AsSpan((int)block * BloomFilter.BlockBytes), record.Key);
        }
    }

    /// <summary>Writes the remaining pages.</summary>
    public void Finish() => WriteBefore(RunPage.FilterPages(records));

    private void WriteBefore(long end)
    {
        for (; _number < end; _number++)
        {
            var number = RunPage.RecordPages(records) + _number;
            RunPage.Seal(file.Seed, number, _page);
            file.Write(_page, number * RunPage.Bytes);
            Array.Clear(_page);
        }
    }
}
