using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Adds up the accounts of one shard, for <c>SumAccounts</c> (docs/internals/cross-shard.md, "Sums"). Current sums come from the
/// totals in memory. Past sums need an index lookup for each account, and are cached. Large sums run one at a time, so memory stays small
/// regardless of the number of accounts and of concurrent callers.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "As long as the shard lives; no wait handle of the semaphores is used.")]
internal sealed class AccountSums(ShardReads shard, ILeadership leadership, ShardPauses pauses)
{
    // The index is asked for this many accounts at a time, which take about 200 bytes each. Sums over more accounts run one at a time.
    private const int AccountsAtOnce = 4_096;

    private readonly SumCache _sumCache = new();
    private readonly SemaphoreSlim _copying = new(1);
    private readonly SemaphoreSlim _lookingUp = new(1);

    /// <summary>Adds up the accounts that match the filter, all as of the same block.</summary>
    public async ValueTask<ShardSums> SumAccountsAsync(SumFilter filter, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        if (filter is { EffectiveFrom: not null } or { At: null, EffectiveBefore: null })
        {
            var cut = await CutAsync(filter, expected: null, cancellationToken);
            return await SumAsync(filter, cut, cancellationToken);
        }

        return await SumPastAsync(filter, moment: null, cancellationToken);
    }

    /// <summary>
    /// Step 1 of adding up all shards at one instant: returns the shard's size, after the blocks in progress are committed.
    /// </summary>
    /// <param name="pause">For how long at most the shard starts no new block; zero for no pause.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async ValueTask<ShardSize> MeasureAsync(TimeSpan pause, CancellationToken cancellationToken)
    {
        leadership.ThrowIfUnreadable();
        var number = pause > TimeSpan.Zero ? pauses.Begin(pause) : ShardPauses.None;
        await leadership.ConfirmAsync(cancellationToken);
        return new ShardSize(shard.Read(s => s.TreeSize), number);
    }

    /// <summary>
    /// Step 2 of adding up all shards at one instant. Step 1 (<see cref="MeasureAsync"/>) has measured the shard's size and paused its
    /// writes. This step ends the pause, and adds up the accounts. Returns null if the shard has grown since step 1.
    /// </summary>
    public async ValueTask<ShardSums?> SumIfUnchangedAsync(SumFilter filter, ShardSize size, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var cut = await CutAsync(filter, size, cancellationToken);
        return cut.Moment.Size == size.Entries ? await SumAsync(filter, cut, cancellationToken) : null;
    }

    /// <summary>
    /// Chooses the newest block as the block as of which the sum is computed. If the accounts' current totals in memory can answer the
    /// filter, also adds those up.
    /// </summary>
    /// <param name="filter">Which accounts and postings to add up.</param>
    /// <param name="expected">
    /// The shard's size as <see cref="MeasureAsync"/> has returned it, or null if that was not called. The totals are added up only if the
    /// shard still has this size. The pause of writes that began with that call ends as soon as the totals are copied.
    /// </param>
    /// <param name="cancellationToken">Stops the wait for other readers.</param>
    private async ValueTask<Cut> CutAsync(SumFilter filter, ShardSize? expected, CancellationToken cancellationToken)
    {
        var (_, time, accounts) = shard.Read(Moment.Of);
        var usesTotals = filter.EffectiveBefore is not { } end || (filter.EffectiveFrom is not null && time < end);
        if (!usesTotals || accounts.CountOf(filter.Prefix) <= AccountsAtOnce)
        {
            return CutNow();
        }

        await _copying.WaitAsync(cancellationToken);
        try
        {
            return CutNow();
        }
        finally
        {
            _copying.Release();
        }

        Cut CutNow()
        {
            var byId = usesTotals ? accounts.ById() : null;
            var (moment, copy) = shard.Read(s =>
            {
                var hasExpectedSize = expected is null || expected.Entries == s.TreeSize;
                return (Moment.Of(s), byId is not null && hasExpectedSize ? new TotalsCopy(s, byId, filter.Prefix) : null);
            });
            pauses.End(expected?.Pause ?? ShardPauses.None);
            if (copy is null)
            {
                return new Cut(moment, Newest: null);
            }

            var sums = NewSums(filter);
            copy.AddTo(sums);
            return new Cut(moment, new ShardSums(moment.Size, sums.ToList()));
        }
    }

    private async ValueTask<ShardSums> SumAsync(SumFilter filter, Cut cut, CancellationToken cancellationToken)
    {
        if (filter.EffectiveFrom is { } from)
        {
            return await SumPeriodAsync(filter with { EffectiveFrom = null }, from, cut, cancellationToken);
        }

        return cut.Newest ?? await SumPastAsync(filter, cut.Moment, cancellationToken);
    }

