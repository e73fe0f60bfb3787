namespace Synod.Runtime;

/// <summary>
/// Reads a ledger's new entries once for all readers of this process that wait with a prefix, and wakes only those that an event concerns.
/// It hands out positions, never events: a woken reader reads for itself.
/// </summary>
/// <remarks>
/// A waiting reader has no event between its own position and the scan's. That holds because it joins only at or beyond the scan's
/// position, and leaves before the scan passes an event that fits.
/// </remarks>
internal sealed class EventWatch
{
    private const int PageSize = 1_000;

    private readonly object _lock = new();
    private Scan? _scan;

    /// <summary>Waits until it is worth reading again after an empty page, and returns the positions at which to read.</summary>
    public async ValueTask<IReadOnlyList<ulong>> WaitAsync(
        LedgerShards ledger, EventFilter filter, EventPage empty, TimeSpan wait, CancellationToken cancellationToken)
    {
        // A reader that is catching up would begin the scan in the past, and delay all who join it.
        var mayShare = empty.IsAtEnd && filter is { Prefix.Length: > 0, HasBalances: false };
        if (!mayShare || Join(ledger, filter, ledger.PositionsIn(empty.Next)) is not var (scan, reader))
        {
            await ledger.GrowthAsync(empty.Next, wait, cancellationToken);
            return empty.Next;
        }

        using var timeout = new CancellationTokenSource(AwaitGrowth.Shorten(wait), ledger.Time);
        using var onTimeout = timeout.Token.Register(() => Leave(scan, reader));
        using var onCancel = cancellationToken.Register(() => Leave(scan, reader));
        var scanned = await reader.Woken.Task;
        cancellationToken.ThrowIfCancellationRequested();
        return ShardPositions.Join([.. reader.From.Zip(scanned, (own, shared) => own.Entries < shared.Entries ? shared : own)]);
    }

    // Positions of different timelines cannot be compared: only a shard knows whether one was lost.
    private static bool IsAtOrBeyond(ShardPosition[] these, ShardPosition[] those) =>
        these.Zip(those).All(pair => pair.First.Timeline == pair.Second.Timeline && pair.First.Entries >= pair.Second.Entries);

    private (Scan Scan, Reader Reader)? Join(LedgerShards ledger, EventFilter filter, ShardPosition[] from)
    {
        lock (_lock)
        {
            if (_scan is not { IsOver: false })
            {
                // The scan outlives the request that starts it, and must not keep its context.
                using var flow = ExecutionContext.SuppressFlow();
                _ = RunAsync(ledger, _scan = new Scan(filter, from));
            }

            return IsAtOrBeyond(from, _scan.Position) ? (_scan, _scan.Add(new Reader(filter, from))) : null;
        }
    }

    private void Leave(Scan scan, Reader reader)
    {
        lock (_lock)
        {
            scan.Wake(reader);
        }
    }

    private async Task RunAsync(LedgerShards ledger, Scan scan)
    {
        // The caller holds the lock.
        await Task.Yield();
        using var stop = new CancellationTokenSource();
        var reading = ReadAsync(ledger, scan, stop.Token);
        await scan.Over;
        stop.Cancel();
        await reading;
    }

    private async Task ReadAsync(LedgerShards ledger, Scan scan, CancellationToken stop)
    {
        try
        {
            while (!scan.IsOver)
            {
                await ledger.GrowthAsync(ShardPositions.Join(scan.Position), TimeSpan.MaxValue, stop);
                var filter = scan.Filter;
                var page = await EventMerge.ReadAsync(ledger, filter, scan.Position, PageSize, stop);
                lock (_lock)
                {
                    // If a reader has widened the filter meanwhile, the page may lack its events, and is read again.
                    if (filter == scan.Filter)
                    {
                        scan.Advance(page.Events, ledger.PositionsIn(page.Next));
                    }
                }

                // On a busy ledger nothing above has to wait.
                await Task.Yield();
            }
        }
        catch (Exception)
        {
            // Each reader meets the failure in its own read, and reports it.
            lock (_lock)
            {
                scan.WakeAll();
            }
        }
    }

    private sealed class Reader(EventFilter filter, ShardPosition[] from)
    {
        public EventFilter Filter => filter;

        public ShardPosition[] From => from;

        /// <summary>Gets the scan's position at the moment when the reader leaves.</summary>
        public TaskCompletionSource<ShardPosition[]> Woken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>The waiting readers and their shared position. It changes only under the lock, and ends with its last reader.</summary>
    private sealed class Scan(EventFilter filter, ShardPosition[] from)
    {
        private readonly Dictionary<string, HashSet<Reader>> _byPrefix = [];
        private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The narrowest filter that covers all readers who have joined.</summary>
        public EventFilter Filter { get; private set; } = filter;

        public ShardPosition[] Position { get; private set; } = from;

        public Task Over => _over.Task;

        public bool IsOver => Over.IsCompleted;

        public Reader Add(Reader reader)
        {
            var (prefix, kinds) = reader.Filter;
            Filter = new EventFilter(prefix[..prefix.AsSpan().CommonPrefixLength(Filter.Prefix)], Filter.Kinds | kinds);
            _byPrefix.TryAdd(prefix, []);
            _byPrefix[prefix].Add(reader);
            return reader;
        }

        public void Advance(IReadOnlyList<LedgerEvent> events, ShardPosition[] next)
        {
            if (!IsAtOrBeyond(next, Position))
            {
                WakeAll();
            }

            foreach (var happened in events)
            {
                ReadersOf(happened).ToList().ForEach(Wake);
            }

            Position = next;
        }

        public void WakeAll() => _byPrefix.Values.SelectMany(readers => readers).ToList().ForEach(Wake);

        public void Wake(Reader reader)
        {
            var prefix = reader.Filter.Prefix;
            if (!reader.Woken.TrySetResult(Position))
            {
                return;
            }

            _byPrefix[prefix].Remove(reader);
            if (_byPrefix[prefix].Count == 0)
            {
                _byPrefix.Remove(prefix);
            }

            if (_byPrefix.Count == 0)
            {
                _over.SetResult();
            }
        }

        private IEnumerable<Reader> ReadersOf(LedgerEvent happened) => happened.Accounts
            .Select(account => account.Value)
            .SelectMany(id => Enumerable.Range(1, id.Length).Select(length => _byPrefix.GetValueOrDefault(id[..length])))
            .SelectMany(readers => readers ?? Enumerable.Empty<Reader>())
            .Where(reader => reader.Filter.Takes(happened.Kind) && reader.From[happened.Place.Shard].Entries <= happened.Place.Index);
    }
}
