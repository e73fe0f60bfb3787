namespace Synod.Runtime;

/// <summary>Decides for one silo which silos are demoted (docs/internals/orleans.md, "Failover"). Not thread-safe.</summary>
/// <remarks>
/// It counts silence in its own ticks, so a pause of this silo accuses no other one. Safety never depends on it: two silos with different
/// lists are two proposers.
/// </remarks>
/// <param name="self">This silo's address.</param>
/// <param name="tick">The time between two ticks of a silo that is not late.</param>
public sealed partial class FailoverRule(string self, TimeSpan tick)
{
    /// <summary>The ticks of silence after which a silo is demoted, unless this one is strained.</summary>
    public const int MinLimit = 5;

    /// <summary>The ticks for which a demoted silo must be well before it returns, unless it keeps failing.</summary>
    public const int MinRest = 100;

    /// <summary>For so many ticks after it has joined, a silo still compiles its code, and has four limits.</summary>
    public const int ColdTicks = 100;

    /// <summary>The ticks between two heartbeats of an idle silo.</summary>
    public const int IdleBeatPeriod = 5;

    private const int MaxLimit = 50;
    private const int MaxRest = 32 * MinRest;
    private const int PaceTicks = 10;
    private const int FitNeighbours = 3;
    private const int TicksBetweenReturns = 3;
    private const double StrainFactor = 8;
    private const double Decay = 0.98;

    private static readonly TimeSpan RestAfterStart = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxRestAfterStart = TimeSpan.FromSeconds(10);

    // The watched silos.
    private readonly Dictionary<string, Peer> _peers = new(StringComparer.Ordinal);
    private readonly Queue<double> _gaps = [];
    private double _lateness;
    private double? _leastRoundTrip;
    private bool _isWell;
    private long _ticks;
    private double _sinceBeat;
    private long? _returnedAt;
    private int _rest = MinRest;
    private int _ticksWell;

    // The ticks in a row in which this silo has lacked a majority of the acceptors while a neighbour had one, beside an older silo.
    private int _ticksCutOff;

    // The active silos of the newest list that are not left out. None if they are more than half, as after the loss of others.
    private Demotion[] _listed = [];

    /// <summary>The newest list that this silo has made or seen.</summary>
    public Demotions Newest { get; private set; } = new(0, []);

    /// <summary>The active silos that lead no shard: those of that list, and those that are left out.</summary>
    public Demotion[] Demoted { get; private set; } = [];

    /// <summary>The silos that have called <see cref="StandBy"/>, and that no tick has seen as active. They must not lead either.</summary>
    public IEnumerable<string> Announced => Newest.Silos.Where(HasJustStarted).Select(one => one.Silo)
        .Where(silo => silo == self ? _ticks == 0 : !_members.ContainsKey(silo));

    /// <summary>True if this silo is demoted.</summary>
    public bool IsDemoted => Demoted.Any(one => one.Silo == self);

    /// <summary>True if this silo is demoted only because it has just started.</summary>
    public bool IsStandingBy => Demoted.Any(one => one.Silo == self && HasJustStarted(one));

    /// <summary>True if the last ten ticks took over twice their time.</summary>
    public bool IsSlow => Pace > 2;

    /// <summary>The ticks of silence after which a silo is demoted now.</summary>
    public int Limit => Limits(1);

    /// <summary>True if heartbeats are sent in this tick. A limit always has five, so a starved silo spends less on them.</summary>
    public bool IsBeatDue => _sinceBeat == 0;

    /// <summary>True while this silo may soon accuse another one, take over or return. All need a majority of the acceptors.</summary>
    public bool NeedsQuorumProbe =>
        IsResting || MayLeaderLackStorage || OtherLeaders.Any(one => one.Value.Failures > 0 || one.Value.Missed > BeatPeriod + 1);

    /// <summary>True if an idle silo may leave out its ticks until the next heartbeat: all are well, and have answered.</summary>
    public bool MayDoze => !IsBeatDue && IsAllWell;

    /// <summary>Grows with each change of the list or of an outage. The host then sends heartbeats at once.</summary>
    internal long Revision { get; private set; }

    /// <summary>The silent leaders, and busy neighbours after ten ticks or the limit. Clients had better go elsewhere.</summary>
    internal string[] ToReportUnready => IsFull && !IsDemoted
        ? SilentLeaders
        : [.. SilentLeaders.Union(LeadingNeighbours.Where(one => one.Value.Missed > Math.Max(Limit, 2 * MinLimit)).Select(one => one.Key))];

