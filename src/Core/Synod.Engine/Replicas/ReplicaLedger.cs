using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Replicas;

/// <summary>
/// Replicates one ledger, with a <see cref="ReplicaChain"/> for each shard. It follows the first source that works, and regularly compares
/// the other sources with its own chains to detect forks. All shards follow the same source, and only after every shard was compared with
/// that source. So a fork in one shard keeps the source's blocks out of the other shards too.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "No timer and no wait handle is used.")]
internal sealed partial class ReplicaLedger
{
    private const long NoRefusal = long.MinValue;

    // How often all sources are compared, and how long a source is followed before the preferred one is tried again.
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly ReplicaPorts _ports;
    private readonly ReplicaSources _sources;
    private readonly ILogger _log;
    private readonly ReplicaChain[] _chains;
    private readonly CancellationTokenSource _halted = new();
    private readonly SemaphoreSlim _loading = new(1);

    // Held while blocks may be copied.
    private readonly SemaphoreSlim _copying = new(1);

    // For each failing source, the message of its latest failure. The entry is removed when the source answers again.
    private readonly ConcurrentDictionary<IBlockSource, string> _problems = new();
    private volatile IBlockSource? _followed;
    private volatile string? _stopped;
    private volatile string? _unreadable;
    private volatile bool _isLoaded;

    // The timestamp of the latest failure in _problems; NoRefusal if that failure was caused by this replica's own disk and not by a
    // source.
    private long _refusedAt = NoRefusal;

    public ReplicaLedger(
        LedgerInfo info, ReplicaPorts ports, HostParts parts, ReplicaSources sources, ReplicaTrust trust, ShardOptions options,
        ILogger log)
    {
        _ports = ports;
        _sources = sources;
        _log = log;
        var numbers = Enumerable.Range(0, info.Shards);
        _chains = [.. numbers.Select(number => new ReplicaChain(info, number, ports, parts, trust, options, log))];
        Shards = [.. _chains.Select(chain => chain.Shard)];
        Router = new LedgerShards(info, Shards, options, ports.Time);
    }

    public IReadOnlyList<Shard> Shards { get; }

    public LedgerShards Router { get; }

    /// <summary>
    /// True once the ledger is loaded from the disk, or has stopped with a fault, which its shards then report to readers.
    /// </summary>
    public bool IsLoaded => (_isLoaded && !IsDropped) || _stopped is not null;

    /// <summary>Why sources cannot be used now, a sentence for each.</summary>
    public IEnumerable<string> Problems => _sources.Usable.Select(source => _problems.GetValueOrDefault(source)).OfType<string>();

    /// <summary>True if at least one source is usable and not failing, and no fault has ended the replication.</summary>
    public bool HasSource => _stopped is null && !_sources.Usable.All(_problems.ContainsKey);

    /// <summary>True if this replica's stored blocks of the ledger cannot be read, or a fault has ended their replication.</summary>
    public bool IsStopped => _stopped is not null || _unreadable is not null;

    /// <summary>
    /// When no source works for this ledger, the timestamp of the latest failure. Null if a source works, or if the latest failure was
    /// caused by this replica's own disk.
    /// </summary>
    public long? RefusedAt => !HasSource && Volatile.Read(ref _refusedAt) is not NoRefusal and var at ? at : null;

    public IReadOnlyList<ReplicaChain> Chains => _chains;

    /// <summary>
    /// The ledger's health warnings: the fault that has stopped its replication, if any, and the failures of its shards' background tasks.
    /// </summary>
    public IEnumerable<Trouble> Troubles =>
    [
        .. Trouble.Of(BackgroundWork.Following, _stopped ?? _unreadable ?? MemoryWarning),
        .. Shards.SelectMany(shard => shard.Troubles),
    ];

    private SourceException LacksBlocks => new($"It lacks blocks of the ledger {Router.Info.Name} that this copy has.");

    /// <summary>Loads the ledger from the replica's disk, unless it is loaded already. Any thread may call it.</summary>
    public ValueTask LoadAsync() => IsLoaded ? default : LoadForReaderAsync();

    /// <summary>
    /// Returns true if a load has failed because this ledger is damaged or does not fit in memory, and not because the whole store fails.
    /// Other ledgers may still be readable then.
    /// </summary>
    public bool IsOwnFault(Exception failure) =>
        IsOutOfMemory || failure is CorruptRecordException or NoQuorumException { Damage: not null };

