namespace Synod.Runtime;

/// <content>
/// Silos that lack a majority of the acceptors. Such a silo may not be able to read the membership table either, so it only reports its
/// state, and a silo with a majority decides to leave it out. That is no accusation, so it needs no place in the list of demotions.
/// </content>
public sealed partial class FailoverRule
{
    // For so many ticks after a silo has learned of an outage's end, or has met a silo that has not, its heartbeats carry that end.
    private const int EndTicks = 100;

    // Longer than another silo needs to notice the same outage and to say so, and than this one needs to notice its end.
    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(20);

    // The newest outage of this silo and of each other active one, with the tick at which it was learned.
    private readonly SortedDictionary<string, (SiloOutage Outage, long At)> _outages = new(StringComparer.Ordinal);

    // The last tick in which this silo lacked a majority.
    private long _lackedAt;

    /// <summary>True while all active silos leave out cut-off ones. A silo before 1.9 would still place shards on them.</summary>
    internal bool AllLeaveOut
    {
        get;
        set
        {
            if (field != value)
            {
                field = value;
                FindDemoted();
            }
        }
    }

    /// <summary>True if this silo is left out, even if its own list of silos is too old to name a successor.</summary>
    internal bool IsLeftOut => OwnOutage.Stage is OutageStage.LeftOut;

    private SiloOutage OwnOutage => _outages.TryGetValue(self, out var own) ? own.Outage : new(self, 0, OutageStage.Ended);

    private string[] LeftOut => [.. _outages.Where(one => one.Value.Outage.Stage is OutageStage.LeftOut).Select(one => one.Key)];

    private IEnumerable<SiloOutage> OutagesToSend =>
        _outages.Values.Where(one => one.Outage.Stage is not OutageStage.Ended || _ticks - one.At < EndTicks).Select(one => one.Outage);

    private void Adopt(SiloOutage outage)
    {
        if (!IsActive(outage.Silo))
        {
            return;
        }

        if (_outages.TryGetValue(outage.Silo, out var known) && !outage.IsNewerThan(known.Outage))
        {
            if (known.Outage.Stage is OutageStage.Ended && known.Outage != outage)
            {
                _outages[outage.Silo] = (known.Outage, _ticks);
            }

            return;
        }

        if (outage.Silo == self && outage.Stage is OutageStage.LeftOut && !IsResting)
        {
            BeginRest();
        }

        _outages[outage.Silo] = (outage, _ticks);
        NoteChange();
    }

    private void Publish(SiloOutage outage)
    {
        Adopt(outage);
        _authored = Revision;
    }

    private void TickOutages(bool lacksMajority)
    {
        _lackedAt = lacksMajority ? _ticks : _lackedAt;
        if (lacksMajority && OwnOutage.Stage is OutageStage.Ended)
        {
            Publish(new SiloOutage(self, OwnOutage.Number + 1, OutageStage.Reported));
        }
        else if (!lacksMajority && _outages.Count > 0)
        {
            JudgeOutages();
        }
    }

    private void JudgeOutages()
    {
        // A silo that is left out rests before it returns, unless no other one can lead.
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

    // An outage of all silos moves no shard: the first silo to recover would have to open every ledger.
    private bool HasLasted(long reportedAt) => _ticks - Math.Max(reportedAt, _lackedAt) >= CutOffAfter / tick;

    // It would otherwise return in exchange for the silent silo. It leads nothing, so leaving it out early moves no shard.
    private bool HoldsNeededPlace(string silo) => IsFull && Newest.Has(silo) && SilentFor(Limit).Length > 0;

    private void EndOutage()
    {
        _returnedAt = IsLeftOut ? _ticks : _returnedAt;
        Publish(OwnOutage with { Stage = OutageStage.Ended });
    }

    // The demoted silos and those that are left out, but never all. A silo with a fault leads better than one without a majority.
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
