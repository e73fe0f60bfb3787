namespace Synod.Engine.Ports;

/// <content>
/// Keeps a ledger that is being loaded from exhausting the heap. The state limit counts only estimated state, whereas these checks measure
/// the whole heap.
/// </content>
public sealed partial class StateMemory
{
    // A small ledger may be loaded if the heap has room for its state plus a reserve, and this value caps that reserve. It is room for a
    // few large requests, and does not grow with the heap.
    private const long MaxHeadroomOfSmallLedger = 32 << 20;

    // If a measurement has found too little free heap for one shard, other shards are refused without a new measurement, unless they need
    // over this many bytes less.
    private const long SimilarBytes = 1 << 20;

    private static readonly TimeSpan MeasurementLifetime = TimeSpan.FromSeconds(5);

    // Guarded by _lock. When the estimated size of all state reaches this value, a shard that is being loaded measures the heap again. Null
    // until a shard has run out of memory.
    private long? _loadMeasureAt;

    // Guarded by _lock: the bytes that were needed at the last measurement that found too little free heap, and the time of that
    // measurement.
    private (long Bytes, long Timestamp)? _lastShortfall;

    /// <summary>The message of a shard that has run out of memory while it was loaded.</summary>
    internal static string DoesNotFit(LedgerName ledger) =>
        $"The ledger '{ledger}' does not fit into the memory of this process now, and opens as soon as there is room. "
        + "If this lasts, give the process more memory, and restart it.";

    /// <summary>
    /// Records that a shard has run out of memory. From then on, the heap is measured while ledgers are loaded, even if the estimated size
    /// of all state is below its default limit.
    /// </summary>
    internal void NoteShortage()
    {
        lock (_lock)
        {
            _loadMeasureAt ??= 0;
        }
    }

    /// <summary>
    /// True if loading a ledger must stop because the heap is nearly full. Small ledgers are never stopped, and neither is the ledger list.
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

    // True if the heap is nearly full. It is used once a shard has run out of memory. It measures the heap only each time that the
    // estimated state has grown by Step bytes, and returns false in between.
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
