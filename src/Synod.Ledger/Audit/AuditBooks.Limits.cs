using System.Numerics;

namespace Synod.Ledger;

/// <content>
/// Debit limits. Execution counts a successor by its difference to the reservation. Here the reservation is released in full, and the
/// successor is then excused the amount that the release did not give back.
/// </content>
internal sealed partial class AuditBooks
{
    private readonly Dictionary<AccountId, AuditedLimit[]> _limits = [];
    private DayBegun _day = new(default, default, default);

    // Between a replaced reservation's end and its successor: each of its limits before the release, and the excused amount.
    private readonly Dictionary<AuditedLimit, (BigInteger Used, BigInteger Excused)> _beforeSuccessor = [];

    public int LimitedAccounts => _limits.Count;

    /// <summary>Compares an account's limits in the executed state with these books. Returns the difference, or null.</summary>
    /// <param name="id">The account.</param>
    /// <param name="counters">Its limits in the state.</param>
    /// <param name="time">The time of the newest block.</param>
    public string? Compare(AccountId id, LimitCounter[] counters, Timestamp time)
    {
        var booked = LimitsOf(id).Select(limit => (limit.Terms, time < limit.EndsAt ? limit.Used : 0));
        return booked.SequenceEqual(counters.Select(counter => (counter.Limit, (BigInteger)counter.At(time).Used)))
            ? null
            : $"The entries of the account '{id}' do not add up to its debit limits.";
    }

    /// <summary>Counts an entry before it is booked. Returns its fault, or null.</summary>
    private string? CountDebits(Entry entry)
    {
        switch (entry)
        {
            case DayBegun day:
                return BeginDay(day);
            case AccountChanged changed:
                SetLimits(changed);
                return null;
            case var _ when _limits.Count == 0 || entry.IsLapse:
                return null;
            case TransactionPosted { Additions.Capture: { } capture } part:
                var captured = capture.IsLast ? _reserved.GetValueOrDefault(capture.Reservation) : null;
                Release(capture.Reservation, captured?.Transfers, part.Transfers);
                return null;
            case TransactionEntry made:
                return Count(made, made.Transfers, made is TransactionReserved ? made.Id : null);
            case TransactionPrepared leg:
                return Count(leg, leg.Transfers, leg.Id);
            case ResolutionEntry end:
                var reserved = _reserved.GetValueOrDefault(end.Id);
                Release(end.Id, reserved?.Transfers, (end as PendingPosted)?.Transfers, end is PendingVoided { ReplacedBy: not null });
                return null;
            case HoldEnded end when end.Additions?.Capture is not { IsLast: false } && _holds.TryGetValue(end.Position, out var hold):
                Release(hold.Id, hold.Transfers, (end as HoldCommitted)?.Transfers);
                return null;
            default:
                return null;
        }
    }

    private string? BeginDay(DayBegun next)
    {
        var (last, now) = (_day, next.Timestamp.ToDateTimeOffset());
        var (day, month) = (next.DayEndsAt.ToDateTimeOffset() - now, next.MonthEndsAt.ToDateTimeOffset() - now);
        _day = next;
        if (next.Timestamp < last.DayEndsAt)
        {
            return $"It begins a day before the last one ends, at {last.DayEndsAt}.";
        }

        if (day <= TimeSpan.Zero || day > TimeSpan.FromHours(48) || month < day || month > TimeSpan.FromDays(33))
        {
            return "No calendar has its day and its month.";
        }

        return next.Timestamp < last.MonthEndsAt && next.MonthEndsAt != last.MonthEndsAt ? "It moves the end of the running month." : null;
    }

    private void SetLimits(AccountChanged changed)
    {
        _limits.Remove(changed.Id, out var before);
        if (changed.DebitLimits is { } limits)
        {
            _limits.Add(changed.Id, [.. limits.Select(Carry)]);
        }

        AuditedLimit Carry(DebitLimit terms)
        {
            var limit = before?.SingleOrDefault(earlier => earlier.Terms.Per == terms.Per) ?? new AuditedLimit();
            limit.Terms = terms;
            return limit;
        }
    }

    private string? Count(Entry entry, TransferList transfers, TransactionId? open)
    {
        foreach (var debits in transfers.GroupBy(transfer => transfer.Debit))
        {
            foreach (var limit in LimitsOf(debits.Key))
            {
                var (before, excused) = _beforeSuccessor.GetValueOrDefault(limit, (limit.Used, 0));
                var counted = BigInteger.Max(0, SumOf(debits) - excused);
                limit.Used += counted;
                if (open is { } id)
                {
                    limit.Counted[id] = counted;
                }

                if (limit.Used > before && entry.Timestamp >= _day.DayEndsAt)
                {
                    return $"It debits the limited account '{debits.Key}' after the end of the shard's day.";
                }

                if (limit.Used > before && limit.Used > limit.Terms.Amount.Value && entry.Additions?.IsPastOverdraft != true)
                {
                    return $"The account '{debits.Key}' passes its debit limit.";
                }
            }
        }

        _beforeSuccessor.Clear();
        return null;
    }

    /// <param name="id">The reservation or leg that ends.</param>
    /// <param name="remained">The rest of it; null if there is none to end.</param>
    /// <param name="posted">The part of that which is posted; null for none.</param>
    /// <param name="isReplaced">True if a successor follows.</param>
    private void Release(TransactionId id, TransferList? remained, TransferList? posted, bool isReplaced = false)
    {
        var spent = (posted ?? Enumerable.Empty<Transfer>()).ToLookup(transfer => transfer.Debit);
        foreach (var debits in remained?.GroupBy(transfer => transfer.Debit) ?? [])
        {
            var released = SumOf(debits) - SumOf(spent[debits.Key]);
            foreach (var limit in LimitsOf(debits.Key))
            {
                limit.Counted.Remove(id, out var counted);
                var givenBack = BigInteger.Min(released, counted);
                if (isReplaced)
                {
                    _beforeSuccessor[limit] = (limit.Used, released - givenBack);
                }

                limit.Used -= givenBack;
            }
        }
    }

    /// <summary>An account's limits, each in the shard's newest period.</summary>
    private AuditedLimit[] LimitsOf(AccountId id)
    {
        var limits = _limits.GetValueOrDefault(id) ?? [];
        foreach (var limit in limits)
        {
            var end = limit.Terms.Per == LimitPeriod.Day ? _day.DayEndsAt : _day.MonthEndsAt;
            if (limit.EndsAt != end)
            {
                (limit.EndsAt, limit.Used) = (end, 0);
                limit.Counted.Clear();
            }
        }

        return limits;
    }

    private sealed class AuditedLimit
    {
        public DebitLimit Terms { get; set; }

        public Timestamp EndsAt { get; set; }

        public BigInteger Used { get; set; }

        /// <summary>The part of <see cref="Used"/> that each open reservation or leg has counted.</summary>
        public Dictionary<TransactionId, BigInteger> Counted { get; } = [];
    }
}
