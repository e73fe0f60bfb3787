using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>
/// Copies one ledger. All its shards follow the same source, and only after all of them were compared with it: so a fork in one shard keeps
/// the source's blocks out of the others too.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "No timer and no wait handle is used.")]
internal sealed partial class FollowedLedger
{
    private const long NoRefusal = long.MinValue;

    // How often all sources are compared, and how long a source is followed before the preferred one is tried again.
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly FollowerPorts _ports;
    private readonly FollowerSources _sources;
    private readonly ILogger _log;
    private readonly FollowedChain[] _chains;
    private readonly CancellationTokenSource _halted = new();
    private readonly SemaphoreSlim _loading = new(1);

    // Held while blocks may be copied.
    private readonly SemaphoreSlim _copying = new(1);

    // The latest failure with each source, until it answers again.
    private readonly ConcurrentDictionary<IBlockSource, string> _problems = new();
    private volatile IBlockSource? _followed;
    private volatile string? _stopped;
    private volatile string? _unreadable;
    private volatile bool _isLoaded;

    // The timestamp of the latest of the problems; NoRefusal if this replica's own disk was its cause.
    private long _refusedAt = NoRefusal;

    public FollowedLedger(
        LedgerInfo info, FollowerPorts ports, FollowerSources sources, FollowerTrust trust, ShardOptions options, ILogger log)
    {
        _ports = ports;
        _sources = sources;
        _log = log;
        _chains = [.. Enumerable.Range(0, info.Shards).Select(number => new FollowedChain(info, number, ports, trust, options, log))];
        Shards = [.. _chains.Select(chain => chain.Shard)];
        Router = new LedgerShards(info, Shards, options, ports.Time);
    }

    public IReadOnlyList<Shard> Shards { get; }

    public LedgerShards Router { get; }

    /// <summary>True once the copy was read, or has a fault that its shards report.</summary>
    public bool IsLoaded => (_isLoaded && !IsDropped) || _stopped is not null;

    /// <summary>Why sources cannot be used now, a sentence for each.</summary>
    public IEnumerable<string> Problems => _sources.Usable.Select(source => _problems.GetValueOrDefault(source)).OfType<string>();

    /// <summary>False if every source has failed or is dropped, or the copying has ended.</summary>
    public bool HasSource => _stopped is null && !_sources.Usable.All(_problems.ContainsKey);

    /// <summary>True if the copy cannot be read, or a fault has ended the copying.</summary>
    public bool IsStopped => _stopped is not null || _unreadable is not null;

    /// <summary>The timestamp of the latest failure; null if the ledger has a source, or this replica's own disk has failed.</summary>
    public long? RefusedAt => !HasSource && Volatile.Read(ref _refusedAt) is not NoRefusal and var at ? at : null;

    public IReadOnlyList<FollowedChain> Chains => _chains;

    /// <summary>The failures of its other work in the background, and the fault that has ended the copying.</summary>
    public IEnumerable<Trouble> Troubles =>
    [
        .. Trouble.Of(BackgroundWork.Following, _stopped ?? _unreadable ?? MemoryTrouble),
        .. Shards.SelectMany(shard => shard.Troubles),
    ];

    private SourceException LacksBlocks => new($"It lacks blocks of the ledger {Router.Info.Name} that this copy has.");

    /// <summary>Reads the copy, unless that is done. Any thread may call it.</summary>
    public ValueTask LoadAsync() => IsLoaded ? default : LoadForReaderAsync();

    /// <summary>True if a load has failed because this copy is damaged or too large. Other copies may still be readable.</summary>
    public bool IsOwnFault(Exception failure) =>
        IsOutOfMemory || failure is CorruptRecordException or NoQuorumException { Damage: not null };

    /// <summary>Reports such a fault, and gives it to readers. A later load still tries again.</summary>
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

    /// <summary>Follows and compares until it is stopped, or the copy has a fault that needs an operator. It never throws.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await CopyAsync(FollowAndCompareAsync, stop);

        // Nothing else than a shortage of memory ends the copying without a fault or a request.
        while (_stopped is null && !stop.IsCancellationRequested && !_halted.IsCancellationRequested)
        {
            await Task.Delay(RetryPause, _ports.Time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await CopyAsync(FollowAndCompareAsync, stop);
        }
    }

    /// <summary>Ends all copying between two blocks, permanently.</summary>
    public async Task HaltAsync()
    {
        _halted.Cancel();
        await _copying.WaitAsync();
        _copying.Release();
    }

    /// <summary>Finishes running work, and saves snapshots for the next start.</summary>
    public Task EndAsync() => Task.WhenAll(_chains.Select(chain => chain.EndAsync()));

    // The shards answer only when all are read, since a part of them is not a consistent cut.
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

    /// <summary>Runs the only work that may add blocks; false if it has failed or was stopped. It never throws.</summary>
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
    /// Waits for a period, and for further ones while the heads give no reason to compare. Their number is random, so that thousands of
    /// ledgers do not queue for their turns at the same moment.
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

    /// <summary>Follows a source for one period.</summary>
    private async Task FollowAsync(IBlockSource source, CancellationToken stop)
    {
        _followed = source;
        try
        {
            await LoadAsync(again: true);
            if (!await CompareAsync(source, stop))
            {
                // The source may fork in the shard where it is behind. Its other shards would then refer to entries of that fork.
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

    // A run that was interrupted leaves blocks in the buffer, which all shards share.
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

    /// <returns>True if the source has all blocks of the copy.</returns>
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

    /// <summary>Works with a source; false if that failed for a reason that may pass, or that another source may not have.</summary>
    private async Task<bool> TryAsync(IBlockSource source, Func<Task> work)
    {
        if (_sources.WatchOf(source).Problem is not null && _problems.ContainsKey(source))
        {
            // The watch tries the source for all ledgers.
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

    // Waits for all tasks. A failure is thrown in preference to the cancellations that it causes.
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
