namespace Synod.Ledger;

/// <content>The rules for debit limits (docs/internals/debit-limits.md). A block without limited accounts allocates nothing here.</content>
internal sealed partial class BlockOverlay
{
    // The counters of accounts by place after the committed entries, in the order of first touch.
    private OrderedDictionary<int, LimitCounter[]>? _limits;
    private PeriodEnds? _ends;

    // The warnings that the last committed debit has caused, and that have not followed it yet.
    private List<LimitWarned>? _dueWarnings;

    // In a trial, the calendar by which a debit may begin its limits' own periods; otherwise null.
    private LedgerCalendar? _calendar;

    /// <summary>The effect of the staged entry on debit limits; null for none.</summary>
    public StagedLimits? StagedLimits { get; private set; }

    /// <summary>True if the next transaction or leg passes limits: after a <see cref="LimitsPassed"/>, or in a trial.</summary>
    public bool PassesLimits { get; private set; }

    /// <summary>The ends of the shard's newest day and month.</summary>
    public PeriodEnds Ends => _ends ?? state.LimitBook.Ends;

    /// <summary>The accounts whose limits the block touched, by place, with their counters after it; null for none.</summary>
    public OrderedDictionary<int, LimitCounter[]>? TouchedLimits => _limits;

    /// <summary>An account's limits as an entry has them; null for none.</summary>
    public ValueList<DebitLimit>? LimitsOf(AccountId id) =>
        CountersAt(Accounts.FindNumber(id)) is [_, ..] counters ? new(Array.ConvertAll(counters, counter => counter.Limit)) : null;

    /// <summary>An account's counter for a period, at the block's time; null if it has no such limit.</summary>
    public LimitCounter? FindCounter(AccountId id, LimitPeriod period) =>
        Array.Find(CountersAt(Accounts.FindNumber(id)), counter => counter.Limit.Per == period)?.At(time);

    /// <summary>The bytes by which the staged entry grows the counters, as <see cref="StateSize"/> estimates them.</summary>
    public long BytesAddedToLimits()
    {
        if (StagedLimits is not { } staged)
        {
            return 0;
        }

        return Math.Max(0, staged.Accounts.Sum(after => StateSize.Of(after.Counters).Bytes - StateSize.Of(CountersAt(after.Place)).Bytes));
    }

    /// <summary>Commits the staged entry's effect on limits.</summary>
    public void CommitLimits()
    {
        _dueWarnings = StagedLimits?.Warnings;
        if (StagedLimits is not { } staged)
        {
            return;
        }

        _limits ??= [];
        foreach (var (place, counters) in staged.Accounts)
        {
            _limits[place] = counters;
        }
    }

    private LimitCounter[] CountersAt(int place) =>
        _limits is not null && _limits.TryGetValue(place, out var counters) ? counters : state.LimitBook.Of(place);

    private void MergeLimitsInto(LimitBook target)
    {
        target.Ends = Ends;
        if (_limits is null)
        {
            return;
        }

        foreach (var (place, counters) in _limits)
        {
            target.Set(place, counters);
        }
    }

    /// <summary>Stages the limits of a change. A limit of a period that had one keeps its count, and any other starts at 0.</summary>
    private Refusal? StageLimits(AccountChanged entry)
    {
        var place = Accounts.FindNumber(entry.Id);
        var before = CountersAt(place);
        if (before is [] && entry.DebitLimits is null)
        {
            return null;
        }

        StagedLimits = new();
        StagedLimits.Accounts.Add((place, entry.DebitLimits?.Select(CounterOf).ToArray() ?? []));
        return entry.DebitLimits is null ? null : RefusalInConsortium("debit limits");

        LimitCounter CounterOf(DebitLimit limit) =>
            Array.Find(before, counter => counter.Limit.Per == limit.Per)?.Under(limit) ?? new(limit);
    }

    private Refusal? StagePeriod(LimitPeriodSet entry)
    {
        if (FindCounter(entry.Id, entry.Per) is not { } counter || !LimitPeriods.MayEndAt(entry.Per, entry.EndsAt, time))
        {
            return LimitRefusals.NoPeriod(entry);
        }

        StageCounter(entry.Id, counter.After(entry, Existing(entry.Id).Revision));
        return null;
    }

    private Refusal? StageWarning(LimitWarned entry)
    {
        var id = entry.Limit.Account;
        if (FindCounter(id, entry.Limit.Per) is not { IsAtThreshold: true } counter
            || !counter.IsRunning(time)
            || entry.Limit != counter.Report(Existing(id), counter.EndsAt)
            || (counter.HasWarned && _dueWarnings?.Contains(entry) != true))
        {
            return LimitRefusals.NoWarning(entry);
        }

        StageCounter(id, counter with { HasWarned = true });
        StagedLimits!.Warnings.AddRange(_dueWarnings?.Where(due => due != entry) ?? []);
        return null;
    }

    private void StageCounter(AccountId id, LimitCounter changed)
    {
        var place = Accounts.FindNumber(id);
        var counters = Array.ConvertAll(CountersAt(place), counter => counter.Limit.Per == changed.Limit.Per ? changed : counter);
        StagedLimits = new();
        StagedLimits.Accounts.Add((place, counters));
    }
}