    /// <summary>
    /// Computes a period's sums as the sums before its end minus the sums before its start, both as of the same block. The two are cached
    /// separately, so the closing sums of one month also serve as the opening sums of the next.
    /// </summary>
    private async ValueTask<ShardSums> SumPeriodAsync(SumFilter filter, Timestamp from, Cut cut, CancellationToken cancellationToken)
    {
        var (moment, newest) = cut;
        var closing = await BeforeAsync(filter.EffectiveBefore ?? Timestamp.Max);
        if (closing.Sums.Count > filter.MostSums)
        {
            return closing;
        }

        var earlier = (await BeforeAsync(from)).Sums.Select(
            sum => sum with { Accounts = 0, Opening = sum.Balance, Debits = -sum.Debits, Credits = -sum.Credits });
        return closing with { Sums = AccountSum.Merge(closing.Sums.Concat(earlier)) };

        // The current totals can be used if no posting is effective on or after the date. A newest block that is older than the date does
        // not prove that, because this shard's part of a transaction that another shard decided can have a later date than its block.
        async ValueTask<ShardSums> BeforeAsync(Timestamp date)
        {
            if (newest is not null && moment.Time < date)
            {
                var datedBefore = await DatedBeforeAsync(date, moment.Size, cancellationToken);
                var allDated = await DatedBeforeAsync(Timestamp.Max, moment.Size, cancellationToken);
                if (datedBefore == allDated)
                {
                    return newest;
                }
            }

            return await SumPastAsync(filter with { EffectiveBefore = date }, moment, cancellationToken);
        }
    }

    // If moment is null, the sum is taken at the block that is the newest when the lookup starts.
    private async ValueTask<ShardSums> SumPastAsync(SumFilter filter, Moment? moment, CancellationToken cancellationToken)
    {
        if (await FindCachedAsync(filter, Now(), cancellationToken) is { } kept)
        {
            return kept;
        }

        if (shard.Read(s => s.AccountNames).CountOf(filter.Prefix) <= AccountsAtOnce)
        {
            return await LookUpAsync(filter, Now(), cancellationToken);
        }

        await _lookingUp.WaitAsync(cancellationToken);
        return await LookUpInTurnAsync().WaitAsync(cancellationToken);

        Moment Now() => moment ?? shard.Read(Moment.Of);

        // Ignores the caller's token on purpose: if the caller times out, the lookup still finishes, and the retry finds the sum in the
        // cache.
        async Task<ShardSums> LookUpInTurnAsync()
        {
            try
            {
                return await FindCachedAsync(filter, Now(), CancellationToken.None)
                    ?? await LookUpAsync(filter, Now(), CancellationToken.None);
            }
            finally
            {
                _lookingUp.Release();
            }
        }
    }

    /// <summary>
    /// Returns the cached sums if they are still valid; otherwise null. Sums as of a past time of recording stay valid forever. Sums as of
    /// an effective date stay valid until a new posting is backdated to before that date, but accounts that were opened since must be added
    /// to them.
    /// </summary>
    private async ValueTask<ShardSums?> FindCachedAsync(SumFilter filter, Moment moment, CancellationToken cancellationToken)
    {
        var kept = _sumCache.Find(filter);
        if (kept is null || filter.EffectiveBefore is not { } date)
        {
            return kept?.Sums;
        }

        // The cached sums may come from a later block than the requested one, and then cannot always be used.
        var (size, time, accounts) = moment;
        if (time < date || accounts.Count < kept.Accounts || await DatedBeforeAsync(date, size, cancellationToken) != kept.Dated)
        {
            return null;
        }

        var opened = NewSums(filter);
        foreach (var place in accounts.Chunks(filter.Prefix, kept.Accounts, accounts.Count, AccountsAtOnce).SelectMany(some => some))
        {
            opened.Add(accounts, place, default);
        }

        var more = opened.ToList();
        var sums = new ShardSums(size, more.Count > 0 ? AccountSum.Merge([.. kept.Sums.Sums, .. more]) : kept.Sums.Sums);
        _sumCache.Keep(filter, new CachedSum(sums, accounts.Count, kept.Dated), accounts.Count);
        return sums;
    }

    private ValueTask<ShardSums> LookUpAsync(SumFilter filter, Moment moment, CancellationToken cancellationToken) =>
        filter.At is { } time
            ? LookUpRecordedAsync(filter, time, cancellationToken)
            : LookUpDatedAsync(filter, filter.EffectiveBefore!.Value, moment, cancellationToken);

