namespace Synod.Index;

/// <summary>Finds the records of some transactions' search terms by their positions, apart from the terms that are kept.</summary>
/// <param name="kept">The records that stay: the transactions' ids, and their kept terms.</param>
internal sealed class OtherTerms(IReadOnlyCollection<FactRecord> kept)
{
    private readonly HashSet<FactRecord> _kept = [.. kept];

    // The record of a term differs from that of its transaction's id only in its key.
    private readonly HashSet<ulong> _values = [.. kept.Select(record => record.Value)];

    /// <summary>The number of pages that a scan must read in a run; 0 if the run cannot have any of the terms.</summary>
    public long PagesOf(RunFile run) => run.Shape.HasTerms && _kept.Any(record => run.Overlaps(record.Position, record.Position + 1))
        ? RunPage.RecordPages(run.Records)
        : 0;

    /// <summary>Reads one page of a run, and adds its records of the terms.</summary>
    /// <exception cref="CorruptRecordException">The page is damaged.</exception>
    public void Find(RunFile run, long page, List<FactRecord> found)
    {
        Span<byte> bytes = stackalloc byte[RunPage.Bytes];
        run.ReadPages(page, bytes);
        for (var at = 0; at < RunPage.RecordsOn(page, run.Records); at++)
        {
            var stored = RunPage.Record(bytes, at);
            if (_values.Contains(stored.Value) && stored with { Key = run.Shape.Original(stored.Key) } is var record
                && !_kept.Contains(record))
            {
                found.Add(record);
            }
        }
    }
}
