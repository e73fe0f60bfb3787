namespace Synod.Runtime;

/// <content>Rule 2: a silo demotes itself if it cannot lead well, and the others can.</content>
internal sealed partial class FailoverRule
{
    // On the ring, a silo may step down if three of its four neighbours can take over. In a large cluster some silo is nearly always busy.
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

    // One shard that fails on every silo must not demote half of a large cluster. So only a tenth of it, or two silos, may step down.
    private bool MayStepDown => !IsOnRing || _listed.Count(HasSteppedDown) < Math.Max(2, (_others.Length + 1) / 10);

    // True if this silo's clock is far from those of all neighbours. It takes two other silos, since with only one, either clock may be
    // wrong.
    private bool HasWrongClock => _others.Length > 1 && Neighbours.All(peer => peer.Skew > ShardClock.Tolerance);

    // A silo that was demoted for lack of memory leads again only once its standbys fit. Otherwise it would take its shards back, and fail
    // again.
    private bool IsDemotedForMemory => _listed.Any(one => one.Silo == self && one.Cause is DemotionCause.OutOfMemory);

    private static bool HasSteppedDown(Demotion demotion) => demotion.Cause is not (DemotionCause.JustStarted or DemotionCause.Silent);

    /// <summary>Updates <see cref="_isHealthy"/>.</summary>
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

        // If the list is full, only a stopped shard justifies ending another silo's probation. That shard may fail on every silo,
        // so a silo that has just returned does not hand it back at once.
        var mayExchange = fault.StopsShard && !HasJustReturned;
        Demote([self], fault.Reason, mayReturn: one => (mayExchange || HasJustStarted(one)) && IsSuccessor(one));
    }

    private bool IsSuccessor(Demotion demotion) => _peers.GetValueOrDefault(demotion.Silo) is { IsSuccessor: true };

    /// <param name="Reason">The <see cref="Demotion.Reason"/>.</param>
    /// <param name="StopsShard">True if a shard does not respond; false if the silo only leads badly.</param>
    private sealed record OwnFault(string Reason, bool StopsShard);
}
