namespace Synod.Ledger;

/// <summary>
/// A debit limit warns when its posted debits reach a further threshold, and when it refuses a transaction
/// (docs/internals/debit-limits.md). Until a shard has the <see cref="LimitWarned.RuleSetting"/>, the rule of store format 12 holds
/// instead: pending debits count too, and a refusal does not warn.
/// </summary>
internal readonly struct WarningRules(BlockOverlay block)
{
    private const long MicrosecondsBetweenRefusals = 3_600_000_000;

    /// <summary>True once the shard has the <see cref="LimitWarned.RuleSetting"/>.</summary>
    public bool CountsPosted => block.Settings.GetValueOrDefault(LimitWarned.RuleSetting) is not null;

    private Timestamp Time => block.Time;

    private LimitOverlay Limits => block.Limits;

    /// <summary>Adds the warnings that the staged entry causes for an account.</summary>
    /// <param name="id">The account.</param>
    /// <param name="before">Its counters before the entry.</param>
    /// <param name="after">The same counters after it.</param>
    public void NoteDue(AccountId id, LimitCounter[] before, LimitCounter[] after)
    {
        for (var i = 0; i < after.Length; i++)
        {
            // A sealed shard still ends due reservations and decided legs, but takes no warning.
            if (after[i].Limit.Thresholds() is [] || !after[i].IsRunning(Time) || block.IsSealed)
            {
                continue;
            }

            if (FurtherThreshold(before[i], before[i].Posted, after[i].Posted) is { } reached)
            {
                Limits.Staged!.Warnings.Add(new LimitWarned(Time, Report(id, after[i]) with { ReachedPercent = reached }));
            }

            if (!CountsPosted && !after[i].Limit.HasSeveralThresholds && FurtherThreshold(before[i], before[i].Used, after[i].Used) > 0)
            {
                Limits.Staged!.Warnings.Add(new LimitWarned(Time, Report(id, after[i])));
            }
        }
    }

    /// <summary>The warning that a limit has refused a transaction; null if it must stay quiet, or has changed since.</summary>
    /// <param name="refusing">The limit as the refusal names it. Its use may include items of a batch that was then undone.</param>
    public LimitWarned? OfRefusal(AccountDebitLimit refusing)
    {
        // A router's report may arrive after the end of the period that refused.
        if (refusing.ResetsAt <= Time)
        {
            return null;
        }

        var counter = block.LimitRules.FindCounter(refusing.Account, refusing.Per);
        if (counter is null || !MayWarnOfRefusal(counter) || (counter.Limit, counter.Extra) != (refusing.ToLimit(), refusing.Extra))
        {
            return null;
        }

        var limit = Report(refusing.Account, RunningUntil(counter, refusing.ResetsAt));
        return new LimitWarned(Time, limit with { HasRefused = true });
    }

    /// <summary>Stages a warning. It must be allowed, and report its counter exactly.</summary>
    public Refusal? Stage(LimitWarned entry)
    {
        var stated = entry.Limit;
        if (block.LimitRules.FindCounter(stated.Account, stated.Per) is not { } counter || entry.CountsPending == CountsPosted)
        {
            return LimitRefusals.NoWarning(entry);
        }

        var warned = stated.HasRefused
            ? RunningUntil(counter, stated.ResetsAt) with { RefusedAt = Time }
            : counter with { WarnedPercent = stated.ReachedPercent ?? stated.WarnAtPercent ?? 0, RefusedAt = default };
        if (!IsAllowed(entry, counter) || stated with { ReachedPercent = null, HasRefused = false } != Report(stated.Account, warned))
        {
            return LimitRefusals.NoWarning(entry);
        }

        block.LimitRules.StageCounter(stated.Account, warned);
        Limits.Staged!.Warnings.AddRange(Limits.DueWarnings?.Where(due => due != entry) ?? []);
        return null;
    }

    /// <summary>The highest threshold that a rise of a counter's use reaches; null unless it must warn of that.</summary>
    private static int? FurtherThreshold(LimitCounter counter, UInt128 before, UInt128 after)
    {
        // If an estimate has warned and was released, the use began below that threshold, and it warns again.
        var known = Math.Min(counter.WarnedPercent, counter.ThresholdReachedBy(before));
        var reached = counter.ThresholdReachedBy(after);
        return after > before && reached > known ? reached : null;
    }

    private bool IsAllowed(LimitWarned entry, LimitCounter counter)
    {
        if (entry.Limit.HasRefused)
        {
            return MayWarnOfRefusal(counter)
                && (counter.IsRunning(Time) || LimitPeriods.MayEndAt(counter.Limit.Per, entry.Limit.ResetsAt, Time));
        }

        var isFirstOfFormat12 = entry.CountsPending && !counter.HasWarned && counter.ThresholdReachedBy(counter.Used) > 0;
        return counter.IsRunning(Time) && (isFirstOfFormat12 || Limits.DueWarnings?.Contains(entry) == true);
    }

    private bool MayWarnOfRefusal(LimitCounter counter) => counter.Limit.Thresholds() is not []
        && (counter.RefusedAt == default || Time.Microseconds - counter.RefusedAt.Microseconds >= MicrosecondsBetweenRefusals);

    // A limit may refuse the first debit of its period. The warning then begins the period, so that the counter remembers it.
    private LimitCounter RunningUntil(LimitCounter counter, Timestamp end) =>
        counter.IsRunning(Time) ? counter : counter with { EndsAt = end };

    private AccountDebitLimit Report(AccountId id, LimitCounter counter) => counter.Report(block.Existing(id), counter.EndsAt);
}
