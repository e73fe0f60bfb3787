namespace Synod.Runtime;

/// <content>
/// Rule 5: a demoted silo returns after a probation, in which it must be healthy and reach all leaders. A starting silo serves a short
/// probation too, since its first moments in a cluster are slow.
/// </content>
internal sealed partial class FailoverRule
{
    /// <summary>The ticks of a first probation. It is twenty timeouts, so that a brief recovery moves no shard back.</summary>
    public const int MinProbation = 100;

    // Each relapse doubles the probation. The cap lets a repaired silo return within minutes.
    private const int MaxProbation = 32 * MinProbation;

    // A demotion within this many ticks after a return is a relapse.
    private const int RelapseTicks = 3 * MinProbation;

    // A demoted silo offers to take over shards only after this many healthy ticks. It seems healthy for a moment after it has stopped
    // leading a shard and before it starts the standby, and that moment must not count.
    private const int TicksBeforeTakingOver = 4 * MinTimeout;

    // Demoted silos end their probations this many ticks apart, so that one silo's new list reaches the next silo first.
    private const int TicksBetweenReturns = 3;

    // A starting silo needs about this long to connect to the others.
    private static readonly TimeSpan ProbationAfterStart = TimeSpan.FromSeconds(2);

    // A start is no fault, so its probation ends even if the silo is not healthy. Rule 2 then applies as to any other silo.
    private static readonly TimeSpan MaxProbationAfterStart = TimeSpan.FromSeconds(10);

    // The length of the current or the last probation, and the healthy ticks in a row that this silo has had in it.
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

    /// <summary>Demotes this silo for a short probation, before its first tick. It does nothing if the list is full.</summary>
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

    // If no other silo is left, this silo leads anyway, so remove its "just started" entry. The entry would otherwise apply again when the
    // next silo joins, and take the place on the list that the new silo needs.
    private void StopStandingByIfAlone()
    {
        if (_others.Length == 0 && Newest.Silos.Any(one => one.Silo == self && HasJustStarted(one)))
        {
            Publish(Newest.Silos.Where(one => one.Silo != self));
        }
    }

    // Starts or ends this silo's probation if a new list adds or removes this silo. Called before that list replaces the newest one.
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

        // This silo's place in the list may have changed, so the wait for its turn to return begins again.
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

    /// <summary>Rule 5: counts one tick of the probation. At the end of the probation, this silo leads again.</summary>
    private void ServeProbation()
    {
        var reachesLeaders = LeadersSilentFor(TimeoutTicks).Length == 0;
        _healthyTicks = _isHealthy && reachesLeaders ? _healthyTicks + 1 : 0;

        var isAfterStart = _listed.Any(one => one.Silo == self && HasJustStarted(one));
        var endsStandingBy = isAfterStart && (!reachesLeaders || _ticks >= MaxProbationAfterStart / tick);

        // On the ring, silos end their probations in the order of the list. If several published a list at once, only one list would win,
        // and the other silos would be demoted again as if they had relapsed.
        var turn = IsOnRing ? TicksBetweenReturns * Math.Max(0, Array.FindIndex(Demoted, one => one.Silo == self)) : 0;
        var hasServed = _healthyTicks >= _probation + turn;

        // On the ring, only a roll call shows that this silo also reaches the leaders that are not its neighbours.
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