    /// <summary>The silent leaders that this silo cannot demote.</summary>
    internal string[] ToRefuseCallsFor => IsDemoted ? SilentLeaders : [.. SilentLeaders.Where(silo => _peers[silo].Missed > LongTimeout)];

    // A roll call from before a silo's silence does not show which of the two is cut off.
    private string[] ToDemote =>
        IsOnRing ? [.. SilentLeaders.Where(silo => HasRollCall && _peers[silo].MissesRollCall)] : [.. SilentLeaders.Take(1)];

    private string[] SilentLeaders => SilentFor(Patience);

    private int BeatPeriod => Limit / MinLimit;

    private int LongTimeout => Limits(4);

    // An exchange in a full list returns a silo with a fault, so it waits longer.
    private int Patience => IsFull && !IsDemoted ? LongTimeout : Limit;

    // In ticks: the recent peak of this silo's lateness, or of its round trips to all neighbours.
    private double Strain => Math.Max(_lateness, _leastRoundTrip ??= Neighbours.Select(peer => peer.RoundTrip).DefaultIfEmpty().Min());

    // The longest tick is left out, since one pause is not slowness.
    private double Pace => _gaps.Count == PaceTicks ? (_gaps.Sum() - _gaps.Max()) / PaceTicks : 1;

    // Well below slowness, so that of equally starved silos none seems fit when the first one is slow.
    private bool IsStarved => Limit >= 4 * MinLimit || Pace > 1.4;

    private int MaxDemoted => (_others.Length + 1) / 2;

    // A silo that has just started gives its place to one with a fault.
    private bool IsFull => _listed.Count(one => !HasJustStarted(one)) >= MaxDemoted;

    private bool IsListed => _listed.Any(one => one.Silo == self);

    // Such a silo returns only once it holds its shards again. Otherwise it would take them back, and fail again.
    private bool IsDemotedForMemory => _listed.Any(one => one.Silo == self && one.Cause is DemotionCause.OutOfMemory);

    private bool IsResting => IsListed || IsLeftOut;

    private bool HearsHalf => 2 * _peers.Values.Count(peer => !IsHeard(peer)) <= _others.Length + 1;

    private bool HasSuccessors => (LeadingNeighbours.All(one => one.Value.IsSuccessor) && Neighbours.Any(peer => peer.IsSuccessor))
        || (IsOnRing && LeadingNeighbours.Count(one => one.Value.IsSuccessor) >= FitNeighbours);

    // One shard that fails on every silo must not demote half of a large cluster.
    private bool MayStepDown => !IsOnRing || _listed.Count(HasSteppedDown) < Math.Max(2, (_others.Length + 1) / 10);

    private bool HasJustReturned => _returnedAt is { } at && _ticks - at < _rest;

    private bool IsAllWell => _isWell && Limit == MinLimit && Demoted.Length == 0
        && _peers.Values.All(peer => peer is { CanTakeOver: true, Missed: 0, Failures: 0 });

    // With one other silo, either clock may be the wrong one.
    private bool HasWrongClock => _others.Length > 1 && Neighbours.All(peer => peer.Skew > ShardClock.Tolerance);

    private IEnumerable<KeyValuePair<string, Peer>> OtherLeaders =>
        Demoted.Length == 0 ? _peers : _peers.ExceptBy(Demoted.Select(one => one.Silo), peer => peer.Key);

    private IEnumerable<KeyValuePair<string, Peer>> LeadingNeighbours => OtherLeaders.Where(one => one.Value.IsNeighbour);

    /// <summary>This silo's heartbeat.</summary>
    /// <param name="now">Its time of day.</param>
    /// <remarks>A demoted silo seems well for a moment between leading a shard and following it, so it must be well for longer.</remarks>
    public Heartbeat Beat(DateTimeOffset now) =>
        new(Newest, _isWell && !IsStarved && !IsStorageSlow && (!IsDemoted || IsStandingBy || _ticksWell >= 4 * MinLimit), now)
        {
            Outages = [.. OutagesToSend],
        };

