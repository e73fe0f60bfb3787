namespace Synod.Engine.Shards;

/// <content>
/// Rule 5: a demoted silo returns after a probation, in which it must be healthy and reach all leaders. A starting silo serves a short
/// probation too, since its first moments in a cluster are slow.
/// </content>
internal sealed partial class FailoverRule
{
    /// <summary>
    /// The length in ticks of a first probation, the time for which a demoted silo must stay healthy before it leads again. It is twenty
    /// timeouts, so that a brief recovery moves no shard back.
    /// </summary>
    public const int MinProbation = 100;

    // The longest probation, the time for which a demoted silo must stay healthy. The probation doubles whenever a silo is demoted again
    // soon after its return. This cap lets a repaired silo return within minutes.
    private const int MaxProbation = 32 * MinProbation;

    // If a silo is demoted again within this many ticks after it has resumed leading, its next wait as a demoted silo is twice as long.
    private const int RelapseTicks = 3 * MinProbation;

    // A demoted silo offers to take over shards only after this many healthy ticks. It seems healthy for a moment after it has stopped
    // leading a shard and before it starts the standby, and that moment must not count.
    private const int TicksBeforeTakingOver = 4 * MinTimeout;

    // Demoted silos resume leading this many ticks apart. Each publishes a new list of demoted silos when it resumes, and that list must
    // reach the next silo before its turn.
    private const int TicksBetweenReturns = 3;

    // How long a starting silo stays demoted. It needs about this long to connect to the others.
    private static readonly TimeSpan ProbationAfterStart = TimeSpan.FromSeconds(2);

    // The longest time that a silo stays demoted for having just started, even if it is not healthy by then. After that it demotes itself
    // for a fault like any other silo (rule 2).
    private static readonly TimeSpan MaxProbationAfterStart = TimeSpan.FromSeconds(10);

    // The ticks for which this silo must stay healthy to end its current or last demotion, and how many in a row it has had.
    private int _probation = MinProbation;
    private int _healthyTicks;
    private long? _returnedAt;

    /// <summary>
    /// The starting silos that have demoted themselves with <see cref="StandBy"/>, but that no tick has seen as active yet. They are not in
    /// <see cref="Demoted"/> yet, but must not lead either.
    /// </summary>
    public IEnumerable<string> Announced => Newest.Silos.Where(HasJustStarted).Select(one => one.Silo)
        .Where(silo => silo == self ? _ticks == 0 : !_members.ContainsKey(silo));

    /// <summary>True if this silo is demoted only because it has just started.</summary>
    public bool IsStandingBy => Demoted.Any(one => one.Silo == self && HasJustStarted(one));

    private bool IsOnProbation => _listed.Any(one => one.Silo == self) || IsLeftOut;

    private bool MayTakeOverOnProbation => IsStandingBy || _healthyTicks >= TicksBeforeTakingOver;

    private bool HasJustReturned => _returnedAt is { } at && _ticks - at < _probation;

    /// <summary>Demotes this silo for a short time, before its first tick. It does nothing if the list of demoted silos is full.</summary>
    /// <param name="others">The active silos.</param>
    public void StandBy(IReadOnlyCollection<string> others)
    {
        Demotion[] demoted = [.. Newest.Silos.Where(one => others.Contains(one.Silo)), new(self, Demotion.JustStarted)];
        if (2 * demoted.Length <= others.Count + 1)
        {
            Publish(demoted);
            _probation = (int)Math.Ceiling(ProbationAfterStart / tick);
        }
    }

    // If no other silo is left, this silo leads anyway, so remove its "just started" entry from the list of demoted silos. The entry would
    // otherwise apply again when the next silo joins, and take the place on the list that the new silo needs.
    private void StopStandingByIfAlone()
    {
        if (_others.Length == 0 && Newest.Silos.Any(one => one.Silo == self && HasJustStarted(one)))
        {
            Publish(Newest.Silos.Where(one => one.Silo != self));
        }
    }

    // Starts or ends this silo's probation (its wait as a demoted silo) if a new list of demoted silos adds or removes this silo. It is
    // called before the new list is adopted.
    private void AdjustProbationTo(Demotions list)
    {
        if (list.Has(self) && !Newest.Has(self))
        {
            BeginProbation();
        }
        else if (!list.Has(self) && Newest.Silos.Any(one => one.Silo == self && !HasJustStarted(one)))
        {
            _returnedAt = _ticks;
        }

        // This silo's position in the list of demoted silos may have changed. Silos resume leading in that order, so the wait for its turn
        // begins again.
        if (IsOnRing)
        {
            _healthyTicks = Math.Min(_healthyTicks, _probation);
        }
    }

    private void BeginProbation()
    {
        var hasRelapsed = _ticks - _returnedAt < RelapseTicks;
        _healthyTicks = 0;
        _probation = hasRelapsed ? Math.Min(2 * _probation, MaxProbation) : MinProbation;
    }

    /// <summary>
    /// Rule 5: counts one tick of the probation, the time for which a demoted silo must stay healthy. At its end, this silo leads again.
    /// </summary>
    private void ServeProbation()
    {
        var reachesLeaders = LeadersSilentFor(TimeoutTicks).Length == 0;
        _healthyTicks = _isHealthy && reachesLeaders ? _healthyTicks + 1 : 0;

        var isAfterStart = _listed.Any(one => one.Silo == self && HasJustStarted(one));
        var endsStandingBy = isAfterStart && (!reachesLeaders || _ticks >= MaxProbationAfterStart / tick);

        // In a large cluster, demoted silos resume leading one after the other, in the order of their list. Each publishes a new list
        // without itself. If several did so at once, only one list would win, and the other silos would count as demoted a second time.
        var turn = IsOnRing ? TicksBetweenReturns * Math.Max(0, Array.FindIndex(Demoted, one => one.Silo == self)) : 0;
        var hasServed = _healthyTicks >= _probation + turn;

        // In a large cluster this silo watches only its neighbours. So it needs a roll call, a heartbeat to every silo, to show that it
        // reaches the other leaders too.
        var reachesAll = !IsOnRing || (HasRollCall && !OtherLeaders.Any(one => one.Value.MissesRollCall));
        if ((hasServed && reachesAll) || endsStandingBy)
        {
            EndProbation();
        }
        else if (hasServed)
        {
            CallRoll();
        }
    }

    private void EndProbation()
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
}
