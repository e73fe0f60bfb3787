using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Replicas;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>
/// One run in which a ledger is sealed, opened again and purged, beside payments, a follower and changes of the acceptors. An old leader
/// sleeps through the purge, and then tries to pay. So do silos whose copy of the directory lacks the deletion.
/// </summary>
internal sealed class DeletionSimulation
{
    private const int MostChanges = 3;

    private readonly SimRandom _random;
    private readonly FaultMix _mix;
    private readonly Network _network;
    private readonly int _acceptors;
    private readonly int _shards;

    // What the follower keeps across its crashes.
    private readonly SlotDisk _copy = new(0);
    private readonly SimFollowerNotes _notes;
    private readonly bool _keepsDeleted;
    private MemoryShardIndex _copyIndex = new();
    private SimProcess? _follower;

    private TenantServer _server;
    private TenantServer? _sleeper;
    private LedgerInfo? _listedAsOpen;
    private int _staleSilos;
    private int _changes;
    private int _answers;

    private DeletionSimulation(RunOptions options)
    {
        KeepsAlarms = options.Seed % 2 == 0;
        World = options.NewWorld();
        _random = World.Random.Fork();
        var drawn = FollowersSimulation.Draw(World.Random.Fork()) with { LateWrite = _random.Pick([0, 0, 0.03]) };
        _mix = options.Without.Aggregate(drawn, (mix, name) => FaultMix.Without[name](mix));
        _network = new Network(World);
        (_acceptors, _shards, _keepsDeleted) = (_random.Pick([1, 3, 3]), _random.Between(1, 3), _random.Chance(0.25));
        Disks = [.. Enumerable.Range(0, _acceptors * (MostChanges + 1)).Select(number => new SlotDisk(number))];
        Checker = new DeletionChecker(Keys.PublicKey, Stepped);
        Plan = new SimPlan(AcceptorPlan.First(_acceptors), plan => Checker.Decides(plan.Newest));
        Checker.Decides(Plan.Value.Acceptors);
        _notes = new SimFollowerNotes(() => _follower!.PassAsync(TimeSpan.FromMilliseconds(2 * _random.Fraction())));
        _server = new TenantServer(this, 1, new MemoryShardIndex(), _random.Pick([WhenDeposed.Retire, WhenDeposed.Recover]));
    }

    /// <summary>True if the servers can keep the note of their progress.</summary>
    public bool KeepsAlarms { get; }

    public World World { get; }

    public SimKeys Keys { get; } = new(0);

    public SlotDisk[] Disks { get; }

    public SimPlan Plan { get; }

    public DeletionChecker Checker { get; }

