using System.Buffers;
using System.Buffers.Binary;

namespace Synod.Index;

/// <content>Sorting and merging. Each leg of a transaction across shards has five records, so both work on arrays of many pages.</content>
internal sealed partial class CorrectionRun
{
    private const int PagesAtOnce = 16;

    /// <summary>Writes a run.</summary>
    /// <param name="file">An empty file, which is deleted if this fails.</param>
    /// <param name="records">The corrections in any order, at least one, each with its own amounts.</param>
    public static CorrectionRun Write(IndexFile file, ReadOnlySpan<CorrectionRecord> records)
    {
        // The keys are sorted, and not the records, which are larger and may be read meanwhile. All shards share the pool's arrays.
        var rented = ArrayPool<Key>.Shared.Rent(records.Length);
        try
        {
            var keys = rented.AsSpan(0, records.Length);
            for (var row = 0; row < keys.Length; row++)
            {
                keys[row] = new Key(records[row].Place, row, records[row].Time, records[row].Index);
            }

            keys.Sort();
            var writer = new Writer(file);
            foreach (ref readonly var key in keys)
            {
                writer.Add(records[key.Row]);
            }

            return writer.End();
        }
        catch
        {
            file.Discard();
            throw;
        }
        finally
        {
            ArrayPool<Key>.Shared.Return(rented);
        }
    }

    /// <summary>The next merge of corrections; null for none.</summary>
    /// <param name="runs">All runs.</param>
    /// <param name="options">Sizes.</param>
    /// <param name="isBounded">True if no run may outgrow <see cref="SegmentOptions.FullRun"/>.</param>
    public static MergePlan<CorrectionRun>? PlanMerge(IReadOnlyList<CorrectionRun> runs, SegmentOptions options, bool isBounded) =>
        (isBounded ? MergePlans.DueUpTo(runs, options.FullRun) : MergePlans.Due(runs)) is [_, ..] due
            ? new(due, [create => BeginMerge(due, create())])
            : null;

    /// <summary>Begins a merge into an empty file.</summary>
    public static IMerge<CorrectionRun> BeginMerge(IReadOnlyList<CorrectionRun> runs, IndexFile file) => new Merge(runs, file);

    private sealed class Merge(IReadOnlyList<CorrectionRun> runs, IndexFile file) : IMerge<CorrectionRun>
    {
        private readonly Writer _writer = new(file);

        // The scans that have a current record, and those that must read their next one first.
        private readonly List<Scan> _scans = [];
        private readonly Queue<Scan> _spent = new(runs.Select(run => new Scan(run)));
        private IndexFile? _unfinished = file;

        public CorrectionRun? Step()
        {
            for (var count = 0; count < PagesAtOnce * PageRecords; count++)
            {
                for (; _spent.TryPeek(out var scan); _spent.Dequeue())
                {
                    if (scan.MoveNext())
                    {
                        _scans.Add(scan);
                    }
                }

                if (_scans.Count == 0)
                {
                    var run = _writer.End();
                    _unfinished = null;
                    return run;
                }

                // There are few runs, so comparing all of them is cheaper than a heap.
                var first = 0;
                for (var i = 1; i < _scans.Count; i++)
                {
                    if (_scans[i].Current.CompareTo(_scans[first].Current) < 0)
                    {
                        first = i;
                    }
                }

                _writer.Add(_scans[first].Current);
                _spent.Enqueue(_scans[first]);
                _scans[first] = _scans[^1];
                _scans.RemoveAt(_scans.Count - 1);
            }

            return null;
        }

        public void Dispose() => _unfinished?.Discard();
    }

    /// <summary>The order of a record, as in <see cref="CorrectionRecord.CompareTo"/>, and its row among those to be sorted.</summary>
    private readonly record struct Key(int Place, int Row, long Time, ulong Index) : IComparable<Key>
    {
        public int CompareTo(Key other) => Place != other.Place ? Place.CompareTo(other.Place)
            : Time != other.Time ? Time.CompareTo(other.Time)
            : Index.CompareTo(other.Index);
    }

    /// <summary>Reads a run from its beginning.</summary>
    private sealed class Scan(CorrectionRun run)
    {
        private readonly byte[] _pages = new byte[PagesAtOnce * PageBytes];
        private CorrectionRecord _sums;
        private CorrectionRecord _own;
        private long _next;

        /// <summary>The current record, with its own amounts.</summary>
        public ref readonly CorrectionRecord Current => ref _own;

        public bool MoveNext()
        {
            if (_next == run.Records)
            {
                return false;
            }

            var (page, row) = Math.DivRem(_next, PageRecords);
            if (row == 0 && page % PagesAtOnce == 0)
            {
                ReadPages(run._file, page, _pages.AsSpan(0, (int)Math.Min(PagesAtOnce, PagesOf(run.Records) - page) * PageBytes));
            }

            var record = CorrectionRecord.Read(_pages.AsSpan((int)((page % PagesAtOnce * PageBytes) + (row * CorrectionRecord.Bytes))));
            _own = _next > 0 && record.Place == _sums.Place ? record.Less(_sums) : record;
            _sums = record;
            _next++;
            return true;
        }
    }

    /// <summary>Writes records that come in order, each with the sums of its account up to it.</summary>
    private sealed class Writer(IndexFile file)
    {
        private readonly byte[] _pages = new byte[PagesAtOnce * PageBytes];
        private CorrectionRecord _sums;
        private ulong _newest;
        private long _count;

        // The number of pages in the file, of full pages in the buffer, and of records on the current page.
        private long _written;
        private int _full;
        private int _row;

        public void Add(in CorrectionRecord record)
        {
            _sums = _count > 0 && record.Place == _sums.Place ? record.Plus(_sums) : record;
            _sums.Write(_pages.AsSpan((_full * PageBytes) + (_row * CorrectionRecord.Bytes)));
            _newest = Math.Max(_newest, record.Index);
            _count++;
            if (++_row == PageRecords)
            {
                EndPage();
            }
        }

        public CorrectionRun End()
        {
            if (_row > 0)
            {
                EndPage();
            }

            WritePages();
            return new CorrectionRun(file, _count, _newest);
        }

        private void EndPage()
        {
            var page = _pages.AsSpan(_full * PageBytes, PageBytes);
            page[(_row * CorrectionRecord.Bytes)..].Clear();
            BinaryPrimitives.WriteUInt64LittleEndian(page[NewestAt..], _newest);
            Checksum.Seal(SeedOf(file, _written + _full), page);
            _row = 0;
            if (++_full == PagesAtOnce)
            {
                WritePages();
            }
        }

        private void WritePages()
        {
            file.Append(_pages.AsSpan(0, _full * PageBytes), _written * PageBytes);
            _written += _full;
            _full = 0;
        }
    }
}
