using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;

namespace Synod.Engine.Tests;

public enum SiloFault
{
    None,

    /// <summary>It answers no call, and makes no call and no read.</summary>
    Dead,

    /// <summary>It reaches the store, but no other silo.</summary>
    CutOff,

    /// <summary>Its reads of timers fail.</summary>
    NoTimers,

    /// <summary>Its reads of alarms fail.</summary>
    NoAlarms,
}

/// <summary>
/// A silo's real <see cref="SleepLoop"/>, with its own view of the cluster. One server runs the shards of all silos, and its own polls
/// find nothing. A shard's leader is the first silo from the ledger's number on that is not demoted.
/// </summary>
internal sealed class PollingSilo : ISleepPeers
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(70);

    private readonly IReadOnlyList<PollingSilo> _all;
    private readonly Random _random;
    private readonly AlarmWatch _watch;
    private readonly HashSet<PollingSilo> _demoted = [];

    public PollingSilo(IReadOnlyList<PollingSilo> all, LocalLedgers server, IStoreAcceptors store, ShardOptions options, Random random)
    {
        (_all, _random) = (all, random);
        _watch = new AlarmWatch(new FilteredAlarms(store, Admit), options, new ProcessClock(Simulated.Time), Simulated.Time);
        var directory = server.Shards.First();
        Keeper = new SleepLoop(_watch, new SleepHost(
            directory, () => directory.Census, () => server.Shards.Skip(1).Where(shard => Leads(shard.Key)), Leads, server.FindAsync,
            () => { }, ulong.MaxValue, NullLogger.Instance)
        {
            FindLed = key => server.Shards.FirstOrDefault(shard => shard.Key == key && Leads(key)),
            Peers = this,
        });
    }

    public SleepLoop Keeper { get; }

    public SiloFault Fault { get; set; }

    public bool HavePoller { get; set; } = true;

    /// <summary>The methods of <see cref="IAlarmStore"/> that it has called.</summary>
    public List<string> Requests { get; } = [];

    /// <summary>Polls once, as a silo does before it starts its loop. That tells it that all ledgers have been swept.</summary>
    public async Task PollAtStartAsync() => await _watch.PollAsync(CancellationToken.None);

    public void Demote(PollingSilo silo)
    {
        _demoted.Add(silo);
        _watch.NoteMove();
    }

    public TimeSpan DrawPause() => TimeSpan.FromMilliseconds(_random.Next(5_000));

    public async Task<AlarmShare?> AskShareAsync(CancellationToken stop)
    {
        var poller = LeaderOf(ShardKey.Directory);
        var share = await ReachAsync(poller, stop) ? await poller.Keeper.ShareAsync() : null;
        return share is null || !await ReachAsync(poller, stop)
            ? null
            : share with { Due = [.. share.Due.Where(alarm => poller == this || Leads(new ShardKey(alarm.Ledger!.Value, 0)))] };
    }

    public string NameLeaderOf(LedgerName ledger) => $"silo {_all.ToList().IndexOf(LeaderOf(new ShardKey(ledger, 0)))}";

    public async Task<string?> ServeAsync(TimeKey timer, CancellationToken stop)
    {
        var leader = LeaderOf(new ShardKey(timer.Ledger!.Value, 0));
        return await ReachAsync(leader, stop) ? await leader.Keeper.ServeForPollerAsync(timer) : throw new TimeoutException();
    }

    private PollingSilo LeaderOf(ShardKey shard)
    {
        var first = int.TryParse(shard.Ledger.Value.AsSpan(1), out var number) ? number : 0;
        return Enumerable.Range(first, _all.Count).Select(i => _all[i % _all.Count]).First(silo => !_demoted.Contains(silo));
    }

    private bool Leads(ShardKey shard) => Fault != SiloFault.Dead && LeaderOf(shard) == this;

    private async Task<bool> ReachAsync(PollingSilo other, CancellationToken stop)
    {
        var isLost = other != this && (Fault is SiloFault.Dead or SiloFault.CutOff || other.Fault is SiloFault.Dead or SiloFault.CutOff);
        await Simulated.PassAsync(isLost ? CallTimeout : TimeSpan.FromMilliseconds(_random.Next(1, 100))).WaitAsync(stop);
        return !isLost;
    }

    private bool Admit(string method)
    {
        Requests.Add(method);
        return (Fault, method) is (SiloFault.Dead, _) or (SiloFault.NoTimers, nameof(IAlarmStore.ReadDueTimersAsync))
            or (SiloFault.NoAlarms, nameof(IAlarmStore.ReadDueAsync))
            ? throw new StoreException("The table is away.")
            : true;
    }
}

/// <summary>Acceptors whose rows ask a filter before each method. If that returns false, a read of alarms or timers finds none.</summary>
internal sealed class FilteredAlarms(IStoreAcceptors store, Func<string, bool> admit) : IStoreAcceptors
{
    public UInt128 Store => store.Store;

    public AcceptorPlan Plan => store.Plan;

    public bool KeepsAlarms => true;

    public IAlarmStore AlarmsOf(int number)
    {
        var rows = DispatchProxy.Create<IAlarmStore, Proxy>();
        ((Proxy)rows).Call = (method, args) =>
            admit(method.Name) ? method.Invoke(store.AlarmsOf(number), args) : new ValueTask<IReadOnlyList<Alarm>>([]);
        return rows;
    }

    public IAcceptor? Open(int number, ShardKey shard) => store.Open(number, shard);

    public ValueTask RefreshAsync(CancellationToken cancellationToken) => default;

    [SuppressMessage("Performance", "CA1852", Justification = "The proxy derives from it.")]
    internal class Proxy : DispatchProxy
    {
        public Func<MethodInfo, object?[]?, object?> Call { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Call(targetMethod!, args);
    }
}
