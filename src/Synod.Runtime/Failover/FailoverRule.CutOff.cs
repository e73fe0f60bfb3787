namespace Synod.Runtime;

/// <content>
/// Rule 4: silos that lack a majority of the acceptors are left out of the placement. Such a silo may not be able to read the membership
/// table either. So it only reports its outage, and a silo with a majority decides to leave it out. A whole zone can be cut off at once,
/// so these silos take no place in the list of rule 3.
/// </content>
internal sealed partial class FailoverRule
{
    // Heartbeats carry the end of an outage for this many ticks after this silo has learned of it, or has met a silo that has not.
    // That is long enough to cross the ring, and keeps the heartbeats of a healthy cluster empty.
    private const int TicksToSpreadEnd = 100;

    // How long a silo must lack a majority before it is left out. It is longer than another silo needs to notice and report the same
    // outage, and longer than the cut-off silo needs to notice that the outage has ended.
    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(20);

    // The newest outage of this silo and of each other active one, with the tick at which this silo learned of it.
    private readonly SortedDictionary<string, (SiloOutage Outage, long At)> _outages = new(StringComparer.Ordinal);

    // The last tick in which this silo lacked a majority.
    private long _lackedAt;

    // For how many ticks in a row this silo has lacked a majority while a neighbour had one. Counted only while a silo before 1.9 is
    // active.
    private int _ticksCutOff;

    /// <summary>True while all active silos support rule 4. A silo before version 1.9 would still place shards on a cut-off silo.</summary>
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

    /// <summary>
    /// True if this silo is left out of the placement for lacking a majority of the acceptors. That holds even if its view of the
    /// membership is too old to name a silo that takes over.
    /// </summary>
    internal bool IsLeftOut => OwnOutage.Stage is OutageStage.LeftOut;

    private SiloOutage OwnOutage => _outages.TryGetValue(self, out var own) ? own.Outage : new(self, 0, OutageStage.Ended);

    private string[] LeftOut => [.. _outages.Where(one => one.Value.Outage.Stage is OutageStage.LeftOut).Select(one => one.Key)];

    private IEnumerable<SiloOutage> OutagesToSend => _outages.Values
        .Where(one => one.Outage.Stage is not OutageStage.Ended || _ticks - one.At < TicksToSpreadEnd)
        .Select(one => one.Outage);

    /// <summary>
    /// Rule 4: reports an outage if this silo lacks a majority of the acceptors. Otherwise it decides whether to leave out the silos that
    /// have reported one.
    /// </summary>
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
        // This silo has a majority again, so its own outage ends at once. If it was already left out, it must first serve a probation,
        // unless no other silo can lead.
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

        // Send a heartbeat to every silo. Cut-off silos cannot see changes of the membership, so on their outdated ring they may have only
        // each other as neighbours.
        if (lasting.Length > 0 && _rollCallAt is null)
        {
            CallRoll();
        }
    }

    // Only the time in which this silo had a majority counts. After an outage of all silos, the first one to recover would otherwise
    // leave out all others, and have to open every ledger.
    private bool HasLasted(long reportedAt) => _ticks - Math.Max(reportedAt, _lackedAt) >= CutOffAfter / tick;

    // True if a cut-off silo occupies a place on the full list of demoted silos while a leader is silent. Rule 3 would let the cut-off silo
    // lead again in exchange for that leader. Leaving it out early frees its place instead, and moves no shard.
    private bool HoldsNeededPlace(string silo) => IsListFull && Newest.Has(silo) && LeadersSilentFor(TimeoutTicks).Length > 0;

    private void EndOutage()
    {
        if (IsLeftOut)
        {
            _returnedAt = _ticks;
        }

        Publish(OwnOutage with { Stage = OutageStage.Ended });
    }

    /// <summary>
    /// Replaces rule 4 while a silo before version 1.9 is active. That silo knows only the list of demoted silos, so cut-off silos are put
    /// on the list as far as they fit.
    /// </summary>
    /// <returns>True if there was a cut-off silo to demote, even if the list had no room.</returns>
    private bool TryDemoteCutOffBesideOlder()
    {
        // One successor suffices here, unlike in rule 2: the silos of a zone are cut off together, and can lead nothing.
        if (_ticksCutOff >= CutOffAfter / tick && Neighbours.Any(peer => peer.IsSuccessor))
        {
            Demote([self], Demotion.NoMajority, mayReturn: one => IsSuccessor(one) || LeadsOnlyBadly(one));
            return true;
        }

        // The older silo may have joined after some silos were left out. Those cannot read the membership table, and may never learn of the
        // older silo, so this silo puts them on the list.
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

    // Returns all demoted silos: those on the list and those that are left out. If that would leave no leader, the silos on the list lead
    // again, since a silo with a fault leads better than one without a majority.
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
