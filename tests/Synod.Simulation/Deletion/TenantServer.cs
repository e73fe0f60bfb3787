using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>One start of a server with two tenants, and the requests of their clients, which run in its process.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "A simulated process only crashes.")]
internal sealed class TenantServer
{
    private const int Accounts = 4;

    private readonly DeletionSimulation _run;
    private readonly SimRandom _random;
    private readonly StaleSilo? _stale;
    private int _payments;

    /// <summary>Starts a server. Given a copy of a ledger's listing, it only takes payments, as a <see cref="StaleSilo"/>.</summary>
    public TenantServer(DeletionSimulation run, int incarnation, MemoryShardIndex index, WhenDeposed whenDeposed, LedgerInfo? copied = null)
    {
        (_run, _random, Index) = (run, run.World.Random.Fork(), index);
        Process = new SimProcess(run.World, "server", incarnation);
        var votes = Array.ConvertAll(run.Disks, disk => new SimSlotStore(
            run.World, disk, Process, () => run.Faults,
            (acceptor, shard, slot, state) => run.World.Check(() => run.Checker.Written(acceptor, shard, slot, state))));
        var store = new SimAcceptors(run.Plan, Process, _random.Fork(), () => run.Faults, (n, key) => new StoredAcceptor(key, votes[n - 1]))
        {
            FindRetired = number => votes[number - 1],
            FindAlarms = run.KeepsAlarms ? number => votes[number - 1].OpenAlarms(_ => { }) : null,
        };
        var ports = new HostPorts(
            store, new SimShardIndex(run.World, index, Process, () => run.Faults, (_, _) => { }), run.Keys, new SimEntropy(_random.Fork()),
            Process.Time, SimSource.Origin);
        var options = new ShardOptions
        {
            HoldTimeout = TimeSpan.FromSeconds(1),
            SnapshotEveryEntries = _random.Between(2, 20),
            DeletionGrace = TimeSpan.FromMilliseconds(_random.Pick([0, 0, 300])),
            WhenDeposed = whenDeposed,
        };
        Ledgers = new LocalLedgers(ports, options, new SimLogs(run.World, Process));
        if (copied is not null)
        {
            _stale = new StaleSilo(copied, ports, options, new SimLogs(run.World, Process));
            return;
        }

        Process.Run(async () => HasFailed = !(IsStarted = await TryAsync(() => Ledgers.StartAsync(default))));
    }

    /// <summary>The tenant who stays. Its name begins like the files of the other one's shards.</summary>
    public static LedgerName Neighbour { get; } = LedgerName.Parse($"{Topology.Ledger}-1");

    public SimProcess Process { get; }

    public LocalLedgers Ledgers { get; }

    public MemoryShardIndex Index { get; }

    public bool IsStarted { get; private set; }

    /// <summary>True if it needs a restart.</summary>
    public bool HasFailed
    {
        get => field || !Process.IsAlive || Ledgers.Unavailable?.Reason == UnavailableReason.Fenced;
        private set;
    }

    public async Task<bool> CreateAsync(LedgerName ledger, int shards) =>
        (await Ledgers.RunAsync(new CreateAndOpenLedger(new(ledger, shards)), default)).Result is CommandResult.Done
        && (await Ledgers.SubmitAsync(ledger, [.. Enumerable.Range(0, Accounts).Select(Opening)], batch: null, default))
            .All(result => result is CommandResult.Done);

    /// <summary>Pays, or reserves for a second; true if that was acknowledged.</summary>
    public async Task<bool> PayAsync(LedgerName ledger)
    {
        var (debit, isOver) = (_random.Below(Accounts), ledger == Topology.Ledger && _run.Checker.State >= LedgerState.Deleted);
        var payment = new SubmitTransaction(
            TransactionId.Parse($"t{Process.Incarnation}-{++_payments}"), [new(AccountOf(debit), AccountOf(debit + 1), new Amount(5))],
            _random.Chance(0.2) ? new PendingTerms(TimeoutSeconds: 1) : null, Metadata.None, default);
        CommandResult? result = null;
        var service = _stale ?? (LedgerService)Ledgers;
        await TryAsync(async () => result = (await service.SubmitAsync(ledger, [payment], batch: null, default))[0]);
        if (result is CommandResult.Done done)
        {
            DeletionChecker.Require(!isOver, $"{Process} acknowledges a payment after the tombstone.");
            _run.Checker.Acknowledged(ledger, payment, done.Place);
        }

        return result is CommandResult.Done;
    }

    /// <summary>Asks for a seal, an undo or a purge; true if that was acknowledged.</summary>
    public Task<bool> AskForAsync(LedgerState state) => TryAsync(async () =>
    {
        _run.World.Log($"{Process} is asked for {state}");
        var (deletions, checker) = (Ledgers.Deletions, _run.Checker);
        var since = checker.Step;
        await (state == LedgerState.Sealed ? deletions.DeleteAsync(Topology.Ledger, default)
            : state == LedgerState.Open ? deletions.UndeleteAsync(Topology.Ledger, default)
            : deletions.PurgeAsync(Topology.Ledger, default));
        DeletionChecker.Require(checker.HasReached(state, since), $"{Process} acknowledges {state}, which is not done.");
    });

    private static AccountId AccountOf(int number) => AccountId.Parse($"a{number % Accounts}");

    private static OpenAccount Opening(int number) => new(AccountOf(number), Asset.Parse("USD/2")) { Overdraft = Overdraft.Unlimited };

    private static async Task<bool> TryAsync(Func<Task> request)
    {
        try
        {
            await request();
            return true;
        }
        catch (Exception e) when (
            e is UnavailableException or OutcomeUnknownException or RefusedException or LedgerNotFoundException { IsDeleted: true })
        {
            return false;
        }
    }
}
