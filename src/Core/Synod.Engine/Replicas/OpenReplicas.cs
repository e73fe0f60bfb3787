using System.Collections.Concurrent;
using Synod.Engine.Ports;

namespace Synod.Engine.Replicas;

/// <summary>
/// The ledgers that a read replica has open in memory. It opens a ledger on demand, and closes idle ledgers, so that a replica can hold
/// more ledgers than fit in memory. A ledger is never closed while a <see cref="CopyUse"/> for it exists. This class is thread-safe.
/// </summary>
/// <param name="make">
/// Creates the object for a replicated ledger, without loading it from the disk; returns null if the ledger is deleted.
/// </param>
/// <param name="rows">Stores a ledger's head (its newest block's height and hash) before the ledger is closed.</param>
/// <param name="ports">Provides the clock, and the limit on open ledgers.</param>
internal sealed class OpenReplicas(Func<LedgerInfo, ReplicaLedger?> make, ReplicaRows rows, ReplicaPorts ports)
{
    /// <summary>A ledger stays open for this long after a read or a new block.</summary>
    public static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(1);

    // The shorter idle time that applies while too many ledgers are open. It is not zero, so that a ledger is not closed between a caller's
    // finding it and using it.
    private static readonly TimeSpan MinIdleTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();

    // Changed under _lock, as are its entries.
    private readonly ConcurrentDictionary<LedgerName, Entry> _open = new();

    /// <summary>The open ledgers, sorted by name.</summary>
    public IEnumerable<ReplicaLedger> All => Entries.Select(entry => entry.Ledger);

    private IEnumerable<Entry> Entries =>
        _open.ToArray().OrderBy(one => one.Key.Value, StringComparer.Ordinal).Select(one => one.Value);

    /// <summary>
    /// Returns true if the replica may close a ledger when it is idle. These are the ledgers that can sleep at the source: those with one
    /// shard, except consortium ledgers and the ledger list.
    /// </summary>
    public static bool MayClose(LedgerInfo ledger) => ledger is { Shards: 1, Members: null } && ledger.Name != LedgerName.Directory;

    /// <summary>Returns a ledger if it is open; otherwise null.</summary>
    public ReplicaLedger? Find(LedgerName name) => _open.GetValueOrDefault(name)?.Ledger;

    /// <summary>Restarts an open ledger's idle time, and returns the ledger; null if it is not open, or is being closed.</summary>
    public ReplicaLedger? Touch(LedgerName name)
    {
        lock (_lock)
        {
            if (_open.GetValueOrDefault(name) is not { Closed: null } entry)
            {
                return null;
            }

            entry.UsedAt = ports.Time.GetTimestamp();
            return entry.Ledger;
        }
    }

    /// <summary>
    /// Pins an open ledger, so that it is not closed until the result is disposed of; returns null if it is not open, or is being closed.
    /// </summary>
    public CopyUse? TryUse(LedgerName name)
    {
        lock (_lock)
        {
            return _open.GetValueOrDefault(name) is { Closed: null } entry ? Begin(entry) : null;
        }
    }

    /// <summary>
    /// Opens a ledger if necessary, and pins it until the result is disposed of; returns null if the ledger is deleted. The ledger may not
    /// be loaded from the disk yet.
    /// </summary>
    public async ValueTask<CopyUse?> UseAsync(LedgerInfo info)
    {
        while (true)
        {
            TaskCompletionSource closed;
            lock (_lock)
            {
                if (!_open.TryGetValue(info.Name, out var entry))
                {
                    if (make(info) is not { } ledger)
                    {
                        return null;
                    }

                    entry = new Entry(ledger);
                    _open[info.Name] = entry;
                }

                if (entry.Closed is null)
                {
                    return Begin(entry);
                }

                closed = entry.Closed;
            }

            await closed.Task;
        }
    }

    /// <summary>
    /// Removes a deleted ledger from the open ledgers, and passes it to <paramref name="take"/>. If the ledger is already being closed,
    /// this only waits for the closing to end.
    /// </summary>
    public async Task RemoveAsync(LedgerName name, Action<ReplicaLedger> take)
    {
        TaskCompletionSource? closed;
        lock (_lock)
        {
            var entry = _open.GetValueOrDefault(name);
            closed = entry?.Closed;
            if (entry is { Closed: null })
            {
                take(entry.Ledger);
                _open.TryRemove(name, out _);
            }
        }

        if (closed is not null)
        {
            await closed.Task;
        }
    }

    /// <summary>Stores the head (newest block) of each open ledger that has received blocks since its head was last stored.</summary>
    /// <exception cref="StoreException">Some of the heads may not have been stored.</exception>
    public Task StoreHeadsAsync() => ForEachAsync(Entries.Where(entry => entry.IsUnstored), StoreHeadAsync);

    /// <summary>
    /// Stores an open ledger's head (newest block) after background work on the ledger. It also closes the ledger, unless a read or a new
    /// block has called <see cref="Touch"/> for it.
    /// </summary>
    /// <exception cref="StoreException">The head could not be stored, and the ledger stays open.</exception>
    public async Task ReleaseAsync(LedgerName name)
    {
        if (_open.GetValueOrDefault(name) is { } entry && MayClose(entry.Ledger.Router.Info))
        {
            await (entry.UsedAt is null ? CloseAsync(entry, IdleTime) : StoreHeadAsync(entry));
        }
    }

