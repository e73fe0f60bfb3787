using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Runs one shared scan of a ledger's new entries for all readers in this process that wait for events with an account prefix. It wakes a
/// reader only when an event matches that reader's filter, so readers do not each scan every new block. A woken reader gets the position at
/// which to continue, and reads the events itself.
/// </summary>
/// <remarks>
/// The invariant: no event between a waiting reader's position and the scan's position matches that reader's filter. It holds because a
/// reader joins only at or beyond the scan's position, and is woken before the scan moves past a matching event.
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
        // A reader that has not reached the end of the chain does not join the scan that waiting readers share. It would start that scan in
        // the past, and delay every reader that joins later.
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

    // True if each of these positions is at or beyond its counterpart. False if their timelines differ, which means that a recovery with
    // data loss lies between them. Such positions cannot be compared, since only the shard knows which entries were lost.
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
        // Yield first, since the caller holds the lock.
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
                    // If a new reader has widened the filter meanwhile, the page may lack that reader's events. The scan then stays where
                    // it is, and reads the page again.
                    if (filter == scan.Filter)
                    {
                        scan.Advance(page.Events, ledger.PositionsIn(page.Next));
                    }
                }

                // On a busy ledger the calls above may all complete synchronously, so yield to let other work run.
                await Task.Yield();
            }
        }
        catch (Exception)
        {
            // Wake all readers. Each then reads for itself, and reports the failure if it persists.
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

        /// <summary>Completes when the reader leaves the scan, with the scan's position at that moment.</summary>
        public TaskCompletionSource<ShardPosition[]> Woken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>
    /// One scan for new events: the waiting readers and their shared position. It changes only under the lock, and ends when its last
    /// reader leaves.
    /// </summary>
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
