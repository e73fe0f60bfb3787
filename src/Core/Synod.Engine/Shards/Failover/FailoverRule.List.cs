using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Rule 3: the list of demoted silos has at most half of the silos, so that the others can carry the load.</content>
internal sealed partial class FailoverRule
{
    // The entries of the newest list of demoted silos that are in force. That excludes inactive silos, and those that get no shards anyway
    // for lacking a majority of the acceptors. Empty if the rest are more than half of the cluster, as after the loss of other silos.
    private Demotion[] _listed = [];

    /// <summary>The newest list of demoted silos that this silo has made or received.</summary>
    public Demotions Newest { get; private set; } = new(0, []);

    /// <summary>
    /// The active silos that lead no shard: those on the <see cref="Newest"/> list, and those that are left out for lacking a majority of
    /// the acceptors (rule 4).
    /// </summary>
    public Demotion[] Demoted { get; private set; } = [];

    /// <summary>True if this silo is demoted.</summary>
    public bool IsDemoted => Demoted.Any(one => one.Silo == self);

    /// <summary>
    /// A counter that grows with each change of the list of demoted silos, or of a silo's outage. The host then sends heartbeats at once.
    /// </summary>
    internal long Revision { get; private set; }

    private int MaxDemoted => (_others.Length + 1) / 2;

    // True if the list of demoted silos has reached its limit. A silo that is demoted only because it has just started does not count,
    // since it gives up its place to a silo with a fault.
    private bool IsListFull => _listed.Count(one => !HasJustStarted(one)) >= MaxDemoted;

    /// <summary>Replaces this silo's list of demoted silos with the given list, if that is newer.</summary>
    public void Adopt(Demotions list)
    {
        if (ReferenceEquals(list, Newest) || !list.IsNewerThan(Newest))
        {
            return;
        }

        AdjustProbationTo(list);
        Newest = list;
        NoteChange();
    }

    private static bool HasJustStarted(Demotion demotion) => demotion.Cause is DemotionCause.JustStarted;

    /// <summary>
    /// Rule 3: adds as many of the silos to the list of demoted silos as fit. If the list is full, only the first silo is added, and only
    /// if a demoted silo can lead again in exchange.
    /// </summary>
    /// <param name="mayReturn">Selects the demoted silos that may lead again in that exchange.</param>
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
        _ownRevision = Revision;
    }

    private void NoteChange()
    {
        Revision++;
        UpdateDemoted();
    }

    private void UpdateDemoted()
    {
        var leftOut = LeftOut;
        Demotion[] active = [.. Newest.Silos.Where(one => IsActive(one.Silo) && !leftOut.Contains(one.Silo))];
        _listed = active.Length <= MaxDemoted ? active : [];
        Demoted = AddLeftOut(leftOut);
    }
}
