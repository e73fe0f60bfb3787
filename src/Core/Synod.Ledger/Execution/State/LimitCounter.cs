using System.Collections.Immutable;

namespace Synod.Ledger;

/// <summary>A debit limit, with the debits that it has counted in its newest period (docs/internals/debit-limits.md).</summary>
internal sealed record LimitCounter(DebitLimit Limit)
{
    /// <summary>The end of the period that it counts; the beginning of time if it has counted nothing.</summary>
    public Timestamp EndsAt { get; init; }

    /// <summary>The sum of the counted debits. It is at most the account's posted, pending and held ones, so it fits.</summary>
    public UInt128 Used { get; init; }

    /// <summary>The part of <see cref="Used"/> that each open reservation or leg can still give back, unless that is 0.</summary>
    public ImmutableDictionary<TransactionId, UInt128> Open { get; init; } = ImmutableDictionary<TransactionId, UInt128>.Empty;

    /// <summary>The sum of <see cref="Open"/>.</summary>
    public UInt128 Pending { get; init; }

    /// <summary>The part of <see cref="Used"/> that is spent. Only a reset lowers it.</summary>
    public UInt128 Posted => Used - Pending;

    /// <summary>The amount that adds to the limit in this period.</summary>
    public Amount Extra { get; init; }

    /// <summary>The share of its last warning since it was armed; 0 for none.</summary>
    public int WarnedPercent { get; init; }

    /// <summary>When it warned of a refusal, unless it has since warned of a share or was armed; the beginning of time for never.</summary>
    public Timestamp RefusedAt { get; init; }

    /// <summary>True if it has warned of a share since it was armed.</summary>
    public bool HasWarned => WarnedPercent > 0;

    /// <summary>The account's revision that last reset it in this period, by which a retry is recognized; 0 for none.</summary>
    public int ResetRevision { get; init; }

    /// <summary>True if it has a value that the digests of version 1.9 lack.</summary>
    public bool HasExtendedState => !Extra.IsZero || HasWarned || ResetRevision > 0;

    /// <summary>True if it has a term or a value that the digests of version 2.0 lack.</summary>
    public bool HasWarningState => Limit.HasSeveralThresholds || RefusedAt != default;

    /// <summary>The most by which an entry may raise <see cref="Used"/>.</summary>
    public UInt128 Left => LimitMath.Left(Limit.Amount.Value, Extra.Value, Used);

    /// <summary>The highest share to warn at that a part of its use reaches; 0 for none.</summary>
    public int ThresholdReachedBy(UInt128 part) =>
        Limit.Thresholds().LastOrDefault(percent => LimitMath.HasUsed(percent, Limit.Amount.Value, Extra.Value, part));

    /// <summary>True if it has a period that contains a time.</summary>
    public bool IsRunning(Timestamp time) => time < EndsAt;

    /// <summary>The counter at a time. It is empty once its period has ended, so midnight needs no work.</summary>
    public LimitCounter At(Timestamp time) => IsRunning(time) ? this : new(Limit);

    /// <summary>The end of the period that contains a time; null if that needs a calendar, and there is none.</summary>
    public Timestamp? EndAt(Timestamp time, PeriodEnds ends, LedgerCalendar? calendar) =>
        IsRunning(time) ? EndsAt : ends.EndOf(Limit, time, calendar);

    /// <summary>The counter under other terms of the same period. It keeps its count.</summary>
    public LimitCounter Under(DebitLimit limit)
    {
        var changed = this with { Limit = limit };
        return limit with { StartDay = Limit.StartDay } == Limit ? changed : changed.Armed();
    }

    /// <summary>The counter after its period is set. Call it on the result of <see cref="At"/>.</summary>
    /// <param name="set">The entry.</param>
    /// <param name="revision">The account's revision.</param>
    public LimitCounter After(LimitPeriodSet set, int revision)
    {
        if (set.IsReset)
        {
            return new(Limit) { EndsAt = set.EndsAt, Extra = set.Extra, ResetRevision = revision };
        }

        var changed = this with { EndsAt = set.EndsAt, Extra = set.Extra };
        return set.Extra == Extra ? changed : changed.Armed();
    }

    /// <summary>The counter after a part of a reservation or leg is posted. Its use stays, but that part can no longer come back.</summary>
    /// <param name="id">The reservation or leg.</param>
    /// <param name="left">Its debits of the account that remain.</param>
    public LimitCounter AfterCapture(TransactionId id, UInt128 left)
    {
        var counted = Open.GetValueOrDefault(id);
        return counted <= left
            ? this
            : this with { Open = left == 0 ? Open.Remove(id) : Open.SetItem(id, left), Pending = Pending - counted + left };
    }

    /// <summary>The counter as a refusal or a warning reports it.</summary>
    public AccountDebitLimit Report(Account account, Timestamp end) =>
        AccountDebitLimit.Of(account.Id, account.Asset, Limit, end, Extra, new Amount(Used));

    /// <summary>The counter after an entry. Call it on the result of <see cref="At"/>.</summary>
    /// <param name="change">The entry's effect on the account's debits.</param>
    /// <param name="ends">The shard's periods. For a rise they must be running, and so must a period of the limit's own.</param>
    public LimitCounter After(in DebitChange change, PeriodEnds ends)
    {
        // A reservation gives back at most what it has counted here. Otherwise a void of yesterday's would make room today.
        var inherited = change.Ended is { } id ? Open.GetValueOrDefault(id) : 0;
        var givenBack = UInt128.Min(change.Fall, inherited);
        var counted = change.Opened is null ? 0 : inherited - givenBack + change.Rise;
        var open = change.Ended is { } ended ? Open.Remove(ended) : Open;
        return this with
        {
            EndsAt = change.Rise > 0 && EndsAt == default ? ends.Of(Limit.Per) : EndsAt,
            Used = checked(Used - givenBack + change.Rise),
            Open = change.Opened is { } opened && counted > 0 ? open.Add(opened, counted) : open,
            Pending = Pending - inherited + counted,
        };
    }

    /// <summary>The counter with all of its warnings allowed again.</summary>
    private LimitCounter Armed() => this with { WarnedPercent = 0, RefusedAt = default };
}

/// <summary>The effect of an entry on the debits of one account.</summary>
/// <param name="Ended">The reservation or leg that the entry ends or replaces; null for none.</param>
/// <param name="Opened">The reservation or leg that the entry makes; null for none.</param>
internal readonly record struct DebitChange(TransactionId? Ended, TransactionId? Opened)
{
    /// <summary>The debits that remained of <see cref="Ended"/>.</summary>
    public UInt128 Remained { get; init; }

    /// <summary>The debits that the entry posts, reserves or holds.</summary>
    public UInt128 Debited { get; init; }

    /// <summary>True if an increase does not count.</summary>
    public bool PassesLimits { get; init; }

    public UInt128 Rise => PassesLimits ? 0 : Debited - UInt128.Min(Debited, Remained);

    public UInt128 Fall => Remained - UInt128.Min(Debited, Remained);
}
