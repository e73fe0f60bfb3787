namespace Synod.Index;

/// <summary>
/// Searches one run for sorted keys. Since keys are uniformly distributed, interpolation search (Perl, Itai and Avni 1978) reads
/// about log log n pages, and no index of the pages is needed. Every fourth step is one of a binary search, which bounds the
/// worst case.
/// </summary>
internal sealed class RunSearch(RunFile run)
{
    private const int HalvingSteps = 4;

    private readonly byte[] _page = new byte[RunPage.Bytes];
    private readonly long _pages = RunPage.RecordPages(run.Records);
    private long _number = -1;
    private int _count;

    // Where the next search begins: keys come in order.
    private long _from;

    /// <summary>Adds the run's facts of a transaction.</summary>
    public void Find(IdKey key, ref FoundFacts known)
    {
        var first = new FactRecord(key, 0);
        _from = FirstPageThatEndsAtOrAfter(first);
        for (var page = _from; page < _pages; page++)
        {
            Load(page);
            for (var at = LowerBound(first); at < _count; at++)
            {
                var record = RunPage.Record(_page, at);
                if (record.Key != key)
                {
                    return;
                }

                known.Add(record.Kind, record.Position);
            }
        }
    }

    /// <summary>Adds the positions of the last records of a key.</summary>
    /// <param name="end">Only the key's records before this one.</param>
    /// <param name="limit">The maximum number of positions.</param>
    /// <param name="found">Receives the positions.</param>
    public void FindNewest(in FactRecord end, int limit, List<ulong> found)
    {
        var page = FirstPageThatEndsAtOrAfter(end);
        Load(page);
        FactRecord? last = null;
        for (var at = LowerBound(end); limit > 0;)
        {
            if (at == 0)
            {
                if (page == 0)
                {
                    return;
                }

                Load(--page);
                at = _count;
            }

            var record = RunPage.Record(_page, --at);
            if (record.Key != end.Key)
            {
                return;
            }

            // Skips the copies that erasures leave.
            if (record != last)
            {
                found.Add(record.Position);
                last = record;
                limit--;
            }
        }
    }

    private long FirstPageThatEndsAtOrAfter(in FactRecord record)
    {
        var low = _from;
        var high = _pages - 1;
        if (run.Fences is [_, ..] fences)
        {
            low = Math.Max(low, (FencesBefore(fences, record.Key.High, orAt: false) - 1L) * RunPage.PagesPerFence);
            high = Math.Min(high, ((long)FencesBefore(fences, record.Key.High, orAt: true) * RunPage.PagesPerFence) - 1);
        }

        var guess = _number >= 0 ? _number : PagesBetween(record.Key.High);
        for (var step = 1; low < high; step++)
        {
            var at = Math.Clamp(step % HalvingSteps == 0 ? low + ((high - low) / 2) : guess, low, high);
            Load(at);
            var first = RunPage.Record(_page, 0);
            var last = RunPage.Record(_page, _count - 1);
            if (last.IsBefore(record))
            {
                low = at + 1;
                guess = low + PagesBetween(record.Key.High - last.Key.High);
            }
            else if (first.IsBefore(record))
            {
                return at;
            }
            else
            {
                high = at;
                guess = at - 1 - PagesBetween(first.Key.High - record.Key.High);
            }
        }

        return low;
    }

    private static int FencesBefore(ulong[] fences, ulong key, bool orAt)
    {
        var low = 0;
        var high = fences.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = fences[middle] < key || (orAt && fences[middle] == key) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    // The mean number of pages between two keys with this difference.
    private long PagesBetween(ulong difference) => (long)(((UInt128)difference * (ulong)_pages) >> 64);

    private int LowerBound(in FactRecord record)
    {
        var low = 0;
        var high = _count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (RunPage.Record(_page, middle).IsBefore(record))
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    private void Load(long page)
    {
        if (page != _number)
        {
            _number = -1;
            run.ReadPages(page, _page);
            _number = page;
            _count = RunPage.RecordsOn(page, run.Records);
        }
    }
}
