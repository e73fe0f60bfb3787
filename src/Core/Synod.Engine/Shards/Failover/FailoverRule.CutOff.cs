namespace Synod.Engine.Shards;

/// <content>
/// Rule 4: a silo that cannot reach a majority of the acceptors is "left out", which means that it gets no shards. Such a silo may not be
/// able to read the membership table either. So it only reports its outage, and a silo with a majority decides to leave it out. These silos
/// do not count toward the limit on demoted silos (rule 3), because a whole zone can be cut off at once.
/// </content>
internal sealed partial class FailoverRule
{
    // For how many ticks this silo's heartbeats announce that a silo's outage has ended. The count starts when this silo learns of the end,
    // or meets a silo that has not. It is long enough for the news to reach all silos, and the limit keeps outages out of a healthy
    // cluster's heartbeats.
    private const int TicksToSpreadEnd = 100;

    // How long a silo must lack a majority of the acceptors before it loses its shards. It is longer than another silo needs to notice and
    // report the same outage, and longer than the cut-off silo needs to notice that the outage has ended.
    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(20);

    // The newest outage (a time without a majority of the acceptors) of this silo and of each other active one, with the tick at which this
    // silo learned of it.
    private readonly SortedDictionary<string, (SiloOutage Outage, long At)> _outages = new(StringComparer.Ordinal);

    // The last tick in which this silo lacked a majority of the acceptors.
    private long _lackedAt;

    /// <summary>
    /// True if this silo gets no shards because it lacks a majority of the acceptors. That holds even if this silo's view of the cluster is
    /// so old that it knows no silo that could take over.
    /// </summary>
    internal bool IsLeftOut => OwnOutage.Stage is OutageStage.LeftOut;

    private SiloOutage OwnOutage => _outages.TryGetValue(self, out var own) ? own.Outage : new(self, 0, OutageStage.Ended);

    private string[] LeftOut => [.. _outages.Where(one => one.Value.Outage.Stage is OutageStage.LeftOut).Select(one => one.Key)];

    private IEnumerable<SiloOutage> OutagesToSend => _outages.Values
        .Where(one => one.Outage.Stage is not OutageStage.Ended || _ticks - one.At < TicksToSpreadEnd)
        .Select(one => one.Outage);

    /// <summary>
    /// Rule 4: reports an outage if this silo lacks a majority of the acceptors. Otherwise it decides whether to take the shards from the
    /// silos that have reported an outage.
    /// </summary>
    private void TickOutages(bool lacksMajority)
    {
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
        // This silo has a majority again, so its own outage ends at once. But if it has already lost its shards, it must first stay healthy
        // for a while (its probation), unless no other silo can lead.
        if (OwnOutage.Stage is OutageStage.Reported || LeftOut.Length > _others.Length)
        {
            EndOutage();
        }

        var lasting = _outages.Values.Where(one => one.Outage.Stage is not OutageStage.Ended).ToArray();
        foreach (var (outage, at) in lasting)
        {
            if (outage.Stage is OutageStage.Reported && (HasLasted(at) || HoldsNeededPlace(outage.Silo)))
            {
                Publish(outage with { Stage = OutageStage.LeftOut });
            }
        }

        // Send a heartbeat to every silo. The usual heartbeats between neighbours may not reach the cut-off silos: those cannot see changes
        // of the membership, and may have only each other as neighbours.
        if (lasting.Length > 0 && _rollCallAt is null)
        {
            CallRoll();
        }
    }

    // True if another silo's outage has lasted long enough to take its shards away. Only the time in which this silo had a majority of the
    // acceptors counts. After an outage of all silos, the first one to recover would otherwise take all shards, and have to open every
    // ledger.
    private bool HasLasted(long reportedAt) => _ticks - Math.Max(reportedAt, _lackedAt) >= CutOffAfter / tick;

    // True if a silo without a majority of the acceptors should be left out of the placement early, to free its place on the full list of
    // demoted silos. The place is needed for a leader that has fallen silent. Otherwise the cut-off silo would lead again, in exchange for
    // that leader. Freeing the place moves no shard.
    private bool HoldsNeededPlace(string silo) => IsListFull && Newest.Has(silo) && LeadersSilentFor(TimeoutTicks).Length > 0;

    private void EndOutage()
    {
        if (IsLeftOut)
        {
            _returnedAt = _ticks;
        }

        Publish(OwnOutage with { Stage = OutageStage.Ended });
    }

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

    // Returns all demoted silos: those on the shared list, and those that are left out for lacking a majority of the acceptors. If that
    // would leave no leader, the silos on the list lead again, since a silo with a fault leads better than one without a majority.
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
