namespace Synod.Ledger;

/// <content>The rules for debit limits (docs/internals/debit-limits.md). A block without limited accounts allocates nothing here.</content>
internal sealed partial class BlockOverlay
{
    // The counters of accounts by place: after the committed entries, in the order of first touch, and after the staged entry.
    private OrderedDictionary<int, LimitCounter[]>? _limits;
    private List<(int Place, LimitCounter[] Counters)>? _stagedLimits;
    private PeriodEnds? _ends;

    /// <summary>The ends of the shard's newest day and month.</summary>
    public PeriodEnds Ends => _ends ?? state.LimitBook.Ends;

    /// <summary>The accounts whose limits the block touched, by place, with their counters after it; null for none.</summary>
    public OrderedDictionary<int, LimitCounter[]>? TouchedLimits => _limits;

    /// <summary>An account's limits as an entry has them; null for none.</summary>
    public ValueList<DebitLimit>? LimitsOf(AccountId id) =>
        CountersAt(Accounts.FindNumber(id)) is [_, ..] counters ? new(Array.ConvertAll(counters, counter => counter.Limit)) : null;

    /// <summary>The bytes by which the staged entry grows the counters, as <see cref="StateSize"/> estimates them.</summary>
    public long BytesAddedToLimits() => _stagedLimits is null
        ? 0
        : Math.Max(0, _stagedLimits.Sum(staged => StateSize.Of(staged.Counters).Bytes - StateSize.Of(CountersAt(staged.Place)).Bytes));

    /// <summary>Commits the staged entry's effect on limits.</summary>
    public void CommitLimits()
    {
        if (_stagedLimits is null)
        {
            return;
        }

        _limits ??= [];
        foreach (var (place, counters) in _stagedLimits)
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

        _stagedLimits = [(place, entry.DebitLimits?.Select(CounterOf).ToArray() ?? [])];

        // With an earlier limit the store has the format, and the changes around a transaction past a freeze must not be refused.
        return before is [] ? Use(StoreFeature.DebitLimit, StoreFeature.BeyondMaxFormat) : null;

        LimitCounter CounterOf(DebitLimit limit) =>
            Array.Find(before, counter => counter.Limit.Per == limit.Per) is { } kept ? kept with { Limit = limit } : new(limit);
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
        if (_limits is null && state.LimitBook.ByPlace.Count == 0)
        {
            return null;
        }

        foreach (var (place, change) in SumByLimitedAccount(empty, remained is null ? [] : remained.AsSpan(), debited))
        {
            if (change.Rise > 0 && Ends.Day <= time)
            {
                return LimitRefusals.DayNotBegun;
            }

            var counters = CountersAt(place).Select(counter => counter.At(time)).ToArray();
            if (!mayExceed && RefusalOfRise(place, counters, change.Rise) is { } refusal)
            {
                return refusal;
            }

            _stagedLimits ??= [];
            _stagedLimits.Add((place, Array.ConvertAll(counters, counter => counter.After(change, Ends))));
        }

        return null;
    }

    private OrderedDictionary<int, DebitChange> SumByLimitedAccount(
        DebitChange empty, ReadOnlySpan<Transfer> remained, ReadOnlySpan<Transfer> debited)
    {
        var changes = new OrderedDictionary<int, DebitChange>();
        foreach (ref readonly var transfer in remained)
        {
            if (IsLimited(transfer.Debit, out var place, out var change))
            {
                changes[place] = change with { Remained = change.Remained + transfer.Amount.Value };
            }
        }

        foreach (ref readonly var transfer in debited)
        {
            if (IsLimited(transfer.Debit, out var place, out var change))
            {
                changes[place] = change with { Debited = change.Debited + transfer.Amount.Value };
            }
        }

        return changes;

        bool IsLimited(AccountId id, out int place, out DebitChange soFar)
        {
            place = Accounts.FindNumber(id);
            soFar = changes.TryGetValue(place, out var known) ? known : empty;
            return CountersAt(place) is not [];
        }
    }

    private Refusal? RefusalOfRise(int place, LimitCounter[] counters, UInt128 rise)
    {
        // Names the limit that refuses for longest, so that its advice holds for the other one too.
        var exceeded = counters.Where(counter => rise > counter.Left).ToArray();
        if (exceeded is [])
        {
            return null;
        }

        var named = Array.FindLast(exceeded, counter => rise > counter.Limit.Amount.Value) ?? exceeded[^1];
        var account = Accounts.AccountAt(place);
        var held = Holds.HeldOf(place).Debits;
        var mayPass = Array.TrueForAll(exceeded, one => rise <= (one with { Used = one.Used - UInt128.Min(one.Used, held) }).Left);

        // A due reservation gives its amount back when it expires.
        Lacking = new AccountSide(account.Id, IsDebit: true);
        return LimitRefusals.Exceeded(account, named, rise, Ends.Of(named.Limit.Per)) with { Held = mayPass ? account.Id : null };
    }
}
