using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Chooses the silos that get heartbeats. Neighbours always do: in a small cluster all other silos, and in a large one four on the
/// <see cref="SiloRing"/>. Any other silo gets them only until it responds: after a call to it is overdue, or in a roll call, which checks
/// all silos.
/// </content>
internal sealed partial class FailoverRule
{
    // The most silos that get extra heartbeats because calls to them are overdue. It bounds the heartbeats when many calls are overdue, as
    // under load.
    private const int MaxSuspects = 2;

    private readonly Dictionary<string, Member> _members = new(StringComparer.Ordinal);
    private string[] _others = [];
    private string[] _neighbours = [];
    private long? _rollCallAt;

    // The value of Revision after this silo's own last change of the demoted silos or the outages. Changes received from others do not
    // count.
    private long? _ownRevision;

    /// <summary>True if the cluster is so large that this silo exchanges regular heartbeats only with its neighbours on a ring.</summary>
    public bool IsOnRing => _neighbours.Length < _others.Length;

    /// <summary>True if a neighbour is silent, even a demoted one. It may be this silo that is cut off.</summary>
    public bool MissesNeighbour => Neighbours.Any(peer => IsSilent(peer, TimeoutTicks));

    private IEnumerable<Peer> Neighbours => _peers.Values.Where(peer => peer.IsNeighbour);

    // A response from a silo that is not a neighbour stays valid for this many ticks, and that silo is not asked again meanwhile.
    private int AskPeriod => 2 * TimeoutTicks;

    private bool HasRollCall => _ticks - _rollCallAt <= AskPeriod;

    /// <summary>
    /// Returns the silos to send a heartbeat to now. A silo sends its own change of the list of demoted silos to all silos, and forwards
    /// another silo's change only to its neighbours.
    /// </summary>
    /// <param name="isBeatDue">True after a tick with <see cref="IsBeatDue"/>.</param>
    /// <param name="isListNew">True if the demoted silos or the outages have changed since this silo last sent them.</param>
    public IReadOnlyList<string> Recipients(bool isBeatDue, bool isListNew)
    {
        if (isListNew && _ownRevision == Revision)
        {
            return _others;
        }

        if (isBeatDue && IsOnRing)
        {
            return [.. _peers.Keys];
        }

        return isBeatDue || isListNew ? _neighbours : [];
    }

    /// <summary>
    /// Starts sending heartbeats to up to two of the silos to which calls are overdue. The choice rotates, since a long poll to a healthy
    /// silo also looks overdue.
    /// </summary>
    public void Suspect(IReadOnlyCollection<string> overdue)
    {
        if (!IsOnRing || overdue.Count == 0)
        {
            return;
        }

        var suspects = OtherLeaders.Count(one => !one.Value.IsNeighbour && !IsSilent(one.Value, TimeoutTicks));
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
        var needsRing = others.Count > SiloRing.Degree;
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

        // A silo that the last roll call (a heartbeat to every silo) did not ask must not count as having answered it.
        _rollCallAt = null;
        _others = [.. others];
        _neighbours = needsRing ? SiloRing.NeighboursOf(self, _others) : _others;
        foreach (var silo in _others)
        {
            _members.TryAdd(silo, new Member(_ticks));
        }

        foreach (var peer in _peers.Values)
        {
            peer.IsNeighbour = false;
        }

        foreach (var silo in _neighbours)
        {
            Watch(silo).IsNeighbour = true;
        }

        Invariant.Require(_peers.Keys.All(_members.ContainsKey), "Only active silos are watched.");
        UpdateDemoted();
    }

    // Starts a roll call: every silo gets heartbeats. A silo that is not a neighbour gets them only until it responds.
    private void CallRoll()
    {
        if (!IsOnRing || _ticks - _rollCallAt < AskPeriod)
        {
            return;
        }

        _rollCallAt = _ticks;
        _ticksSinceBeat = 0;
        foreach (var peer in _others.Select(Watch))
        {
            peer.MissesRollCall = !IsResponsive(peer);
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
