using System.Runtime.CompilerServices;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Reads by effective date. Most postings are effective when they are recorded ("undated"). For a posting with another effective date
/// ("dated"), the index stores a <see cref="Correction"/>, which moves its amounts to that date.
/// </content>
internal sealed partial class ShardReads
{
    // A scan for postings that are effective when recorded has no use for entries with an explicit effective date. After this many such
    // entries in a row, the scan uses the index to jump over the rest of the run.
    public const int MaxPassed = 100;

    // A pseudo-account under which the index stores one row for every posting with an explicit effective date. It is used to list and count
    // those postings across all accounts.
    public static readonly AccountRef AllDated = new(default, Correction.OfNoAccount);

    /// <summary>
    /// Several accounts with the totals of the postings effective before a date; null for one that does not exist.
    /// </summary>
    /// <param name="before">The date.</param>
    /// <param name="size">Only entries before this position in the tree count.</param>
    /// <exception cref="NotYetException">The tree has fewer entries.</exception>
    public async ValueTask<IReadOnlyList<AccountView?>> ReadPastAsync(
        IReadOnlyList<AccountId> accounts, Timestamp before, ulong size, CancellationToken cancellationToken)
    {
        _leadership.ThrowIfUnreadable();
        if (_chain.Read(s => s.TreeSize) < size)
        {
            // This process lacks the requested entries, but another leader may have written them. So confirm leadership first.
            await _leadership.ConfirmAsync(cancellationToken);
        }

        var found = _chain.Read(s => s.TreeSize < size
            ? throw new NotYetException($"Shard {Key.Number} has only {s.TreeSize} entries, not {size}.")
            : accounts.Select(id => s.TryGetAccount(id, out var a) ? (Account: a, Place: s.PlaceOf(id)) : default).ToArray());
        var row = (await _blocks.OfEntryAsync(size - 1, cancellationToken)).Row;
        var seen = new Seen(Key.Number, row.Height, row.Hash);
        await PrefetchAsync(found.Select(one => one.Account), cancellationToken);
        var views = new List<AccountView?>(accounts.Count);
        foreach (var (account, place) in found)
        {
            if (account is null || account.OpenedAt >= size)
            {
                views.Add(null);
                continue;
            }

            var (totals, _, _) = await BeforeAsync(
                new AccountRef(account.Id, place), new DatedPlace(before, 0), size, limit: 0, cancellationToken);
            var then = await AsItWasAsync(account, size, cancellationToken) with { Totals = totals };
            views.Add(await ViewAsync(then, seen, cancellationToken));
        }

        return views;
    }

