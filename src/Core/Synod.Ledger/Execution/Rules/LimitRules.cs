namespace Synod.Ledger;

/// <summary>
/// The entries about debit limits themselves: a change of an account's limits, and the start of a period
/// (docs/internals/debit-limits.md). <see cref="DebitRules"/> counts the debits, and <see cref="WarningRules"/> warns.
/// </summary>
internal readonly struct LimitRules(BlockOverlay block)
{
    private Timestamp Time => block.Time;

    private AccountOverlay Accounts => block.Accounts;

    private LimitOverlay Limits => block.Limits;

    /// <summary>An account's limits as an entry has them; null for none.</summary>
    public ValueList<DebitLimit>? LimitsOf(AccountId id) =>
        Limits.CountersAt(Accounts.FindNumber(id)) is [_, ..] counters ? new(Array.ConvertAll(counters, counter => counter.Limit)) : null;

    /// <summary>An account's counter for a period, at the block's time; null if it has no such limit.</summary>
    public LimitCounter? FindCounter(AccountId id, LimitPeriod period) =>
        Array.Find(Limits.CountersAt(Accounts.FindNumber(id)), counter => counter.Limit.Per == period)?.At(Time);

    /// <summary>Stages the limits of a change. A limit of a period that had one keeps its count, and any other starts at 0.</summary>
    public Refusal? StageChange(AccountChanged entry)
    {
        var place = Accounts.FindNumber(entry.Id);
        var before = Limits.CountersAt(place);
        if (before is [] && entry.DebitLimits is null)
        {
            return null;
        }

        Limits.Staged = new();
        Limits.Staged.Accounts.Add((place, entry.DebitLimits?.Select(CounterOf).ToArray() ?? []));

        // The ledger itself repeats limits that the account or the chart has. Those have passed the format gate, and must not fail.
        var areNew = entry.DebitLimits is { } limits
            && !limits.Equals(LimitsOf(entry.Id)) && !limits.Equals(block.Chart.DebitLimitsOf(entry.Id));
        return areNew ? RefusalOfTerms(entry.DebitLimits!) : null;

        LimitCounter CounterOf(DebitLimit limit) =>
            Array.Find(before, counter => counter.Limit.Per == limit.Per)?.Under(limit) ?? new(limit);
    }

    /// <summary>Refuses the limits of an account or a chart if the ledger's kind or the store's format lacks them.</summary>
    public Refusal? RefusalOfTerms(IEnumerable<DebitLimit> limits)
    {
        if (block.RefusalInConsortium("debit limits") is { } refusal)
        {
            return refusal;
        }

        return limits.Any(limit => limit.HasSeveralThresholds)
            ? block.Use(StoreFeature.SeveralThresholds, StoreFeature.BeyondMaxFormat)
            : null;
    }

    /// <summary>Stages an entry that begins or resets a limit's period, or gives it an extra amount.</summary>
    public Refusal? StagePeriod(LimitPeriodSet entry)
    {
        if (FindCounter(entry.Id, entry.Per) is not { } counter || !LimitPeriods.MayEndAt(entry.Per, entry.EndsAt, Time))
        {
            return LimitRefusals.NoPeriod(entry);
        }

        StageCounter(entry.Id, counter.After(entry, block.Existing(entry.Id).Revision));
        return null;
    }

    /// <summary>Stages new values for one limit of an account.</summary>
    public void StageCounter(AccountId id, LimitCounter changed)
    {
        var place = Accounts.FindNumber(id);
        var counters = Array.ConvertAll(Limits.CountersAt(place), counter => counter.Limit.Per == changed.Limit.Per ? changed : counter);
        Limits.Staged = new();
        Limits.Staged.Accounts.Add((place, counters));
    }
}
