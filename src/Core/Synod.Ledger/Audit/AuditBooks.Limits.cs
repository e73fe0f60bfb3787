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
        var booked = LimitsOf(id, time)
            .Select(one => (one.Terms, one.EndsAt, one.Used, one.Posted, one.Extra, one.WarnedPercent, one.RefusedAt));
        var executed = counters.Select(counter => counter.At(time))
            .Select(one =>
                (one.Limit, one.EndsAt, (BigInteger)one.Used, (BigInteger)one.Posted, one.Extra, one.WarnedPercent, one.RefusedAt));
        return booked.SequenceEqual(executed) ? null : $"The entries of the account '{id}' do not add up to its debit limits.";
    }

    /// <summary>Counts an entry before it is booked. Returns its fault, or null.</summary>
    private string? CountDebits(Entry entry)
    {
        switch (entry)
        {
            case DayBegun day:
                return BeginDay(day);
            case var _ when _limits.Count == 0 || entry.IsLapse:
                return null;
            case TransactionPosted { Additions.Capture: { } capture } part:
                Release(entry, capture.Reservation, _reserved.GetValueOrDefault(capture.Reservation)?.Transfers, part.Transfers);
                return null;
            case TransactionEntry made:
                return Count(made, made.Transfers, made is TransactionReserved ? made.Id : null);
            case TransactionPrepared leg:
                return Count(leg, leg.Transfers, leg.Id);
            case ResolutionEntry end:
                Release(entry, end.Id, _reserved.GetValueOrDefault(end.Id)?.Transfers, (end as PendingPosted)?.Transfers);
                return null;
            case HoldEnded end when _holds.TryGetValue(end.Position, out var hold):
                Release(entry, hold.Id, hold.Transfers, (end as HoldCommitted)?.Transfers);
                return null;
            default:
                return null;
        }
    }

    private string? BeginDay(DayBegun next)
    {
        var last = _day;
        var now = next.Timestamp.ToDateTimeOffset();
        var day = next.DayEndsAt.ToDateTimeOffset() - now;
        var month = next.MonthEndsAt.ToDateTimeOffset() - now;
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

    private string? Count(Entry entry, TransferList transfers, TransactionId? open)
    {
        var isPassing = _passing == ((entry as TransactionEntry)?.Id ?? open);
        var hasAvoidedCount = false;
        foreach (var debits in transfers.GroupBy(transfer => transfer.Debit))
        {
            foreach (var limit in LimitsOf(debits.Key, entry.Timestamp))
            {
                var (before, excused) = _beforeSuccessor.GetValueOrDefault(limit, (limit.Used, 0));
                var counted = BigInteger.Max(0, SumOf(debits) - excused);
                if (isPassing && limit.Used + counted > before)
                {
                    // It takes back no more than the release of its reservation gave.
                    counted = before - limit.Used;
                    hasAvoidedCount = true;
                }

                var postedBefore = limit.Posted;
                limit.Used += counted;
                if (open is { } id)
                {
                    limit.Counted[id] = counted;
                }
                else
                {
                    limit.Posted += counted;
                }

                if (limit.Used > before && RiseProblem(entry, debits.Key, limit) is { } problem)
                {
                    return problem;
                }

                ExpectWarning(debits.Key, limit, before, postedBefore);
            }
        }

        _beforeSuccessor.Clear();
        if (!isPassing)
        {
            return null;
        }

        _passing = null;
        return hasAvoidedCount ? null : "It passes debit limits, although none of them would have counted it.";
    }

    /// <summary>Checks a limit whose use an entry has raised.</summary>
    private string? RiseProblem(Entry entry, AccountId id, AuditedLimit limit)
    {
        if (entry.Timestamp >= _day.DayEndsAt)
        {
            return $"It debits the limited account '{id}' after the end of the shard's day.";
        }

        if (limit.EndsAt == default)
        {
            if (limit.Terms is { Per: LimitPeriod.Week } or { StartDay: not null })
            {
                return $"It debits the account '{id}' before the period of its limit is set.";
            }

            limit.EndsAt = limit.Terms.Per == LimitPeriod.Day ? _day.DayEndsAt : _day.MonthEndsAt;
        }

        var allowed = (BigInteger)limit.Terms.Amount.Value + limit.Extra.Value;
        return limit.Used > allowed && entry.Additions?.IsPastOverdraft != true ? $"The account '{id}' passes its debit limit." : null;
    }

    /// <param name="entry">The entry that ends a reservation or leg, or posts a part of it.</param>
    /// <param name="id">That reservation or leg.</param>
    /// <param name="remained">The rest of it; null if there is none to end.</param>
    /// <param name="posted">The part of that which is posted; null for none.</param>
    private void Release(Entry entry, TransactionId id, TransferList? remained, TransferList? posted)
    {
        var keepsRest = entry is TransactionPosted or HoldEnded && entry.Additions?.Capture is { IsLast: false };
        var spent = (posted ?? Enumerable.Empty<Transfer>()).ToLookup(transfer => transfer.Debit);
        foreach (var debits in remained?.GroupBy(transfer => transfer.Debit) ?? [])
        {
            var released = SumOf(debits) - SumOf(spent[debits.Key]);
            foreach (var limit in LimitsOf(debits.Key, entry.Timestamp))
            {
                var usedBefore = limit.Used;
                var postedBefore = limit.Posted;
                limit.Counted.Remove(id, out var counted);
                var givenBack = BigInteger.Min(released, counted);
                if (entry is PendingVoided { ReplacedBy: not null })
                {
                    _beforeSuccessor[limit] = (limit.Used, released - givenBack);
                }

                if (keepsRest)
                {
                    limit.Counted[id] = givenBack;
                }
                else
                {
                    limit.Used -= givenBack;
                }

                limit.Posted += counted - givenBack;
                ExpectWarning(debits.Key, limit, usedBefore, postedBefore);
            }
        }
    }

    /// <summary>An account's limits at a time. Those whose periods have ended are cleared.</summary>
    private AuditedLimit[] LimitsOf(AccountId id, Timestamp time)
    {
        var limits = _limits.GetValueOrDefault(id) ?? [];
        foreach (var limit in limits)
        {
            if (limit.EndsAt != default && limit.EndsAt <= time)
            {
                limit.ClearUse();
                limit.EndsAt = default;
                limit.Extra = Amount.Zero;
            }
        }

        return limits;
    }

    private sealed class AuditedLimit
    {
        public DebitLimit Terms { get; set; }

        /// <summary>The end of its running period; the default if none runs.</summary>
        public Timestamp EndsAt { get; set; }

        public BigInteger Used { get; set; }

        /// <summary>The part of <see cref="Used"/> that no release can give back.</summary>
        public BigInteger Posted { get; set; }

        public Amount Extra { get; set; }

        /// <summary>The share of its last warning; 0 for none.</summary>
        public int WarnedPercent { get; set; }

        /// <summary>The time of its last warning, if that was of a refusal; otherwise the default.</summary>
        public Timestamp RefusedAt { get; set; }

        /// <summary>The part of <see cref="Used"/> that each open reservation or leg has counted.</summary>
        public Dictionary<TransactionId, BigInteger> Counted { get; } = [];

        public void ClearUse()
        {
            Used = 0;
            Posted = 0;
            Counted.Clear();
            Arm();
        }

        public void Arm()
        {
            WarnedPercent = 0;
            RefusedAt = default;
        }
    }
}
