using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Simulation;

/// <summary>One run of the <see cref="FailoverRule"/>, with one story of faults.</summary>
internal sealed partial class FailoverSimulation
{
    // The ticks within which a lasting fault must be handled. A slow silo has as many of its own, each five times as long.
    private const int Promised = 25;
    private const int SlowFactor = 5;

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly List<BeatingSilo> _silos = [];

    // The silos that a fault has touched. No other one may ever be demoted.
    private readonly HashSet<string> _touched = [];

    // The largest size that the cluster has had.
    private int _most;

    private FailoverSimulation(RunOptions options, int[] sizes)
    {
        _world = options.NewWorld();
        _random = _world.Random.Fork();
        var idleShare = _random.Pick([0, 0, 0.5, 1]);
        foreach (var number in Enumerable.Range(1, _random.Pick(sizes)))
        {
            _silos.Add(new BeatingSilo(_world, $"silo-{number}", _silos) { IsIdle = _random.Chance(idleShare) });
        }
    }

    private enum Fault
    {
        Kill, Freeze, CutOff, Link, OneWay, Votes, FullDisk, Clock, Slow,
    }

    /// <summary>Runs a seed on three or five silos.</summary>
    public static RunResult Run(RunOptions options) =>
        Run(options, [3, 5], run =>
            [run.OneFault, run.OneFault, run.OneFault, run.Starve, run.Stutter, run.Recur, run.ManyFaults, run.LoseStore, run.LoseStore]);

    private static RunResult Run(RunOptions options, int[] sizes, Func<FailoverSimulation, Action[]> stories)
    {
        var run = new FailoverSimulation(options, sizes);
        try
        {
            run.Pass(FailoverRule.WarmUpTicks + run._random.Between(2, 50));
            run._random.Pick(stories(run))();
        }
        catch (SimulationFailedException failure)
        {
            run._world.Fail(failure);
        }

        var topology = new Topology(1, run._silos.Count, 1, HasRemoteAcceptors: false, SharesIndex: false, new ShardOptions());
        return new RunResult(
            options, topology, FaultMix.None, run._world.Steps, run._world.Now, 0, 0, run._world.Transcript, run._world.Failure);
    }

    private static void Require(bool condition, string checker, string otherwise)
    {
        if (!condition)
        {
            throw new SimulationFailedException(checker, otherwise);
        }
    }

    private static string ListOf(BeatingSilo silo) =>
        string.Join(' ', silo.Rule.Demoted.Select(one => one.Silo).Order(StringComparer.Ordinal));

    private void OneFault() => OneFault(_random.Pick(Enum.GetValues<Fault>()));

    private void OneFault(Fault fault)
    {
        var victim = _random.Pick(_silos);
        var heal = Inflict(fault, victim);
        if (victim.Rule.IsOnRing && fault is Fault.Link or Fault.OneWay)
        {
            // One end calls the other, or both do.
            var other = victim.DeafTo.Single();
            Pass(2);
            victim.Overdue.Add(other);
            other.Overdue.AddRange(_random.Chance(0.5) ? [victim] : []);
            Pass(PromisedForLink - 2);
        }
        else
        {
            Pass(fault switch
            {
                Fault.Slow => SlowFactor * Promised,
                Fault.Kill or Fault.Freeze or Fault.CutOff when victim.Rule.IsOnRing => PromisedForFreeze + IdleDelay,
                _ => Promised,
            });
        }

        // A silo that hears no other one cannot learn of the list, and leads only in its own eyes.
        var informed = _silos.Where(silo => silo != victim || fault is not (Fault.Kill or Fault.Freeze or Fault.CutOff)).ToArray();
        var (list, version) = (ListOf(informed[0]), informed[0].Rule.Newest.Version);
        var leaders = _silos.Where(silo => silo.Name != list).ToArray();
        Require(informed.All(silo => ListOf(silo) == list), Checkers.FailsOver, "The silos have different lists.");
        Require(_touched.Contains(list), Checkers.FailsOver, $"Demoted are [{list}], not one silo that the fault has touched.");
        Require(leaders.All(silo => !silo.DeafTo.Overlaps(leaders)), Checkers.FailsOver, "Two leaders do not hear each other.");

        Pass(_random.Between(50, 400));
        Require(informed.All(silo => silo.Rule.Newest.Version == version), Checkers.DoesNotFlap, "The list changes under one fault.");
        heal();
        Pass(3 * FailoverRule.MinProbation);
        Require(_silos.All(silo => ListOf(silo).Length == 0), Checkers.FailsOver, "A silo stays demoted after the healing.");
    }