    /// <summary>
    /// Reads a page of an account's statement for a range of effective dates, the newest date first. The page continues after the entry at
    /// position <paramref name="before"/>, if that is given.
    /// </summary>
    public async ValueTask<StatementPage> ReadDatedStatementAsync(
        StatementHead head, DateRange dates, ulong? before, int limit, CancellationToken cancellationToken)
    {
        var start = before is { } end && end < head.Size
            ? new DatedPlace((await _blocks.OfEntryAsync(end, cancellationToken)).Entry(end).EffectiveAt, end)
            : dates.End;
        var (totals, recorded, dated) = await BeforeAsync(head.Named, start, head.Size, limit + 1, cancellationToken);
        await _blocks.PrefetchAsync([.. dated.Select(posted => posted.At.Index)], cancellationToken);

        // Read one line more than the limit, to learn whether there is a next page.
        await using var recordedOnes = UndatedAsync(head.Named, recorded, limit + 1, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        var hasRecorded = await recordedOnes.MoveNextAsync();
        var entries = new List<StatementEntry>(limit);
        var next = 0;
        var size = 0L;
        while (entries.Count < limit && size < PageSize.Max && (hasRecorded || next < dated.Count))
        {
            StatementEntry line;
            if (hasRecorded && (next == dated.Count || dated[next].At.IsBefore(PlaceOf(recordedOnes.Current))))
            {
                line = recordedOnes.Current;
                hasRecorded = await recordedOnes.MoveNextAsync();
            }
            else
            {
                var posted = dated[next++];
                var block = await _blocks.OfEntryAsync(posted.At.Index, cancellationToken);
                line = new StatementEntry(
                    block.Place(Key.Number, posted.At.Index), block.Entry(posted.At.Index),
                    default, new Totals(posted.Debits, posted.Credits, Amount.Zero, Amount.Zero));
            }

            // The stored totals follow the order of recording, so recompute each line's totals in the order of effective dates.
            var earlier = Less(totals, line);
            entries.Add(line with { Before = earlier, After = totals });
            totals = earlier;
            size += PageSize.Of(line);
        }

        var firstTooEarly = entries.FindIndex(line => line.Entry.EffectiveAt < dates.From);
        var inRange = firstTooEarly < 0 ? entries : entries[..firstTooEarly];
        var described = await DescribeAsync(head.Account.Id, inRange, cancellationToken);
        var hasMore = described.Count < inRange.Count || (firstTooEarly < 0 && (hasRecorded || next < dated.Count));
        var page = head.Page(described, hasMore ? described[^1].Place.Index : null);
        return dates == default ? page : page with { Period = await PeriodAsync(head, dates, cancellationToken) };
    }

    /// <summary>Returns an account's totals of the postings that are effective before each of several dates.</summary>
    /// <param name="head">The account.</param>
    /// <param name="dates">The dates, all different, the oldest first.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public async ValueTask<Totals[]> TotalsBeforeAsync(StatementHead head, Timestamp[] dates, CancellationToken cancellationToken)
    {
        var places = Array.ConvertAll(dates, date => new DatedPlace(date, 0));
        var recorded = new ulong[dates.Length];
        BlockRow? row = null;
        for (var i = dates.Length - 1; i >= 0; i--)
        {
            // Dates without a block between them share a lookup.
            if (i == dates.Length - 1 || row?.Timestamp > dates[i])
            {
                row = await _chain.Index.BlockAtAsync(Key, dates[i], cancellationToken);
            }

            recorded[i] = RecordedBefore(places[i], row, head.Size);
        }

        StatementQuery[] queries = [.. recorded.Distinct().Select(end => new StatementQuery(head.Named, end, Limit: 1))];
        var lines = await _chain.Index.StatementsAsync(Key, queries, cancellationToken);
        var totals = queries.Zip(lines).ToDictionary(one => one.First.Before, one => one.Second is [var last] ? last.Totals : default);
        var corrections = await _chain.Index.SumCorrectionsByDateAsync(Key, head.Named, places, head.Size, cancellationToken);
        return [.. corrections.Zip(recorded, (sums, end) => sums.Correct(totals[end]))];
    }

    private async ValueTask<StatementPeriod> PeriodAsync(StatementHead head, DateRange dates, CancellationToken cancellationToken)
    {
        var opening = await TotalsAsync(dates.Start);
        return new StatementPeriod(opening, dates.Start.IsBefore(dates.End) ? await TotalsAsync(dates.End) : opening);

        async ValueTask<Totals> TotalsAsync(DatedPlace before) =>
            (await BeforeAsync(head.Named, before, head.Size, limit: 0, cancellationToken)).Totals;
    }

    /// <summary>
    /// Computes an account's totals of the postings that sort before a place (an effective date and a position in the tree). It starts from
    /// the totals that were recorded by that date, and corrects them for the postings whose effective date differs from their time of
    /// recording.
    /// </summary>
    /// <param name="size">Only entries before this position in the tree count.</param>
    /// <param name="limit">The maximum number of postings with an explicit effective date to return.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>
    /// Three values: the totals; the number of entries that were recorded before the place; and the newest of the postings with an explicit
    /// effective date that sort before the place.
    /// </returns>
    private async ValueTask<(Totals Totals, ulong Recorded, IReadOnlyList<Correction> Dated)> BeforeAsync(
        AccountRef account, DatedPlace place, ulong size, int limit, CancellationToken cancellationToken)
    {
        var recorded = await RecordedBeforeAsync(place, size, cancellationToken);
        var lines = await _chain.Index.StatementAsync(Key, account, recorded, 1, cancellationToken);
        var corrections = await _chain.Index.CorrectionsAsync(Key, account, place, size, limit, cancellationToken);
        return (corrections.Correct(lines is [var newest] ? newest.Totals : default), recorded, corrections.Newest);
    }

    /// <summary>
    /// Returns the number of entries that were recorded before a place (a time and a position in the tree), but at most
    /// <paramref name="size"/>.
    /// </summary>
    public async ValueTask<ulong> RecordedBeforeAsync(DatedPlace place, ulong size, CancellationToken cancellationToken) =>
        RecordedBefore(place, await _chain.Index.BlockAtAsync(Key, place.Time, cancellationToken), size);

    // The row is that of the newest block that is not after the place's time.
    private static ulong RecordedBefore(DatedPlace place, BlockRow? row, ulong size)
    {
        if (row is null)
        {
            return 0;
        }

        var end = row.Timestamp == place.Time ? Math.Clamp(place.Index, row.FirstIndex, EndOf(row)) : EndOf(row);
        return Math.Min(size, end);
    }

    /// <summary>
    /// Returns an account's statement lines for the postings whose effective date is their time of recording, newest first.
    /// </summary>
    private async IAsyncEnumerable<StatementEntry> UndatedAsync(
        AccountRef account, ulong before, int atOnce, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var hasMore = true;
        var dated = 0;
        while (hasMore)
        {
            if (dated >= MaxPassed)
            {
                before = await PassDatedAsync(before, cancellationToken);
                dated = 0;
            }

            var lines = await _chain.Index.StatementAsync(Key, account, before, atOnce + 1, cancellationToken);
            hasMore = lines.Count > atOnce;
            await foreach (var line in LinesAsync(lines, Enumerable.Range(0, Math.Min(atOnce, lines.Count)), cancellationToken))
            {
                before = line.Place.Index;
                if (line.Entry.EffectiveAt != line.Entry.Timestamp)
                {
                    dated++;
                }
                else if (line.HasPosted)
                {
                    dated = 0;
                    yield return line;
                }
            }
        }
    }

    /// <summary>
    /// Skips backwards over the run of entries with an explicit effective date that ends at <paramref name="end"/>, and returns the
    /// position where the run starts. It uses bisection, because an import writes long runs of such entries.
    /// </summary>
    public async ValueTask<ulong> PassDatedAsync(ulong end, CancellationToken cancellationToken)
    {
        var low = 0UL;
        var high = end;
        var passed = await PassedBeforeAsync(end);
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            var areAllDated = passed - await PassedBeforeAsync(middle) == end - middle;
            if (areAllDated)
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low;

        async ValueTask<UInt128> PassedBeforeAsync(ulong entry) => (await _chain.Index.CorrectionsAsync(
            Key, new AccountRef(default, Correction.OfPassedEntry), new DatedPlace(default, entry), ulong.MaxValue, limit: 0,
            cancellationToken)).Debits;
    }

    /// <summary>
    /// Merges two sorted sequences of entries' dates and positions into one. Both must be sorted in the direction that
    /// <paramref name="isOldestFirst"/> gives.
    /// </summary>
    public static async IAsyncEnumerable<DatedPlace> MergeAsync(
        IAsyncEnumerable<DatedPlace> one, IAsyncEnumerable<DatedPlace> other, bool isOldestFirst,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var left = one.GetAsyncEnumerator(cancellationToken);
        await using var right = other.GetAsyncEnumerator(cancellationToken);
        var hasLeft = await left.MoveNextAsync();
        var hasRight = await right.MoveNextAsync();
        while (hasLeft || hasRight)
        {
            if (hasLeft && (!hasRight || left.Current.IsBefore(right.Current) == isOldestFirst))
            {
                yield return left.Current;
                hasLeft = await left.MoveNextAsync();
            }
            else
            {
                yield return right.Current;
                hasRight = await right.MoveNextAsync();
            }
        }
    }

    private static DatedPlace PlaceOf(StatementEntry line) => new(line.Entry.EffectiveAt, line.Place.Index);

    // Subtracts a line's posted amounts from the totals. Pending amounts are zero in the result, because only postings have an effective
    // date.
    private static Totals Less(Totals totals, StatementEntry line) => new(
        new Amount(totals.DebitsPosted.Value - (line.After.DebitsPosted.Value - line.Before.DebitsPosted.Value)),
        new Amount(totals.CreditsPosted.Value - (line.After.CreditsPosted.Value - line.Before.CreditsPosted.Value)),
        Amount.Zero, Amount.Zero);
}
