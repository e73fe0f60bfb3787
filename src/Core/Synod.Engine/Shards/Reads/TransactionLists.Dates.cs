using System.Runtime.CompilerServices;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Finds the candidates for a list of transactions that is sorted by effective date.</content>
internal sealed partial class TransactionLists
{
    // How many statement lines or corrections are fetched from the index at a time.
    private const int PlacesAtOnce = 256;

    // Up to this many candidates are sorted unless the range of dates has fewer entries, however slow the store is.
    private const int UsuallySorted = 1_000;

    /// <summary>
    /// Returns the entries that may have posted a transaction in the range of dates, the newest date first. Each comes with the position of
    /// the entry that created the transaction, or null if it posted none at that date. It either sorts the candidates of the filter's
    /// other conditions or scans the range, whichever is cheaper. Both give the same order, so each page chooses anew.
    /// </summary>
    private async ValueTask<IAsyncEnumerable<(ChainPlace Place, ulong? Creation)>> DatedCandidatesAsync(
        TransactionFilter filter, DateRange dates, ChainPlace? after, ulong size, int expected, CancellationToken cancellationToken)
    {
        var sources = new CandidateSources(shard, size, cancellationToken);
        var account = sources.LocalAccountOf(filter);

        // Only posted transactions have a date.
        if (filter.Status is not (null or TransactionStatus.Posted) || account is { Place: < 0 })
        {
            return Array.Empty<(ChainPlace, ulong?)>().ToAsyncEnumerable();
        }

        var range = new DatedRange(shard, account, dates.Start, after is { } last ? DatedBefore(last) : dates.End, size);
        var few = await FewCandidatesAsync([.. sources.Of(filter, from: 0)], range, expected, cancellationToken);
        var sorted = few is null ? null : await SortByDateAsync(few, range.Before, size, cancellationToken);
        var places = sorted?.ToAsyncEnumerable() ?? ByDateAsync(account, range.Before, size, expected, cancellationToken);
        var candidates = WithCreationsAsync(places, dates, cancellationToken);
        return shard.Blocks.ReadAheadAsync(candidates, one => one.Creation ?? one.Place.Index, expected, cancellationToken);
    }

    /// <summary>Returns the positions of all candidates of some conditions; null if a scan of the range is cheaper than a sort.</summary>
    private static async ValueTask<List<ulong>?> FewCandidatesAsync(
        CandidateSource[] conditions, DatedRange range, int expected, CancellationToken cancellationToken)
    {
        if (conditions.Length == 0)
        {
            return null;
        }

        var search = new CandidateSearch(conditions, from: 0);
        var entries = new List<ulong>();
        var max = double.MaxValue;
        await foreach (var entry in search.EntriesAsync(range.Size, CandidateSearch.MinProbe))
        {
            entries.Add(entry);
            if (entries.Count == CandidateSearch.MinProbe)
            {
                // To fill a page, a sort reads all n candidates. A scan reads about `expected * scanned / n` entries, if the range has the
                // candidates, and otherwise all of the range.
                var scanned = await range.EstimateEntriesAsync(cancellationToken);
                max = Math.Min(scanned, Math.Clamp(Math.Sqrt(scanned * expected), UsuallySorted, ShardReads.MaxLookedAt));
            }

            if (entries.Count > max)
            {
                return null;
            }
        }

        return search.IsCut ? null : entries;
    }

