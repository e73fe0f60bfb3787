using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>
/// One run of whole silos on three acceptors: first a storm of short faults, then one outage that may last for days. After each, the
/// cluster must heal without a call.
/// </summary>
internal sealed partial class SilosSimulation
{
    private static readonly LedgerName Oldest = LedgerName.Parse("oldest");

    private readonly SimRandom _random;
    private readonly FaultMix _mix;
    private readonly ClusterSilo[] _silos;

    // The ledgers of one shard that take reservations. Topology.Ledger is beside them, and may be deleted.
    private readonly LedgerName[] _tenants;

    // The cut ways from silos to acceptors, each with the time after which a request fails.
    private readonly Dictionary<(string Silo, int Acceptor), TimeSpan> _cuts = [];
    private int _starts;
    private int _answers;

    private SilosSimulation(RunOptions options)
    {
        World = options.NewWorld();
        _random = World.Random.Fork();
        Network = new Network(World);
        var drawn = FollowersSimulation.Draw(_random.Fork()) with { LateWrite = _random.Pick([0, 0.03]), IndexFailure = 0 };
        _mix = options.Without.Aggregate(drawn, (mix, name) => FaultMix.Without[name](mix));
        Options = new ShardOptions
        {
            SleepAfter = _random.Chance(0.8) ? TimeSpan.FromSeconds(_random.Pick([2, 10, 70])) : null,
            SnapshotEveryEntries = _random.Between(2, 20),
            BlocksBeforeHolding = 1,
            DeletionGrace = TimeSpan.Zero,
            WhenDeposed = WhenDeposed.Recover,
        };
        _tenants = [SleepSimulation.Watched, .. Enumerable.Range(1, 3).Select(n => LedgerName.Parse($"tenant-{n}"))];
        Alarms = new AlarmChecker(Disks, () => Plan.Value, () => Now);
        Chains = new DeletionChecker(Signer.PublicKey, state => World.Log($"the ledger is {state}")) { OnChosen = Alarms.Chosen };
        Chains.Decides(Plan.Value.Acceptors);

        // The names decide the placement.
        var numbers = Enumerable.Range(_random.Between(1, 90), _random.Pick([2, 3, 3, 3, 3, 6]));
        _silos = [.. numbers.Select(number => Start($"silo-{number}", new SiloDisk()))];
    }

    private enum Outage
    {
        OneAcceptor, CutOffSilos, Majority,
    }

    public World World { get; }

    public Network Network { get; }

    public ShardOptions Options { get; }

    public SimKeys Signer { get; } = new(0);

    public SlotDisk[] Disks { get; } = [new(0), new(1), new(2)];

    public SimPlan Plan { get; } = new(AcceptorPlan.First(3), _ => { });

    /// <summary>The membership list. It has a crashed silo until that is declared dead or replaced.</summary>
    public List<ClusterSilo> Members { get; } = [];

    public DeletionChecker Chains { get; }

    public AlarmChecker Alarms { get; }

    public FaultMix Faults => Network.Faults;

    private DateTimeOffset Now => _silos[0].Process.Time.GetUtcNow();

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        var run = new SilosSimulation(options);
        try
        {
            run.Create();
            run.Storm();
            run.Heal();
            run.Endure(run._random.Pick([Outage.OneAcceptor, Outage.OneAcceptor, Outage.CutOffSilos, Outage.CutOffSilos, Outage.Majority]));
            run.Heal();
            run.PayAll(run._silos, seconds: null);
            run.Chains.Finish();
        }
        catch (SimulationFailedException failure)
        {
            run.World.Fail(failure);
        }

