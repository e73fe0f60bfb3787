namespace Synod.Engine.Shards;

/// <summary>Decides for one silo which silos are demoted, and so lead no shard. Not thread-safe.</summary>
/// <remarks>
/// <para>
/// Orleans needs ten seconds to declare a silo dead, and its shards would be unavailable for that long. So the silos exchange heartbeats,
/// and agree loosely on a list of demoted silos. The host calls <see cref="Tick"/> at a fixed interval, sends <see cref="Beat"/> to the
/// <see cref="Recipients"/>, and reports the responses. This class does no I/O, and reads no clock.
/// </para>
/// <para>
/// The six rules are those of docs/internals/orleans.md, "Demotion rules". Each has a file and a method: 1 <see cref="TryAccuse"/>,
/// 2 <see cref="StepDownIfFaulty"/>, 3 <see cref="Demote"/>, 4 <see cref="TickOutages"/>, 5 <see cref="ServeProbation"/> and
/// 6 <see cref="Timeouts"/>.
/// </para>
/// <para>
/// Safety never depends on these rules. If two silos disagree about the list, a shard may briefly have two leaders, which Paxos tolerates.
/// </para>
/// </remarks>
/// <param name="self">This silo's address.</param>
/// <param name="tick">The time between two ticks of a silo that is not late.</param>
internal sealed partial class FailoverRule(string self, TimeSpan tick)
{
    /// <summary>The ticks between two heartbeats of an idle silo. No client waits then, so a slower failover does no harm.</summary>
    public const int IdleBeatPeriod = 5;

    // The silos that get heartbeats now, by address.
    private readonly Dictionary<string, Peer> _peers = new(StringComparer.Ordinal);

    // The number of the current tick. All times of this class count in ticks, so a pause of this process makes no timeout expire.
    private long _ticks;
    private double _ticksSinceBeat;

    // True if the last tick found this silo able to lead: no shard fails or lags, and it reaches a majority of the acceptors.
    private bool _isHealthy;

    /// <summary>True if heartbeats are to be sent in this tick.</summary>
    public bool IsBeatDue => _ticksSinceBeat == 0;

    /// <summary>
    /// True while the host should probe the acceptors, because this silo may soon demote another silo, take over shards or end its own
    /// demotion. Each of those needs a majority of the acceptors.
    /// </summary>
    public bool NeedsQuorumProbe => IsOnProbation || MayLeaderLackStorage || MayAccuseSoon;

    /// <summary>True if an idle silo may skip its ticks until the next heartbeat, because all silos are healthy and responsive.</summary>
    public bool MaySkipTicks => !IsBeatDue && AreAllHealthy;

    // The ticks between two heartbeats, so that five fit into the timeout. A silo that is short of CPU time has a longer timeout, and so
    // sends fewer heartbeats.
    private int BeatPeriod => TimeoutTicks / MinTimeout;

    private bool AreAllHealthy => _isHealthy && TimeoutTicks == MinTimeout && Demoted.Length == 0
        && _peers.Values.All(peer => peer is { CanTakeOver: true, Missed: 0, Failures: 0 });

    /// <summary>Creates this silo's heartbeat.</summary>
    /// <param name="now">This silo's time of day.</param>
    public Heartbeat Beat(DateTimeOffset now)
    {
        var canTakeOver = _isHealthy && !IsStarved && !IsStorageSlow && (!IsDemoted || MayTakeOverOnProbation);
        return new Heartbeat(Newest, canTakeOver, now) { Outages = [.. OutagesToSend] };
    }

    /// <summary>Records the response to a heartbeat.</summary>
    /// <param name="silo">The silo that has responded.</param>
    /// <param name="roundTrip">How long the response took.</param>
    /// <param name="now">This silo's time of day.</param>
    public void Answered(string silo, Heartbeat answer, TimeSpan roundTrip, DateTimeOffset now)
    {
        if (_peers.TryGetValue(silo, out var peer) && peer.IsNeighbour)
        {
            _shortestRoundTrip = null;
            _peers[silo] = new Peer
            {
                Since = peer.Since,
                IsNeighbour = true,
                HasAnswered = true,
                CanTakeOver = answer.CanTakeOver,
                Skew = (answer.Clock - now).Duration() - roundTrip,
                RoundTrip = RaisePeak(peer.RoundTrip, roundTrip / tick),
            };
        }
        else
        {
            // A silo that is not a neighbour is watched only until it responds.
            _peers.Remove(silo);
        }

        Adopt(answer);
    }

