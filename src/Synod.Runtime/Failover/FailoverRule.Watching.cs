namespace Synod.Runtime;

/// <content>
/// Which silos get heartbeats. Neighbours always do: four on the <see cref="SiloRing"/>, and all others without it. A further silo is
/// watched from an overdue call or a roll call until it answers.
/// </content>
public sealed partial class FailoverRule
{
    private const int MaxSuspects = 2;

    private readonly Dictionary<string, Member> _members = new(StringComparer.Ordinal);
    private string[] _others = [];
    private string[] _neighbours = [];
    private long? _rollCallAt;

    // The revision of this silo's own last change.
    private long? _authored;

    /// <summary>True while a silo before 1.7 is active. That one expects all silos to watch each other.</summary>
    public bool IsBesideOlder { get; set; }

    /// <summary>True if this silo has only some of the others as neighbours.</summary>
    public bool IsOnRing => _neighbours.Length < _others.Length;

    /// <summary>True if a neighbour is silent, even a demoted one. It may be this silo that is cut off.</summary>
    public bool MissesNeighbour => Neighbours.Any(peer => IsSilent(peer, Limit));

    private IEnumerable<Peer> Neighbours => _peers.Values.Where(peer => peer.IsNeighbour);

    // The ticks for which the answer of a further silo counts, and in which it is not asked again.
    private int AskPeriod => 2 * Limit;

    private bool HasRollCall => _ticks - _rollCallAt <= AskPeriod;

    /// <summary>The silos that get a heartbeat now. A change goes from its author to all, and from the others to neighbours.</summary>
    /// <param name="isBeatDue">True after a tick with <see cref="IsBeatDue"/>.</param>
    /// <param name="isListNew">True if this silo has not sent its <see cref="Revision"/> yet.</param>
    public IReadOnlyList<string> Recipients(bool isBeatDue, bool isListNew)
    {
        if (isListNew && _authored == Revision)
        {
            return _others;
        }

        if (isBeatDue && IsOnRing)
        {
            return [.. _peers.Keys];
        }

        return isBeatDue || isListNew ? _neighbours : [];
    }

    /// <summary>Watches up to two of the silos whose calls are overdue. They take turns, since a long poll is overdue too.</summary>
    public void Suspect(IReadOnlyCollection<string> overdue)
    {
        if (!IsOnRing || overdue.Count == 0)
        {
            return;
        }

        var suspects = OtherLeaders.Count(one => !one.Value.IsNeighbour && !IsSilent(one.Value, Limit));
        var due = overdue.Where(
            silo => !_peers.ContainsKey(silo) && _members.TryGetValue(silo, out var member) && !WasSuspectedRecently(member));
        foreach (var silo in due.OrderBy(silo => _members[silo].SuspectedAt).Take(MaxSuspects - suspects))
        {
            _members[silo].SuspectedAt = _ticks;
            Watch(silo);
        }
    }

    private bool IsActive(string silo) => silo == self || _members.ContainsKey(silo);

    private bool WasSuspectedRecently(Member member) => member.SuspectedAt is { } at && _ticks - at < AskPeriod;

    private Peer Watch(string silo) => _peers.GetValueOrDefault(silo) ?? (_peers[silo] = new Peer { Since = _members[silo].Since });

    private void ChooseNeighbours(IReadOnlyCollection<string> others)
    {
        var needsRing = others.Count > SiloRing.Degree && !IsBesideOlder;
        if (needsRing == IsOnRing && others.SequenceEqual(_others))
        {
            return;
        }

        foreach (var gone in _others.Except(others))
        {
            _members.Remove(gone);
            _peers.Remove(gone);
            _outages.Remove(gone);
        }

        // A silo that the last roll call did not ask must not count as having answered it.
        (_others, _rollCallAt) = ([.. others], null);
        _neighbours = needsRing ? SiloRing.NeighboursOf(self, _others) : _others;
        Array.ForEach(_others, silo => _members.TryAdd(silo, new Member(_ticks)));
        Array.ForEach([.. _peers.Values], peer => peer.IsNeighbour = false);
        Array.ForEach(_neighbours, silo => Watch(silo).IsNeighbour = true);
        Invariant.Require(_peers.Keys.All(_members.ContainsKey), "Only active silos are watched.");
        FindDemoted();
    }

    // Asks every silo once. Those that are no longer watched afterwards have answered.
    private void CallRoll()
    {
        if (!IsOnRing || _ticks - _rollCallAt < AskPeriod)
        {
            return;
        }

        (_rollCallAt, _sinceBeat) = (_ticks, 0);
        foreach (var peer in _others.Select(Watch))
        {
            peer.MissesRollCall = !IsHeard(peer);
        }
    }

    /// <summary>Another active silo.</summary>
    private sealed class Member(long since)
    {
        /// <summary>The tick at which it was first seen.</summary>
        public long Since => since;

        public long? SuspectedAt { get; set; }
    }
}
