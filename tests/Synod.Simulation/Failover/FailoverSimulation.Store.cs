using Synod.Engine.Shards;

namespace Synod.Simulation;

/// <content>The story of silos that lose their way to the store, and so to the membership table.</content>
internal sealed partial class FailoverSimulation
{
    // Twenty seconds until a silo is left out, and some for the news to pass round the ring.
    private const int PromisedForStore = 260;

    private BeatingSilo[] WithMajority => [.. _silos.Where(silo => !silo.LacksMajority)];

    private void LoseStore()
    {
        LoseStoreTogether();
        for (var left = _random.Between(2, 8); left > 0; left--)
        {
            var (sound, cut) = (WithMajority, _silos.Except(WithMajority).ToArray());
            switch (_random.Below(5))
            {
                case 0 or 1 when sound.Length > 1:
                    Array.ForEach([.. sound.OrderBy(_ => _random.Next()).Take(_random.Between(1, sound.Length - 1))], CutFromStore);
                    break;
                case 2 when cut.Length > 0:
                    Reconnect(_random.Pick(cut));
                    Array.ForEach(_random.Chance(0.5) ? sound : [], CutFromStore);
                    Pass(8 * FailoverRule.MinProbation);
                    break;
                case 3:
                    // The last silo with a majority gets its successor first.
                    Array.ForEach(sound.Length == 1 ? sound : [], _ => Join());
                    Bury(_random.Pick(sound));
                    break;
                default:
                    Join();
                    break;
            }

            Pass(PromisedForStore);
            RequireDemoted([.. _silos.Except(WithMajority)]);
        }

        _silos.ForEach(Reconnect);
        Pass(10 * FailoverRule.MinProbation);
        RequireDemoted();
        Require(_silos.All(silo => silo.Rule.Beat(default).Outages.Count == 0), Checkers.SendsFew, "Heartbeats carry an ended outage.");
    }

    // Each silo notices the outage and its end at its own time.
    private void LoseStoreTogether()
    {
        foreach (var lacksMajority in new[] { true, false })
        {
            _silos.ForEach(
                silo => _world.Schedule(_random.Between(0, 100) * BeatingSilo.Tick, null, () => silo.LacksMajority = lacksMajority));
            for (var ticks = 0; ticks < 320; ticks += 10)
            {
                Pass(10);
                Require(_silos.All(silo => ListOf(silo).Length == 0), Checkers.DemotesFew, "An outage of all silos moves shards.");
            }
        }
    }

    // The shards of a busy silo get stuck before it knows why.
    private void CutFromStore(BeatingSilo silo)
    {
        _world.Log($"{silo} loses the store");
        _touched.Add(silo.Name);
        (silo.LacksMajority, silo.VotesCutAt) = (true, silo.IsIdle ? null : _world.Now);
    }

    private void Reconnect(BeatingSilo silo)
    {
        _world.Log($"{silo} reaches the store");
        (silo.LacksMajority, silo.VotesCutAt) = (false, null);
    }

    private void Join()
    {
        _silos.Add(new BeatingSilo(_world, $"joined-{_world.Steps}", _silos));
        _world.Log($"{_silos[^1]} joins");
        _silos.ForEach(silo => silo.NoteNewMembers());
    }

    // The verdict of death may take until the cut-off silos count as stale, so the sound ones must not wait for it.
    private void Bury(BeatingSilo victim)
    {
        Inflict(Fault.Kill, victim);
        Array.ForEach(WithMajority, silo => silo.Overdue.Add(victim));
        Pass(PromisedForThird);
        var isAvoided = WithMajority.Except([victim]).All(silo => silo.Rule.Demoted.Any(one => one.Silo == victim.Name));
        Require(isAvoided, Checkers.FailsOver, $"{victim} is dead, and leads.");
        _silos.Remove(victim);
        _silos.ForEach(silo => silo.NoteNewMembers());
    }
}
