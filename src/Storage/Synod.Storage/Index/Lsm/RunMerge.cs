using System.Numerics;

namespace Synod.Index;

/// <summary>Merges runs of facts that have the same shape, or one quarter of their keys. <see cref="MergePlans"/> chooses them.</summary>
internal sealed class RunMerge : IMerge<RunFile>
{
    private const int RecordsAtOnce = 1 << 13;

    private readonly RunWriter _writer;
    private readonly RunCursor[] _cursors;

    // Keys are uniformly distributed, so that equal parts of their range have about the same number of records. A part fits the
    // processor's cache.
    private readonly ulong _parts;
    private ulong _part = 1;
    private FactRecord[] _merged = [];
    private FactRecord[] _other = [];

    private RunMerge(RunCursor[] cursors, RunShape shape, IndexFile file, FilterBudget budget)
    {
        var records = cursors.Sum(cursor => cursor.Records);
        _writer = new RunWriter(file, records, budget, shape);
        _cursors = cursors;
        _parts = 1 + ((ulong)records / RecordsAtOnce);
    }

    /// <summary>Begins a merge of whole runs.</summary>
    public static IMerge<RunFile> Begin(RunFile[] runs, Func<IndexFile> create, FilterBudget budget) =>
        new RunMerge(Array.ConvertAll(runs, run => new RunCursor(run, 0, run.Records, rotation: 0)), runs[0].Shape, create(), budget);

    /// <summary>Begins a merge of one quarter of the runs' band; null if they have no record there.</summary>
    /// <exception cref="StoreException">A page is damaged, or cannot be read.</exception>
    public static IMerge<RunFile>? BeginQuarter(RunFile[] runs, int number, Func<IndexFile> create, FilterBudget budget)
    {
        var cursors = Array.ConvertAll(
            runs, run => new RunCursor(run, StartOfQuarter(run, number), StartOfQuarter(run, number + 1), RunShape.BitsPerSplit));
        return cursors.Any(cursor => cursor.Records > 0) ? new RunMerge(cursors, runs[0].Shape.Quarter(number), create(), budget) : null;
    }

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

    // A binary search without the fences, since an erasure leaves those in memory inexact.
    private static long StartOfQuarter(RunFile run, int number)
    {
        if (number is 0 or RunShape.Quarters)
        {
            return number == 0 ? 0 : run.Records;
        }

        return new RunReader(run).LowerBound(new FactRecord(new IdKey((ulong)number << (64 - RunShape.BitsPerSplit), 0), 0));
    }
}

/// <summary>Reads a range of a run's records in order, many pages at a time.</summary>
/// <param name="run">The run.</param>
/// <param name="first">The number of the first record.</param>
/// <param name="end">The number of the record after the last.</param>
/// <param name="rotation">By how many bits it rotates their keys to the left. All of them have the same bits there.</param>
internal sealed class RunCursor(RunFile run, long first, long end, int rotation)
{
    private const int PagesAtOnce = 16;

    private readonly byte[] _pages = new byte[PagesAtOnce * RunPage.Bytes];
    private readonly long _end = RunPage.RecordPages(end);
    private FactRecord[] _records = new FactRecord[2 * PagesAtOnce * RunPage.Records];
    private long _next = first / RunPage.Records;

    // The range of records that were read and not taken.
    private int _from;
    private int _to;

    /// <summary>How many records the range has.</summary>
    public long Records => end - first;

    /// <summary>Reads the records up to the last whose key's high half is at most <paramref name="high"/>.</summary>
    /// <exception cref="Engine.Ports.CorruptRecordException">A page is damaged.</exception>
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
        _records = records;
        _from = 0;
        _to = rest.Length;

        var pages = _pages.AsSpan(0, (int)Math.Min(PagesAtOnce, _end - _next) * RunPage.Bytes);
        run.ReadPages(_next, pages);
        for (; !pages.IsEmpty; pages = pages[RunPage.Bytes..], _next++)
        {
            var skipped = (int)Math.Max(0, first - (_next * RunPage.Records));
            var read = _records.AsSpan(_to, RunPage.RecordsOn(_next, end) - skipped);
            FactRecord.Read(pages[(skipped * FactRecord.Bytes)..], read);
            foreach (ref var record in rotation == 0 ? [] : read)
            {
                record = record with { Key = new IdKey(BitOperations.RotateLeft(record.Key.High, rotation), record.Key.Low) };
            }

            _to += read.Length;
        }
    }
}
