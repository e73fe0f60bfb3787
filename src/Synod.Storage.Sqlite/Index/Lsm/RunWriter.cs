namespace Synod.Storage.Sqlite;

/// <summary>Writes a run from sorted records.</summary>
internal sealed class RunWriter : IDisposable
{
    private const int MostPages = 64;

    private readonly SegmentFile _file;
    private readonly long _records;
    private readonly BloomFilter _filter;
    private readonly byte[] _buffer;
    private long _writtenPages;
    private int _bufferedPages;
    private int _onPage;
    private bool _isFinished;

    /// <param name="file">An empty file, which the run takes over.</param>
    /// <param name="records">How many records will be added; at least one.</param>
    public RunWriter(SegmentFile file, long records)
    {
        _file = file;
        _records = records;
        _filter = new BloomFilter(records);
        _buffer = new byte[Math.Min(RunPage.FileBytes(records), MostPages * RunPage.Bytes)];
    }

    /// <summary>Adds sorted records, which must come after all earlier ones.</summary>
    public void Add(ReadOnlySpan<FactRecord> records)
    {
        _filter.Add(records);
        while (!records.IsEmpty)
        {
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
        if (_onPage > 0)
        {
            EndPage();
        }

        for (var words = _filter.Words; words.Length > 0;)
        {
            var count = Math.Min(words.Length, RunPage.FilterBytes / sizeof(ulong));
            LittleEndian.Copy(words[..count], Page());
            words = words[count..];
            EndPage();
        }

        WriteBuffer();
        _isFinished = true;
        return new RunFile(_file, _records, _filter);
    }

    /// <summary>Deletes the file of an unfinished run.</summary>
    public void Dispose()
    {
        if (!_isFinished)
        {
            _file.Discard();
            _filter.Dispose();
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
