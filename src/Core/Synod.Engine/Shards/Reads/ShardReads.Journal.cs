using System.Runtime.CompilerServices;

namespace Synod.Engine.Shards;

/// <content>Reads the journal, a report of the posted transactions that this shard has decided, the oldest effective date first.</content>
internal sealed partial class ShardReads
{
    // A page ends with the transaction that brings its transfers to this number. Transfers are limited because each becomes two journal
    // lines, and both lines repeat the metadata.
    private const int MaxJournalTransfers = 2_000;

    // The maximum number of postings with an explicit effective date that are fetched from the index at a time.
    private const int JournalWindow = 1_024;

    /// <summary>A page of the journal.</summary>
    /// <param name="dates">Only postings whose effective date is in this range.</param>
    /// <param name="after">Only postings after this place in the ledger's journal; null for the first page.</param>
    /// <param name="limit">The maximum number of transactions.</param>
    /// <param name="height">The height of the newest block to include; null for all blocks.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public async ValueTask<JournalPage> ReadJournalAsync(
        DateRange dates, ChainPlace? after, int limit, ulong? height, CancellationToken cancellationToken)
    {
        await ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var (seen, size) = await ListedAsync(height, cancellationToken);
        var from = after is { } before ? DatedAfter(before) : dates.Start;
        var places = MergeAsync(
            RecordedFromAsync(from, dates.End, size, cancellationToken), CorrectedFromAsync(from, dates.End, size, cancellationToken),
            isOldestFirst: true, cancellationToken);

        // The limits apply to the whole request, so each shard gets an equal part of them.
        var shards = _chain.Read(s => s.Shards);
        var postings = new List<Posting>();
        var lookedAt = 0;
        var transfers = 0;
        ChainPlace last = default;
        ChainPlace? next = null;
        var budget = BeginPage();
        await foreach (var place in places)
        {
            if (postings.Count == limit || transfers * shards >= MaxJournalTransfers || lookedAt * shards >= MaxLookedAt
                || budget.IsSpent)
            {
                next = last;
                break;
            }

            last = new ChainPlace(place.Time, Key.Number, place.Index);
            lookedAt++;
            var block = await _blocks.OfEntryAsync(place.Index, cancellationToken);
            budget.Count(block);
            if (Posting.At(last, block.Entry(place.Index)) is { } posting)
            {
                postings.Add(posting);
                transfers += posting.Transfers.Count;
            }
        }

        return new JournalPage(await DescribeAsync(postings, seen, size, cancellationToken), next, [seen.Height]);
    }

    /// <summary>Turns postings into journal entries by adding each transaction's assets, reference and metadata.</summary>
    private async ValueTask<List<JournalEntry>> DescribeAsync(
        List<Posting> postings, Seen seen, ulong size, CancellationToken cancellationToken)
    {
        var entries = new List<JournalEntry>(postings.Count);
        if (postings.Count == 0)
        {
            return entries;
        }

        var places = await _chain.Index.FindTransactionsAsync(Key, [.. postings.Select(posting => posting.Id)], cancellationToken);
        await _blocks.PrefetchAsync(places.Values, cancellationToken);
        var creations = new List<TransactionEntry>(postings.Count);
        await foreach (var (place, id, transfers) in _blocks.ReadAheadAsync(postings, p => places[p.Id].Creation, cancellationToken))
        {
            var view = await ViewAsync(await AsItWasAsync(places[id], size, cancellationToken), seen, size, cancellationToken);
            var assets = await AssetsOfAsync(view.Creation, cancellationToken);
            entries.Add(new JournalEntry(place, id, transfers, assets, Reference: default, view.Metadata));
            creations.Add(view.Creation);
        }

        var references = await new OriginalReferences(this).ForLinesAsync(creations, cancellationToken);
        return entries.ConvertAll(entry => entry with { Reference = references[entry.Id] });
    }

    /// <summary>
    /// Returns the entries that were recorded in a range of time, oldest first, each as its time of recording and its position. This finds
    /// the postings without an explicit effective date, which are effective when they are recorded.
    /// </summary>
    private async IAsyncEnumerable<DatedPlace> RecordedFromAsync(
        DatedPlace from, DatedPlace before, ulong size, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var end = await RecordedBeforeAsync(before, size, cancellationToken);
        for (var index = await RecordedBeforeAsync(from, size, cancellationToken); index < end; index++)
        {
            yield return new DatedPlace((await _blocks.OfEntryAsync(index, cancellationToken)).Row.Timestamp, index);
        }
    }

    /// <summary>
    /// Returns the postings that have an explicit effective date in a range, oldest first. The index lists them only newest first, so they
    /// are fetched in windows, and each window is reversed.
    /// </summary>
    private async IAsyncEnumerable<DatedPlace> CorrectedFromAsync(
        DatedPlace from, DatedPlace before, ulong size, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (from.IsBefore(before))
        {
            var end = await EndOfWindowAsync(from, before, size, cancellationToken);
            var newest = (await _chain.Index.CorrectionsAsync(Key, AllDated, end, size, JournalWindow, cancellationToken)).Newest;
            var window = newest.Select(correction => correction.At).TakeWhile(place => !place.IsBefore(from)).Reverse().ToArray();
            await foreach (var place in _blocks.ReadAheadAsync(window, place => place.Index, cancellationToken))
            {
                yield return place;
            }

            from = end;
        }
    }

    /// <summary>
    /// Finds where the next window (batch) of postings with an explicit effective date ends. It uses bisection to find a date and position
    /// such that at most <see cref="JournalWindow"/> of those postings lie between <paramref name="from"/> and there.
    /// </summary>
    private async ValueTask<DatedPlace> EndOfWindowAsync(
        DatedPlace from, DatedPlace before, ulong size, CancellationToken cancellationToken)
    {
        var earlier = await CountAsync(from);
        if (await CountAsync(before) - earlier <= JournalWindow)
        {
            return before;
        }

        var low = NumberOf(from) + 1;
        var high = NumberOf(before);
        UInt128 found = 0;
        while (low + 1 < high && found < JournalWindow / 2)
        {
            var middle = low + ((high - low) / 2);
            var count = await CountAsync(PlaceAt(middle)) - earlier;
            if (count <= JournalWindow)
            {
                low = middle;
                found = count;
            }
            else
            {
                high = middle;
            }
        }

        return PlaceAt(low);

        // Counts the postings with an explicit effective date that sort before the given place. It counts over the whole chain, which is
        // faster than stopping at the tree size of this read. Including newer postings is harmless, since it can only make the window
        // smaller.
        async ValueTask<UInt128> CountAsync(DatedPlace place) =>
            (await _chain.Index.CorrectionsAsync(Key, AllDated, place, ulong.MaxValue, limit: 0, cancellationToken)).Debits;

        UInt128 NumberOf(DatedPlace place) => ((UInt128)place.Time.Microseconds * (size + 1)) + Math.Min(place.Index, size);

        DatedPlace PlaceAt(UInt128 number) => new(new Timestamp((long)(number / (size + 1))), (ulong)(number % (size + 1)));
    }

    /// <summary>
    /// Converts a cursor of the ledger's journal report, which may point to an entry of another shard, to the date and position at which
    /// this shard's part of the report continues.
    /// </summary>
    private DatedPlace DatedAfter(ChainPlace place)
    {
        if (place.Shard == Key.Number)
        {
            return new DatedPlace(place.Time, place.Index + 1);
        }

        var time = place.Shard < Key.Number ? place.Time : new Timestamp(place.Time.Microseconds + 1);
        return new DatedPlace(time, 0);
    }

    private readonly record struct Posting(ChainPlace Place, TransactionId Id, TransferList Transfers)
    {
        /// <summary>
        /// Returns the posting that an entry makes, if it is effective at the date in <paramref name="place"/>. Returns null if the entry
        /// is effective at another date, posts nothing, or is only this shard's part of a transaction that another shard decided.
        /// </summary>
        public static Posting? At(ChainPlace place, Entry entry) => entry switch
        {
            _ when entry.EffectiveAt != place.Time => null,
            TransactionPosted posted => new(place, posted.Id, posted.Transfers),
            PendingPosted posted => new(place, posted.Id, posted.Transfers),
            _ => null,
        };
    }
}
