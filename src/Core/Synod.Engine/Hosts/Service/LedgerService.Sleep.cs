using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <content>The service's part in the sleep of ledgers (docs/internals/sleeping.md).</content>
public abstract partial class LedgerService
{
    private const int MaxAwakeWithoutAdvice = 1_000;

    // For each awake shard, the view of its ledger that the webhook sender uses. Calls through this view do not count as activity, so they
    // do not keep the ledger awake.
    private readonly ConditionalWeakTable<Shard, LedgerShards> _forDelivery = [];
    private volatile SleepLoop? _sleep;

    /// <summary>The health warnings of the background work for sleeping ledgers.</summary>
    public IEnumerable<Trouble> SleepTroubles => _sleep?.Troubles ?? [];

    /// <summary>
    /// This process's view of the alarms (stored rows that say when a ledger must be woken); null if this process does not let ledgers
    /// sleep.
    /// </summary>
    protected virtual AlarmWatch? Alarms => null;

    /// <summary>A summary of the list of ledgers, as far as this process has read it; null until it has loaded the list.</summary>
    protected virtual LedgerCensus? Census => null;

    /// <summary>The other silos; null for a process that has none.</summary>
    protected virtual ISleepPeers? SleepPeers => null;

    /// <summary>
    /// Returns a warning that recommends <c>--sleep-after</c> if the store supports sleep, the option is not set, and there are more than
    /// 1,000 ledgers. Otherwise it returns nothing.
    /// </summary>
    public static IEnumerable<string> AdviseSleep(IStoreAcceptors store, ShardOptions options, LedgerCensus? census) =>
        store is { KeepsAlarms: true } && options is { SleepAfter: null } && census is { Count: > MaxAwakeWithoutAdvice and var count }
            ? [$"All {count} ledgers are awake, and each uses memory and open files. "
                + "Set --sleep-after (SleepAfter in .NET), such as 10m, to let idle ones sleep."]
            : [];

    /// <summary>
    /// Runs the <see cref="SleepLoop"/>, which lets idle ledgers fall asleep and wakes those whose work is due. It returns at once if
    /// this process does not let ledgers sleep.
    /// </summary>
    /// <param name="maxBlocks">A ledger with more blocks than this never falls asleep.</param>
    /// <param name="time">The clock for pauses.</param>
    /// <param name="log">Gets a warning when some of this work begins to fail.</param>
    /// <param name="stop">Ends it, without an exception.</param>
    public Task KeepSleepAsync(ulong maxBlocks, TimeProvider time, ILogger log, CancellationToken stop) =>
        CreateSleepKeeper(maxBlocks, log)?.RunAsync(time, stop) ?? Task.CompletedTask;

    /// <summary>
    /// Reads the alarms (stored rows that say when a ledger must be woken) once for all silos that ask at about the same time.
    /// </summary>
    /// <returns>
    /// The alarms that are due soon. Null unless this process is the poller (the silo that reads alarms and timers for the whole cluster)
    /// and can read both.
    /// </returns>
    public Task<AlarmShare?> ShareAlarmsAsync() => _sleep?.ShareAsync() ?? Task.FromResult<AlarmShare?>(null);

    /// <summary>
    /// Wakes a sleeping ledger whose timed work, such as an expiry, is due. The silo that watches the due times for the whole cluster calls
    /// this. It does nothing in a process that does not let ledgers sleep.
    /// </summary>
    /// <returns>Why the ledger could not be woken; null on success.</returns>
    public Task<string?> ServeTimerAsync(TimeKey timer) =>
        _sleep?.ServeForPollerAsync(timer) ?? Task.FromResult(Alarms is null ? null : $"The silo of '{timer.Ledger}' is starting.");

    /// <summary>Adds the numbers of awake and sleeping ledgers to a status, if sleep is turned on.</summary>
    protected ServiceStatus AddSleep(ServiceStatus status)
    {
        return status with { Sleep = _sleep?.StatusOf(status.Shards.Count(one => one.Key.Number == 0 && one.Key != ShardKey.Directory)) };
    }

    /// <summary>Returns the shard if it is awake and this process leads it; otherwise null.</summary>
    protected virtual Shard? FindLed(ShardKey shard) => null;

    /// <summary>
    /// Called once a minute while sleep is turned on, so that the service can free what it caches about ledgers that are not in use.
    /// </summary>
    protected virtual void ForgetUnused()
    {
    }

    private protected SleepLoop? CreateSleepKeeper(ulong maxBlocks, ILogger log) =>
        _sleep = Alarms is not { } watch ? null : new SleepLoop(watch, new SleepHost(
            LedgerList, () => Census, () => LedHere.Where(shard => shard.Key != ShardKey.Directory), Leads, FindAsync, ForgetUnused,
            maxBlocks, log)
        {
            FindLed = FindLed,
            Peers = SleepPeers,
        });

    private bool SendsEventsOf(ShardKey shard) => Leads(shard) && (Alarms is null || FindLed(shard) is not null);

    /// <summary>
    /// Returns the view of a ledger that the webhook sender uses, which neither wakes the ledger nor keeps it awake. Null if the ledger
    /// never sleeps, or the caller is not the webhook sender.
    /// </summary>
    /// <exception cref="UnavailableException">The ledger is not awake in this process.</exception>
    private LedgerShards? FindForDelivery(LedgerName name)
    {
        // IsDelivering is async-local: it is true in every call that the webhook sender makes.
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
    internal async Task<IEnumerable<LedgerInfo>> ListAwakeAsync(CancellationToken cancellationToken)
    {
        if (Alarms is not { } watch)
        {
            return await LedgerList.RunAsync(ListAllLedgers.Instance, cancellationToken);
        }

        // The leaders' reports miss the shards of a slow silo, and shards that are still waking. Find those by their alarms: a ledger has a
        // stored alarm row that is due at once for as long as it is awake. Ledgers that never sleep have no alarms, and are added
        // separately.
        var armed = await watch.Rows.ReadDueAsync(default, cancellationToken);
        var awake = (await ListLedAsync()).Select(shard => shard.Key.Ledger)
            .Union(armed.Select(alarm => alarm.Ledger))
            .Union(Census?.AlwaysAwake.Select(ledger => ledger.Name) ?? []);
        return await LedgerList.RunAsync(new ListLedgers(int.MaxValue, Among: [.. awake]), cancellationToken);
    }
}
