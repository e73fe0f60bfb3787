using System.Buffers.Binary;
using System.Numerics;

namespace Synod.Index;

/// <summary>
/// A sorted run of corrections, by account, date and entry: an immutable file of pages of 4 KiB. Each page stores the newest entry in it or
/// in earlier pages, and a checksum over the page, the file and the page's number.
/// </summary>
internal sealed partial class CorrectionRun : IRun
{
    public const int PageBytes = 4096;
    public const int PageRecords = NewestAt / CorrectionRecord.Bytes;

    private const int NewestAt = PageBytes - Checksum.Bytes - sizeof(ulong);

    private readonly IndexFile _file;

    public CorrectionRun(IndexFile file, long records, ulong newest)
    {
        _file = file;
        Records = records;
        Newest = newest;
    }

    /// <inheritdoc/>
    public SegmentName Name => _file.Name;

    /// <inheritdoc/>
    public IndexFile File => _file;

    /// <inheritdoc/>
    public long Records { get; }

    /// <summary>The position in the tree of the newest entry that has a correction in this run.</summary>
    public ulong Newest { get; }

    /// <summary>Opens a run.</summary>
    /// <exception cref="CorruptRecordException">The file is missing or damaged.</exception>
    public static CorrectionRun Open(IndexFiles directory, SegmentName name, long records)
    {
        var file = directory.OpenToRead(name, PagesOf(records) * PageBytes);
        try
        {
            return new CorrectionRun(file, records, NewestIn(ReadPage(file, PagesOf(records) - 1)));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>An account's last record before a given one, with the account's running sums.</summary>
    public CorrectionRecord? LastBefore(CorrectionRecord end)
    {
        var read = Reader();
        return FirstFrom(end, read) is > 0 and var at && read(at - 1) is var last && last.Place == end.Place ? last : null;
    }

    /// <summary>The records of an account before another one, backwards, each with its own amounts.</summary>
    public IEnumerable<CorrectionRecord> Before(CorrectionRecord end)
    {
        var read = Reader();
        for (var at = FirstFrom(end, read) - 1; at >= 0 && read(at) is var record && record.Place == end.Place; at--)
        {
            yield return OwnAmounts(at, record, read);
        }
    }

    /// <summary>Adds up the records of each account before a date.</summary>
    /// <param name="accounts">The accounts' numbers, in order.</param>
    /// <param name="before">The place in the order of dates.</param>
    /// <param name="size">Only records of entries before this position in the tree.</param>
    /// <param name="sums">The sums to add to, in the order of the accounts.</param>
    public void AddSums(ReadOnlySpan<int> accounts, DatedPlace before, ulong size, Span<CorrectionRecord> sums)
    {
        var ends = Array.ConvertAll(accounts.ToArray(), account => CorrectionRecord.At(account, before));
        if (Newest < size)
        {
            AddRunningSums(ends, sums);
            return;
        }

        // Records are examined one by one only in the rare case that the run has corrections at or after `size`.
        for (var i = 0; i < ends.Length; i++)
        {
            sums[i] = Before(ends[i]).Where(record => record.Index < size).Aggregate(sums[i], (sum, record) => sum.Plus(record));
        }
    }

    /// <summary>For each search key, adds the sums of all records of its account before it.</summary>
    /// <param name="ends">The keys, in order.</param>
    /// <param name="sums">The sums to add to, in the order of the keys.</param>
    public void AddRunningSums(ReadOnlySpan<CorrectionRecord> ends, Span<CorrectionRecord> sums)
    {
        var read = Reader();
        long? from = null;
        for (var i = 0; i < ends.Length; i++)
        {
            from = FirstFrom(ends[i], read, from);
            if (from > 0 && read(from.Value - 1) is var last && last.Place == ends[i].Place)
            {
                sums[i] = sums[i].Plus(last);
            }
        }
    }

    /// <inheritdoc/>
    public void Flush() => _file.Flush();

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private static long PagesOf(long records) => (records + PageRecords - 1) / PageRecords;

    private static ulong SeedOf(IndexFile file, long page) => BitOperations.RotateLeft(file.Seed, 17) ^ (ulong)page;

    private static ulong NewestIn(byte[] page) => BinaryPrimitives.ReadUInt64LittleEndian(page.AsSpan(NewestAt));

    private static byte[] ReadPage(IndexFile file, long page)
    {
        var bytes = new byte[PageBytes];
        ReadPages(file, page, bytes);
        return bytes;
    }

    private static void ReadPages(IndexFile file, long first, Span<byte> pages)
    {
        var read = file.Read(pages, first * PageBytes);
        for (var at = 0; at < pages.Length; at += PageBytes)
        {
            var page = first + (at / PageBytes);
            if (at + PageBytes > read || !Checksum.Matches(SeedOf(file, page), pages.Slice(at, PageBytes)))
            {
                throw file.Damaged($"its page {page} does not match its checksum");
            }
        }
    }

    private static CorrectionRecord OwnAmounts(long number, CorrectionRecord record, Func<long, CorrectionRecord> read) =>
        number > 0 && read(number - 1) is var before && before.Place == record.Place ? record.Less(before) : record;

    // Returns a reader of records by number, which caches the current page.
    private Func<long, CorrectionRecord> Reader()
    {
        var page = -1L;
        var bytes = Array.Empty<byte>();
        return number =>
        {
            if (number / PageRecords != page)
            {
                bytes = ReadPage(_file, number / PageRecords);
                page = number / PageRecords;
            }

            return CorrectionRecord.Read(bytes.AsSpan((int)(number % PageRecords) * CorrectionRecord.Bytes));
        };
    }

    // The number of the first record at or after a given one. The page is found first, by the last record of each page. The caller may pass
    // an earlier result as a lower bound.
    private long FirstFrom(CorrectionRecord asked, Func<long, CorrectionRecord> read, long? from = null)
    {
        // Callers ask in rising order, so the next page is usually near: the steps begin small, and double.
        var (first, step) = from is { } earlier ? (earlier / PageRecords, 1L) : (0L, PagesOf(Records));
        while (first + step < PagesOf(Records) && LastOf(first + step - 1).CompareTo(asked) < 0)
        {
            first += step;
            step *= 2;
        }

        var page = Search(first, Math.Min(first + step, PagesOf(Records)), LastOf);
        return page == PagesOf(Records)
            ? Records
            : Search(page * PageRecords, Math.Min(Records, (page + 1) * PageRecords), read);

        CorrectionRecord LastOf(long number) => read(Math.Min(Records, (number + 1) * PageRecords) - 1);

        long Search(long low, long high, Func<long, CorrectionRecord> recordAt)
        {
            while (low < high)
            {
                var middle = (low + high) / 2;
                (low, high) = recordAt(middle).CompareTo(asked) < 0 ? (middle + 1, high) : (low, middle);
            }

            return low;
        }
    }
}
