using System.Runtime.CompilerServices;

namespace Synod.Runtime;

/// <content>Finds the candidates for a list of transactions that is sorted by effective date.</content>
internal sealed partial class TransactionLists
{
    /// <summary>
    /// Returns the entries that may have posted a transaction in the range of dates, the newest date first. Each comes with the position of
    /// the entry that created the transaction, or null if it posted none at that date.
    /// </summary>
    private async IAsyncEnumerable<(ChainPlace Place, ulong? Creation)> DatedCandidatesAsync(
        TransactionFilter filter, DateRange dates, ChainPlace? after, ulong size, int expected,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (filter.Status is not (null or TransactionStatus.Posted))
        {
            // Only posted transactions have a date.
            yield break;
        }

        var before = after is { } last ? DatedBefore(last) : dates.End;
        var places = await FewByDateAsync(filter, before, size, cancellationToken) is { } few
            ? few.ToAsyncEnumerable()
            : ByDateAsync(filter.Account is { } account && IsHere(account) ? account : null, before, size, expected, cancellationToken);
        var candidates = WithCreationsAsync(places, dates, cancellationToken);
        await foreach (var one in shard.Blocks.ReadAheadAsync(
            candidates, one => one.Creation ?? one.Place.Index, expected, cancellationToken))
        {
            yield return one;
        }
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
    /// A shortcut for a filter that selects few transactions by id, by the original transaction that they capture or refund, or by an
    /// indexed search term. It reads them all, and sorts them by effective date. Returns null if the filter has no such condition, or
    /// selects too many transactions.
    /// </summary>
    private async ValueTask<IEnumerable<DatedPlace>?> FewByDateAsync(
        TransactionFilter filter, DatedPlace before, ulong size, CancellationToken cancellationToken)
    {
        var entries = await FewNamedAsync(filter, size, cancellationToken);
        if (entries is null && TermOf(filter) is { } term
            && await shard.Index.FindEntriesAsync(shard.Key, term, size, MaxSorted + 1, cancellationToken) is { From: 0 } found)
        {
            entries = found.Entries;
        }

        if (entries is not { Count: <= MaxSorted })
        {
            return null;
        }

        var places = new List<DatedPlace>(entries.Count);
        var reserved = new List<TransactionId>();
        await foreach (var creation in shard.Blocks.ReadAheadAsync(entries, entry => entry, cancellationToken))
        {
            switch ((await shard.Blocks.OfEntryAsync(creation, cancellationToken)).Entry(creation))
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
        AccountId? account, DatedPlace before, ulong size, int expected, CancellationToken cancellationToken) => ShardReads.MergeAsync(
            RecordedAsync(account, before, size, expected, cancellationToken),
            shard.Blocks.ReadAheadAsync(
                CorrectedAsync(account, before, size, cancellationToken), at => at.Index, expected, cancellationToken),
            isOldestFirst: false, cancellationToken);

    private async IAsyncEnumerable<DatedPlace> RecordedAsync(
        AccountId? account, DatedPlace before, ulong size, int expected, [EnumeratorCancellation] CancellationToken cancellationToken)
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

    private async IAsyncEnumerable<DatedPlace> CorrectedAsync(
        AccountId? account, DatedPlace before, ulong size, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var of = account is { } id ? new AccountRef(id, shard.Read(s => s.PlaceOf(id))) : ShardReads.AllDated;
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
