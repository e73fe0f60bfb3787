namespace Synod.Ledger;

/// <summary>
/// Counts an entry's debits against the limits of their accounts, and refuses those that exceed one (docs/internals/debit-limits.md).
/// </summary>
internal readonly struct DebitRules(BlockOverlay block)
{
    private Timestamp Time => block.Time;

    private AccountOverlay Accounts => block.Accounts;

    private LimitOverlay Limits => block.Limits;

    private Trial Trial => block.Trial;

    private Chart Chart => block.Chart;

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

        var limited = reversal.Select(transfer => transfer.Debit).Distinct().Where(HasLimits).ToArray();
        return limited is not [] && Array.TrueForAll(limited, id => reversal.NetDebitOf(id).IsZero);
    }

    /// <summary>Counts new debits, after their accounts are staged. A successor counts only the difference to its reservation.</summary>
    /// <param name="transfers">The transfers that the entry posts, reserves or holds.</param>
    /// <param name="opened">The id under which they stay open; null if they are posted.</param>
    /// <param name="mayExceed">True if they pass a limit, and still count.</param>
    public Refusal? StageDebits(ReadOnlySpan<Transfer> transfers, TransactionId? opened, bool mayExceed)
    {
        if (block.Replaced is null && !Accounts.StagesLimits)
        {
            return null;
        }

        return StageCounters(new DebitChange(block.Replaced?.Id, opened), block.Replaced?.Transfers, transfers, mayExceed);
    }

    /// <summary>Gives back the amounts that the end of a reservation or leg does not post. It is never refused: nothing rises.</summary>
    public void StageRelease(TransactionId id, TransferList remained, TransferList? posted) =>
        _ = StageCounters(new DebitChange(id, Opened: null), remained, posted is null ? [] : posted.AsSpan(), mayExceed: true);

    /// <summary>Notes that a part of a reservation or leg is posted, and that a rest stays open.</summary>
    public void StageCapture(TransactionId id, TransferList remained, TransferList part)
    {
        if (Limits.AreNone)
        {
            return;
        }

        foreach (var (account, change) in SumByLimitedAccount(default, remained.AsSpan(), part.AsSpan()))
        {
            var before = CountersOf(account);
            var counters = Array.ConvertAll(before, counter => counter.AfterCapture(id, left: change.Fall));
            Limits.Staged ??= new() { IsCapture = true };
            Limits.Staged.Accounts.Add((Accounts.FindNumber(account), counters));
            block.WarningRules.NoteDue(account, before, counters);
        }
    }

    private Refusal? StageCounters(DebitChange empty, TransferList? remained, ReadOnlySpan<Transfer> debited, bool mayExceed)
    {
        if (Limits.AreNone && !Accounts.StagesLimits)
        {
            return null;
        }

        foreach (var (id, change) in SumByLimitedAccount(empty, remained is null ? [] : remained.AsSpan(), debited))
        {
            Limits.Staged ??= new();
            if (Limits.ArePassed && change.Rise > 0)
            {
                Limits.Staged.AvoidsCount = true;
            }

            if (StageAccountCounters(Limits.Staged, id, change with { PassesLimits = Limits.ArePassed }, mayExceed) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    private Refusal? StageAccountCounters(StagedLimits staged, AccountId id, DebitChange change, bool mayExceed)
    {
        var time = Time;
        var counters = Array.ConvertAll(CountersOf(id), counter => counter.At(time));
        var isRise = change.Rise > 0;
        if (isRise && (Limits.Ends.Day <= Time || !TryBeginOwnPeriods(staged, id, counters)))
        {
            return LimitRefusals.DayNotBegun;
        }

        if (!mayExceed && RefusalOfRise(id, counters, change.Rise) is { } refusal)
        {
            return refusal;
        }

        var ends = Limits.Ends;
        var after = Array.ConvertAll(counters, counter => counter.After(change, ends));
        staged.Accounts.Add((Accounts.FindNumber(id), after));
        block.WarningRules.NoteDue(id, counters, after);
        return null;
    }

    /// <summary>Begins the weeks and anniversary months that are not running. Only a leader's trial can; elsewhere it is false.</summary>
    private bool TryBeginOwnPeriods(StagedLimits staged, AccountId id, LimitCounter[] counters)
    {
        for (var i = 0; i < counters.Length; i++)
        {
            var limit = counters[i].Limit;
            if (!limit.HasOwnPeriods || counters[i].IsRunning(Time))
            {
                continue;
            }

            if (Limits.Ends.EndOf(limit, Time, Trial.Calendar) is not { } end || !LimitPeriods.MayEndAt(limit.Per, end, Time))
            {
                return false;
            }

            staged.Periods.Add(new LimitPeriodSet(Time, id, limit.Per, end, Amount.Zero, IsReset: false));
            counters[i] = counters[i] with { EndsAt = end };
        }

        return true;
    }

    /// <summary>True if an account has a debit limit, or gets one when the chart opens it.</summary>
    public bool HasLimits(AccountId id) => CountersOf(id) is not [];

    /// <summary>An account's counters. One that the chart is about to open has those of its rule.</summary>
    private LimitCounter[] CountersOf(AccountId id)
    {
        var place = Accounts.FindNumber(id);
        if (place >= 0)
        {
            return Limits.CountersAt(place);
        }

        return Accounts.TryGet(id, out _) && Chart.DebitLimitsOf(id) is { } limits ? [.. limits.Select(one => new LimitCounter(one))] : [];
    }

    private OrderedDictionary<AccountId, DebitChange> SumByLimitedAccount(
        DebitChange empty, ReadOnlySpan<Transfer> remained, ReadOnlySpan<Transfer> debited)
    {
        var changes = new OrderedDictionary<AccountId, DebitChange>();
        foreach (ref readonly var transfer in remained)
        {
            if (IsLimited(changes, empty, transfer.Debit, out var change))
            {
                changes[transfer.Debit] = change with { Remained = change.Remained + transfer.Amount.Value };
            }
        }

        foreach (ref readonly var transfer in debited)
        {
            if (IsLimited(changes, empty, transfer.Debit, out var change))
            {
                changes[transfer.Debit] = change with { Debited = change.Debited + transfer.Amount.Value };
            }
        }

        return changes;
    }

    private bool IsLimited(OrderedDictionary<AccountId, DebitChange> changes, DebitChange empty, AccountId id, out DebitChange soFar)
    {
        if (changes.TryGetValue(id, out soFar))
        {
            return true;
        }

        soFar = empty;
        return HasLimits(id);
    }

    private Refusal? RefusalOfRise(AccountId id, LimitCounter[] counters, UInt128 rise)
    {
        var exceeded = Array.FindAll(counters, counter => rise > counter.Left);
        if (exceeded is [])
        {
            return null;
        }

        // Names the limit that refuses for longest, so that its advice holds for the others too. Of equals, it takes the longer period.
        var named = exceeded.OrderBy(counter => rise > counter.Limit.Amount.Value).ThenBy(EndOf).Last();
        var held = block.HeldOf(id).Debits;
        var mayPass = Array.TrueForAll(exceeded, one => rise <= (one with { Used = one.Used - UInt128.Min(one.Used, held) }).Left);

        // A due reservation gives its amount back when it expires.
        block.Lacking = new AccountSide(id, IsDebit: true);
        return LimitRefusals.Exceeded(named.Report(block.Existing(id), EndOf(named)), rise) with { Held = mayPass ? id : null };
    }

    private Timestamp EndOf(LimitCounter counter) => counter.IsRunning(Time) ? counter.EndsAt : Limits.Ends.Of(counter.Limit.Per);
}