    /// <summary>
    /// Records that the ledger cannot be loaded (see <see cref="IsOwnFault"/>). The fault is then shown in the status and returned to
    /// readers. A later load still tries again.
    /// </summary>
    public void NoteUnreadable(Exception fault)
    {
        if (IsOutOfMemory)
        {
            // The shards refuse their readers already, and are loaded again when there is room.
            return;
        }

        _unreadable = $"The copy of the ledger {Router.Info.Name} cannot be read: {fault.Message}";
        foreach (var chain in _chains.Where(chain => chain.Shard.Unavailable?.Reason != UnavailableReason.Stopped))
        {
            chain.Copy.Stop(fault);
        }
    }

    /// <summary>
    /// Replicates the ledger and checks the other sources for forks, until it is stopped or hits a fault that needs an operator. It never
    /// throws.
    /// </summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await CopyAsync(FollowAndCompareAsync, stop);

        // If replication has ended without a fault and without a request to stop, the ledger has run out of memory. Retry after a pause.
        while (_stopped is null && !stop.IsCancellationRequested && !_halted.IsCancellationRequested)
        {
            await Task.Delay(RetryPause, _ports.Time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await CopyAsync(FollowAndCompareAsync, stop);
        }
    }

    /// <summary>Permanently stops replicating this ledger. It stops between two blocks.</summary>
    public async Task HaltAsync()
    {
        _halted.Cancel();
        await _copying.WaitAsync();
        _copying.Release();
    }

    /// <summary>Finishes running work, and saves snapshots for the next start.</summary>
    public Task EndAsync() => Task.WhenAll(_chains.Select(chain => chain.EndAsync()));

    // Loads all shards, and only then opens them for reads, because a partly loaded ledger could show effects in one shard without their
    // causes in another.
    private async ValueTask LoadAsync(bool again)
    {
        await _loading.WaitAsync();
        var wasDropped = IsDropped;
        try
        {
            if (wasDropped)
            {
                throw NewRefusal();
            }

            if (again || !IsLoaded)
            {
                foreach (var chain in _chains)
                {
                    await chain.LoadAsync();
                }

                Array.ForEach(_chains, chain => chain.Copy.Open());
                _isLoaded = true;
                _unreadable = null;
            }
        }
        catch (Exception e) when (!wasDropped && IsShortage(e))
        {
            await DropAsync(e);
            throw NewRefusal();
        }
        finally
        {
            _loading.Release();
        }
    }