    /// <summary>
    /// Records that a heartbeat has failed, as it does at once on a refused connection. At most one failure counts in each tick.
    /// </summary>
    public void Failed(string silo)
    {
        if (_peers.TryGetValue(silo, out var peer) && peer.FailedAt != _ticks)
        {
            peer.Failures++;
            peer.FailedAt = _ticks;
        }
    }

    /// <summary>Counts the ticks that an idle silo has skipped, so that <see cref="WarmUpTicks"/> end on time.</summary>
    public void Skipped(int ticks) => _ticks += ticks;

    /// <summary>Applies the rules once, which may change the list of demoted silos.</summary>
    /// <param name="others">The other active silos.</param>
    /// <param name="shards">The state of this silo's shards.</param>
    /// <param name="sinceLast">The time since the last tick.</param>
    public void Tick(IReadOnlyCollection<string> others, ShardsHealth shards, TimeSpan sinceLast)
    {
        var gap = sinceLast / tick;
        _ticks++;
        ChooseNeighbours(others);
        MeasureDelay(gap);
        CountSilence(gap, shards.IsIdle);
        WatchSharedStorage(shards);

        var fault = CheckOwnHealth(shards);
        var hasQuorum = shards.QuorumWait <= TimeSpan.Zero;
        TickOutages(shards.LacksMajority);
        StopStandingByIfAlone();
        if (IsOnProbation)
        {
            ServeProbation();
        }
        else if (ReachesHalf)
        {
            DemoteIfNeeded(fault, hasQuorum);
        }

        CallRollBeforeAccusing(hasQuorum);
    }

    /// <summary>
    /// Adopts the list of demoted silos and the outages from another silo's heartbeat, where they are newer than this silo's.
    /// </summary>
    internal void Adopt(Heartbeat beat)
    {
        Adopt(beat.List);
        foreach (var outage in beat.Outages)
        {
            Adopt(outage);
        }
    }

    // Only the first rule that applies is used, so a tick makes at most one new list of demoted silos.
    private void DemoteIfNeeded(OwnFault? fault, bool hasQuorum)
    {
        if (TryAccuse(hasQuorum))
        {
            return;
        }

        StepDownIfFaulty(fault);
    }

    // Counts one more tick without a response for each peer, and decides whether heartbeats are due.
    private void CountSilence(double gap, bool isIdle)
    {
        // An idle silo sends fewer heartbeats. A peer that was not asked does not count as silent.
        _ticksSinceBeat += Math.Max(1, gap);
        if (isIdle && _ticksSinceBeat < IdleBeatPeriod && AreAllHealthy)
        {
            return;
        }

        foreach (var peer in _peers.Values)
        {
            peer.Missed += 1;
        }

        // A first failure is checked at once, because a second one demotes the peer.
        if (_ticksSinceBeat >= BeatPeriod || _peers.Values.Any(peer => peer.Failures == 1))
        {
            _ticksSinceBeat = 0;
        }
    }

    /// <summary>A silo that gets heartbeats: its last response, and the ticks since.</summary>
    private sealed class Peer
    {
        // A peer's offer to take over shards is valid for this many ticks after its response. Two cover a heartbeat that is still on its
        // way.
        private const int MaxMissedOfSuccessor = 2;

        /// <summary>The tick at which it was first seen as active.</summary>
        public long Since { get; init; }

        public bool IsNeighbour { get; set; }

        /// <summary>
        /// True if the peer was unresponsive when this silo last began to send heartbeats to all silos, and has not responded since.
        /// </summary>
        public bool MissesRollCall { get; set; }

        public bool HasAnswered { get; init; }

        public bool CanTakeOver { get; init; }

        /// <summary>A lower bound of the difference between the peer's clock and this silo's.</summary>
        public TimeSpan Skew { get; init; }

        /// <summary>The recent peak of the round-trip times of heartbeats to this peer, in ticks.</summary>
        public double RoundTrip { get; set; }

        /// <summary>The ticks since its last response.</summary>
        public int Missed { get; set; }

        /// <summary>The number of ticks in which a heartbeat to this peer has failed, since the peer's last response.</summary>
        public int Failures { get; set; }

        /// <summary>The tick in which a heartbeat last failed.</summary>
        public long FailedAt { get; set; }

        /// <summary>
        /// True if the peer has just offered to take over shards. An older offer does not count, since a load may have hit all silos since.
        /// </summary>
        public bool IsSuccessor => CanTakeOver && Missed <= MaxMissedOfSuccessor && Failures == 0;
    }
}
