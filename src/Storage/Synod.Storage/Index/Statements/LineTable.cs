using System.Buffers;
using Synod.Ledger;

namespace Synod.Index;

/// <summary>
/// The statement lines of one shard. A block's lines are first staged (written to the file), and then committed with the block. Only one
/// thread may write at a time.
/// </summary>
/// <param name="files">The files with the lines.</param>
/// <param name="heads">The accounts' newest lines.</param>
/// <param name="epoch">The epoch of this process.</param>
internal sealed class LineTable(LineFiles files, HeadTable heads, uint epoch) : IDisposable
{
    private const int LinesAtOnce = 64;
    private const int BufferBytes = 64 << 10;

    private StagedHeads _staged = new(heads);
    private StatementSkipPointers _stagedPointers = new();

    // Small enough to stay in the processor's cache until the operating system has copied it. It is rented only while lines are
    // staged, since there may be thousands of shards.
    private byte[] _buffer = [];
    private int _buffered;
    private long _written;
    private ulong _endOfEntries;
    private LinePosition _firstOfEntry;

    public HeadTable Heads => heads;

    public LineFiles Files => files;

    /// <summary>The memory that it keeps for staging the next block.</summary>
    public long StagingBytes => _staged.Bytes;

    /// <summary>A page of an account's statement. Other threads may read or stage lines meanwhile.</summary>
    /// <param name="place">The account's number.</param>
    /// <param name="before">The page has lines of entries before this position.</param>
    /// <param name="limit">The most lines.</param>
    public List<StatementLine> Page(int place, ulong before, int limit) => LineSearch.Page(files, heads.NewestOf(place), before, limit);

    /// <summary>The end of a page with a given first entry and number of lines: see <see cref="LineSearch.EndOfPage"/>.</summary>
    public ulong EndOfPage(int place, ulong from, int lines) => LineSearch.EndOfPage(files, heads.NewestOf(place), from, lines);

    /// <summary>Writes a block's lines after the committed ones, over any that were staged before.</summary>
    /// <exception cref="FormatException">An entry is not after those that have lines.</exception>
    /// <exception cref="ArgumentOutOfRangeException">An entry's position is too high.</exception>
    /// <exception cref="StoreException">The lines cannot be written.</exception>
    public void Stage(ReadOnlySpan<EntryLines> entries)
    {
        Forget();
        _buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            while (!entries.IsEmpty)
            {
                var count = CountAtOnce(entries);
                StageSome(entries[..count]);
                entries = entries[count..];
            }

            WriteBuffer();
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = [];
        }
    }

    /// <summary>Commits the staged lines. No thread may read meanwhile.</summary>
    public void CountStaged()
    {
        _staged.Commit();
        heads.SkipPointers.SetAll(_stagedPointers);
        heads.EndOfEntries = _endOfEntries;
        files.Count(_written);
        Forget();
    }

    /// <summary>Frees the memory for staging. Only between two blocks.</summary>
    public void Trim()
    {
        _staged = new StagedHeads(heads);
        _stagedPointers = new StatementSkipPointers();
    }

    // Counted in lines, since an entry may have thousands. The pool would keep a buffer of megabytes for each thread.
    private static int CountAtOnce(ReadOnlySpan<EntryLines> entries)
    {
        var count = 0;
        for (var lines = 0; count < entries.Length && lines < LinesAtOnce; count++)
        {
            lines += entries[count].Accounts.Count;
        }

        return count;
    }

    private void StageSome(ReadOnlySpan<EntryLines> entries)
    {
        Prepare(entries);
        var from = _buffered;
        foreach (ref readonly var entry in entries)
        {
            Write(entry);
        }

        if (_buffered > from)
        {
            LineRecord.Seal(_buffer.AsSpan(from, _buffered - from), files.Own().Seed, End - (_buffered - from));
        }
    }

    // Heads are far apart in memory. This loop does nothing but access them, so that the processor can load many at the same time.
    private void Prepare(ReadOnlySpan<EntryLines> entries)
    {
        var lines = 0;
        foreach (ref readonly var entry in entries)
        {
            foreach (ref readonly var account in entry.Accounts.AsSpan())
            {
                _ = _staged[account.Place];
                lines++;
            }
        }

        var bytes = lines * LineRecord.MaxBytes;
        files.RequireRoom(_written + _buffered + bytes);
        if (_buffer.Length - _buffered < bytes)
        {
            WriteBuffer();
            if (_buffer.Length < bytes)
            {
                ArrayPool<byte>.Shared.Return(_buffer);
                _buffer = ArrayPool<byte>.Shared.Rent(bytes);
            }
        }
    }

    private void WriteBuffer()
    {
        files.Write(_buffer.AsSpan(0, _buffered), _written);
        _written += _buffered;
        _buffered = 0;
    }

    private void Write(in EntryLines entry)
    {
        if (entry.Accounts.Count == 0)
        {
            return;
        }

        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(entry.Index, FactRecord.EndOfPositions);
        var isSameEntry = End > files.End && entry.Index + 1 == _endOfEntries;
        if (!isSameEntry)
        {
            _firstOfEntry = entry.Index >= _endOfEntries ? LinePosition.Of(epoch, End) : throw OutOfOrder(entry.Accounts[0], entry);
            _endOfEntries = entry.Index + 1;
        }

        foreach (ref readonly var account in entry.Accounts.AsSpan())
        {
            ref var head = ref _staged[account.Place];
            if (head.Line.Value >= _firstOfEntry.Value)
            {
                throw OutOfOrder(account, entry);
            }

            Write(entry.Index, account, ref head);
        }
    }

    private void Write(ulong entry, in AccountTotals account, ref AccountHead head)
    {
        var position = LinePosition.Of(epoch, End);
        var higherLevels = LineRecord.Pointers(head.Count + 1) - AccountHead.Levels;
        var higher = higherLevels > 0 ? HigherOf(account.Place) : [];
        _buffered += LineRecord.Write(_buffer.AsSpan(_buffered), new NewestLines(account.Place, head, higher), entry, account.Totals);
        if (higherLevels > 0)
        {
            _stagedPointers.Set(account.Place, StatementSkipPointers.With(higher, position, higherLevels));
        }

        head = head.With(position);
    }

    // Lines must come in the order of their entries, and one entry has at most one line for each account.
    private FormatException OutOfOrder(in AccountTotals account, in EntryLines entry) =>
        new($"A line of account '{account.Id}' for entry {entry.Index} is out of order, after one for entry {_endOfEntries - 1}.");

    // The offset of the next line.
    private long End => files.End + _written + _buffered;

    private LinePosition[] HigherOf(int place) => _stagedPointers.Find(place) ?? heads.SkipPointers.Of(place);

    private void Forget()
    {
        _staged.Clear();
        _stagedPointers.Clear();
        _buffered = 0;
        _written = 0;
        _endOfEntries = heads.EndOfEntries;
    }

    public void Dispose() => files.Dispose();
}
