namespace Synod.Runtime;

/// <content>Rule 1: a silo demotes a leader that is silent for the timeout, or refuses connections.</content>
public sealed partial class FailoverRule
{
    // One heartbeat can fail on a connection that has just closed. A second failure shows that a new one is refused.
    private const int FailuresOfSilentPeer = 2;

    /// <summary>The silos whose silence makes this one report that it is not ready, so that its clients go elsewhere.</summary>
    /// <remarks>A neighbour that is only slow counts too, after ten ticks or the timeout, unless a full list keeps it a leader.</remarks>
    internal string[] ToReportUnready
    {
        get
        {
            if (IsListFull && !IsDemoted)
            {
                return SilentLeaders;
            }

            var late = LeadingNeighbours.Where(one => one.Value.Missed > Math.Max(TimeoutTicks, 2 * MinTimeout));
            return [.. SilentLeaders.Union(late.Select(one => one.Key))];
        }
    }

    /// <summary>The silent leaders that this silo cannot demote, or has failed to demote for a long timeout.</summary>
    internal string[] ToRefuseCallsFor => IsDemoted ? SilentLeaders : [.. SilentLeaders.Where(silo => _peers[silo].Missed > LongTimeout)];

    // A silo that reaches fewer is probably the one that is cut off. It accuses no other, as with Raft's pre-vote.
    private bool ReachesHalf => 2 * _peers.Values.Count(peer => !IsResponsive(peer)) <= _others.Length + 1;

    private bool MayAccuseSoon => OtherLeaders.Any(one => one.Value.Failures > 0 || one.Value.Missed > BeatPeriod + 1);

    // On the ring, the roll call must have begun during the silence. An earlier one does not show which of the two silos is cut off.
    private string[] ToAccuse =>
        IsOnRing ? [.. SilentLeaders.Where(silo => HasRollCall && _peers[silo].MissesRollCall)] : [.. SilentLeaders.Take(1)];

    private string[] SilentLeaders => LeadersSilentFor(AccusationTimeout);

    // A full list takes a silo only by returning another one, which has a fault too. So an accusation then waits longer.
    private int AccusationTimeout => IsListFull && !IsDemoted ? LongTimeout : TimeoutTicks;

    // The watched silos that are not demoted.
    private IEnumerable<KeyValuePair<string, Peer>> OtherLeaders =>
        Demoted.Length == 0 ? _peers : _peers.ExceptBy(Demoted.Select(one => one.Silo), peer => peer.Key);

    private IEnumerable<KeyValuePair<string, Peer>> LeadingNeighbours => OtherLeaders.Where(one => one.Value.IsNeighbour);

    /// <summary>Rule 1.</summary>
    /// <param name="hasQuorum">Without one, the accuser would fill the list with a healthy silo, and take shards it cannot lead.</param>
    /// <returns>True if the rule applies, even if the list had no room.</returns>
    private bool TryAccuse(bool hasQuorum)
    {
        var accused = ToAccuse;
        if (accused.Length == 0 || !hasQuorum)
        {
            return false;
        }

        Demote(
            accused, $"{Demotion.Silent}{self}.", mayReturn: one => !_peers.TryGetValue(one.Silo, out var peer) || IsResponsive(peer));
        return true;
    }

    // The roll call begins one tick before the timeout, so that it does not delay the accusation.
    private void CallRollBeforeAccusing(bool hasQuorum)
    {
        if (!IsOnRing || IsDemoted)
        {
            return;
        }

        // Without a quorum this silo cannot accuse, so it does not repeat a roll call.
        if (OtherLeaders.Any(one => IsAboutToBeSilent(one.Value) && (hasQuorum || !one.Value.MissesRollCall)))
        {
            CallRoll();
        }
    }

    // True if it has responded to the latest heartbeat but one.
    private bool IsResponsive(Peer peer) => peer is { HasAnswered: true, Failures: 0 } && peer.Missed <= BeatPeriod + 1;

    private string[] LeadersSilentFor(int timeout) =>
        [.. OtherLeaders.Where(one => IsSilent(one.Value, timeout)).Select(one => one.Key).Order(StringComparer.Ordinal)];

    private bool IsSilent(Peer peer, int timeout) => peer.Failures >= FailuresOfSilentPeer || peer.Missed > TimeoutOf(peer, timeout);

    private bool IsAboutToBeSilent(Peer peer) => peer.Failures > 0 || peer.Missed >= TimeoutOf(peer, AccusationTimeout);

    // A silo that has just joined, or has not offered to take over, is more likely busy than gone.
    private int TimeoutOf(Peer peer, int usual) => _ticks - peer.Since < WarmUpTicks || !peer.CanTakeOver ? LongTimeout : usual;
}
