namespace Synod.Runtime;

/// <content>
/// Keeps a ledger that is being loaded from exhausting the heap. The state limit counts only estimated state, whereas these checks measure
/// the whole heap.
/// </content>
public sealed partial class StateMemory
{
    // The most free heap that loading a small ledger requires beyond its state. That is room for a few large requests, and does not grow
    // with the heap.
    private const long MaxHeadroomOfSmallLedger = 32 << 20;

    // After a measurement has found too little free heap for one shard, its result is reused for shards that need up to this many bytes
    // less.
    private const long SimilarBytes = 1 << 20;

    private static readonly TimeSpan MeasurementLifetime = TimeSpan.FromSeconds(5);

    // Guarded by _lock: the total of counted state bytes at which a loading shard next measures the heap. Null until a shard has run out of
    // memory.
    private long? _loadMeasureAt;

    // Guarded by _lock: the bytes that were needed at the last measurement that found too little free heap, and the time of that
    // measurement.
    private (long Bytes, long Timestamp)? _lastShortfall;

    /// <summary>The message of a shard that has run out of memory while it was loaded.</summary>
    internal static string DoesNotFit(LedgerName ledger) =>
        $"The ledger '{ledger}' does not fit into the memory of this process now, and opens as soon as there is room. "
        + "If this lasts, give the process more memory, and restart it.";

    /// <summary>
    /// Records that a shard has run out of memory. From then on, loading ledgers measure the heap even while the counted state is below the
    /// default limit.
    /// </summary>
    internal void NoteShortage()
    {
        lock (_lock)
        {
            _loadMeasureAt ??= 0;
        }
    }

    /// <summary>
    /// True if loading a ledger must stop because the heap is nearly full. Small ledgers and the ledger directory are never stopped.
    /// </summary>
    internal bool MustStopLoading(LedgerName ledger)
    {
        lock (_lock)
        {
            var isWatched = _bytes >= _measureAt || _loadMeasureAt is not null;
            if (!isWatched || ledger == LedgerName.Directory || _ledgers.GetValueOrDefault(ledger).Bytes <= Step)
            {
                return false;
            }

            return _loadMeasureAt is null ? FindsHeapFull() : FindsHeapFullAfterShortage();
        }
    }

    /// <summary>
    /// True if the heap has room for a state of this size plus a reserve for requests. The check may force a full garbage collection.
    /// </summary>
    /// <param name="stateBytes">The size of the state.</param>
    /// <param name="time">The clock that decides when an earlier measurement is too old to reuse.</param>
    internal bool HasRoomFor(long stateBytes, TimeProvider time)
    {
        var needed = stateBytes + (stateBytes > Step ? Reserve : Math.Min(Reserve, MaxHeadroomOfSmallLedger));
        lock (_lock)
        {
            // Reuse a recent negative result. Otherwise thousands of waiting shards would each force a garbage collection.
            if (_lastShortfall is var (bytes, at) && needed >= bytes - SimilarBytes && time.GetElapsedTime(at) < MeasurementLifetime)
            {
                return false;
            }
        }

        if (!options.HasMoreLiveBytes(options.Heap - needed))
        {
            return true;
        }

        lock (_lock)
        {
            _lastShortfall = (needed, time.GetTimestamp());
        }

        return false;
    }

    // Measures the heap only each time that the counted state has grown by Step bytes, and returns false in between.
    private bool FindsHeapFullAfterShortage()
    {
        _loadMeasureAt = Math.Min(_loadMeasureAt!.Value, _bytes + Step);
        if (_bytes < _loadMeasureAt)
        {
            return false;
        }

        _loadMeasureAt = _bytes + Step;
        return options.HasMoreLiveBytes(options.Heap - Reserve);
    }
}
