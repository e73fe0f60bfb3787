namespace Synod.Runtime;

/// <content>Keeps a ledger that is being loaded from exhausting the heap. Unlike the limit, this measures all of the heap.</content>
public sealed partial class StateMemory
{
    // A small ledger needs only the room for a few large requests, even in a large heap.
    private const long MaxHeadroomOfSmallLedger = 32 << 20;

    // A measurement that has found too little room also answers for shards that need up to this much less.
    private const long SimilarBytes = 1 << 20;

    private static readonly TimeSpan MeasurementLifetime = TimeSpan.FromSeconds(5);

    // Guarded by _lock: the count at which a loading shard measures the heap next. Null until a shard has run out of memory.
    private long? _watchAt;

    // Guarded by _lock: the last measurement that has found too little room.
    private (long Bytes, long Timestamp)? _lacking;

    /// <summary>The message of a shard that has run out of memory while it was loaded.</summary>
    internal static string DoesNotFit(LedgerName ledger) =>
        $"The ledger '{ledger}' does not fit into the memory of this process now, and opens as soon as there is room. "
        + "If this lasts, give the process more memory, and restart it.";

    /// <summary>Notes that a shard has run out of memory. From now on, loads measure the heap below the limit too.</summary>
    internal void NoteShortage()
    {
        lock (_lock)
        {
            _watchAt ??= 0;
        }
    }

    /// <summary>True if a ledger must not be read on, since the heap is nearly full and the ledger is not a small one.</summary>
    internal bool MustStopLoading(LedgerName ledger)
    {
        lock (_lock)
        {
            var isWatched = _bytes >= _measureAt || _watchAt is not null;
            if (!isWatched || ledger == LedgerName.Directory || _ledgers.GetValueOrDefault(ledger).Bytes <= Step)
            {
                return false;
            }

            return _watchAt is null ? FindsHeapFull() : FindsHeapFullAfterShortage();
        }
    }

    /// <summary>True if the heap has room for a state of this size, and for requests beside it. It may take a full collection.</summary>
    /// <param name="stateBytes">The size of the state.</param>
    /// <param name="time">The clock by which measurements age.</param>
    internal bool HasRoomFor(long stateBytes, TimeProvider time)
    {
        var needed = stateBytes + (stateBytes > Step ? Reserve : Math.Min(Reserve, MaxHeadroomOfSmallLedger));
        lock (_lock)
        {
            // Otherwise thousands of waiting shards would each force a collection.
            if (_lacking is var (bytes, at) && needed >= bytes - SimilarBytes && time.GetElapsedTime(at) < MeasurementLifetime)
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
            _lacking = (needed, time.GetTimestamp());
        }

        return false;
    }

    // Measures once for each step of growth.
    private bool FindsHeapFullAfterShortage()
    {
        _watchAt = Math.Min(_watchAt!.Value, _bytes + Step);
        if (_bytes < _watchAt)
        {
            return false;
        }

        _watchAt = _bytes + Step;
        return options.HasMoreLiveBytes(options.Heap - Reserve);
    }
}
