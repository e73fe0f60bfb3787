using System.Collections.Immutable;

namespace Synod.Ledger;

/// <summary>A debit limit, with the debits that it has counted in its newest period (docs/internals/debit-limits.md).</summary>
internal sealed record LimitCounter(DebitLimit Limit)
{
    /// <summary>The end of the period that it counts; the beginning of time if it has counted nothing.</summary>
    public Timestamp EndsAt { get; init; }

    /// <summary>The sum of the counted debits. It is at most the account's posted, pending and held ones, so it fits.</summary>
    public UInt128 Used { get; init; }

    /// <summary>The part of <see cref="Used"/> that each open reservation or leg has counted, unless that is 0.</summary>
    public ImmutableDictionary<TransactionId, UInt128> Open { get; init; } = ImmutableDictionary<TransactionId, UInt128>.Empty;

    /// <summary>The most by which an entry may raise <see cref="Used"/>.</summary>
    public UInt128 Left => Limit.Amount.Value - UInt128.Min(Used, Limit.Amount.Value);

    /// <summary>The counter at a time. It is empty once its period has ended, so midnight needs no work.</summary>
    public LimitCounter At(Timestamp time) => time < EndsAt ? this : new(Limit);

    /// <summary>The counter after an entry. Call it on the result of <see cref="At"/>.</summary>
    /// <param name="change">The entry's effect on the account's debits.</param>
    /// <param name="ends">The shard's periods. They must be running if the change is a rise.</param>
    public LimitCounter After(in DebitChange change, PeriodEnds ends)
    {
        // A reservation gives back at most what it has counted here. Otherwise a void of yesterday's would make room today.
        var inherited = change.Ended is { } id ? Open.GetValueOrDefault(id) : 0;
        var givenBack = UInt128.Min(change.Fall, inherited);
        var counted = inherited - givenBack + change.Rise;
        var open = change.Ended is { } ended ? Open.Remove(ended) : Open;
        return this with
        {
            EndsAt = change.Rise > 0 ? ends.Of(Limit.Per) : EndsAt,
            Used = checked(Used - givenBack + change.Rise),
            Open = change.Opened is { } opened && counted > 0 ? open.Add(opened, counted) : open,
        };
    }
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

    public UInt128 Rise => Debited - UInt128.Min(Debited, Remained);

    public UInt128 Fall => Remained - UInt128.Min(Debited, Remained);
}
