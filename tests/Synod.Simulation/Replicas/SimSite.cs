using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Replicas;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>A machine with one disk, which follows, or serves and has a client that pays, captures and closes books.</summary>
/// <param name="run">Its world.</param>
/// <param name="name">Its address.</param>
/// <param name="disk">Its votes.</param>
internal sealed class SimSite(SetbacksSimulation run, string name, SlotDisk disk) : IReplicaProbe
{
    private const int Accounts = 6;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly SimRandom _random = run.World.Random.Fork();
    private MemoryShardIndex _index = new();
    private Timeline _timeline;
    private int _payments;

    public string Name => name;

    public SlotDisk Disk => disk;

    /// <summary>Null while it follows.</summary>
    public SimKeys? Keys { get; private set; }

    public SimProcess? Process { get; private set; }

    public ILedgerService? Ledgers { get; private set; }

    public SimFollowerNotes Notes => field ??= new(() => Process!.PassAsync(TimeSpan.FromMilliseconds(2 * _random.Fraction())));

    /// <summary>How many commands this incarnation has acknowledged.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>True once this incarnation has told its host that it is fenced.</summary>
    public bool IsFenced { get; private set; }

    /// <summary>Makes it a service, as a restore or a promotion does, and starts it.</summary>
    public SimSite Serve(Timeline timeline, int key)
    {
        (_timeline, Keys) = (timeline, new SimKeys(key));
        return RestartAfter(TimeSpan.Zero);
    }

    /// <summary>Crashes it if it runs, and starts it after some time, at times without its index.</summary>
    public SimSite RestartAfter(TimeSpan time)
    {
        Process?.Crash();
        var process = Process = new SimProcess(run.World, name, (Process?.Incarnation ?? 0) + 1) { PausedUntil = run.World.Now + time };
        (_index, Acknowledged, IsFenced) = (_random.Chance(0.3) ? new MemoryShardIndex() : _index, 0, false);
        var votes = new SimSlotStore(
            run.World, disk, process, () => FaultMix.None,
            (_, shard, _, state) => run.World.Check(() => run.Checker.Written(disk, shard, state.Vote?.Value)));
        var (entropy, logs) = (new SimEntropy(_random.Fork()), new SimLogs(run.World, process));
        var options = new ShardOptions { HoldTimeout = TimeSpan.FromSeconds(1), SnapshotEveryEntries = _random.Between(5, 60) };
        if (Keys is null)
        {
            votes.Alarms = votes.OpenAlarms(_ => { });
            var source = new SimBlockSource("service", run.SourceOf, process, run.Network);
            var follower = new ReadReplica(
                new ReplicaPorts([source], votes, _index, Notes, new FollowersSimulation.NoKey(), entropy, process.Time),
                run.TrustOf(this), options, logs);
            Ledgers = follower;
            process.Run(async () =>
            {
                await follower.LoadAsync();
                await follower.RunAsync(CancellationToken.None);
            });
            return this;
        }

        var ports = new HostPorts(
            [StoredAcceptor.Over(votes)], _index, Keys, entropy, process.Time, _timeline.PrefixOf(SimSource.Origin));
        var ledgers = new LocalLedgers(ports with { ReplicaProbe = this }, options, logs);
        Ledgers = ledgers;
        process.Run(() => ServeAsync(process, ledgers));
        return this;
    }

    /// <summary>Asks it from another process; null if no answer comes.</summary>
    public async Task<T?> CallAsync<T>(SimProcess from, string what, Func<ILedgerService, Task<T>> ask)
        where T : class
    {
        try
        {
            return await run.Network.CallAsync(from, name, () => Process, what, _ => ask(Ledgers!), mayRepeat: false)
                .WaitAsync(Timeout, from.Time);
        }
        catch (Exception e) when (e is TimeoutException or UnavailableException or LedgerNotFoundException)
        {
            return null;
        }
    }

    async Task<ReplicaReport> IReplicaProbe.AskAsync(string address, CancellationToken cancellationToken) =>
        await run.SiteAt(address).CallAsync(Process!, "who are you", async ledgers => new ReplicaReport(
            address, ledgers.Health.Role,
            string.Concat(await ledgers.RunAsync(LedgerName.Directory, new ListKeyChanges(), CancellationToken.None))))
        ?? new ReplicaReport(address, null, null);

    private static AccountId AccountOf(int number) => AccountId.Parse($"a{number % Accounts}");

    // The steps of a host, and then those of its client.
    private async Task ServeAsync(SimProcess process, LocalLedgers ledgers)
    {
        var isWatched = false;
        try
        {
            await ledgers.StartAsync(CancellationToken.None);
            await ledgers.AskReplicasAsync(CancellationToken.None);
            ledgers.WatchReplicas(process.Time, _ => IsFenced = true);
            isWatched = true;
            await ledgers.RunAsync(new CreateAndOpenLedger(new(Topology.Ledger, run.Shards)), CancellationToken.None);
            await SubmitAsync(ledgers, [.. Enumerable.Range(0, Accounts)
                .Select(n => new OpenAccount(AccountOf(n), Asset.Parse("USD/2")) { Overdraft = Overdraft.Unlimited })]);
            while (!run.IsEnding)
            {
                await ledgers.RunAsync(Topology.Ledger, new NoteReplica(run.Follower.Name), CancellationToken.None);
                await PayAsync(ledgers);
                if (_random.Chance(0.25))
                {
                    var yesterday = Timestamp.From(process.Time.GetUtcNow().AddDays(-1));
                    await ledgers.RunAsync(new CloseLedgerBooks(Topology.Ledger, yesterday), CancellationToken.None);
                }

                await process.PassAsync(TimeSpan.FromMilliseconds(_random.Below(_payments < 8 ? _random.Pick([5, 60, 400]) : 20_000)));
            }
        }
        catch (UnavailableException e) when (e.Reason == UnavailableReason.Fenced)
        {
            IsFenced |= !isWatched;
        }
    }

    private async Task PayAsync(LocalLedgers ledgers)
    {
        var (id, debit) = (TransactionId.Parse($"{name}-{++_payments}"), _random.Below(Accounts));
        var transfer = new Transfer(AccountOf(debit), AccountOf(debit + _random.Between(1, Accounts - 1)), new Amount(5));
        if (_random.Chance(0.25))
        {
            var reservation = TransactionId.Parse($"{id}-reserved");
            await SubmitAsync(ledgers, [new SubmitTransaction(reservation, [transfer], default(PendingTerms), Metadata.None, default)]);
            await SubmitAsync(ledgers, [new CapturePending(id, reservation, [new Amount(2)])]);
        }
        else
        {
            await SubmitAsync(ledgers, [new SubmitTransaction(id, [transfer], null, Metadata.None, default)]);
        }

        if (await ledgers.RunAsync(Topology.Ledger, new FindReceipt(id), CancellationToken.None) is { } receipt)
        {
            run.Checker.Issued(id, receipt);
        }
    }

    private async Task SubmitAsync(LocalLedgers ledgers, Command[] commands) =>
        Acknowledged += (await ledgers.SubmitAsync(Topology.Ledger, commands, batch: null, CancellationToken.None))
            .OfType<CommandResult.Done>().Count();
}
