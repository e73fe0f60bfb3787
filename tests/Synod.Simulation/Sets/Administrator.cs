using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>
/// Asks for one change of the acceptors after the other, and cancels some. It destroys the disks that a change has left, and loses others,
/// but no majority of a set that is in use.
/// </summary>
internal sealed class Administrator
{
    private readonly World _world;
    private readonly Deployment _deployment;
    private readonly SlotDisk[] _disks;
    private readonly SimRandom _random;
    private readonly SimPlan _plan;
    private bool _isOver;

    public Administrator(World world, Deployment deployment, SlotDisk[] disks, SetChecker checker)
    {
        (_world, _deployment, _disks, _random) = (world, deployment, disks, world.Random.Fork());
        _plan = new SimPlan(AcceptorPlan.First(deployment.Topology.Acceptors), plan =>
        {
            world.Log($"set {plan.Set} is {AcceptorPlan.NumbersOf(plan.Acceptors)}; {plan.Stage} {AcceptorPlan.NumbersOf(plan.Next)}");
            if (plan.Stage == ChangeStage.None)
            {
                world.Check(() => checker.Moved(plan.Set, plan.Acceptors.Select(place => place.Number)));
                DestroyLeft(plan);
            }
        });
    }

    public AcceptorPlan Plan => _plan.Value;

    public bool IsDone => Plan.Stage == ChangeStage.None;

    // A first request may come before the ledger does.
    public void Begin() => _world.Schedule(TimeSpan.FromMilliseconds(_random.Pick([0, 0, 1500]) * _random.Fraction()), null, Act);

    public void End() => _isOver = true;

    public StoreAcceptors OpenIn(SimProcess process, Func<int, ShardKey, IAcceptor?> open) =>
        new SimAcceptors(_plan, process, _random.Fork(), () => _deployment.Faults, open);

    private void Act()
    {
        if (_isOver)
        {
            return;
        }

        if (IsDone)
        {
            RequestChange();
        }
        else if (Plan.Stage != ChangeStage.Binding && _random.Chance(0.03))
        {
            _plan.TryWrite(Plan.Cancel());
        }

        if (_deployment.Faults.LostStores > 0 && _random.Chance(0.1))
        {
            TryLose(_random.Pick(Plan.Acceptors));
        }

        _world.Schedule(TimeSpan.FromSeconds(_random.Fraction()), null, Act);
    }

    private void RequestChange()
    {
        var size = _random.Pick([1, 3, 3, 3, 5]);
        var kept = Plan.Acceptors.Where(place => !IsLost(place) && _random.Chance(0.75)).Take(size).ToArray();
        if (size - kept.Length <= _disks.Length - Plan.Highest && (kept.Length < size || size < Plan.Acceptors.Count))
        {
            int[] removed = [.. Plan.Acceptors.Except(kept).Select(place => place.Number)];
            _plan.TryWrite(Plan.RequestChange(removed, [.. Enumerable.Repeat("", size - kept.Length)]));
        }
    }

    private void TryLose(AcceptorPlace lost)
    {
        if (new[] { Plan.Acceptors, Plan.Next }.All(set => set.Count == 0 || 2 * set.Count(one => one != lost && !IsLost(one)) > set.Count))
        {
            _deployment.LoseStore(lost.Number - 1);
        }
    }

    // Destroys only some of the retired disks, so that stale leaders can still reach the others.
    private void DestroyLeft(AcceptorPlan plan)
    {
        foreach (var number in Enumerable.Range(1, plan.Highest).Except(plan.Acceptors.Select(place => place.Number)))
        {
            if (!_disks[number - 1].IsLost && _random.Chance(0.5))
            {
                _deployment.LoseStore(number - 1);
            }
        }
    }

    private bool IsLost(AcceptorPlace place) => _disks[place.Number - 1].IsLost;
}