    private async ValueTask<ShardSums> LookUpRecordedAsync(SumFilter filter, Timestamp time, CancellationToken cancellationToken)
    {
        // Check whether the time is already past, and do so before looking up the block of that time. If it is past, no later block can
        // fall before it, so the sums can be cached.
        var isPast = shard.Read(s => time <= s.HeadTimestamp);
        var end = await shard.Index.BlockAtAsync(shard.Key, time, cancellationToken) is { } block ? ShardReads.EndOf(block) : 0;
        var accounts = shard.Read(s => s.AccountNames);
        var sums = new ShardSums(end, await AddUpAsync(
            filter, accounts, accounts.CountBefore(end), some => shard.Index.TotalsAsync(shard.Key, some, end, cancellationToken)));
        if (isPast)
        {
            _sumCache.Keep(filter, new CachedSum(sums, Accounts: 0, Dated: 0), accounts.Count);
        }

        return sums;
    }

    private async ValueTask<ShardSums> LookUpDatedAsync(
        SumFilter filter, Timestamp date, Moment moment, CancellationToken cancellationToken)
    {
        var place = new DatedPlace(date, 0);
        var (size, time, accounts) = moment;
        var recorded = await shard.RecordedBeforeAsync(place, size, cancellationToken);
        var sums = new ShardSums(size, await AddUpAsync(filter, accounts, accounts.Count, TotalsBeforeAsync));
        if (date <= time)
        {
            var dated = await DatedBeforeAsync(date, size, cancellationToken);
            _sumCache.Keep(filter, new CachedSum(sums, accounts.Count, dated), accounts.Count);
        }

        return sums;

        async ValueTask<IReadOnlyList<Totals>> TotalsBeforeAsync(IReadOnlyList<AccountRef> some)
        {
            var totals = await shard.Index.TotalsAsync(shard.Key, some, recorded, cancellationToken);
            var corrections = await shard.Index.SumCorrectionsAsync(shard.Key, some, place, size, cancellationToken);
            return [.. totals.Zip(corrections, (total, correction) => correction.Correct(total))];
        }
    }

    /// <summary>Adds up past totals of accounts, in chunks.</summary>
    /// <param name="filter">Which of the accounts.</param>
    /// <param name="accounts">The shard's accounts.</param>
    /// <param name="count">How many accounts existed at the point of the sum.</param>
    /// <param name="totalsOf">Finds the totals of some accounts.</param>
    private async ValueTask<IReadOnlyList<AccountSum>> AddUpAsync(
        SumFilter filter, AccountNames accounts, int count, Func<IReadOnlyList<AccountRef>, ValueTask<IReadOnlyList<Totals>>> totalsOf)
    {
        var sums = NewSums(filter);
        var meant = accounts.Chunks(filter.Prefix, 0, count, AccountsAtOnce).SelectMany(some => some)
            .Where(place => accounts.Fits(place, sums.Match));
        foreach (var places in meant.Chunk(AccountsAtOnce).TakeWhile(_ => !sums.IsTooMany))
        {
            // The shard may have stopped during this long loop.
            leadership.ThrowIfUnreadable();
            var totals = await totalsOf([.. places.Select(place => new AccountRef(accounts.IdAt(place), place))]);
            for (var i = 0; i < places.Length; i++)
            {
                sums.Add(accounts, places[i], totals[i]);
            }
        }

        return sums.ToList();
    }

    private static AccountSumsBuilder NewSums(SumFilter filter) =>
        new(filter.Parts, filter.MostSums) { Under = filter.Under, Match = IdPattern.Of(filter.Match) };

    /// <summary>
    /// Counts the postings that are effective before a date and whose effective date differs from their time of recording.
    /// </summary>
    private async ValueTask<UInt128> DatedBeforeAsync(Timestamp date, ulong size, CancellationToken cancellationToken)
    {
        var before = new DatedPlace(date, 0);
        return (await shard.Index.CorrectionsAsync(shard.Key, ShardReads.AllDated, before, size, limit: 0, cancellationToken)).Debits;
    }

    /// <summary>The block as of which a sum is computed.</summary>
    /// <param name="Moment">The shard's size, time and accounts after that block.</param>
    /// <param name="Newest">The sums of the totals in memory after that block; null if they were not computed.</param>
    private readonly record struct Cut(Moment Moment, ShardSums? Newest);

    /// <summary>A shard's size, time and list of accounts after one of its blocks.</summary>
    /// <param name="Size">How many entries the tree has.</param>
    /// <param name="Time">The block's time.</param>
    private readonly record struct Moment(ulong Size, Timestamp Time, AccountNames Accounts)
    {
        public static Moment Of(ShardState state) => new(state.TreeSize, state.HeadTimestamp, state.AccountNames);
    }
}