    /// <summary>Notes the answer to a heartbeat.</summary>
    /// <param name="silo">The silo that has answered.</param>
    /// <param name="roundTrip">How long the answer took.</param>
    /// <param name="now">This silo's time of day.</param>
    public void Answered(string silo, Heartbeat answer, TimeSpan roundTrip, DateTimeOffset now)
    {
        if (_peers.TryGetValue(silo, out var peer) && peer.IsNeighbour)
        {
            _leastRoundTrip = null;
            _peers[silo] = new Peer
            {
                Since = peer.Since,
                IsNeighbour = true,
                HasAnswered = true,
                CanTakeOver = answer.CanTakeOver,
                Skew = (answer.Clock - now).Duration() - roundTrip,
                RoundTrip = Peak(peer.RoundTrip, roundTrip / tick),
            };
        }
        else
        {
            _peers.Remove(silo);
        }

        Adopt(answer);
    }

    /// <summary>Notes that a heartbeat has failed, as it does at once on a refused connection. One failure counts in each tick.</summary>
    public void Failed(string silo)
    {
        if (_peers.TryGetValue(silo, out var peer) && peer.FailedAt != _ticks)
        {
            (peer.Failures, peer.FailedAt) = (peer.Failures + 1, _ticks);
        }
    }

    /// <summary>Counts the ticks that an idle silo has left out, so that a cold silo's grace ends on time.</summary>
    public void Dozed(int ticks) => _ticks += ticks;

    /// <summary>Takes a list if it is newer.</summary>
    public void Adopt(Demotions list)
    {
        if (ReferenceEquals(list, Newest) || !list.IsNewerThan(Newest))
        {
            return;
        }

        if (list.Has(self) && !Newest.Has(self))
        {
            BeginRest();
        }
        else if (!list.Has(self) && Newest.Silos.Any(one => one.Silo == self && !HasJustStarted(one)))
        {
            _returnedAt = _ticks;
        }

        // The wait for a turn to return begins anew.
        _ticksWell = IsOnRing ? Math.Min(_ticksWell, _rest) : _ticksWell;
        Newest = list;
        NoteChange();
    }

    /// <summary>Demotes this silo for a short rest, before its first tick. It does nothing if the list is full.</summary>
    /// <param name="others">The active silos.</param>
    public void StandBy(IReadOnlyCollection<string> others)
    {
        Demotion[] demoted = [.. Newest.Silos.Where(one => others.Contains(one.Silo)), new(self, Demotion.JustStarted)];
        if (2 * demoted.Length <= others.Count + 1)
        {
            Publish(demoted);
            _rest = (int)Math.Ceiling(RestAfterStart / tick);
        }
    }

    /// <summary>One tick, which may make a new list.</summary>
    /// <param name="others">The other active silos.</param>
    /// <param name="shards">The state of this silo's shards.</param>
    /// <param name="sinceLast">The time since the last tick.</param>
    public void Tick(IReadOnlyCollection<string> others, ShardsHealth shards, TimeSpan sinceLast)
    {
        Count(others, sinceLast / tick, shards.IsIdle);
        WatchSharedStorage(shards);
        var hasQuorum = shards.QuorumWait <= TimeSpan.Zero;
        var longestTurn = (IsFull || _ticks < ColdTicks ? LongTimeout : Limits(2)) * tick;
        var stuck = shards.Failure ?? (shards.LongestTurn > longestTurn ? "One of its shards was stuck in a block." : null);
        var unfit = IsSlow ? Demotion.Slow : HasWrongClock ? Demotion.WrongClock : null;
        _isWell = (stuck ?? unfit) is null && shards.FollowsAll && shards.QuorumWait <= longestTurn && !shards.LacksMajority
            && !(shards.HasLessRoomThanLeader && IsDemotedForMemory);
        _ticksCutOff = shards.LacksMajority && !AllLeaveOut && Neighbours.Any(peer => peer.CanTakeOver) ? _ticksCutOff + 1 : 0;
        TickOutages(shards.LacksMajority);
        if (_others.Length == 0 && Newest.Silos.Any(one => one.Silo == self && HasJustStarted(one)))
        {
            // A silo that is left alone leads. Its entry would count again when the next one joins, and take that one's place.
            Publish(Newest.Silos.Where(one => one.Silo != self));
        }

        if (IsResting)
        {
            Rest();
        }
        else if (!HearsHalf)
        {
            // This silo is the one that is cut off.
        }
        else if (ToDemote is [_, ..] accused && hasQuorum)
        {
            // An accuser without a quorum would fill the list with a sound silo, and keep shards that it cannot lead.
            Demote(accused, $"{Demotion.Silent}{self}.", mayReturn: one => !_peers.TryGetValue(one.Silo, out var peer) || IsHeard(peer));
        }
        else if (_ticksCutOff >= CutOffAfter / tick && Neighbours.Any(peer => peer.IsSuccessor))
        {
            // One successor suffices, and many silos may step aside: those of a zone are cut off together, and can lead nothing.
            Demote([self], Demotion.NoMajority, mayReturn: one => IsSuccessor(one) || IsOnlyUnfit(one));
        }
        else if (!AllLeaveOut && _listed.Length < MaxDemoted && LeftOut.Where(silo => !Newest.Has(silo)).ToArray() is [_, ..] cutOff)
        {
            // An older silo has joined since they were left out, and they may never learn of it.
            Demote(cutOff, Demotion.NoMajority, mayReturn: _ => false);
        }
        else if ((stuck ?? unfit) is { } why && HasSuccessors && MayStepDown)
        {
            // A shard may fail on every silo. So a silo that has just returned does not hand it back at once.
            var mayExchange = stuck is not null && !HasJustReturned;
            Demote([self], why, one => (mayExchange || HasJustStarted(one)) && IsSuccessor(one));
        }

        // One tick ahead, so that the roll call does not delay the accusation. Without a quorum, a second one would be in vain.
        if (IsOnRing && !IsDemoted && OtherLeaders.Any(one => NeedsRollCall(one.Value) && (hasQuorum || !one.Value.MissesRollCall)))
        {
            CallRoll();
        }
    }