        var topology = new Topology(3, run._silos.Length, 1, HasRemoteAcceptors: false, SharesIndex: false, run.Options);
        return new RunResult(
            options, topology with { AreSilos = true }, run._mix, run.World.Steps, run.World.Now, run.Chains.Blocks, run._answers,
            run.World.Transcript, run.World.Failure);
    }

    /// <inheritdoc cref="SimSlotStore.Cut"/>
    public TimeSpan? FindCut(ClusterSilo silo, SlotDisk disk) =>
        _cuts.TryGetValue((silo.Name, disk.Acceptor), out var after) ? after : null;

    public bool HasMajority(ClusterSilo silo) => Disks.Count(disk => FindCut(silo, disk) is null) > Disks.Length / 2;

    /// <summary>An acceptor has made a state of a slot durable.</summary>
    public void Voted(int acceptor, ShardKey shard, Slot slot, SlotState state)
    {
        // The directory's other chains are those of replicated values, and have no blocks.
        if (shard == ShardKey.Directory || shard.Ledger != LedgerName.Directory)
        {
            World.Check(() => Chains.Written(acceptor, shard, slot, state));
            CheckAlarms(shard.Ledger);
        }
    }

    /// <summary>An acceptor has made a row of a ledger durable.</summary>
    public void CheckAlarms(LedgerName ledger)
    {
        if (Options.SleepAfter is not null)
        {
            World.Check(() => Alarms.Written(ledger));
        }
    }

    private void Create()
    {
        Pass(seconds: 20);
        Array.ForEach([Oldest, .. _tenants], ledger => Ask(_silos, silo => silo.Clients.CreateAsync(ledger), $"create {ledger}"));
        Ask(_silos, silo => silo.Clients.CreateAsync(Topology.Ledger, shards: _random.Between(1, 2)), "create the last ledger");
        Ask(_silos, CreateKeyAsync, "create a key");
    }

    private void Storm()
    {
        Network.Faults = _mix;
        for (var left = _random.Between(5, 30); left > 0; left--)
        {
            BeginPayment(_random.Pick(_silos), _random.Pick([Topology.Ledger, Oldest, .. _tenants]));
            Pass(_random.Pick([0.05, 1, 5, 30]) * _random.Fraction());
            Strike(_random.Pick(_silos));
        }
    }

    private void BeginPayment(ClusterSilo silo, LedgerName ledger)
    {
        var seconds = ledger == Topology.Ledger ? null : _random.Pick<uint?>([null, null, 3, 140]);
        silo.Process.Run(async () => _answers += await silo.Clients.PayAsync(ledger, seconds) ? 1 : 0);
    }

    private void Strike(ClusterSilo silo)
    {
        switch (_random.Below(12))
        {
            case var _ when !silo.Process.IsAlive:
            case 0:
                Restart(silo);
                break;
            case 1 when _mix.Crashes > 0:
                silo.Process.Crash();
                World.Schedule(TimeSpan.FromSeconds(_random.Between(10, 30)), null, () => Members.Remove(silo));
                break;
            case 2:
                World.Log($"{silo} pauses");
                silo.Process.PausedUntil = World.Now + TimeSpan.FromSeconds(20 * _random.Fraction());
                break;
            case 3 when _mix.Partitions > 0:
                Network.Cut(silo.Name, _random.Pick([.. _silos.Except([silo])]).Name);
                break;
            case 4 or 5:
                Cut(_silos, acceptors: 1);
                break;
            case 6:
                Cut([silo], acceptors: 2);
                break;
            case 7 or 8:
                Mend();
                break;
            case 9:
                silo.Process.Run(() => silo.Clients.DeleteAsync(Topology.Ledger));
                break;
            case 10:
                // A silo that still lists the predecessor leads beside the new one for some seconds.
                Restart(silo);
                Pass(seconds: 2);
                Array.ForEach([Oldest, .. _tenants], ledger => BeginPayment(_random.Pick(_silos), ledger));
                break;
        }
    }

    private void Endure(Outage outage)
    {
        World.Log($"the outage begins: {outage}");
        PayAll(_silos, seconds: 220);
        Pass(_random.Pick([1, 90, 90]));
        ClusterSilo[] cut = outage == Outage.CutOffSilos ? Draw(_silos, _random.Between(1, _silos.Length - 1)) : _silos;
        ClusterSilo[] sound = outage == Outage.OneAcceptor ? _silos : [.. _silos.Except(cut)];
        Cut(cut, acceptors: outage == Outage.OneAcceptor ? 1 : _random.Between(2, 3));
        if (sound.Length > 0)
        {
            RevokeKey(sound);
        }

        Pass((Alarms.LastDue!.Value - Now).TotalSeconds + 60);
        if (sound.Length > 0)
        {
            Alarms.RequireExpired();
            PayAll(sound, seconds: null);
        }

        if (outage == Outage.CutOffSilos && _random.Chance(0.5))
        {
            ReplaceAll(sound);
        }

        CheckLastingTrouble();
        PassDays(_random.Pick([0, 0, 3, 9]));
        if (outage == Outage.OneAcceptor)
        {
            // The silos that have seen the acceptor miss its votes are gone when it returns.
            PayAll(_silos, seconds: null);
            foreach (var silo in Draw(_silos, _random.Pick([0, 1, _silos.Length, _silos.Length])))
            {
                Pass(20 * _random.Fraction());
                Restart(silo);
            }

            Pass(_random.Pick([0, 20, 90]));
        }
    }

    // The cut-off silos learn neither of the deaths nor of the successors.
    private void ReplaceAll(ClusterSilo[] sound)
    {
        foreach (var silo in sound)
        {
            silo.Process.Crash();
            World.Schedule(TimeSpan.FromSeconds(_random.Between(10, 30)), null, () => Members.Remove(silo));
            _silos[Array.IndexOf(_silos, silo)] = Start($"{silo.Name}-next", new SiloDisk());
        }

        Pass(seconds: 90);
        PayAll([.. _silos.Where(HasMajority)], seconds: null);
    }

    // A whole day would take millions of steps. So all silos stand still for most of each, and then find its periodic work due.
    private void PassDays(int days)
    {
        for (var day = 1; day <= days; day++)
        {
            Array.ForEach(_silos, silo => silo.Process.PausedUntil = World.Now + TimeSpan.FromDays(1));
            Pass(TimeSpan.FromDays(1).TotalSeconds + 30);
            World.Log($"day {day} is over");
        }
    }

    private void Cut(ClusterSilo[] silos, int acceptors)
    {
        foreach (var disk in Draw(Disks, acceptors))
        {
            // Refused, or silent.
            var after = TimeSpan.FromSeconds(_random.Pick([0.002, 10]));
            World.Log($"requests of {string.Join(' ', silos.AsEnumerable())} to acceptor {disk.Acceptor + 1} fail after {after}");
            Array.ForEach(silos, silo => _cuts[(silo.Name, disk.Acceptor)] = after);
        }
    }

    private void Mend()
    {
        World.Log("all acceptors are reached");
        _cuts.Clear();
        Network.MendAll();
    }

    private T[] Draw<T>(T[] all, int count) => [.. all.OrderBy(_ => _random.Next()).Take(count)];

    private ClusterSilo Start(string name, SiloDisk disk) => new(this, new SimProcess(World, name, ++_starts), disk);

    private void Restart(ClusterSilo silo)
    {
        if (silo.View.HasJoined && _random.Chance(0.5))
        {
            silo.Process.Run(silo.StopAsync);
            World.RunUntil(() => !silo.Process.IsAlive, World.Now + TimeSpan.FromSeconds(30));
        }

        silo.Process.Crash();
        _silos[Array.IndexOf(_silos, silo)] = Start(silo.Name, _random.Chance(_mix.LostIndex) ? new SiloDisk() : silo.Disk);
    }

    private void PayAll(ClusterSilo[] silos, uint? seconds) =>
        Array.ForEach(_tenants, ledger => Ask(silos, silo => silo.Clients.PayAsync(ledger, seconds), $"pay in {ledger}"));

    /// <summary>Makes one request through one of the silos, which must succeed.</summary>
    private void Ask(ClusterSilo[] silos, Func<ClusterSilo, Task<bool>> request, string what)
    {
        var (silo, isDone) = (_random.Pick(silos), false);
        silo.Process.Run(async () => isDone = await request(silo));
        World.RunUntil(() => isDone, World.Now + TimeSpan.FromMinutes(1));
        AlarmChecker.Require(Checkers.Progress, isDone, $"{silo} does not {what}.");
        _answers++;
    }

    private void Pass(double seconds)
    {
        var hasPassed = false;
        World.Schedule(TimeSpan.FromSeconds(seconds), null, () => hasPassed = true);
        if (!World.RunUntil(() => hasPassed, TimeSpan.MaxValue))
        {
            throw World.Failure!;
        }
    }
}