    // The load rises on all silos alike, or their common host stands still.
    private void Starve()
    {
        var most = 1 + (5 * _random.Fraction());
        for (var (step, steps) = (1, _random.Chance(0.5) ? 0 : 10); step <= steps; step++)
        {
            _silos.ForEach(silo => silo.Starvation = most * step / steps);
            Pass(10);
        }

        Pass(_random.Between(1, 300));
        var pause = _random.Between(5, 200);
        _world.Log($"all stand still for {pause} ticks");
        _silos.ForEach(silo => silo.StandStill(BeatingSilo.Tick * (pause + (3 * _random.Fraction()))));
        Pass(pause + 100);
    }

    // The silos pause in turn, longer each time, as when their garbage collections grow with the load.
    private void Stutter()
    {
        foreach (var pause in Enumerable.Range(1, _random.Between(6, 9)))
        {
            foreach (var silo in _silos)
            {
                _world.Log($"{silo} stands still for {pause} ticks");
                silo.StandStill(BeatingSilo.Tick * pause);
                Pass(pause + _random.Between(1, 3));
            }
        }
    }

    // The fault comes again soon after each return. Rests of 100, 200, 400 and 800 ticks leave room for five failovers.
    private void Recur()
    {
        var (victim, failovers) = (_random.Pick(_silos), 0);
        for (var end = _world.Now + (2_000 * BeatingSilo.Tick); _world.Now < end; failovers++)
        {
            var heal = Inflict(_random.Pick([Fault.Freeze, Fault.CutOff, Fault.FullDisk]), victim);
            Pass(Promised);
            heal();
            do
            {
                Pass(Promised);
            }
            while (_world.Now < end && _silos.Any(silo => ListOf(silo).Length > 0));
        }

        Require(failovers <= 5, Checkers.DoesNotFlap, $"A recurring fault has caused {failovers} failovers.");
    }

    // Most silos fail, one after the other.
    private void ManyFaults()
    {
        foreach (var victim in _silos.OrderBy(_ => _random.Next()).Skip(1).ToArray())
        {
            Inflict(_random.Pick([Fault.FullDisk, Fault.Votes]), victim);
            Pass(_random.Between(1, 2 * Promised));
        }
    }

    /// <returns>An action that heals the fault.</returns>
    private Action Inflict(Fault fault, BeatingSilo victim)
    {
        var others = _silos.Where(silo => silo != victim).ToArray();
        var other = _random.Pick(others);
        _world.Log($"{fault} at {victim}, towards {other}");
        _touched.UnionWith(fault is Fault.Link or Fault.OneWay ? [victim.Name, other.Name] : [victim.Name]);
        var lasts = true;
        victim.IsDown = fault == Fault.Kill;
        victim.HasFullDisk = fault == Fault.FullDisk;
        victim.VotesCutAt = fault == Fault.Votes ? _world.Now : null;
        victim.ClockError = TimeSpan.FromSeconds(fault == Fault.Clock ? _random.Pick([-3600, -12, 12, 3600]) : 0);
        victim.DeafTo.UnionWith(fault switch { Fault.CutOff => others, Fault.Link or Fault.OneWay => [other], _ => [] });
        Array.ForEach(fault switch { Fault.CutOff => others, Fault.Link => [other], _ => [] }, silo => silo.DeafTo.Add(victim));
        Stall();
        return () =>
        {
            _world.Log("healed");
            (lasts, victim.IsDown, victim.HasFullDisk, victim.VotesCutAt, victim.ClockError) = (false, false, false, null, default);
            _silos.ForEach(silo => silo.DeafTo.Clear());
        };

        // A frozen silo stands still all the time, and a slow one for four ticks of five.
        void Stall()
        {
            if (lasts && fault is (Fault.Freeze or Fault.Slow))
            {
                victim.StandStill(BeatingSilo.Tick * (fault == Fault.Slow ? SlowFactor - 1 : SlowFactor + 1));
                _world.Schedule(BeatingSilo.Tick * SlowFactor, null, Stall);
            }
        }
    }

    private void Pass(int ticks)
    {
        for (var end = _world.Now + (ticks * BeatingSilo.Tick); _world.Now < end;)
        {
            var next = _world.Now + BeatingSilo.Tick;
            if (!_world.RunUntil(() => _world.Now >= next, TimeSpan.MaxValue))
            {
                throw _world.Failure!;
            }

            _most = Math.Max(_most, _silos.Count);
            foreach (var list in _silos.Select(silo => silo.Rule.Newest.Silos))
            {
                Require(2 * list.Count <= _most, Checkers.DemotesFew, "More than half of the silos are demoted.");
                Require(list.All(one => _touched.Contains(one.Silo)), Checkers.DemotesFew, "A silo without a fault is demoted.");
            }
        }
    }
}