    /// <summary>Takes the list and the outages of another silo's heartbeat, as far as they are newer.</summary>
    internal void Adopt(Heartbeat beat)
    {
        Adopt(beat.List);
        foreach (var outage in beat.Outages)
        {
            Adopt(outage);
        }
    }

    private static bool HasJustStarted(Demotion demotion) => demotion.Cause is DemotionCause.JustStarted;

    private static bool HasSteppedDown(Demotion demotion) => demotion.Cause is not (DemotionCause.JustStarted or DemotionCause.Silent);

    private static double Peak(double peak, double sample) => Math.Max(peak, Math.Min(sample, MaxLimit / StrainFactor));

    // A starved silo waits longer: the others are probably starved too, and a failover would only add work.
    private int Limits(int count) => (int)Math.Min(count * Math.Max(MinLimit, StrainFactor * Strain), MaxLimit);

    private bool IsSuccessor(Demotion demotion) => _peers.GetValueOrDefault(demotion.Silo) is { IsSuccessor: true };

    // Such a silo leads badly, which is better than one that cannot lead at all.
    private bool IsOnlyUnfit(Demotion demotion) => demotion.Cause is DemotionCause.Slow or DemotionCause.WrongClock
        && _peers.TryGetValue(demotion.Silo, out var peer) && IsHeard(peer);

    private bool IsHeard(Peer peer) => peer is { HasAnswered: true, Failures: 0 } && peer.Missed <= BeatPeriod + 1;

    private string[] SilentFor(int timeout) =>
        [.. OtherLeaders.Where(one => IsSilent(one.Value, timeout)).Select(one => one.Key).Order(StringComparer.Ordinal)];

    private bool IsSilent(Peer peer, int timeout) => peer.Failures >= 2 || peer.Missed > TimeoutOf(peer, timeout);

    private bool NeedsRollCall(Peer peer) => peer.Failures > 0 || peer.Missed >= TimeoutOf(peer, Patience);

    // A silo that has just joined, or is not known to be fit, is more likely busy than gone.
    private int TimeoutOf(Peer peer, int usual) => _ticks - peer.Since < ColdTicks || !peer.CanTakeOver ? LongTimeout : usual;

    private void NoteChange()
    {
        Revision++;
        FindDemoted();
    }

    private void FindDemoted()
    {
        var leftOut = AllLeaveOut ? LeftOut : [];
        Demotion[] active = [.. Newest.Silos.Where(one => IsActive(one.Silo) && !leftOut.Contains(one.Silo))];
        _listed = active.Length <= MaxDemoted ? active : [];
        Demoted = AddLeftOut(leftOut);
    }

