namespace Synod.Ledger;

/// <content>How debit limits count an entry's debits (docs/internals/debit-limits.md).</content>
internal sealed partial class BlockOverlay
{
    /// <summary>
    /// True for a reversal, or its leg, that leaves the balance of each limited account that it debits unchanged. It passes limits, as a
    /// correction does. A pending one may be posted with other amounts, but that needs the permission that can pass limits anyway.
    /// </summary>
    public bool OnlyPassesThroughLimits(Command command, Entry entry)
    {
        var reversal = entry switch
        {
            TransactionPosted { Reverses: not null } posted => posted.Transfers,
            TransactionReserved { Original: not null } reserved => reserved.Transfers,
            TransactionPrepared leg when command is PrepareTransaction { IsReversal: true } => leg.Transfers,
            _ => null,
        };
        if (reversal is null)
        {
            return false;
        }

        var limited = reversal.Select(transfer => transfer.Debit).Distinct().Where(id => CountersOf(id) is not []).ToArray();
        return limited is not [] && Array.TrueForAll(limited, id => reversal.NetDebitOf(id).IsZero);
    }

    /// <summary>Counts new debits, after their accounts are staged. A successor counts only the difference to its reservation.</summary>
    /// <param name="transfers">The transfers that the entry posts, reserves or holds.</param>
    /// <param name="opened">The id under which they stay open; null if they are posted.</param>
    /// <param name="mayExceed">True if they pass a limit, and still count.</param>
    private Refusal? StageDebits(ReadOnlySpan<Transfer> transfers, TransactionId? opened, bool mayExceed)
    {
        if (_replaced is null && !Accounts.StagesLimits)
        {
            return null;
        }

        return StageCounters(new DebitChange(_replaced?.Id, opened), _replaced?.Transfers, transfers, mayExceed);
    }

    /// <summary>Gives back the amounts that the end of a reservation or leg does not post. It is never refused: nothing rises.</summary>
    private void StageRelease(TransactionId id, TransferList remained, TransferList? posted) =>
        _ = StageCounters(new DebitChange(id, Opened: null), remained, posted is null ? [] : posted.AsSpan(), mayExceed: true);

    private Refusal? StageCounters(DebitChange empty, TransferList? remained, ReadOnlySpan<Transfer> debited, bool mayExceed)
    {
        if (_limits is null && state.LimitBook.ByPlace.Count == 0 && !Accounts.StagesLimits)
        {
            return null;
        }

        foreach (var (id, change) in SumByLimitedAccount(empty, remained is null ? [] : remained.AsSpan(), debited))
        {
            StagedLimits ??= new();
            if (PassesLimits && change.Rise > 0)
            {
                StagedLimits.AvoidsCount = true;
            }

            if (StageAccountCounters(StagedLimits, id, change with { PassesLimits = PassesLimits }, mayExceed) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    private Refusal? StageAccountCounters(StagedLimits staged, AccountId id, DebitChange change, bool mayExceed)
    {
        var counters = Array.ConvertAll(CountersOf(id), counter => counter.At(time));
        var isRise = change.Rise > 0;
        if (isRise && (Ends.Day <= time || !TryBeginOwnPeriods(staged, id, counters)))
        {
            return LimitRefusals.DayNotBegun;
        }

        if (!mayExceed && RefusalOfRise(id, counters, change.Rise) is { } refusal)
        {
            return refusal;
        }

        for (var i = 0; i < counters.Length; i++)
        {
            var before = counters[i];
            counters[i] = before.After(change, Ends);
            if (isRise && counters[i].IsAtThreshold && MayWarnAfter(before))
            {
                staged.Warnings.Add(new LimitWarned(time, counters[i].Report(Existing(id), counters[i].EndsAt)));
            }
        }

        staged.Accounts.Add((Accounts.FindNumber(id), counters));
        return null;
    }

    /// <summary>True if a limit has not warned yet, or if releases have since taken its use below the threshold.</summary>
    private static bool MayWarnAfter(LimitCounter before) => !before.HasWarned || !before.IsAtThreshold;

    /// <summary>Begins the weeks and anniversary months that are not running. Only a leader's trial can; elsewhere it is false.</summary>
    private bool TryBeginOwnPeriods(StagedLimits staged, AccountId id, LimitCounter[] counters)
    {
        for (var i = 0; i < counters.Length; i++)
        {
            var limit = counters[i].Limit;
            if (!limit.HasOwnPeriods || counters[i].IsRunning(time))
            {
                continue;
            }

            if (Ends.EndOf(limit, time, _calendar) is not { } end || !LimitPeriods.MayEndAt(limit.Per, end, time))
            {
                return false;
            }

            staged.Periods.Add(new LimitPeriodSet(time, id, limit.Per, end, Amount.Zero, IsReset: false));
            counters[i] = counters[i] with { EndsAt = end };
        }

        return true;
    }

    /// <summary>An account's counters. One that the chart is about to open has those of its rule.</summary>
    private LimitCounter[] CountersOf(AccountId id)
    {
        var place = Accounts.FindNumber(id);
        if (place >= 0)
        {
            return CountersAt(place);
        }

        return Accounts.TryGet(id, out _) && Chart.DebitLimitsOf(id) is { } limits ? [.. limits.Select(one => new LimitCounter(one))] : [];
    }

    private OrderedDictionary<AccountId, DebitChange> SumByLimitedAccount(
        DebitChange empty, ReadOnlySpan<Transfer> remained, ReadOnlySpan<Transfer> debited)
    {
        var changes = new OrderedDictionary<AccountId, DebitChange>();
        foreach (ref readonly var transfer in remained)
        {
            if (IsLimited(transfer.Debit, out var change))
            {
                changes[transfer.Debit] = change with { Remained = change.Remained + transfer.Amount.Value };
            }
        }

        foreach (ref readonly var transfer in debited)
        {
            if (IsLimited(transfer.Debit, out var change))
            {
                changes[transfer.Debit] = change with { Debited = change.Debited + transfer.Amount.Value };
            }
        }

        return changes;

        bool IsLimited(AccountId id, out DebitChange soFar)
        {
            if (changes.TryGetValue(id, out soFar))
            {
                return true;
            }

            soFar = empty;
            return CountersOf(id) is not [];
        }
    }

    private Refusal? RefusalOfRise(AccountId id, LimitCounter[] counters, UInt128 rise)
    {
        var exceeded = Array.FindAll(counters, counter => rise > counter.Left);
        if (exceeded is [])
        {
            return null;
        }

        // Names the limit that refuses for longest, so that its advice holds for the others too. Of equals, it takes the longer period.
        var named = exceeded.OrderBy(counter => rise > counter.Limit.Amount.Value).ThenBy(counter => EndOf(counter).Microseconds).Last();
        var held = HeldOf(id).Debits;
        var mayPass = Array.TrueForAll(exceeded, one => rise <= (one with { Used = one.Used - UInt128.Min(one.Used, held) }).Left);

        // A due reservation gives its amount back when it expires.
        Lacking = new AccountSide(id, IsDebit: true);
        return LimitRefusals.Exceeded(named.Report(Existing(id), EndOf(named)), rise) with { Held = mayPass ? id : null };

        Timestamp EndOf(LimitCounter counter) => counter.IsRunning(time) ? counter.EndsAt : Ends.Of(counter.Limit.Per);
    }
}
