using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>The service's part in the sleep of ledgers (docs/internals/sleeping.md).</content>
public abstract partial class LedgerService
{
    private const int MaxAwakeWithoutAdvice = 1_000;

    // The ledgers as the senders of webhooks see them: each is one awake shard, whose calls are not counted.
    private readonly ConditionalWeakTable<Shard, LedgerShards> _forDelivery = [];
    private volatile SleepKeeper? _sleep;

    /// <summary>The work for sleeping ledgers that fails now.</summary>
    public IEnumerable<Trouble> SleepTroubles => _sleep?.Troubles ?? [];

    /// <summary>The alarms; null if the ledgers of this process do not sleep.</summary>
    protected virtual AlarmWatch? Alarms => null;

    /// <summary>The census in this process's state of the directory; null while it has none.</summary>
    protected virtual LedgerCensus? Census => null;

    /// <summary>The other silos; null for a process that has none.</summary>
    protected virtual ISleepPeers? SleepPeers => null;

    /// <summary>The advice to let ledgers sleep, for a store that could, and has many; otherwise nothing.</summary>
    public static IEnumerable<string> AdviseSleep(IStoreAcceptors store, ShardOptions options, LedgerCensus? census) =>
        store is { KeepsAlarms: true } && options is { SleepAfter: null } && census is { Count: > MaxAwakeWithoutAdvice and var count }
            ? [$"All {count} ledgers are awake, and each uses memory and open files. "
                + "Set --sleep-after (SleepAfter in .NET), such as 10m, to let idle ones sleep."]
            : [];

    /// <summary>Lets idle ledgers fall asleep, and wakes those whose work is due. It ends at once if they do not sleep here.</summary>
    /// <param name="maxBlocks">A longer chain stays awake.</param>
    /// <param name="time">The clock for pauses.</param>
    /// <param name="log">Gets a warning when a trouble begins.</param>
    /// <param name="stop">Ends it, without an exception.</param>
    public Task KeepSleepAsync(ulong maxBlocks, TimeProvider time, ILogger log, CancellationToken stop) =>
        CreateSleepKeeper(token => RequireFormatAsync(StoreFeature.Sleep.Format, StoreFeature.Sleep.Name, token), maxBlocks, log)
            ?.RunAsync(time, stop) ?? Task.CompletedTask;

    /// <summary>Reads the alarms once for all silos that ask at about the same time.</summary>
    /// <returns>Null unless this process is the poller, and can read the alarms and the timers.</returns>
    public Task<AlarmShare?> ShareAlarmsAsync() => _sleep?.ShareAsync() ?? Task.FromResult<AlarmShare?>(null);

    /// <summary>Serves a timer that the poller has found. A process whose ledgers do not sleep has nothing to do for it.</summary>
    /// <returns>Why the ledger does not wake; null if it does.</returns>
    public Task<string?> ServeTimerAsync(TimeKey timer) =>
        _sleep?.ServeForPollerAsync(timer) ?? Task.FromResult(Alarms is null ? null : $"The silo of '{timer.Ledger}' is starting.");

    /// <summary>Adds the numbers of awake and sleeping ledgers to a status, if they sleep.</summary>
    protected ServiceStatus AddSleep(ServiceStatus status)
    {
        return status with { Sleep = _sleep?.StatusOf(status.Shards.Count(one => one.Key.Number == 0 && one.Key != ShardKey.Directory)) };
    }

    /// <summary>The awake shard that this process leads; null if there is none.</summary>
    protected virtual Shard? FindLed(ShardKey shard) => null;

    /// <summary>Called once a minute while ledgers sleep, to free what is kept about those that are not in use.</summary>
    protected virtual void ForgetUnused()
    {
    }

    private protected SleepKeeper? CreateSleepKeeper(
        Func<CancellationToken, ValueTask> requireFormatAsync, ulong maxBlocks, ILogger log) =>
        _sleep = Alarms is not { } watch ? null : new SleepKeeper(watch, new SleepHost(
            Directory, () => Census, () => LedHere.Where(shard => shard.Key != ShardKey.Directory), Leads, FindAsync, requireFormatAsync,
            ForgetUnused, maxBlocks, log)
        {
            FindLed = FindLed,
            Format = Format,
            Peers = SleepPeers,
        });

    private bool SendsEventsOf(ShardKey shard) => Leads(shard) && (Alarms is null || FindLed(shard) is not null);

    /// <summary>A ledger for the sender of its events; null if it never sleeps, or the caller is not a sender.</summary>
    /// <exception cref="UnavailableException">It is not awake here.</exception>
    private LedgerShards? FindForDelivery(LedgerName name)
    {
        // IsDelivering flows with the sender's asynchronous calls.
        if (Alarms is not { } watch || !Webhooks.IsDelivering)
        {
            return null;
        }

        var shard = FindLed(new ShardKey(name, 0)) ?? throw new UnavailableException(UnavailableReason.Starting, $"'{name}' sleeps.");
        if (shard.Sleep is null)
        {
            return null;
        }

        return _forDelivery.GetValue(shard, only => new LedgerShards(new LedgerInfo(name, 1, default), [only], watch.Options, watch.Time));
    }

    /// <summary>The ledgers that have an awake shard.</summary>
    private async Task<IEnumerable<LedgerInfo>> ListAwakeAsync(CancellationToken cancellationToken)
    {
        if (Alarms is not { IsOn: true } watch)
        {
            return await Directory.LedgersAsync(cancellationToken);
        }

        // The led shards lack those of a slow silo, and those that are waking. Their alarms are due at once, unless they never sleep.
        var armed = await watch.Rows.ReadDueAsync(default, cancellationToken);
        var awake = (await ListLedAsync()).Select(shard => shard.Key.Ledger)
            .Union(armed.Select(alarm => alarm.Ledger))
            .Union(Census?.AlwaysAwake.Select(ledger => ledger.Name) ?? []);
        return await Directory.AskAsync(new ListLedgers(int.MaxValue, Among: [.. awake]), cancellationToken);
    }
}