    private void Count(IReadOnlyCollection<string> others, double gap, bool isIdle)
    {
        (_ticks, _lateness) = (_ticks + 1, Peak(Decay * _lateness, gap - 1));
        _gaps.Enqueue(gap);
        if (_gaps.Count > PaceTicks)
        {
            _gaps.Dequeue();
        }

        ChooseNeighbours(others);
        _leastRoundTrip = null;
        foreach (var peer in _peers.Values)
        {
            peer.RoundTrip *= Decay;
        }

        // No client waits while the silo is idle, so it leaves out heartbeats. A silo that is not asked is not silent.
        _sinceBeat += Math.Max(1, gap);
        if (isIdle && _sinceBeat < IdleBeatPeriod && IsAllWell)
        {
            return;
        }

        foreach (var peer in _peers.Values)
        {
            peer.Missed += 1;
        }

        if (_sinceBeat >= BeatPeriod || _peers.Values.Any(peer => peer.Failures == 1))
        {
            _sinceBeat = 0;
        }
    }

    private void BeginRest()
    {
        var hasRelapsed = _ticks - _returnedAt < 3 * MinRest;
        (_ticksWell, _rest) = (0, hasRelapsed ? Math.Min(2 * _rest, MaxRest) : MinRest);
    }

    private void Rest()
    {
        var hearsLeaders = SilentFor(Limit).Length == 0;
        _ticksWell = _isWell && hearsLeaders ? _ticksWell + 1 : 0;

        // A start is no fault, so its rest ends even if the silo is not well. An unfit one is then demoted like any other.
        var endsStandingBy = _listed.Any(one => one.Silo == self && HasJustStarted(one))
            && (!hearsLeaders || _ticks >= MaxRestAfterStart / tick);

        // Many silos return in the order of the list. Of simultaneous lists only one would win, and the others would count as relapses.
        var turn = IsOnRing ? TicksBetweenReturns * Math.Max(0, Array.FindIndex(Demoted, one => one.Silo == self)) : 0;
        var hasRested = _ticksWell >= _rest + turn;
        var reachesAll = !IsOnRing || (HasRollCall && !OtherLeaders.Any(one => one.Value.MissesRollCall));
        if ((hasRested && reachesAll) || endsStandingBy)
        {
            Return();
        }
        else if (hasRested)
        {
            CallRoll();
        }
    }

    private void Return()
    {
        if (IsLeftOut)
        {
            EndOutage();
        }

        if (Newest.Has(self))
        {
            Publish(_listed.Where(one => one.Silo != self));
        }
    }

    // A full list takes a silo only in exchange for another one.
    private void Demote(string[] silos, string reason, Func<Demotion, bool> mayReturn)
    {
        Invariant.Require(!Demoted.Any(one => silos.Contains(one.Silo) && one.Silo != self), "A demoted silo is not accused again.");
        if (_listed.Length < MaxDemoted)
        {
            Publish([.. _listed, .. silos.Take(MaxDemoted - _listed.Length).Select(silo => new Demotion(silo, reason))]);
        }
        else if (_listed.OrderByDescending(HasJustStarted).FirstOrDefault(mayReturn) is { } returning)
        {
            Publish([.. _listed.Except([returning]), new(silos[0], reason)]);
        }
    }

    private void Publish(IEnumerable<Demotion> silos)
    {
        Adopt(new Demotions(Newest.Version + 1, [.. silos.OrderBy(one => one.Silo, StringComparer.Ordinal)]));
        _authored = Revision;
    }

    /// <summary>A watched silo, by its last answer and the ticks since.</summary>
    private sealed class Peer
    {
        /// <summary>The tick at which it was first seen.</summary>
        public long Since { get; init; }

        public bool IsNeighbour { get; set; }

        /// <summary>True if it was not heard when the last roll call began, and has not answered since.</summary>
        public bool MissesRollCall { get; set; }

        public bool HasAnswered { get; init; }

        public bool CanTakeOver { get; init; }

        /// <summary>The least distance between its clock and this silo's.</summary>
        public TimeSpan Skew { get; init; }

        /// <summary>In ticks, the recent peak.</summary>
        public double RoundTrip { get; set; }

        public int Missed { get; set; }

        public int Failures { get; set; }

        public long FailedAt { get; set; }

        /// <summary>Only a new answer counts: an older one may be from before a load that has hit all silos.</summary>
        public bool IsSuccessor => CanTakeOver && Missed <= 2 && Failures == 0;
    }
}
