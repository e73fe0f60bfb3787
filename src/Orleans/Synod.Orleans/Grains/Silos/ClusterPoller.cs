namespace Synod.Grains;

/// <summary>
/// Sends and serves the calls between the silos and the <i>poller</i>. In a cluster of more than five silos, the leader of the ledger list
/// is the poller. It reads all alarms (the stored rows that say when to wake a ledger) and asks all silos for their status once, so that
/// not every silo has to.
/// </summary>
internal sealed class ClusterPoller(IGrainFactory grains, LedgerSilos silos, ShardLocations places) : ISleepPeers
{
    private const int MaxSilosWithoutPoller = 5;

    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();

    // Caches the latest read of the alarms, the stored rows that say when to wake a ledger. They are grouped by the silos that are their
    // ledger's leader or standby. Guarded by _lock.
    private (AlarmShare All, SiloLayout Layout, Task<ILookup<SiloAddress, TimeKey>> BySilo)? _split;

    public bool HavePoller => silos.Active.Count > MaxSilosWithoutPoller;

    public TimeSpan DrawPause() => MaxPause * Random.Shared.NextDouble();

    public async Task<AlarmShare?> AskShareAsync(CancellationToken stop) =>
        (await TryAskAsync(poller => poller.ShareAlarmsAsync(places.Here, places.Layout.Text)).WaitAsync(stop))?.ToShare();

    public string NameLeaderOf(LedgerName ledger) => LedgerSilos.NameOf(places.LeaderOf(new ShardKey(ledger, 0).ToString()) ?? places.Here);

    public Task<string?> ServeAsync(TimeKey timer, CancellationToken stop)
    {
        var ledger = timer.Ledger!.Value;
        return CallLeaderAsync(new ShardKey(ledger, 0), silo => silo.ServeTimerAsync(ledger, timer.Time)).WaitAsync(stop);
    }

    /// <summary>
    /// Calls the poller, the silo that polls on behalf of all others in a large cluster. Returns the default value if the cluster has no
    /// poller, or if the call fails.
    /// </summary>
    public async Task<T?> TryAskAsync<T>(Func<ISiloGrain, Task<T?>> ask)
    {
        try
        {
            return HavePoller ? await CallLeaderAsync(ShardKey.Directory, ask) : default;
        }
        catch (Exception)
        {
            // Ignore the failure: each caller has a fallback that does not need the polling silo.
            return default;
        }
    }

    /// <summary>
    /// Selects the alarms (stored rows that say when to wake a ledger) of the ledgers for which a silo is leader or standby. Returns all
    /// alarms if that silo is the one that polls them, or disagrees with it about where shards are placed.
    /// </summary>
    public async Task<SiloAlarms> SelectAsync(AlarmShare all, SiloAddress silo, string layoutOfSilo)
    {
        var layout = places.Layout;
        if (silo.Equals(places.Here) || layout.Text != layoutOfSilo)
        {
            return SiloAlarms.Of(all);
        }

        var bySilo = await SplitAsync(all, layout);
        return SiloAlarms.Of(places.Layout == layout ? all with { Due = [.. bySilo[silo]] } : all);
    }

    private Task<ILookup<SiloAddress, TimeKey>> SplitAsync(AlarmShare all, SiloLayout layout)
    {
        lock (_lock)
        {
            if (_split is not { } split || !ReferenceEquals(split.All, all) || split.Layout != layout)
            {
                var held = from alarm in all.Due
                           from silo in places.HoldersOf(new ShardKey(alarm.Ledger!.Value, 0).ToString())
                           select (Silo: silo, Alarm: alarm);
                _split = (all, layout, Task.Run(() => held.ToLookup(one => one.Silo, one => one.Alarm)));
            }

            return _split.Value.BySilo;
        }
    }

    // Calls the silo that leads a shard. These calls can take long even on a healthy silo. So they are tracked like calls to the shard
    // itself, and end early if the failure detector gives up on that silo.
    private async Task<T> CallLeaderAsync<T>(ShardKey shard, Func<ISiloGrain, Task<T>> ask)
    {
        var key = shard.ToString();
        if (places.BeginCall(key, out var calls) is { } refusal)
        {
            throw refusal;
        }

        var leader = grains.GetGrain<ISiloGrain>((places.LeaderOf(key) ?? places.Here).ToParsableString());
        return await calls.WaitAsync(ask(leader));
    }
}

/// <summary>
/// The serializable form of an <see cref="AlarmShare"/>: the times at which one silo's ledgers must be woken. The silo that polls those
/// times for the whole cluster sends it.
/// </summary>
[GenerateSerializer, Immutable, Alias("synod.SiloAlarms")]
internal sealed record SiloAlarms(LedgerName[] Ledgers, Timestamp[] Times, int Overdue)
{
    public static SiloAlarms Of(AlarmShare share) =>
        new([.. share.Due.Select(alarm => alarm.Ledger!.Value)], [.. share.Due.Select(alarm => alarm.Time)], share.Overdue);

    public AlarmShare ToShare() => new([.. Times.Zip(Ledgers, (time, ledger) => new TimeKey(time, ledger))], Overdue);
}
