using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Synod.Index;

/// <summary>
/// The corrections of one shard's accounts: the newest in memory, the others in sorted runs. Summing an account's corrections before a
/// date reads a few pages of each run, however they were recorded. Runs are rewritten only to merge them.
/// </summary>
/// <remarks>Changes need exclusive access, unless a member says otherwise.</remarks>
/// <param name="directory">Where the runs are.</param>
/// <param name="names">Gives new runs their names.</param>
/// <param name="runs">The runs that there are.</param>
internal sealed class CorrectionTree(IndexFiles directory, Func<SegmentName> names, IEnumerable<CorrectionRun> runs)
{
    // Fewer corrections than facts are kept in memory, since reads scan them linearly. A still lower limit would mean more runs, and one
    // more merge of each record.
    private const int PartOfTable = 2;

    private readonly List<CorrectionRecord> _newest = [];
    private IReadOnlyList<Correction> _staged = [];

    /// <summary>The runs on disk.</summary>
    public MergingRuns<CorrectionRun> Runs { get; } = new(directory, names, runs);

    /// <summary>The runs in blobs. Their owner merges and closes them.</summary>
    public CorrectionRun[] Published { get; set; } = [];

    /// <summary>True if the corrections in memory should be written as a run before more are added.</summary>
    /// <param name="more">How many are about to be added.</param>
    public bool IsFull(int more) => _newest.Count > 0 && _newest.Count + more > directory.Options.TableRecords / PartOfTable;

    /// <summary>The memory that the newest corrections take.</summary>
    public long MemtableBytes => (long)_newest.Capacity * Unsafe.SizeOf<CorrectionRecord>();

    /// <summary>Stages corrections, replacing any staged before. Other threads may read meanwhile.</summary>
    public void Stage(IReadOnlyList<Correction> corrections) => _staged = corrections;

    /// <summary>Adds the staged corrections to those that reads see.</summary>
    public void CountStaged()
    {
        foreach (ref readonly var correction in Items.Of(_staged))
        {
            _newest.Add(CorrectionRecord.Of(correction));
        }

        _staged = [];
    }

    /// <summary>Adds records, each with its own amounts.</summary>
    public void Add(ReadOnlySpan<CorrectionRecord> records) => _newest.AddRange(records);

    /// <summary>
    /// Writes the corrections in memory as a run; null if there are none. Changes nothing yet, so other threads may read meanwhile.
    /// </summary>
    /// <exception cref="StoreException">It cannot be written.</exception>
    public CorrectionRun? WriteNewest() => _newest.Count == 0
        ? null
        : CorrectionRun.Write(directory.Create(names()), CollectionsMarshal.AsSpan(_newest));

    /// <summary>Replaces the corrections in memory by the run written from them.</summary>
    public void Replace(CorrectionRun written)
    {
        Runs.Add(written);
        _newest.Clear();
    }

    /// <summary>Frees the buffer that <see cref="Replace"/> keeps for the next corrections.</summary>
    public void Trim() => _newest.TrimExcess();

    /// <summary>The corrections of an account: see <see cref="IShardIndex.CorrectionsAsync"/>. Others may read at the same time.</summary>
    /// <exception cref="CorruptRecordException">A run is damaged.</exception>
    public PastCorrections Find(int place, DatedPlace before, ulong size, int limit)
    {
        var end = CorrectionRecord.At(place, before);
        var inMemory = new List<CorrectionRecord>();
        foreach (ref readonly var record in CollectionsMarshal.AsSpan(_newest))
        {
            if (record.Place == place && record.Index < size && record.CompareTo(end) < 0)
            {
                inMemory.Add(record);
            }
        }

        var sums = default(CorrectionRecord);
        var dated = new List<CorrectionRecord>(inMemory.Where(record => !record.IsTakenBack));
        foreach (var run in Runs.Concat(Published))
        {
            // Records are examined one by one only in the rare case that the run has corrections at or after `size`.
            sums = run.Newest < size
                ? sums.Plus(run.LastBefore(end) ?? default)
                : run.Before(end).Where(record => record.Index < size).Aggregate(sums, Add);
            dated.AddRange(run.Before(end).Where(record => !record.IsTakenBack && record.Index < size).Take(limit));
        }

        sums = inMemory.Aggregate(sums, Add);
        return new PastCorrections(
            sums.Debits, sums.Credits, [.. dated.OrderDescending().Take(limit).Select(record => record.ToCorrection())]);

        static CorrectionRecord Add(CorrectionRecord sums, CorrectionRecord record) => sums.Plus(record);
    }

    /// <summary>Adds up the corrections of each account before a date. Other threads may read meanwhile.</summary>
    /// <param name="accounts">The accounts' numbers, in order.</param>
    /// <param name="before">The place in the order of dates.</param>
    /// <param name="size">Only corrections made by entries before this position in the tree.</param>
    /// <returns>One record for each account, in the same order. Only the amounts are meaningful.</returns>
    /// <exception cref="CorruptRecordException">A run is damaged.</exception>
    public CorrectionRecord[] Sum(ReadOnlySpan<int> accounts, DatedPlace before, ulong size)
    {
        var sums = new CorrectionRecord[accounts.Length];
        foreach (var record in _newest)
        {
            if (record.Index < size && record.IsBefore(before) && accounts.BinarySearch(record.Place) is >= 0 and var row)
            {
                sums[row] = sums[row].Plus(record);
            }
        }

        foreach (var run in Runs.Concat(Published))
        {
            run.AddSums(accounts, before, size, sums);
        }

        return sums;
    }

    /// <summary>Adds up an account's corrections before each of several dates, in one pass. Other threads may read meanwhile.</summary>
    /// <param name="place">The account's number.</param>
    /// <param name="dates">The places in the order of dates, all different, the oldest first.</param>
    /// <param name="size">Only corrections made by entries before this position in the tree.</param>
    /// <returns>One record for each date, in the same order. Only the amounts are meaningful.</returns>
    /// <exception cref="CorruptRecordException">A run is damaged.</exception>
    public CorrectionRecord[] SumByDate(int place, IReadOnlyList<DatedPlace> dates, ulong size)
    {
        CorrectionRecord[] ends = [.. dates.Select(date => CorrectionRecord.At(place, date))];
        if (ends.Length == 0)
        {
            return [];
        }

        // A record without running sums is added to the first date after it, and then carried to the later ones.
        var sums = new CorrectionRecord[ends.Length];
        foreach (ref readonly var record in CollectionsMarshal.AsSpan(_newest))
        {
            if (record.Place == place)
            {
                AddToNextDate(record);
            }
        }

        // A run's running sums are of no use in the rare case that it has corrections at or after `size`.
        foreach (var record in Runs.Concat(Published).Where(run => run.Newest >= size).SelectMany(run => run.Before(ends[^1])))
        {
            AddToNextDate(record);
        }

        for (var i = 1; i < sums.Length; i++)
        {
            sums[i] = sums[i].Plus(sums[i - 1]);
        }

        foreach (var run in Runs.Concat(Published).Where(run => run.Newest < size))
        {
            run.AddRunningSums(ends, sums);
        }

        return sums;

        void AddToNextDate(CorrectionRecord record)
        {
            var found = ends.AsSpan().BinarySearch(record);
            var next = found < 0 ? ~found : found + 1;
            if (record.Index < size && next < sums.Length)
            {
                sums[next] = sums[next].Plus(record);
            }
        }
    }
}
