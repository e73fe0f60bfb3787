using System.Buffers;
using System.Buffers.Binary;

namespace Synod.Storage.Sqlite;

/// <content>Sorting and merging. Each leg of a transaction across shards has five records, so both work on arrays of many pages.</content>
internal sealed partial class CorrectionRun
{
    private const int PagesAtOnce = 16;

    /// <summary>Writes a run.</summary>
    /// <param name="file">An empty file, which is deleted if this fails.</param>
    /// <param name="records">The corrections in any order, at least one, each with its own amounts.</param>
    public static CorrectionRun Write(SegmentFile file, ReadOnlySpan<CorrectionRecord> records)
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

    /// <summary>Writes the run of all records of some runs.</summary>
    /// <param name="runs">The runs.</param>
    /// <param name="file">An empty file, which is deleted if this fails.</param>
    /// <param name="cancellationToken">Ends the writing.</param>
    public static CorrectionRun Merge(IReadOnlyList<CorrectionRun> runs, SegmentFile file, CancellationToken cancellationToken)
    {
        try
        {
            // There are few runs, so comparing all of them is cheaper than a heap.
            var scans = runs.Select(run => new Scan(run, cancellationToken)).Where(scan => scan.MoveNext()).ToList();
            var writer = new Writer(file);
            while (scans.Count > 0)
            {
                var first = scans[0];
                for (var i = 1; i < scans.Count; i++)
                {
                    first = scans[i].Current.CompareTo(first.Current) < 0 ? scans[i] : first;
                }

                writer.Add(first.Current);
                if (!first.MoveNext())
                {
                    scans.Remove(first);
                }
            }

            return writer.End();
        }
        catch
        {
            file.Discard();
            throw;
        }
    }

    /// <summary>The order of a record, as in <see cref="CorrectionRecord.CompareTo"/>, and its row among those to be sorted.</summary>
    private readonly record struct Key(int Place, int Row, long Time, ulong Index) : IComparable<Key>
    {
        public int CompareTo(Key other) => Place != other.Place ? Place.CompareTo(other.Place)
            : Time != other.Time ? Time.CompareTo(other.Time)
            : Index.CompareTo(other.Index);
    }

    /// <summary>Reads a run from its beginning.</summary>
    private sealed class Scan(CorrectionRun run, CancellationToken cancellationToken)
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
                cancellationToken.ThrowIfCancellationRequested();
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
    private sealed class Writer(SegmentFile file)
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
            (_written, _full) = (_written + _full, 0);
        }
    }
}
