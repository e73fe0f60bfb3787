using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>
/// One run in which a few ledgers take reservations and fall asleep, beside a second leader, under faults of the stores, crashes, stops,
/// changes of the acceptors, a new signing key, a deletion and a restore. Clocks may be wrong, and backups
/// run meanwhile. Then all calls end, and all timed work must still be done.
/// </summary>
internal sealed partial class SleepSimulation
{
    private const int MostChanges = 2;

    // The time in which a poll follows any write, and its wakings end.
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(75);
    private static readonly LedgerName Oldest = LedgerName.Parse("oldest");

    private readonly SimRandom _random;
    private readonly FaultMix _mix;
    private readonly int _acceptors;
    private readonly ShardOptions _options;
    private readonly LedgerName[] _tenants;

    private SleepingServer _server;
    private SleepingServer? _rival;
    private int _starts;
    private int _changes;
    private int _answers;

    private SleepSimulation(RunOptions options)
    {
        World = options.NewWorld();
        _random = World.Random.Fork();
        var drawn = FollowersSimulation.Draw(World.Random.Fork()) with
        {
            StoreFailure = _random.Pick([0, 0.03, 0.15]),
            LostAnswer = _random.Pick([0, 0.03, 0.15]),
            LateWrite = _random.Pick([0, 0.03, 0.15]),
            OwnConflict = _random.Pick([0, 0.05]),
            SlowStore = _random.Pick([0, 0.02]),
            ClockJumps = _random.Pick([0, 1]),
        };
        _mix = options.Without.Aggregate(drawn, (mix, name) => FaultMix.Without[name](mix));
        _acceptors = _random.Pick([1, 3, 3, 3]);
        _tenants = [.. new[] { Watched, Topology.Ledger, LedgerName.Parse("third") }.Take(_random.Between(2, 3))];
        _options = new ShardOptions
        {
            SleepAfter = TimeSpan.FromSeconds(_random.Pick([1, 1, 5])),
            SnapshotEveryEntries = _random.Between(2, 20),
            DeletionGrace = TimeSpan.Zero,
            WhenDeposed = _random.Pick([WhenDeposed.Retire, WhenDeposed.Recover, WhenDeposed.Recover]),
        };
        Disks = [.. Enumerable.Range(0, _acceptors * (MostChanges + 1)).Select(number => new SlotDisk(number))];
        Alarms = new AlarmChecker(Disks, () => Plan!.Value, () => Now);
        Chains = new DeletionChecker(Keys.PublicKey, state => World.Log($"the ledger is {state}")) { OnChosen = Alarms.Chosen };
        Plan = new SimPlan(AcceptorPlan.First(_acceptors), plan => World.Check(() =>
        {
            Chains.Decides(plan.Newest);
            Alarms.Planned(plan);
        }));
        Chains.Decides(Plan.Value.Acceptors);
        _maxSkew = _mix.ClockJumps > 0 ? ChangedLedgers.Overlap * _random.Pick([0.01, 0.49, 0.49, 4]) : TimeSpan.Zero;
        _backup = new SleepingBackup(this, _tenants) { MayMissChanges = 2 * _maxSkew >= ChangedLedgers.Overlap };
        _server = Start(new MemoryShardIndex());
    }

    /// <summary>The ledger that has a webhook.</summary>
    public static LedgerName Watched { get; } = LedgerName.Parse("watched");

    public World World { get; }

    public SimKeys Keys { get; } = new(0);

    public SlotDisk[] Disks { get; }

    public SimPlan Plan { get; }

    public DeletionChecker Chains { get; }

    public AlarmChecker Alarms { get; }

    public FaultMix Faults { get; private set; } = FaultMix.None;

    // A change is requested outside the world's steps, where a checker that has failed would throw again.
    private bool MayChange => World.Failure is null && Plan.Value.Stage == ChangeStage.None && _changes < MostChanges;

    private int TenantWrites => _tenants.Sum(ledger => Alarms.Writes.GetValueOrDefault(ledger));

