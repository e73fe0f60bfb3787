using System.Runtime.CompilerServices;

namespace Synod.Runtime;

/// <content>The candidates in the order of effective dates.</content>
internal sealed partial class TransactionLists
{
    /// <summary>
    /// The entries that may have posted a transaction in the range of dates, each with the entry that created the transaction.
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

            // The entries recorded at that time include some with another effective date.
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

    /// <summary>The transactions of the filter's search term, if they are few; null if there is none, or if they are many.</summary>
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
            // The last part of a reservation ends it too, but is a transaction of its own.
            if ((await shard.Blocks.OfEntryAsync(end, cancellationToken)).Entry(end) is PendingPosted posted)
            {
                places.Add(new DatedPlace(posted.EffectiveAt, end));
            }
        }

        return places.Where(place => place.IsBefore(before)).OrderByDescending(place => place.Time).ThenByDescending(place => place.Index);
    }

    /// <summary>
    /// The places in the order of dates of all entries, or of an account's, newest first. Merges the entries in the order of recording with
    /// the backdated ones.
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
    /// Converts a place in a list to this shard's order of dates. Entries before the result come after the place in the list.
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
