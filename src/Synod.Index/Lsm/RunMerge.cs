using System.Numerics;

namespace Synod.Index;

/// <summary>Merges runs of facts. <see cref="Due"/> chooses them.</summary>
internal sealed class RunMerge : IMerge<RunFile>
{
    /// <summary>
    /// How many runs of about the same size are merged. A search reads at most three of each size. A record is rewritten once
    /// each time that its shard grows by a factor of four.
    /// </summary>
    private const int FanOut = 4;

    private const int RecordsAtOnce = 1 << 13;

    private readonly RunWriter _writer;
    private readonly RunCursor[] _cursors;

    // Keys are uniformly distributed, so that equal parts of their range have about the same number of records. A part fits the
    // processor's cache.
    private readonly ulong _parts;
    private ulong _part = 1;
    private FactRecord[] _merged = [];
    private FactRecord[] _other = [];

    private RunMerge(IReadOnlyList<RunFile> runs, IndexFile file, FilterBudget budget)
    {
        var records = runs.Sum(run => run.Records);
        _writer = new RunWriter(file, records, budget);
        _cursors = [.. runs.Select(run => new RunCursor(run))];
        _parts = 1 + ((ulong)records / RecordsAtOnce);
    }

    /// <summary>
    /// The runs to merge now: those of the smallest size class that has enough runs. If the result would at once be merged again, the runs
    /// of that second merge are included, so that no record is written twice. Empty if there is nothing to do.
    /// </summary>
    public static TRun[] Due<TRun>(IReadOnlyList<TRun> runs)
        where TRun : IRun
    {
        var due = runs.GroupBy(run => Size(run.Records)).Where(size => size.Count() >= FanOut).MinBy(size => size.Key)?.ToArray() ?? [];
        while (due.Length > 0 && OfMergedSize(due) is { Length: >= FanOut - 1 } others)
        {
            due = [.. due, .. others];
        }

        return due;

        TRun[] OfMergedSize(TRun[] merged)
        {
            var size = Size(merged.Sum(run => run.Records));
            return [.. runs.Except(merged).Where(run => Size(run.Records) == size)];
        }
    }

    /// <summary>Begins a merge into an empty file.</summary>
    public static IMerge<RunFile> Begin(IReadOnlyList<RunFile> runs, IndexFile file, FilterBudget budget) =>
        new RunMerge(runs, file, budget);

    /// <inheritdoc/>
    public RunFile? Step()
    {
        if (_part > _parts)
        {
            return _writer.FinishPart();
        }

        // All reads come first, so that a failed step has taken nothing.
        var end = _part < _parts ? ulong.MaxValue / _parts * _part : ulong.MaxValue;
        Array.ForEach(_cursors, cursor => cursor.LoadUpTo(end));
        var count = 0;
        foreach (var cursor in _cursors)
        {
            var more = cursor.TakeUpTo(end);
            if (_other.Length < count + more.Length)
            {
                _other = new FactRecord[BitOperations.RoundUpToPowerOf2((uint)(count + more.Length))];
            }

            FactRecord.Merge(_merged.AsSpan(0, count), more, _other);
            (_merged, _other) = (_other, _merged);
            count += more.Length;
        }

        _writer.Add(_merged.AsSpan(0, count));
        _part++;
        return null;
    }

    public void Dispose() => _writer.Dispose();

    private static int Size(long records) => BitOperations.Log2((ulong)records) / BitOperations.Log2(FanOut);
}

/// <summary>Reads a run from its beginning to its end, many pages at a time.</summary>
internal sealed class RunCursor(RunFile run)
{
    private const int PagesAtOnce = 16;

    private readonly byte[] _pages = new byte[PagesAtOnce * RunPage.Bytes];
    private readonly long _end = RunPage.RecordPages(run.Records);
    private FactRecord[] _records = new FactRecord[2 * PagesAtOnce * RunPage.Records];
    private long _next;

    // The range of records that were read and not taken.
    private int _from;
    private int _to;

    /// <summary>Reads the records up to the last whose key's high half is at most <paramref name="high"/>.</summary>
    /// <exception cref="Runtime.CorruptRecordException">A page is damaged.</exception>
    public void LoadUpTo(ulong high)
    {
        while (_next < _end && (_from == _to || _records[_to - 1].Key.High <= high))
        {
            Load();
        }
    }

    /// <summary>Takes those records, after <see cref="LoadUpTo"/>. They are valid until the next call.</summary>
    public ReadOnlySpan<FactRecord> TakeUpTo(ulong high)
    {
        var from = _from;
        while (_from < _to && _records[_from].Key.High <= high)
        {
            _from++;
        }

        return _records.AsSpan(from, _from - from);
    }

    private void Load()
    {
        var rest = _records.AsSpan(_from, _to - _from);
        var room = rest.Length + (PagesAtOnce * RunPage.Records);
        var records = room <= _records.Length ? _records : new FactRecord[BitOperations.RoundUpToPowerOf2((uint)room)];
        rest.CopyTo(records);
        (_records, _from, _to) = (records, 0, rest.Length);

        var pages = _pages.AsSpan(0, (int)Math.Min(PagesAtOnce, _end - _next) * RunPage.Bytes);
        run.ReadPages(_next, pages);
        for (; !pages.IsEmpty; pages = pages[RunPage.Bytes..], _next++)
        {
            var count = RunPage.RecordsOn(_next, run.Records);
            FactRecord.Read(pages, _records.AsSpan(_to, count));
            _to += count;
        }
    }
}
