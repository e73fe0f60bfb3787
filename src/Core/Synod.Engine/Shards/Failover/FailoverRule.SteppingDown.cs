using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Rule 2: a silo demotes itself if it cannot lead well, and the others can.</content>
internal sealed partial class FailoverRule
{
    // In a large cluster, a silo may demote itself if three of its four neighbours can take over. Requiring all four would be too strict,
    // since some silo is nearly always busy.
    private const int MinSuccessorsOnRing = 3;

    private bool HasSuccessors
    {
        get
        {
            if (IsOnRing && LeadingNeighbours.Count(one => one.Value.IsSuccessor) >= MinSuccessorsOnRing)
            {
                return true;
            }

            return LeadingNeighbours.All(one => one.Value.IsSuccessor) && Neighbours.Any(peer => peer.IsSuccessor);
        }
    }

    // True if this silo may demote itself. In a large cluster at most a tenth of the silos may do so, or two if that is more. Otherwise one
    // shard that fails on every silo would demote half of the cluster.
    private bool MayStepDown => !IsOnRing || _listed.Count(HasSteppedDown) < Math.Max(2, (_others.Length + 1) / 10);

    // True if this silo's clock is far from those of all neighbours. At least two other silos are needed to tell, since with only one,
    // either clock may be wrong.
    private bool HasWrongClock => _others.Length > 1 && Neighbours.All(peer => peer.Skew > ShardClock.Tolerance);

    // True if this silo was demoted for lack of memory. It then leads again only once its standbys fit into memory. Otherwise it would take
    // its shards back, and fail again.
    private bool IsDemotedForMemory => _listed.Any(one => one.Silo == self && one.Cause is DemotionCause.OutOfMemory);

    private static bool HasSteppedDown(Demotion demotion) => demotion.Cause is not (DemotionCause.JustStarted or DemotionCause.Silent);

    /// <summary>Decides whether this silo is fit to lead, and stores the result in <see cref="_isHealthy"/>.</summary>
    /// <returns>Why this silo should step down; null if it should not.</returns>
    private OwnFault? CheckOwnHealth(ShardsHealth shards)
    {
        var maxWait = (IsListFull || _ticks < WarmUpTicks ? LongTimeout : Timeouts(2)) * tick;
        var fault = FindOwnFault(shards, maxWait);
        var reachesMajority = shards.QuorumWait <= maxWait && !shards.LacksMajority;
        var lacksMemory = shards.HasLessRoomThanLeader && IsDemotedForMemory;
        _isHealthy = fault is null && shards.FollowsAll && reachesMajority && !lacksMemory;
        return fault;
    }

    private OwnFault? FindOwnFault(ShardsHealth shards, TimeSpan maxTurn)
    {
        if (shards.Failure is { } failure)
        {
            return new OwnFault(failure, StopsShard: true);
        }

        if (shards.LongestTurn > maxTurn)
        {
            return new OwnFault("One of its shards was stuck in a block.", StopsShard: true);
        }

        if (IsSlow)
        {
            return new OwnFault(Demotion.Slow, StopsShard: false);
        }

        return HasWrongClock ? new OwnFault(Demotion.WrongClock, StopsShard: false) : null;
    }

    /// <summary>Rule 2: demotes this silo if it has a fault, and other silos can take over its shards.</summary>
    private void StepDownIfFaulty(OwnFault? fault)
    {
        if (fault is null || !HasSuccessors || !MayStepDown)
        {
            return;
        }

        // If the list of demoted silos is full, this silo can step down only if a demoted silo leads again early. Only a shard that has
        // stopped justifies that. And a silo that has itself just resumed leading does not do it, since the shard may fail on every silo.
        var mayExchange = fault.StopsShard && !HasJustReturned;
        Demote([self], fault.Reason, mayReturn: one => (mayExchange || HasJustStarted(one)) && IsSuccessor(one));
    }

    private bool IsSuccessor(Demotion demotion) => _peers.GetValueOrDefault(demotion.Silo) is { IsSuccessor: true };

    /// <param name="Reason">The <see cref="Demotion.Reason"/>.</param>
    /// <param name="StopsShard">True if a shard does not respond; false if the silo only leads badly.</param>
    private sealed record OwnFault(string Reason, bool StopsShard);
}
