using System.Collections.Concurrent;

namespace Synod.Runtime;

/// <summary>The copies that a read replica has in memory. A copy is never closed during a use. Any thread may use it.</summary>
/// <param name="make">Makes the copy of a ledger, which is not loaded yet; null if the ledger is deleted.</param>
/// <param name="rows">Gets the head of a copy before it is closed.</param>
/// <param name="ports">The clock, and the limit.</param>
internal sealed class OpenCopies(Func<LedgerInfo, FollowedLedger?> make, CopyRows rows, FollowerPorts ports)
{
    /// <summary>A copy stays open for this long after a read or a new block.</summary>
    public static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(1);

    // The same while too many are open. It covers the moment between finding a copy and using it.
    private static readonly TimeSpan MinIdleTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();

    // Changed under _lock, as are its entries.
    private readonly ConcurrentDictionary<LedgerName, Entry> _open = new();

    /// <summary>The copies by name.</summary>
    public IEnumerable<FollowedLedger> All => Entries.Select(entry => entry.Ledger);

    private IEnumerable<Entry> Entries =>
        _open.ToArray().OrderBy(one => one.Key.Value, StringComparer.Ordinal).Select(one => one.Value);

    /// <summary>True for a ledger that may sleep at its source.</summary>
    public static bool MayClose(LedgerInfo ledger) => ledger is { Shards: 1, Members: null } && ledger.Name != LedgerName.Directory;

    /// <summary>A copy that is open; null if there is none.</summary>
    public FollowedLedger? Find(LedgerName name) => _open.GetValueOrDefault(name)?.Ledger;

    /// <summary>Keeps an open copy open for a while, and returns it; null if there is none.</summary>
    public FollowedLedger? Touch(LedgerName name)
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

    /// <summary>Begins a use of a copy that is open; null if there is none.</summary>
    public CopyUse? TryUse(LedgerName name)
    {
        lock (_lock)
        {
            return _open.GetValueOrDefault(name) is { Closed: null } entry ? Begin(entry) : null;
        }
    }

    /// <summary>Begins a use of a copy, which may not be loaded yet; null if the ledger is deleted.</summary>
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

    /// <summary>Hands over the copy of a deleted ledger, if it is open.</summary>
    public async Task RemoveAsync(LedgerName name, Action<FollowedLedger> take)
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

        await (closed?.Task ?? Task.CompletedTask);
    }

    /// <summary>Stores the head of each open copy that has grown.</summary>
    /// <exception cref="StoreException">Some may not be stored.</exception>
    public Task StoreHeadsAsync() => ForEachAsync(Entries.Where(entry => entry.IsUnstored), StoreHeadAsync);

    /// <summary>Stores the head of an open copy, and closes the copy unless a read or a fresh block has touched it.</summary>
    /// <exception cref="StoreException">The copy stays open.</exception>
    public async Task ReleaseAsync(LedgerName name)
    {
        if (_open.GetValueOrDefault(name) is { } entry && MayClose(entry.Ledger.Router.Info))
        {
            await (entry.UsedAt is null ? CloseAsync(entry, IdleTime) : StoreHeadAsync(entry));
        }
    }

    /// <summary>Closes the copies that are idle. One that has run out of memory is loaded first, which ends its warning.</summary>
    /// <exception cref="StoreException">Some stay open.</exception>
    public async Task CloseIdleAsync()
    {
        Entry[] byAge = [.. Entries.Where(entry => MayClose(entry.Ledger.Router.Info)).OrderBy(entry => entry.UsedAt)];
        foreach (var entry in byAge.Where(entry => entry is { Uses: 0, Ledger.IsOutOfMemory: true }))
        {
            using var use = TryUse(entry.Ledger.Router.Info.Name);
            await (use?.Ledger.RecoverAsync() ?? Task.CompletedTask);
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

    private sealed class Entry(FollowedLedger ledger)
    {
        public FollowedLedger Ledger => ledger;

        public int Uses { get; set; }

        /// <summary>Null if only the read replica's own passes have used it.</summary>
        public long? UsedAt { get; set; }

        public ulong StoredHeight { get; set; }

        /// <summary>True if the head of an earlier opening was found.</summary>
        public bool HasHead { get; set; }

        /// <summary>False before a copy was whole for the first time, since a stored head ends the fetching of a new ledger.</summary>
        public bool MayStore => HasHead || ledger.WasWhole;

        public bool MustStore => IsUnstored && MayStore;

        /// <summary>Null until it begins to close.</summary>
        public TaskCompletionSource? Closed { get; set; }

        /// <summary>False without the whole state, since a head has the time of the first timed work.</summary>
        public bool IsUnstored =>
            MayClose(ledger.Router.Info) && !ledger.IsOutOfMemory && ledger.Shards[0].Read(state => state.Height) > StoredHeight;
    }
}

/// <summary>Keeps a copy open until it is disposed of, once.</summary>
internal sealed class CopyUse(FollowedLedger ledger, Action end) : IDisposable
{
    public FollowedLedger Ledger => ledger;

    public void Dispose() => end();
}