    /// <summary>
    /// Runs replication work under the lock that admits one writer of blocks at a time. Returns false if the work has failed or was
    /// stopped. It never throws.
    /// </summary>
    private async Task<bool> CopyAsync(Func<CancellationToken, Task<bool>> work, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, _halted.Token);
        await _copying.WaitAsync(CancellationToken.None);
        try
        {
            if (_stopped is not null || end.IsCancellationRequested)
            {
                return false;
            }

            return (!IsOutOfMemory || await TryRecoverAsync()) && await work(end.Token);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // A normal stop, which happens between two blocks.
            return false;
        }
        catch (Exception e) when (IsShortage(e))
        {
            await TryDropAsync(e);
            return false;
        }
        catch (Exception e)
        {
            _stopped = $"The ledger {Router.Info.Name} is not copied any more: {e.Message}";
            Array.ForEach(_chains, chain => chain.Copy.Stop(e));
            return false;
        }
        finally
        {
            _copying.Release();
        }
    }

    private async Task<bool> FollowAndCompareAsync(CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await UntilOneEndsAsync([FollowAlwaysAsync(end.Token), CompareAlwaysAsync(end.Token), FailAtShortageAsync(end.Token)], end);
        return true;
    }

    private async Task FollowAlwaysAsync(CancellationToken stop)
    {
        while (true)
        {
            var hasFollowed = false;
            foreach (var source in _sources.Usable.TakeWhile(_ => !hasFollowed))
            {
                hasFollowed = await TryAsync(source, () => FollowAsync(source, stop));
            }

            if (!hasFollowed)
            {
                await Task.Delay(RetryPause, _ports.Time, stop);
            }
        }
    }

    private async Task CompareAlwaysAsync(CancellationToken stop)
    {
        var others = _sources.Usable.Where(source => source != _followed);
        while (true)
        {
            foreach (var source in others)
            {
                await TryAsync(source, () => CompareAsync(source, stop));
            }

            await PassPeriodAsync(() => others.Any() && others.All(IsUnchanged), stop);
        }

        bool IsUnchanged(IBlockSource source) =>
            _sources.WatchOf(source) is { IsOn: true } watch && _problems.ContainsKey(source) == (watch.Problem is not null);
    }

    /// <summary>
    /// Waits until the next comparison with a source is due. That takes one <see cref="Period"/>, and longer while
    /// <paramref name="mayGoOn"/> finds no reason to compare. The longest wait is randomized, so that thousands of ledgers do not send
    /// their requests at the same moment.
    /// </summary>
    private async Task PassPeriodAsync(Func<bool> mayGoOn, CancellationToken stop)
    {
        var random = new byte[sizeof(ushort)];
        _ports.Entropy.Fill(random);
        var longest = _ports.MaxUncompared * (1 - (0.5 * BitConverter.ToUInt16(random) / ushort.MaxValue));
        await Task.Delay(Period, _ports.Time, stop);
        for (var passed = Period; longest - passed is { Ticks: > 0 } left && mayGoOn(); passed += Period)
        {
            await Task.Delay(left < Period ? left : Period, _ports.Time, stop);
        }
    }

    /// <summary>
    /// Replicates all shards from a source, until <see cref="PassPeriodAsync"/> says that it is time to choose and compare a source again.
    /// </summary>
    private async Task FollowAsync(IBlockSource source, CancellationToken stop)
    {
        _followed = source;
        try
        {
            await LoadAsync(again: true);
            if (!await CompareAsync(source, stop))
            {
                // Do not follow a source that is behind in any shard. It could still fork in that shard, and its other shards would then
                // refer to entries of the fork.
                throw LacksBlocks;
            }

            var watch = _sources.WatchOf(source);
            var preferred = _sources.Usable.TakeWhile(other => other != source);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, _sources.Dropped(source));
            var period = PassPeriodAsync(() => watch.IsOn && preferred.All(one => _sources.WatchOf(one).Problem is not null), end.Token);
            var copying = _chains.Select(
                chain => chain.FollowAsync(source, watch, Shards, () => _problems.TryRemove(source, out _), end.Token));
            await UntilOneEndsAsync([period, .. copying], end);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The period is over, or another ledger has found that the source lies.
        }
        finally
        {
            _followed = null;
            await TryFlushAsync();
        }
    }

    // Flushes the blocks that interrupted replication may have left in the write buffer. All shards share that buffer, so one flush is
    // enough.
    private async ValueTask TryFlushAsync()
    {
        try
        {
            await _chains[0].FlushAsync();
        }
        catch (StoreException)
        {
            // This must not replace an exception that carries evidence. The next load flushes again, and reports the failure.
        }
    }

    /// <returns>True if the source has all blocks that this replica has.</returns>
    private async Task<bool> CompareAsync(IBlockSource source, CancellationToken stop)
    {
        var hasAll = true;
        foreach (var chain in _chains)
        {
            using var turn = await _sources.WatchOf(source).TakeTurnAsync(stop);
            hasAll &= await chain.CompareAsync(source, stop);
        }

        return hasAll;
    }

    /// <summary>
    /// Runs work that uses a source. Returns false, and records the problem, if the work fails for a reason that may be temporary or
    /// specific to this source. A source that is caught with false data is dropped.
    /// </summary>
    private async Task<bool> TryAsync(IBlockSource source, Func<Task> work)
    {
        if (_sources.WatchOf(source).Problem is not null && _problems.ContainsKey(source))
        {
            // The source is known to be down. Its SourceWatch retries it on behalf of all ledgers, so this ledger sends no request.
            return false;
        }

        try
        {
            await work();
            _problems.TryRemove(source, out _);
            _sources.NoteSuccess(source);
            return true;
        }
        catch (DiscrepancyException e)
        {
            await _sources.DropAsync(source, e.Evidence);
        }
        catch (Exception e) when (e is SourceException or NoQuorumException or (StoreException and not CorruptRecordException))
        {
            Volatile.Write(ref _refusedAt, e is SourceException ? _ports.Time.GetTimestamp() : NoRefusal);
            _problems[source] = (e is SourceException ? $"{source.Name} cannot be followed now. " : "The copy cannot be written now. ")
                + e.Message;
            if (_sources.NoteFailure(source))
            {
                LogCannotFollow(_log, _problems.GetValueOrDefault(source), Router.Info.Name);
            }
        }

        return false;
    }

    // Cancels the other tasks as soon as one task ends, and waits for all of them. A failure is thrown in preference to the cancellations
    // that it causes.
    private static async Task UntilOneEndsAsync(Task[] tasks, CancellationTokenSource end) =>
        await Task.WhenAll(tasks.Select(async task =>
        {
            try
            {
                await task;
            }
            finally
            {
                end.Cancel();
            }
        }));

    /// <summary>A source cannot be followed, or the copy cannot be written. Only the first ledger that meets the failure logs it.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-read-replica-cannot-keep-up"/>
    [LoggerMessage(EventId = 2401, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogCannotFollow(ILogger log, string? problem, LedgerName Ledger);
}