    private DateTimeOffset Now => _server.Process.Time.GetUtcNow();

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        var run = new SleepSimulation(options);
        Array.ForEach(
            [Oldest, .. run._tenants], ledger => run.Ask(server => server.Clients.CreateAsync(ledger), $"{ledger} is not created."));
        run.PlayScenes();
        run.Storm();
        run.Linger();
        run.Heal();
        run.BackUp();
        run.CheckTimedWork();
        run.CheckIdle();
        run.CheckMissedAlarm();
        run.Check(run.Chains.Finish);
        var topology = new Topology(run._acceptors, 2, 1, HasRemoteAcceptors: false, SharesIndex: false, run._options);
        return new RunResult(
            options, topology, run._mix, run.World.Steps, run.World.Now, run.Chains.Blocks, run._answers, run.World.Transcript,
            run.World.Failure);
    }

    /// <summary>An acceptor has made a state of a slot durable.</summary>
    public void Voted(int acceptor, ShardKey shard, Slot slot, SlotState state) => World.Check(() =>
    {
        // The other chains are those of replicated values, and have no blocks.
        if (shard.Number == 0)
        {
            Chains.Written(acceptor, shard, slot, state);
            Alarms.Written(shard.Ledger);
        }
    });

    private void Storm()
    {
        Faults = _mix;
        for (var left = _random.Between(10, 40); left > 0 && World.Failure is null; left--)
        {
            var (server, ledger) = (_rival is not null && _random.Chance(0.5) ? _rival : _server, _random.Pick(_tenants));
            var seconds = _random.Pick<uint?>([null, 3, 130, 200, 200, 280]);
            server.Process.Run(async () => _answers += await server.Clients.PayAsync(ledger, seconds) ? 1 : 0);

            // Mostly counted in steps, so that faults fall between any two. The long pauses let ledgers fall asleep.
            var steps = _random.Chance(0.3) ? long.MaxValue : World.Steps + _random.Below(_random.Pick([10, 40, 200]));
            World.RunUntil(() => World.Steps >= steps, World.Now + TimeSpan.FromSeconds(_random.Pick([1, 3, 8])));
            Strike();
            if (!_backup.IsRunning && _random.Chance(0.4))
            {
                _backup.Start(DrawSkew());
            }
        }
    }

    private void Strike()
    {
        switch (_random.Below(20))
        {
            case 0 or 1 when _mix.Crashes > 0:
            case var _ when _server.HasFailed:
                Restart();
                break;
            case 2 or 3:
                World.Log($"{_server.Process} is stopped");
                _server.Process.Run(_server.StopAsync);
                World.RunUntil(() => !_server.Process.IsAlive, World.Now + TimeSpan.FromSeconds(30));
                Restart();
                break;
            case 4 or 5 or 6 when _rival is not { HasFailed: false }:
                StartSuccessor();
                break;
            case 7 or 8:
                (_rival ?? _server).Process.PausedUntil = World.Now + TimeSpan.FromSeconds(6 * _random.Fraction());
                break;
            case 9 or 10 or 11 when _acceptors > 1:
                TakeOneAway();
                break;
            case 12 when MayChange:
                Replace(_random.Chance(0.5) ? Plan.Value.Acceptors : [_random.Pick(Plan.Value.Acceptors)]);
                break;
            case 13 when _random.Chance(0.3):
                var server = _server;
                server.Process.Run(() => server.Clients.DeleteAsync(Topology.Ledger));
                break;
            case 16 when _random.Chance(0.3):
                _server.Process.Time.Skew = DrawSkew();
                break;
            case 17 when _random.Chance(0.5):
                // Timers fall due under the faults.
                World.RunUntil(() => false, World.Now + TimeSpan.FromSeconds(_random.Between(100, 200)));
                break;
        }
    }

    // The server before it runs on, and is not told.
    private void StartSuccessor()
    {
        _rival?.Process.Crash();
        _rival = _server;
        _server = Start(new MemoryShardIndex());
    }

    private void TakeOneAway()
    {
        var absent = _random.Pick(Plan.Value.All).Number;
        World.Log($"only acceptor {absent} is away");
        Array.ForEach(Disks, disk => disk.IsLost = disk.Acceptor == absent - 1);
    }

    private void Replace(IReadOnlyList<AcceptorPlace> places)
    {
        World.Log($"change {++_changes} replaces {AcceptorPlan.NumbersOf(places)}");
        Plan.TryWrite(Plan.Value.RequestChange([.. places.Select(place => place.Number)], [.. places.Select(place => place.At)]));
    }

    // A storm seldom leaves the time for these: a ledger stays awake through a whole change, or falls asleep without an acceptor.
    private void Linger()
    {
        Faults = FaultMix.None;
        if (MayChange && _random.Chance(0.3))
        {
            Array.ForEach(Disks, disk => disk.IsLost = false);
            Replace(Plan.Value.Acceptors);
            for (var left = 30; left > 0 && Plan.Value.Stage != ChangeStage.None; left--)
            {
                Reserve();
                Pass(TimeSpan.FromSeconds(1));
            }
        }
        else if (_acceptors > 1 && _random.Chance(0.6))
        {
            TakeOneAway();
            Pass(TimeSpan.FromSeconds(10));
            Reserve();
            Pass(TimeSpan.FromSeconds(20));
        }

        void Reserve()
        {
            var server = _server;
            server.Process.Run(() => server.Clients.PayAsync(_tenants[^1], seconds: 280));
        }
    }

    private void Heal()
    {
        World.Log("all is healed");
        _isHealed = true;
        Faults = FaultMix.None;
        Array.ForEach(Disks, disk => disk.IsLost = false);
        _rival?.Process.Crash();
        if (_random.Chance(0.2))
        {
            Restore();
        }

        // An idle server does not notice that its rival has deposed it.
        if (_random.Chance(0.5) || _server.HasFailed || _rival is not null || _maxSkew > TimeSpan.Zero)
        {
            Restart();
        }

        if (_random.Chance(0.3))
        {
            World.Log("the store has a new signing key");
            Keys.Number++;
        }
    }

    private void Restore()
    {
        _server.Process.Crash();
        _backup.Kill();
        Pass(TimeSpan.FromSeconds(10));
        World.Log("the store is restored, without its alarms");
        Array.ForEach(Disks, disk => disk.Alarms = new MemorySlotStore().Alarms);
        Alarms.Restored();
    }

    private void CheckTimedWork()
    {
        Alarms.CalmSince = Now + Poll;
        Pass(Poll);
        Pass((Alarms.LastDue - Now ?? default) + TimeSpan.FromSeconds(15));
        Check(Alarms.RequireExpired);
        Check(() => Alarms.RequireSent(Watched));
        Check(() => AlarmChecker.Require(Checkers.Progress, Plan.Value.Stage == ChangeStage.None, "A change does not end."));
    }

    private void CheckIdle()
    {
        LetAllSleep();
        var writes = TenantWrites;
        Pass(TimeSpan.FromMinutes(_random.Chance(0.02) ? 60 : 2));
        CheckBackups();
        Ask(
            async server =>
            {
                var status = await server.Ledgers.StatusAsync(default);
                var heads = await server.Ledgers.RunAsync(new ReadAllHeads(), default);
                AlarmChecker.Require(Checkers.IdleIsFree, writes == TenantWrites, "An idle ledger writes.");
                AlarmChecker.Require(Checkers.IdleIsFree, status.Sleep is { Awake: 1, Overdue: 0 }, $"The status has {status.Sleep}.");
                AlarmChecker.Require(Checkers.SleepersWake, status.Sleep!.SweptKey is not null, "The sweep does not end.");
                CheckHeads(heads.Since(null).Heights);
                return await PayAllAsync(server);
            },
            "A ledger does not wake for a payment.");
    }

    // An acceptor that goes away in a storm mostly keeps an older alarm, which wakes the ledger too. This one has none.
    private void CheckMissedAlarm()
    {
        if (_acceptors > 1 && _random.Chance(0.3))
        {
            LetAllSleep();
            TakeOneAway();
            Ask(server => server.Clients.PayAsync(Watched, seconds: 160), "A ledger does not wake while one acceptor is away.");
            Pass(TimeSpan.FromSeconds(30));
            Array.ForEach(Disks, disk => disk.IsLost = false);
            BackUp();
            CheckTimedWork();
        }
    }

    // Surplus alarms cause some wakings first.
    private void LetAllSleep()
    {
        for (var left = 100; left > 0 && (HasAlarms() || _server.Ledgers.Shards.Count() > 2); left--)
        {
            Pass(TimeSpan.FromSeconds(10));
        }
    }

    private bool HasAlarms() => Plan.Value.Acceptors.Any(place => _tenants.Any(ledger => Alarms.RowsOf(ledger, place).Any()));

    private void CheckHeads(IReadOnlyDictionary<ShardKey, ulong> heads)
    {
        foreach (var shard in _tenants.Select(ledger => new ShardKey(ledger, 0)))
        {
            var height = shard.Ledger == Topology.Ledger && Chains.State >= LedgerState.Deleted ? 0 : (ulong)Chains.HeightOf(shard);
            AlarmChecker.Require(Checkers.SleepersWake, heads.GetValueOrDefault(shard) == height, $"The head of {shard} is not {height}.");
        }
    }

    private async Task<bool> PayAllAsync(SleepingServer server)
    {
        var paid = await Task.WhenAll(_tenants.Select(ledger => server.Clients.PayAsync(ledger, seconds: null)));
        DeletionChecker.Require(
            Chains.State < LedgerState.Deleted || server.Ledgers.Shards.All(shard => shard.Key.Ledger != Topology.Ledger),
            "The deleted ledger is open.");
        return _tenants.Zip(paid).All(one => one.Second || (one.First == Topology.Ledger && Chains.State != LedgerState.Open));
    }

    // As a step of the world, which records a failure.
    private void Check(Action check)
    {
        var isChecked = false;
        World.Schedule(TimeSpan.Zero, null, () =>
        {
            check();
            isChecked = true;
        });
        World.RunUntil(() => isChecked, TimeSpan.MaxValue);
    }

    private void Restart()
    {
        _server.Process.Crash();
        _server = Start(_random.Chance(_mix.LostIndex) ? new MemoryShardIndex() : _server.Index);
    }

    /// <summary>Lets time pass, with an operator who restarts a failed server.</summary>
    private void Pass(TimeSpan time)
    {
        for (var end = World.Now + time; World.Now < end && World.Failure is null;)
        {
            var hasPassed = false;
            World.Schedule(TimeSpan.FromSeconds(1), null, () => hasPassed = true);
            World.RunUntil(() => hasPassed, TimeSpan.MaxValue);
            if (_server.Process.IsAlive && _server.HasFailed)
            {
                Restart();
            }
        }
    }

    /// <summary>Makes one request at a time without faults, which must succeed.</summary>
    private void Ask(Func<SleepingServer, Task<bool>> request, string otherwise)
    {
        var (server, isDone) = (_server, false);
        FollowersSimulation.Require(World, () => server.IsStarted, "The server does not start.");
        server.Process.Run(async () => isDone = await request(server));
        FollowersSimulation.Require(World, () => isDone, otherwise);
        _answers++;
    }
}
