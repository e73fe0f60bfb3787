using Synod.Engine.Shards;

namespace Synod.Simulation;

/// <content>The stories of more than five silos.</content>
internal sealed partial class FailoverSimulation
{
    private const int PromisedForFreeze = 8;
    private const int PromisedForLink = 30;
    private const int PromisedForThird = 40;

    // Most are small, since a run of 100 silos takes seconds.
    private static readonly int[] Sizes = [100, 6, 6, 7, 7, 8, 9, 10, 6, 6, 50, 12, 12, 15, 16, 20, 24, 30, 7, 8];

    // A neighbour without clients asks only at every fifth tick.
    private int IdleDelay => _silos.Exists(silo => silo.IsIdle) ? FailoverRule.IdleBeatPeriod : 0;

    /// <summary>Runs a seed on 6 to 100 silos.</summary>
    public static RunResult RunMany(RunOptions options) => Run(options, Sizes, run =>
    {
        run.CountHeartbeats();
        Action longest = run._silos.Count <= 24 ? run.Recur : run.OneFault;
        Action lasting = run._silos.Count <= 24 ? run.LoseStore : run.OneFault;
        return
        [
            run.OneFault, lasting, run.BreakLink, run.LoseThird, run.CutAfterRollCall, run.FailAll, run.FreezeAndCut, run.Starve, longest,
        ];
    });

    // Long polls keep calls overdue, here to all other silos.
    private void CountHeartbeats()
    {
        const int Ticks = 20;
        var polling = _random.Pick(_silos);
        polling.Overdue.AddRange(_silos);
        _silos.ForEach(silo => silo.Heartbeats = 0);
        Pass(Ticks);
        polling.Overdue.Clear();
        Require(
            _silos.All(silo => silo.Heartbeats <= (silo == polling ? 6 : 4) * (Ticks + 1)), Checkers.SendsFew,
            "A silo sends heartbeats to more than its neighbours and two suspects.");
        Pass(10);
    }

    private void BreakLink() => OneFault(_random.Pick([Fault.Link, Fault.OneWay]));

    // A zone fails, or is split from the others while its own silos still reach each other.
    private void LoseThird()
    {
        var lost = _silos.OrderBy(_ => _random.Next()).Take(_silos.Count / 3).ToArray();
        var fault = _random.Pick([Fault.Kill, Fault.Freeze, Fault.CutOff]);
        var heals = Array.ConvertAll(lost, silo => Inflict(fault, silo));
        Array.ForEach(lost, silo => silo.DeafTo.ExceptWith(lost));
        Pass(PromisedForThird);
        RequireDemoted(lost);

        var version = _silos.Max(silo => silo.Rule.Newest.Version);
        Pass(20);
        Require(_silos.All(silo => silo.Rule.Newest.Version <= version), Checkers.DoesNotFlap, "The list changes under one fault.");
        Array.ForEach(heals, heal => heal());
        Pass(5 * FailoverRule.MinProbation);
        RequireDemoted();
        var lists = _silos[0].Rule.Newest.Version - version;
        Require(_silos.Sum(silo => silo.Returns) <= lost.Length + 3, Checkers.DoesNotFlap, $"Returns undo each other, in {lists} lists.");
    }

    // The answers to a roll call from before the cut must not let a silo accuse its neighbours.
    private void CutAfterRollCall()
    {
        var killed = _random.Pick(_silos);
        var name = _random.Pick(killed.Rule.Recipients(isBeatDue: false, isListNew: true));
        var accuser = _silos.Single(silo => silo.Name == name);
        Inflict(Fault.Kill, killed);
        Pass(_random.Between(1, 8));
        Inflict(Fault.CutOff, accuser);
        Pass(PromisedForThird);
        RequireDemoted(killed, accuser);
    }

    // A shard fails on each silo that gets it, while the others are fit.
    private void FailAll()
    {
        var most = Math.Max(2, _silos.Count / 10);
        foreach (var victim in _silos.OrderBy(_ => _random.Next()).Take(most + 2).ToArray())
        {
            Inflict(Fault.FullDisk, victim);
            Pass(10);
        }

        Require(_silos.All(silo => silo.Rule.Demoted.Length <= most), Checkers.DemotesFew, "Too many silos have demoted themselves.");
        Require(_silos.All(silo => silo.Rule.Demoted.Length == most), Checkers.FailsOver, "Too few silos have demoted themselves.");
    }

    // A second fault comes while the first silo is demoted.
    private void FreezeAndCut()
    {
        var (first, second) = (_silos[0], _silos[1]);
        Inflict(Fault.Freeze, first);
        Pass(PromisedForFreeze + IdleDelay);
        RequireDemoted(first);

        Pass(_random.Between(0, 6));
        Inflict(Fault.CutOff, second);
        Pass(Promised);
        RequireDemoted(first, second);
    }

    private void RequireDemoted(params BeatingSilo[] victims)
    {
        var list = string.Join(' ', victims.Select(silo => silo.Name).Order(StringComparer.Ordinal));
        Require(_silos.Except(victims).All(silo => ListOf(silo) == list), Checkers.FailsOver, $"Not all silos have the list [{list}].");
    }
}
