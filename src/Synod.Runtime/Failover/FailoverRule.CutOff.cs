namespace Synod.Runtime;

/// <content>
/// Rule 4: silos that lack a majority of the acceptors are left out of the placement. Such a silo may not be able to read the membership
/// table either. So it only reports its outage, and a silo with a majority decides to leave it out. A whole zone can be cut off at once,
/// so these silos take no place in the list of rule 3.
/// </content>
public sealed partial class FailoverRule
{
    // Heartbeats carry the end of an outage for this many ticks after this silo has learned of it, or has met a silo that has not.
    // That is long enough to cross the ring, and keeps the heartbeats of a healthy cluster empty.
    private const int TicksToSpreadEnd = 100;

    // Longer than another silo needs to notice and report the same outage, and than the cut-off silo needs to notice its end.
    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(20);

    // The newest outage of this silo and of each other active one, with the tick at which this silo learned of it.
    private readonly SortedDictionary<string, (SiloOutage Outage, long At)> _outages = new(StringComparer.Ordinal);

    // The last tick in which this silo lacked a majority.
    private long _lackedAt;

    // Counted only beside an older silo: the ticks in a row in which this silo has lacked a majority while a neighbour had one.
    private int _ticksCutOff;

    /// <summary>True while all active silos leave out cut-off ones. A silo before 1.9 would still place shards on them.</summary>
    internal bool AllLeaveOut
    {
        get;
        set
        {
            if (field != value)
            {
                field = value;
                UpdateDemoted();
            }
        }
    }

    /// <summary>True if this silo is left out, even if its own list of silos is too old to name a successor.</summary>
    internal bool IsLeftOut => OwnOutage.Stage is OutageStage.LeftOut;

    private SiloOutage OwnOutage => _outages.TryGetValue(self, out var own) ? own.Outage : new(self, 0, OutageStage.Ended);

    private string[] LeftOut => [.. _outages.Where(one => one.Value.Outage.Stage is OutageStage.LeftOut).Select(one => one.Key)];

    private IEnumerable<SiloOutage> OutagesToSend => _outages.Values
        .Where(one => one.Outage.Stage is not OutageStage.Ended || _ticks - one.At < TicksToSpreadEnd)
        .Select(one => one.Outage);

    /// <summary>Rule 4: reports this silo's own outage, or judges those of the others if it has a majority.</summary>
    private void TickOutages(bool lacksMajority)
    {
        var isCutOffBesideOlder = lacksMajority && !AllLeaveOut && Neighbours.Any(peer => peer.CanTakeOver);
        _ticksCutOff = isCutOffBesideOlder ? _ticksCutOff + 1 : 0;
        if (lacksMajority)
        {
            ReportOwnOutage();
        }
        else if (_outages.Count > 0)
        {
            JudgeOutages();
        }
    }

    private void ReportOwnOutage()
    {
        _lackedAt = _ticks;
        if (OwnOutage.Stage is OutageStage.Ended)
        {
            Publish(new SiloOutage(self, OwnOutage.Number + 1, OutageStage.Reported));
        }
    }

    private void JudgeOutages()
    {
        // This silo's own outage ends at once, unless it was left out. It then serves a probation first, if another silo can lead.
        if (OwnOutage.Stage is OutageStage.Reported || LeftOut.Length > _others.Length)
        {
            EndOutage();
        }

        var lasting = _outages.Values.Where(one => one.Outage.Stage is not OutageStage.Ended).ToArray();
        foreach (var (outage, at) in lasting)
        {
            if (AllLeaveOut && outage.Stage is OutageStage.Reported && (HasLasted(at) || HoldsNeededPlace(outage.Silo)))
            {
                Publish(outage with { Stage = OutageStage.LeftOut });
            }
        }

        // Cut-off silos keep their old ring, so after a change of members they may all be each other's neighbours.
        if (lasting.Length > 0 && _rollCallAt is null)
        {
            CallRoll();
        }
    }

    // Only the time in which this silo had a majority counts. After an outage of all silos, the first one to recover would otherwise
    // leave out all others, and have to open every ledger.
    private bool HasLasted(long reportedAt) => _ticks - Math.Max(reportedAt, _lackedAt) >= CutOffAfter / tick;

    // True if a cut-off silo is on the full list while a leader is silent. Rule 3 would return it in exchange for that leader.
    // It leads nothing, so leaving it out early frees its place and moves no shard.
    private bool HoldsNeededPlace(string silo) => IsListFull && Newest.Has(silo) && LeadersSilentFor(TimeoutTicks).Length > 0;

    private void EndOutage()
    {
        if (IsLeftOut)
        {
            _returnedAt = _ticks;
        }

        Publish(OwnOutage with { Stage = OutageStage.Ended });
    }

    /// <summary>A silo before 1.9 knows only the list of rule 3. Beside one, cut-off silos go onto that list as far as they fit.</summary>
    /// <returns>True if that applies now, even if the list had no room.</returns>
    private bool TryDemoteCutOffBesideOlder()
    {
        // One successor suffices here, unlike in rule 2: the silos of a zone are cut off together, and can lead nothing.
        if (_ticksCutOff >= CutOffAfter / tick && Neighbours.Any(peer => peer.IsSuccessor))
        {
            Demote([self], Demotion.NoMajority, mayReturn: one => IsSuccessor(one) || LeadsOnlyBadly(one));
            return true;
        }

        // The older silo may have joined after they were left out. They cannot read the membership table, and may never learn of it.
        if (!AllLeaveOut && _listed.Length < MaxDemoted && LeftOut.Where(silo => !Newest.Has(silo)).ToArray() is [_, ..] cutOff)
        {
            Demote(cutOff, Demotion.NoMajority, mayReturn: _ => false);
            return true;
        }

        return false;
    }

    // A slow silo, or one with a wrong clock, is a better leader than one without a majority.
    private bool LeadsOnlyBadly(Demotion demotion) => demotion.Cause is DemotionCause.Slow or DemotionCause.WrongClock
        && _peers.TryGetValue(demotion.Silo, out var peer) && IsResponsive(peer);

    private void Adopt(SiloOutage outage)
    {
        if (!IsActive(outage.Silo))
        {
            return;
        }

        if (_outages.TryGetValue(outage.Silo, out var known) && !outage.IsNewerThan(known.Outage))
        {
            // The sender has missed the end of this outage, so this silo's heartbeats carry that end again.
            if (known.Outage.Stage is OutageStage.Ended && known.Outage != outage)
            {
                _outages[outage.Silo] = (known.Outage, _ticks);
            }

            return;
        }

        if (outage.Silo == self && outage.Stage is OutageStage.LeftOut && !IsOnProbation)
        {
            BeginProbation();
        }

        _outages[outage.Silo] = (outage, _ticks);
        NoteChange();
    }

    private void Publish(SiloOutage outage)
    {
        Adopt(outage);
        _ownRevision = Revision;
    }

    // Returns the listed silos and those that are left out, but never all silos. If no other leader would remain, the listed ones
    // lead: a silo with a fault leads better than one without a majority.
    private Demotion[] AddLeftOut(string[] leftOut)
    {
        if (leftOut.Length == 0 || leftOut.Length > _others.Length)
        {
            return _listed;
        }

        var cutOff = leftOut.Select(silo => new Demotion(silo, Demotion.NoMajority));
        return leftOut.Length + _listed.Length > _others.Length ? [.. cutOff] : [.. cutOff, .. _listed];
    }
}
