using System.ComponentModel;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>
/// The ledgers of a host on whose store other processes may run. The process that was started last leads. The others stand by: they close
/// their files, refuse all requests, and open the ledgers again when no newer process is alive.
/// </summary>
/// <remarks>
/// This only decides which process tries to lead. The acceptors keep the ledgers safe even if two try. A newer process that starts slowly
/// takes over one shard after the other, and the older one serves the rest until then.
/// </remarks>
/// <param name="openAsync">Opens the store and its ledgers, which are not started yet.</param>
/// <param name="shown">The service that answers the host's requests.</param>
/// <param name="log">Logs changes of the leader.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class LeaderStandby(
    Func<CancellationToken, Task<OpenLedgers>> openAsync, StartingLedgers shown, TimeProvider time, ILogger<LeaderStandby> log)
    : IAsyncDisposable
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    // How long to wait after the ledgers could not be opened again.
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<UnavailableException> _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _looking = Task.CompletedTask;
    private IStoreProcesses? _processes;
    private long _own;

    // The newest process when the ledgers were opened. Only an even newer process takes them over.
    private long _newest;

    private bool _hasAskedReplicas;

    // Null while this process stands by.
    private volatile OpenLedgers? _open;

    /// <summary>The open ledgers; null while this process stands by.</summary>
    public LocalLedgers? Ledgers => _open?.Ledgers;

    /// <summary>The shards that this process leads, or is about to.</summary>
    public IEnumerable<Shard> Shards => _open?.Ledgers.Shards ?? [];

    /// <summary>Completes, with the reason, when another store has taken this one's place while it served.</summary>
    public Task<UnavailableException> Replaced => _replaced.Task;

    /// <summary>Opens the ledgers, which takes them over from an older process. They do not serve requests yet.</summary>
    /// <returns>How each shard was recovered.</returns>
    /// <exception cref="UnavailableException">A shard has a fault that needs an operator.</exception>
    public async Task<IReadOnlyList<KeyValuePair<ShardKey, ShardRecovery>>> OpenAsync(CancellationToken cancellationToken)
    {
        if (_open is not null)
        {
            // The host repeats an opening that has failed.
            shown.Close(new UnavailableException(UnavailableReason.Starting, "The server is starting."));
            await CloseAsync();
        }

        _open = await openAsync(cancellationToken);
        _processes ??= _open.Processes;
        _own = await _processes.EnterAsync(cancellationToken);
        _open.Ledgers.Processes = _processes;
        var others = await _processes.OthersAsync(cancellationToken);
        _newest = others.Select(other => other.Number).Append(_own).Max();
        shown.Watch(_open.Ledgers);
        return await _open.Ledgers.StartAsync(cancellationToken);
    }

    /// <summary>Asks the read replicas, starts serving the open ledgers, and watches the other processes from now on.</summary>
    /// <exception cref="UnavailableException">A read replica was promoted in this service's place, or a ledger does not answer.</exception>
    public Task ServeAsync(CancellationToken cancellationToken) => ServeAsync(_ => Task.CompletedTask, cancellationToken);

    /// <summary>The same, with a step that may write to the ledgers before any request does.</summary>
    internal async Task ServeAsync(Func<ILedgerService, Task> prepareAsync, CancellationToken cancellationToken)
    {
        await WatchReplicasAsync(cancellationToken);
        await prepareAsync(_open!.Ledgers);
        shown.Open(_open.Ledgers);
        _looking = LookAlwaysAsync(_stop.Token);
    }

    /// <summary>Answers the accepted requests, refuses new ones, and stops.</summary>
    public async Task StopAsync()
    {
        await EndLookingAsync();
        if (_open is { } open)
        {
            await open.Ledgers.DrainAsync();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await EndLookingAsync();
        await CloseAsync();
        if (_processes is not null)
        {
            await _processes.DisposeAsync();
        }
    }

    /// <summary>Checks the other processes once, and gives up or reopens the ledgers accordingly.</summary>
    /// <returns>The time until the next check; null if no more checks are needed.</returns>
    internal async Task<TimeSpan?> LookAsync(CancellationToken stop)
    {
        IReadOnlyList<StoreProcess> others;
        try
        {
            others = await _processes!.OthersAsync(stop);
        }
        catch (StoreException)
        {
            // The other processes are unknown, so nothing changes.
            return LookPeriod;
        }

        var hasNewer = others.Any(other => other.IsAlive && other.Number > _own);
        if (_open is { } open)
        {
            if (await FindDeposedAsync(open.Ledgers, hasNewer, stop) is not { } why)
            {
                return LookPeriod;
            }

            var isKnown = others.Any(other => other.IsAlive || other.Number > _newest);
            await GiveUpAsync(open, isKnown ? why : Fenced);
            return isKnown ? TimeSpan.Zero : null;
        }

        return hasNewer || await OpenAgainAsync(stop) ? LookPeriod : RetryPeriod;
    }

    // The new leader is a silo, or a version that does not announce itself. Taking the lead back would make the two depose each other in
    // turn.
    private static UnavailableException Fenced => new(
        UnavailableReason.Fenced,
        "Another process has taken over this data, and this one has stopped permanently, because it cannot tell when the other ends. "
        + "Stop this one, or stop the other and restart this one.");

    /// <summary>The reason to give the ledgers up; null to keep them.</summary>
    private static async Task<UnavailableException?> FindDeposedAsync(LocalLedgers ledgers, bool hasNewer, CancellationToken stop)
    {
        var shards = ledgers.Shards.ToArray();
        if (hasNewer)
        {
            // An idle shard does not notice by itself that it was deposed.
            await Task.WhenAll(shards.Select(shard => ConfirmAsync(shard, stop)));
        }

        var deposed = shards.FirstOrDefault(shard => shard.Unavailable is { Reason: UnavailableReason.Standby });

        // Where ledgers sleep, the ledger list decides: without it this process wakes none, and the newer one opens only some.
        var leads = shards.Take(ledgers.LetsLedgersSleep ? 1 : shards.Length)
            .Any(shard => shard.Unavailable is not { Reason: UnavailableReason.Standby or UnavailableReason.Stopped });
        return hasNewer && leads ? null : deposed?.Unavailable;
    }

    private static async Task ConfirmAsync(Shard shard, CancellationToken stop)
    {
        try
        {
            await shard.RunAsync(ConfirmLeadership.Instance, stop);
        }
        catch (UnavailableException)
        {
            // The shard itself records why it is unavailable.
        }
    }

    private async Task WatchReplicasAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Only the first round of a process is waited for.
            if (!_hasAskedReplicas)
            {
                await _open!.Ledgers.AskReplicasAsync(cancellationToken);
            }

            _hasAskedReplicas = true;
            _open!.Ledgers.WatchReplicas(time, why => _replaced.TrySetResult(why));
        }
        catch (UnavailableException e) when (e.Reason == UnavailableReason.Standby)
        {
            // A newer process has taken over during the start. This process asks the read replicas when it leads again.
        }
    }

    private async Task GiveUpAsync(OpenLedgers open, UnavailableException why)
    {
        shown.Close(why);
        LogDeposed(why.Message);
        await open.Ledgers.DrainAsync(why);
        await CloseAsync();
    }

    private async Task<bool> OpenAgainAsync(CancellationToken stop)
    {
        try
        {
            await OpenAsync(stop);
            await WatchReplicasAsync(stop);
            shown.Open(_open!.Ledgers);
            LogLeading();
            return true;
        }
        catch (Exception e)
        {
            await CloseAsync();
            stop.ThrowIfCancellationRequested();
            shown.Close(new UnavailableException(UnavailableReason.Stopped, e.Message, e));
            LogFailure(e.Message);
            return false;
        }
    }

    private async Task LookAlwaysAsync(CancellationToken stop)
    {
        TimeSpan? wait = LookPeriod;
        while (wait is { } period)
        {
            try
            {
                await Task.Delay(period, time, stop);
                wait = await LookAsync(stop);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                LogFailure(e.Message);
                wait = RetryPeriod;
            }
        }
    }

    private async Task EndLookingAsync()
    {
        await _stop.CancelAsync();
        await _looking;
    }

    private async Task CloseAsync()
    {
        if (_open is { } open)
        {
            _open = null;
            await open.Ledgers.DisposeAsync();
            await open.CloseStoreAsync();
        }
    }

    /// <summary>A newer process leads the ledgers, and this one stands by.</summary>
    /// <seealso href="docs/operate/runbooks.md#another-process-has-taken-over"/>
    [LoggerMessage(EventId = 2623, Level = LogLevel.Warning, Message = "{Reason}")]
    private partial void LogDeposed(string reason);

    /// <seealso href="docs/operate/runbooks.md#another-process-has-taken-over"/>
    [LoggerMessage(EventId = 2624, Level = LogLevel.Warning, Message = "The newer process has ended, and this one leads again.")]
    private partial void LogLeading();

    /// <seealso href="docs/operate/runbooks.md#another-process-has-taken-over"/>
    [LoggerMessage(EventId = 2625, Level = LogLevel.Error, Message = "This process cannot lead the ledgers now, and tries again: {Reason}")]
    private partial void LogFailure(string reason);
}
