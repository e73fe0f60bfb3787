using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The debit limits of a shard's accounts. An account's array never changes, so other threads may read it.</summary>
internal sealed class LimitBook
{
    private readonly Dictionary<int, LimitCounter[]> _byPlace = [];

    /// <summary>The ends of the newest <see cref="DayBegun"/>.</summary>
    public PeriodEnds Ends { get; set; }

    /// <summary>The counters of each account that has limits, by its place.</summary>
    public IReadOnlyDictionary<int, LimitCounter[]> ByPlace => _byPlace;

    /// <summary>Their part of the <see cref="StateSize"/>.</summary>
    public StateSize Size { get; private set; }

    /// <summary>The counters of the account at a place, the shortest period first; empty if it has no limits.</summary>
    public LimitCounter[] Of(int place) => _byPlace.GetValueOrDefault(place) ?? [];

    public void Set(int place, LimitCounter[] counters)
    {
        Size = Size.Replace(StateSize.Of(Of(place)), StateSize.Of(counters));
        if (counters is [])
        {
            _byPlace.Remove(place);
        }
        else
        {
            _byPlace[place] = counters;
        }
    }
}

/// <summary>The debit limits of one account after a block. Later blocks do not change it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AccountLimits
{
    private readonly LimitCounter[] _counters;
    private readonly PeriodEnds _ends;

    internal AccountLimits(LimitCounter[] counters, PeriodEnds ends)
    {
        _counters = counters;
        _ends = ends;
    }

    /// <summary>The limits as a debit at a time would find them; null if that needs the calendar, and there is none.</summary>
    /// <param name="time">A time that is not before the block.</param>
    /// <param name="calendar">The ledger's calendar; null if this version does not know its time zone.</param>
    public IReadOnlyList<DebitLimitUsage>? At(Timestamp time, LedgerCalendar? calendar)
    {
        if (_ends.At(time, calendar) is not { } ends)
        {
            return null;
        }

        var usages = new List<DebitLimitUsage>(_counters.Length);
        foreach (var counter in _counters.Select(counter => counter.At(time)))
        {
            if (counter.EndAt(time, ends, calendar) is not { } end)
            {
                return null;
            }

            var limit = counter.Limit;
            usages.Add(new DebitLimitUsage(limit.Per, limit.Amount, new Amount(counter.Used), end)
            {
                StartDay = limit.StartDay,
                WarnAtPercent = limit.WarnAtPercent,
                WarnAtPercents = limit.WarnAtPercents,
                Extra = counter.Extra,
            });
        }

        return usages.ToArray();
    }
}
