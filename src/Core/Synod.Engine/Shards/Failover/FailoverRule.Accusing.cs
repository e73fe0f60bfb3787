namespace Synod.Engine.Shards;

/// <content>Rule 1: a silo demotes a leader that is silent for the timeout, or refuses connections.</content>
internal sealed partial class FailoverRule
{
    // One heartbeat can fail on a connection that has just closed. A second failure shows that a new one is refused.
    private const int FailuresOfSilentPeer = 2;

    /// <summary>The silos whose silence makes this one report that it is not ready, so that its clients go elsewhere.</summary>
    /// <remarks>
    /// A neighbour that leads shards and is only slow counts too, once it has not responded for ten ticks and for the timeout. It does not
    /// count while the list of demoted silos is full, since that neighbour then has to stay a leader.
    /// </remarks>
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

    /// <summary>
    /// The unresponsive leaders for whose shards this silo refuses calls. If this silo is demoted itself, that is all of them. Otherwise it
    /// is those that are still not demoted after four timeouts.
    /// </summary>
    internal string[] ToRefuseCallsFor => IsDemoted ? SilentLeaders : [.. SilentLeaders.Where(silo => _peers[silo].Missed > LongTimeout)];

    // True if at least half of the silos respond. A silo that reaches fewer is probably itself cut off, so it demotes no other silo, as
    // with Raft's pre-vote.
    private bool ReachesHalf => 2 * _peers.Values.Count(peer => !IsResponsive(peer)) <= _others.Length + 1;

    private bool MayAccuseSoon => OtherLeaders.Any(one => one.Value.Failures > 0 || one.Value.Missed > BeatPeriod + 1);

    // The unresponsive leaders to demote now. In a large cluster, where silos watch only their neighbours on a ring, this silo must first
    // have sent a heartbeat to every silo (a roll call) since the leader fell silent. An earlier roll call does not show whether the leader
    // or this silo is cut off.
    private string[] ToAccuse =>
        IsOnRing ? [.. SilentLeaders.Where(silo => HasRollCall && _peers[silo].MissesRollCall)] : [.. SilentLeaders.Take(1)];

    private string[] SilentLeaders => LeadersSilentFor(AccusationTimeout);

    // The ticks of silence after which this silo demotes a leader. It is longer while the list of demoted silos is full, because a demotion
    // then lets another faulty silo lead again.
    private int AccusationTimeout => IsListFull && !IsDemoted ? LongTimeout : TimeoutTicks;

    // The silos that get heartbeats from this one and that are not demoted.
    private IEnumerable<KeyValuePair<string, Peer>> OtherLeaders =>
        Demoted.Length == 0 ? _peers : _peers.ExceptBy(Demoted.Select(one => one.Silo), peer => peer.Key);

    private IEnumerable<KeyValuePair<string, Peer>> LeadingNeighbours => OtherLeaders.Where(one => one.Value.IsNeighbour);

    /// <summary>Rule 1: demotes the leaders that have been silent for the timeout.</summary>
    /// <param name="hasQuorum">
    /// True if this silo reaches a majority of the acceptors. Otherwise it demotes no silo: it might demote a healthy one, and take over
    /// shards that it cannot lead.
    /// </param>
    /// <returns>True if the rule applies, even if the list of demoted silos had no room.</returns>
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

    // In a large cluster, sends a heartbeat to every silo (a roll call) before a silent leader is demoted. The roll call begins one tick
    // before the timeout, so that it does not delay the demotion.
    private void CallRollBeforeAccusing(bool hasQuorum)
    {
        if (!IsOnRing || IsDemoted)
        {
            return;
        }

        // Without a majority of the acceptors this silo cannot demote a leader. A second roll call would then be useless.
        if (OtherLeaders.Any(one => IsAboutToBeSilent(one.Value) && (hasQuorum || !one.Value.MissesRollCall)))
        {
            CallRoll();
        }
    }

    // True if the peer has responded to one of the last two heartbeats, and no heartbeat has failed since.
    private bool IsResponsive(Peer peer) => peer is { HasAnswered: true, Failures: 0 } && peer.Missed <= BeatPeriod + 1;

    private string[] LeadersSilentFor(int timeout) =>
        [.. OtherLeaders.Where(one => IsSilent(one.Value, timeout)).Select(one => one.Key).Order(StringComparer.Ordinal)];

    private bool IsSilent(Peer peer, int timeout) => peer.Failures >= FailuresOfSilentPeer || peer.Missed > TimeoutOf(peer, timeout);

    private bool IsAboutToBeSilent(Peer peer) => peer.Failures > 0 || peer.Missed >= TimeoutOf(peer, AccusationTimeout);

    // A peer that has just joined, or has not offered to take over shards, gets a longer timeout: it is more likely busy than gone.
    private int TimeoutOf(Peer peer, int usual) => _ticks - peer.Since < WarmUpTicks || !peer.CanTakeOver ? LongTimeout : usual;
}
