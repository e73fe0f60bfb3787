namespace Synod.Index;

/// <summary>Writes a run from sorted records.</summary>
internal sealed class RunWriter : IDisposable
{
    private const int MaxPages = 64;

    private readonly IndexFile _file;
    private readonly long _records;
    private readonly RunShape _shape;
    private readonly byte[] _buffer;

    // A cold run on a disk has no filter in memory. One in blobs is written in order, and needs its filter until the end.
    private readonly bool _isCold;
    private readonly BloomFilter? _filter;
    private readonly FilterPageWriter? _filterPages;

    private readonly List<ulong> _fences = [];
    private long _writtenPages;
    private int _bufferedPages;
    private int _onPage;
    private int _filterWords;
    private (ulong First, ulong Last) _positions = (ulong.MaxValue, 0);
    private bool _isFinished;

    /// <param name="file">An empty file, which the run takes over.</param>
    /// <param name="records">How many records will be added; at least one.</param>
    /// <param name="budget">The memory for its filter.</param>
    /// <param name="shape">Its shape. The records are added as it stores them.</param>
    public RunWriter(IndexFile file, long records, FilterBudget budget, RunShape shape = default)
    {
        _shape = shape;
        _file = file;
        _records = records;
        _filter = budget.TryCreate(records, shape);
        _isCold = _filter is null;
        _filter ??= file.IsInBlobs ? new BloomFilter(records) : null;
        _filterPages = _filter is null ? new FilterPageWriter(file, records) : null;
        _buffer = new byte[Math.Min(RunPage.FileBytes(records), MaxPages * RunPage.Bytes)];
    }

    /// <summary>Adds sorted records, which must come after all earlier ones.</summary>
    public void Add(ReadOnlySpan<FactRecord> records)
    {
        _filter?.Add(records);
        _filterPages?.Add(records);
        var (first, last) = _positions;
        foreach (ref readonly var record in records)
        {
            first = Math.Min(first, record.Position);
            last = Math.Max(last, record.Position);
        }

        _positions = (first, last);
        while (!records.IsEmpty)
        {
            if (_onPage == 0 && (_writtenPages + _bufferedPages) % RunPage.PagesPerFence == 0 && _file.IsInBlobs)
            {
                _fences.Add(records[0].Key.High);
            }

            var some = records[..Math.Min(records.Length, RunPage.Records - _onPage)];
            FactRecord.Write(some, Page()[(_onPage * FactRecord.Bytes)..]);
            records = records[some.Length..];
            _onPage += some.Length;
            if (_onPage == RunPage.Records)
            {
                EndPage();
            }
        }
    }

    /// <summary>Writes the last page and the filter. The run is durable after a flush.</summary>
    public RunFile Finish()
    {
        while (true)
        {
            if (FinishPart() is { } run)
            {
                return run;
            }
        }
    }

    /// <summary>The same a few pages at a time, since a filter may be large. Returns null until all are written.</summary>
    public RunFile? FinishPart()
    {
        if (_onPage > 0)
        {
            EndPage();
        }

        _filterPages?.Finish();
        for (var pages = 0; _filter is not null && _filterWords < _filter.Words.Length; pages++)
        {
            if (pages == MaxPages)
            {
                return null;
            }

            var count = Math.Min(_filter.Words.Length - _filterWords, RunPage.FilterBytes / sizeof(ulong));
            LittleEndian.Copy(_filter.Words.Slice(_filterWords, count), Page());
            _filterWords += count;
            EndPage();
        }

        WriteBuffer();
        var fences = new byte[_fences.Count * sizeof(ulong)];
        LittleEndian.Copy(_fences.ToArray(), fences);
        if (fences.Length > 0)
        {
            _file.Append(fences, RunPage.FileBytes(_records));
        }

        _isFinished = true;
        return new RunFile(_file, _records, _isCold ? null : _filter) { Shape = _shape, Positions = _positions, Fences = [.. _fences] };
    }

    /// <summary>Deletes the file of an unfinished run, and frees a filter that the run has not taken over.</summary>
    public void Dispose()
    {
        if (!_isFinished)
        {
            _file.Discard();
        }

        if (!_isFinished || _isCold)
        {
            _filter?.Dispose();
        }
    }

    private Span<byte> Page() => _buffer.AsSpan(_bufferedPages * RunPage.Bytes, RunPage.Bytes);

    private void EndPage()
    {
        RunPage.Seal(_file.Seed, _writtenPages + _bufferedPages, Page());
        _onPage = 0;
        if (++_bufferedPages * RunPage.Bytes == _buffer.Length)
        {
            WriteBuffer();
        }
    }

    private void WriteBuffer()
    {
        _file.Append(_buffer.AsSpan(0, _bufferedPages * RunPage.Bytes), _writtenPages * RunPage.Bytes);
        _writtenPages += _bufferedPages;
        _bufferedPages = 0;
        Array.Clear(_buffer);
    }
}