    public FaultMix Faults => _network.Faults;

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        var run = new DeletionSimulation(options);
        run.Begin();
        run.SealAndUndo();
        run.Purge();
        run.CheckEnd();
        var topology = new Topology(run._acceptors, 2, run._shards, HasRemoteAcceptors: false, SharesIndex: false, new ShardOptions());
        return new RunResult(
            options, topology, run._mix, run.World.Steps, run.World.Now, run.Checker.Blocks, run._answers, run.World.Transcript,
            run.World.Failure);
    }

    private void Begin()
    {
        Achieve(server => server.CreateAsync(Topology.Ledger, _shards), "The ledger is not created.");
        Achieve(server => server.CreateAsync(TenantServer.Neighbour, 1), "The other ledger is not created.");
        Achieve(server => server.PayAsync(Topology.Ledger), "The first payment fails.");
        Achieve(
            async server =>
                (_listedAsOpen = (await server.Ledgers.RunAsync(new DescribeLedger(Topology.Ledger), default))?.Info) is not null,
            "The ledger is not listed.");
        if (_random.Chance(0.5))
        {
            RestartFollower();
        }

        if (_random.Chance(0.5))
        {
            FallAsleep();
        }
    }

    private void SealAndUndo()
    {
        Storm([LedgerState.Sealed, LedgerState.Sealed, LedgerState.Open]);
        Await(() => Checker.IsSpread, "An interrupted seal or undo is not completed.");
        Achieve(
            async server => await server.AskForAsync(LedgerState.Open) && await server.PayAsync(Topology.Ledger),
            "The ledger takes no payment after an undo.");
    }

    private void Purge()
    {
        Achieve(server => server.AskForAsync(LedgerState.Sealed), "The ledger is not sealed.");
        Storm([LedgerState.Deleted, LedgerState.Deleted, LedgerState.Deleted, LedgerState.Sealed, LedgerState.Open]);
        Achieve(
            async server => Checker.State >= LedgerState.Ending
                || (await server.AskForAsync(LedgerState.Sealed) && await server.AskForAsync(LedgerState.Deleted)),
            "The purge does not begin.");
        Await(() => Checker.State == LedgerState.Purged && Plan.Value.Stage == ChangeStage.None, "The purge or a change does not end.");
        if (_random.Chance(0.5) && World.Failure is null)
        {
            Replace(Plan.Value.Acceptors);
            Await(() => Plan.Value.Stage == ChangeStage.None, "The acceptors of a purged ledger do not change.");
        }

        WakeUp();
        PayThroughStaleSilo();
    }

    private void CheckEnd()
    {
        Restart();
        Achieve(server => server.PayAsync(TenantServer.Neighbour), "The other ledger takes no payment.");
        Achieve(
            async server => !await server.PayAsync(Topology.Ledger) && !await server.CreateAsync(Topology.Ledger, _shards)
                && await IsDroppedAsync(server.Index),
            "The server keeps its index of the ledger, or creates it again.");
        if (_follower is not null)
        {
            ShardKey[] others = [ShardKey.Directory, new(TenantServer.Neighbour, 0)];
            Await(() => others.All(key => SimSource.BlocksIn(_copy, key).Count() == Checker.HeightOf(key)), "The follower stays behind.");
            Achieve(async _ => _keepsDeleted || (!Checker.HasRemains(_copy) && await IsDroppedAsync(_copyIndex)), "The copy stays.");
        }

        Achieve(
            _ =>
            {
                DeletionChecker.Require(Plan.Value.All.All(one => Checker.HasAllStubs(Disks[one.Number - 1])), "An acceptor lacks a stub.");
                DeletionChecker.Require(!Disks.Any(Checker.HasRemains), "A block has come back.");
                DeletionChecker.Require(_notes.Evidence.Count == 0, "The follower accuses an honest service.");
                Checker.Finish();
                return Task.FromResult(true);
            },
            "The last checks do not run.");
    }

    /// <summary>Overlaps requests and faults, and then heals all.</summary>
    private void Storm(LedgerState[] wishes)
    {
        _network.Faults = _mix;
        for (var left = _random.Between(6, 16); left > 0 && World.Failure is null; left--)
        {
            var (server, wish) = (_server, _random.Pick(wishes));
            var ledger = _random.Chance(0.8) ? Topology.Ledger : TenantServer.Neighbour;
            server.Process.Run(() => _random.Chance(0.5) ? server.AskForAsync(wish) : server.PayAsync(ledger));

            // Counted in steps, not in time: so faults fall between any two steps.
            var (steps, limit) = (World.Steps + _random.Below(_random.Pick([10, 80, 300])), World.Now + TimeSpan.FromSeconds(0.5));
            World.RunUntil(() => KeepAsleep() && World.Steps >= steps, limit);
            Strike();
        }

        World.Log("all is healed");
        _network.Faults = FaultMix.None;
        Array.ForEach(Disks, disk => disk.IsLost = false);
    }

    private void Strike()
    {
        switch (_random.Below(16))
        {
            case 0 when _mix.Crashes > 0:
            case var _ when _server.HasFailed:
                Restart();
                break;
            case 1 or 2 when _mix.Crashes > 0 && _follower is not null:
                RestartFollower();
                break;
            case 3 or 4 when _acceptors > 1:
                var absent = _random.Pick(Plan.Value.All).Number;
                World.Log($"only acceptor {absent} is away");
                Array.ForEach(Disks, disk => disk.IsLost = disk.Acceptor == absent - 1);
                break;
            case 5 when Plan.Value.Stage == ChangeStage.None && _changes < MostChanges - 1:
                Replace(_random.Chance(0.5) ? Plan.Value.Acceptors : [_random.Pick(Plan.Value.Acceptors)]);
                break;
            case 6 when _sleeper is null:
                FallAsleep();
                break;
            case 8 when Checker.State >= LedgerState.Sealed:
                PayThroughStaleSilo();
                break;
            case 7 when Checker.State >= LedgerState.Ending:
                WakeUp();
                break;
        }
    }

    private void Stepped(LedgerState state)
    {
        World.Log($"the ledger is {state}");
        DeletionChecker.Require(state != LedgerState.Purged || !Disks.Any(Checker.HasRemains), "It counts as purged, and a block is left.");
        if (state == LedgerState.Deleted && _acceptors > 1 && _random.Chance(0.3))
        {
            var (rows, (shard, slot)) = (Disks[_random.Pick(Plan.Value.Acceptors).Number - 1].Rows, _random.Pick(Checker.Slots));
            rows.Write(shard, slot, "rotten"u8.ToArray(), rows.Find(shard, slot)?.Version ?? SlotVersion.None);
        }
    }

    private void Replace(IReadOnlyList<AcceptorPlace> places)
    {
        World.Log($"change {++_changes} replaces {AcceptorPlan.NumbersOf(places)}");
        Plan.TryWrite(Plan.Value.RequestChange([.. places.Select(place => place.Number)], [.. places.Select(place => place.At)]));
    }

    private void Restart()
    {
        _server.Process.Crash();
        Start(_random.Chance(_mix.LostIndex) ? new MemoryShardIndex() : _server.Index);
    }

    private void Start(MemoryShardIndex index) => _server = new TenantServer(this, _server.Process.Incarnation + 1, index, default);

    private void FallAsleep()
    {
        World.Log($"{_server.Process} falls asleep");
        _sleeper = _server;
        Start(new MemoryShardIndex());
    }

    private bool KeepAsleep()
    {
        _sleeper?.Process.PausedUntil = World.Now + TimeSpan.FromSeconds(2);
        return true;
    }

    // After a second it has read the newest plan, and proposes to acceptors that have never heard of its successor.
    private void WakeUp()
    {
        if (_sleeper is not { } sleeper)
        {
            return;
        }

        var isDone = false;
        _sleeper = null;
        sleeper.Process.Run(async () =>
        {
            await sleeper.Process.PassAsync(TimeSpan.FromSeconds(_random.Pick([0, 1, 1])));
            await Task.WhenAll(sleeper.PayAsync(Topology.Ledger), sleeper.PayAsync(Topology.Ledger));
            await sleeper.AskForAsync(LedgerState.Open);
            isDone = true;
        });
        Await(() => isDone || !sleeper.Process.IsAlive, "The old leader does not answer.");
        sleeper.Process.Crash();

        // It may have deposed the server, which an idle server does not notice.
        Restart();
    }

    private void PayThroughStaleSilo()
    {
        // Its number is beyond those of the servers, since ids are made from it.
        var silo = new TenantServer(this, 1_000 + ++_staleSilos, new MemoryShardIndex(), WhenDeposed.Recover, _listedAsOpen);
        Task? payment = null;
        silo.Process.Run(() => payment = silo.PayAsync(Topology.Ledger));
        World.RunUntil(() => KeepAsleep() && payment is { IsCompleted: true }, World.Now + TimeSpan.FromSeconds(5));
        silo.Process.Crash();

        // It may have deposed the server.
        Restart();
    }

    private void RestartFollower()
    {
        _follower?.Crash();
        var process = _follower = new SimProcess(World, "follower", (_follower?.Incarnation ?? 0) + 1);

        // An index in memory keeps every append, and would be ahead of buffered votes.
        var isBuffered = process.Incarnation % 2 == 1;
        _copyIndex = isBuffered ? _copyIndex : new MemoryShardIndex();
        var votes = new SimSlotStore(World, _copy, process, () => Faults with { LateWrite = 0 }, (_, shard, _, state) => World.Check(() =>
        {
            DeletionChecker.Require(!_keepsDeleted || !SlotStub.Is(state), "An auditor's follower purges its copy.");
            Checker.Copied(_copy, shard, state);
        }));
        votes.Alarms = votes.OpenAlarms(_ => { });
        var ports = new ReplicaPorts(
            [new SimBlockSource("server", _ => (_server.Process, _server.Ledgers), process, _network)],
            isBuffered ? new BufferedVotes(votes) : votes, _copyIndex, _notes, new FollowersSimulation.NoKey(),
            new SimEntropy(_random.Fork()), process.Time);
        ports = ports with { KeepsDeleted = _keepsDeleted, MaxPolledShards = _random.Pick([0, ports.MaxPolledShards]) };
        var follower = new ReadReplica(ports, [Checker.KeyOf(ShardKey.Directory)], new(), new SimLogs(World, process));
        process.Run(async () =>
        {
            try
            {
                await follower.LoadAsync();
            }
            catch (UnavailableException e) when (e.InnerException is not CorruptRecordException)
            {
                RestartFollower();
                return;
            }

            await follower.RunAsync(CancellationToken.None);
        });
    }

    private async Task<bool> IsDroppedAsync(MemoryShardIndex index) =>
        (await Task.WhenAll(Checker.Slots.Select(one => index.HeightAsync(one.Shard, default).AsTask()))).All(height => height == 0);

    /// <summary>Repeats a request at the present server until it succeeds.</summary>
    private void Achieve(Func<TenantServer, Task<bool>> request, string otherwise)
    {
        var (asked, isDone) = (default(TenantServer), false);
        Await(
            () =>
            {
                if (!isDone && asked != _server && _server is { IsStarted: true } server)
                {
                    (asked = server).Process.Run(async () =>
                    {
                        for (_answers++; !(isDone = await request(server)); _answers++)
                        {
                            await server.Process.PassAsync(TimeSpan.FromSeconds(0.5));
                        }
                    });
                }

                return isDone;
            },
            otherwise);
    }

    /// <summary>Runs until a condition holds, with an operator who restarts a failed server.</summary>
    private void Await(Func<bool> condition, string otherwise) => FollowersSimulation.Require(
        World,
        () =>
        {
            if (_server.HasFailed)
            {
                Restart();
            }

            return KeepAsleep() && condition();
        },
        otherwise);
}