    private async IAsyncEnumerable<(ChainPlace Place, ulong? Creation)> WithCreationsAsync(
        IAsyncEnumerable<DatedPlace> places, DateRange dates, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var place in places.WithCancellation(cancellationToken))
        {
            if (place.Time < dates.From)
            {
                yield break;
            }

            // An entry that was found by its time of recording may be effective at another date. It then does not belong at this date of
            // the list.
            var entry = (await shard.Blocks.OfEntryAsync(place.Index, cancellationToken)).Entry(place.Index);
            yield return (new ChainPlace(place.Time, shard.Key.Number, place.Index), entry switch
            {
                _ when entry.EffectiveAt != place.Time => null,
                TransactionPosted => place.Index,
                PendingPosted { Id: var id } => (await shard.PlaceOfAsync(id, cancellationToken))?.Creation,
                _ => null,
            });
        }
    }

    /// <summary>
    /// Reads the transactions that these entries created, and sorts the entries that posted them by effective date. Returns null if there
    /// are many, and the store is too slow to read them in the time of a page.
    /// </summary>
    private async ValueTask<IEnumerable<DatedPlace>?> SortByDateAsync(
        List<ulong> entries, DatedPlace before, ulong size, CancellationToken cancellationToken)
    {
        var budget = entries.Count > UsuallySorted ? shard.BeginPage() : null;
        var places = new List<DatedPlace>(entries.Count);
        var reserved = new List<TransactionId>();
        await foreach (var creation in shard.Blocks.ReadAheadAsync(entries, entry => entry, cancellationToken))
        {
            var block = await shard.Blocks.OfEntryAsync(creation, cancellationToken);
            budget?.Count(block);
            if (budget is { IsSpent: true })
            {
                return null;
            }

            switch (block.Entry(creation))
            {
                case TransactionPosted posted:
                    places.Add(new DatedPlace(posted.EffectiveAt, creation));
                    break;
                case TransactionReserved reservation:
                    reserved.Add(reservation.Id);
                    break;
            }
        }

        var ends = (await shard.PlacesOfAsync(reserved, cancellationToken)).Values.Select(place => place.Resolution).OfType<ulong>();
        await foreach (var end in shard.Blocks.ReadAheadAsync(ends.Where(end => end < size).Order(), end => end, cancellationToken))
        {
            // Add the entry that ended the pending transaction only if it posted that transaction itself. A final capture (the last partial
            // posting) also ends it, but is a transaction of its own.
            if ((await shard.Blocks.OfEntryAsync(end, cancellationToken)).Entry(end) is PendingPosted posted)
            {
                places.Add(new DatedPlace(posted.EffectiveAt, end));
            }
        }

        return places.Where(place => place.IsBefore(before)).OrderByDescending(place => place.Time).ThenByDescending(place => place.Index);
    }

    /// <summary>
    /// Returns the dates and positions of all entries, or of one account's entries, the newest effective date first. It merges two sources:
    /// the entries in the order of recording, and the postings that have an explicit effective date.
    /// </summary>
    private IAsyncEnumerable<DatedPlace> ByDateAsync(
        AccountRef? account, DatedPlace before, ulong size, int expected, CancellationToken cancellationToken) => ShardReads.MergeAsync(
            RecordedAsync(account, before, size, expected, cancellationToken),
            shard.Blocks.ReadAheadAsync(
                CorrectedAsync(account, before, size, cancellationToken), at => at.Index, expected, cancellationToken),
            isOldestFirst: false, cancellationToken);

    private async IAsyncEnumerable<DatedPlace> RecordedAsync(
        AccountRef? account, DatedPlace before, ulong size, int expected, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var end = await shard.RecordedBeforeAsync(before, size, cancellationToken);
        var dated = ShardReads.MaxPassed;
        while (dated == ShardReads.MaxPassed)
        {
            dated = 0;
            var entries = EntriesAsync(account, end, cancellationToken);
            await foreach (var index in shard.Blocks.ReadAheadAsync(entries, index => index, expected, cancellationToken))
            {
                var block = await shard.Blocks.OfEntryAsync(index, cancellationToken);
                yield return new DatedPlace(block.Row.Timestamp, index);
                var entry = block.Entry(index);
                if (entry.EffectiveAt != entry.Timestamp)
                {
                    dated++;
                }
                else if (entry is TransactionPosted or PendingPosted or HoldCommitted)
                {
                    dated = 0;
                }

                if (dated == ShardReads.MaxPassed)
                {
                    end = await shard.PassDatedAsync(index, cancellationToken);
                    break;
                }
            }
        }
    }

    /// <summary>
    /// Returns the positions of the entries in an account's statement, newest first. Without an account, returns the positions of all
    /// entries.
    /// </summary>
    private async IAsyncEnumerable<ulong> EntriesAsync(
        AccountRef? account, ulong before, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (account is not { } named)
        {
            while (before > 0)
            {
                before--;
                yield return before;
            }

            yield break;
        }

        IReadOnlyList<StatementLine> lines;
        do
        {
            lines = await shard.Index.StatementAsync(shard.Key, named, before, PlacesAtOnce, cancellationToken);
            foreach (var line in lines)
            {
                before = line.Index;
                yield return line.Index;
            }
        }
        while (lines.Count == PlacesAtOnce);
    }

    private async IAsyncEnumerable<DatedPlace> CorrectedAsync(
        AccountRef? account, DatedPlace before, ulong size, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var of = account ?? ShardReads.AllDated;
        IReadOnlyList<Correction> newest;
        do
        {
            newest = (await shard.Index.CorrectionsAsync(shard.Key, of, before, size, PlacesAtOnce, cancellationToken)).Newest;
            foreach (var correction in newest)
            {
                before = correction.At;
                yield return correction.At;
            }
        }
        while (newest.Count == PlacesAtOnce);
    }

    /// <summary>
    /// Converts a list's cursor, which may point to an entry of another shard, to an effective date and a position in this shard. The list
    /// is newest first, so it continues with the entries that sort before the result.
    /// </summary>
    private DatedPlace DatedBefore(ChainPlace place)
    {
        if (place.Shard == shard.Key.Number)
        {
            return new DatedPlace(place.Time, place.Index);
        }

        return new DatedPlace(place.Time, shard.Key.Number > place.Shard ? ulong.MaxValue : 0);
    }
}