    /// <summary>
    /// Closes the idle ledgers. A ledger that has run out of memory is reloaded first, because only a successful load clears its health
    /// warning.
    /// </summary>
    /// <exception cref="StoreException">Some heads could not be stored, and those ledgers stay open.</exception>
    public async Task CloseIdleAsync()
    {
        Entry[] byAge = [.. Entries.Where(entry => MayClose(entry.Ledger.Router.Info)).OrderBy(entry => entry.UsedAt)];
        foreach (var entry in byAge.Where(entry => entry is { Uses: 0, Ledger.IsOutOfMemory: true }))
        {
            using var use = TryUse(entry.Ledger.Router.Info.Name);
            if (use is not null)
            {
                await use.Ledger.RecoverAsync();
            }
        }

        var surplus = Math.Max(0, byAge.Length - ports.MaxOpen);
        await ForEachAsync(byAge[..surplus], entry => CloseAsync(entry, MinIdleTime));
        await ForEachAsync(byAge[surplus..], entry => CloseAsync(entry, IdleTime));
    }

    private static async Task ForEachAsync(IEnumerable<Entry> entries, Func<Entry, Task> work) => await Workers.RunAsync(
        entries.ToArray(), SourceWatch.MaxAtOnce,
        async entry =>
        {
            await work(entry);
            return true;
        },
        CancellationToken.None);

    private CopyUse Begin(Entry entry)
    {
        entry.Uses++;
        return new CopyUse(entry.Ledger, () =>
        {
            lock (_lock)
            {
                Invariant.Require(entry is { Uses: > 0, Closed: null }, "A use ends once, and its copy is open until then.");
                entry.Uses--;
            }
        });
    }

    private bool IsIdle(Entry entry, TimeSpan idle) =>
        entry is { Uses: 0, Closed: null } && (entry.UsedAt is not { } at || ports.Time.GetElapsedTime(at) >= idle);

    private async Task StoreHeadAsync(Entry entry)
    {
        if (entry is { IsUnstored: true, MayStore: false })
        {
            entry.HasHead = await rows.FindHeadAsync(entry.Ledger.Router.Info.Name) is not null;
        }

        if (entry.MustStore)
        {
            var head = entry.Ledger.Shards[0].Chain.Read(state => SleepingHead.Of(state.Key.Ledger, state));
            await entry.Ledger.Chains[0].FlushAsync();
            await rows.StoreAsync(head);
            entry.StoredHeight = head.Height;
        }
    }

    private async Task CloseAsync(Entry entry, TimeSpan idle)
    {
        if (!IsIdle(entry, idle))
        {
            return;
        }

        await StoreHeadAsync(entry);
        var name = entry.Ledger.Router.Info.Name;
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (!IsIdle(entry, idle) || entry.MustStore || entry.Ledger.HasFault || _open.GetValueOrDefault(name) != entry)
            {
                return;
            }

            entry.Closed = closed;
        }

        try
        {
            await entry.Ledger.CloseAsync();
        }
        finally
        {
            lock (_lock)
            {
                _open.TryRemove(name, out _);
            }

            closed.SetResult();
        }
    }

    private sealed class Entry(ReplicaLedger ledger)
    {
        public ReplicaLedger Ledger => ledger;

        public int Uses { get; set; }

        /// <summary>
        /// The timestamp of the last read or new block; null if only the replica's background checks have used the ledger.
        /// </summary>
        public long? UsedAt { get; set; }

        public ulong StoredHeight { get; set; }

        /// <summary>
        /// True if the store already has a head (a record of the newest block) for this ledger, from an earlier time that the ledger was
        /// open.
        /// </summary>
        public bool HasHead { get; set; }

        /// <summary>
        /// True if the ledger's head (its newest block) may be stored. That is false until the ledger has caught up with its source for the
        /// first time, because the replica takes a stored head to mean that a new ledger has been fetched completely.
        /// </summary>
        public bool MayStore => HasHead || ledger.WasWhole;

        public bool MustStore => IsUnstored && MayStore;

        /// <summary>Completes when the ledger has been closed; null until the closing begins.</summary>
        public TaskCompletionSource? Closed { get; set; }

        /// <summary>
        /// True if the ledger's head (newest block) needs storing: the ledger is one that can be closed, and has blocks beyond its stored
        /// head. It is false while the ledger is out of memory, because a head includes the time of the next timed work, which only the
        /// full state can provide.
        /// </summary>
        public bool IsUnstored =>
            MayClose(ledger.Router.Info) && !ledger.IsOutOfMemory && ledger.Shards[0].Read(state => state.Height) > StoredHeight;
    }
}

/// <summary>
/// Pins a replicated ledger in memory: the ledger is not closed until this object is disposed of. Dispose of it exactly once.
/// </summary>
internal sealed class CopyUse(ReplicaLedger ledger, Action end) : IDisposable
{
    public ReplicaLedger Ledger => ledger;

    public void Dispose() => end();
}
