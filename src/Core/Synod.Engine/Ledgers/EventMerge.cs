using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Merges the events of a ledger's shards into one ordered page. Each shard scans a limited number of entries, so the merged page is
/// complete only up to the earliest point at which a shard stopped. The shards that stopped too early are therefore asked to continue, each
/// time for about twice as many entries.
/// </summary>
internal sealed class EventMerge
{
    // Reading up to this many events in vain costs less than another call.
    private const int FewEvents = 32;

    private static readonly Comparer<ChainPlace> OldestFirst = Comparer<ChainPlace>.Create((one, other) => other.CompareTo(one));

    private readonly LedgerShards _ledger;
    private readonly EventFilter _filter;
    private readonly ShardPosition[] _from;
    private readonly int _limit;
    private ShardEvents[] _read = [];

    private EventMerge(LedgerShards ledger, EventFilter filter, ShardPosition[] from, int limit)
    {
        _ledger = ledger;
        _filter = filter;
        _from = from;
        _limit = limit;
    }

    private int FirstAllowance => Math.Max(1, ShardReads.MaxLookedAt / _from.Length);

    // One and a half times a shard's even share of the page. Events beyond the page's end are read in vain, and a shard that has a larger
    // share is asked to continue.
    private int FirstLimit => Math.Min(_limit, Math.Max(FewEvents, 3 * _limit / (2 * _from.Length)));

    private IEnumerable<int> Shards => Enumerable.Range(0, _from.Length);

    /// <summary>Reads the page that begins at the given position in each shard. It does not wait for new events.</summary>
    /// <exception cref="HistoryLostException">A position is not in its shard's history.</exception>
    public static Task<EventPage> ReadAsync(
        LedgerShards ledger, EventFilter filter, ShardPosition[] from, int limit, CancellationToken cancellationToken) =>
        new EventMerge(ledger, filter, from, limit).ReadAsync(cancellationToken);

    private async Task<EventPage> ReadAsync(CancellationToken cancellationToken)
    {
        var start = _ledger.Time.GetTimestamp();
        do
        {
            _read = await _ledger.ReadEventsAsync(_filter, _from, FirstLimit, FirstAllowance, cancellationToken);
        }
        while (_read.Length > 1 && !await TryFillAsync(start, cancellationToken));

        var merged = SortedPage<LedgerEvent, ChainPlace>.Merge(
            [.. _read.Select(page => new SortedPage<LedgerEvent, ChainPlace>(page.Events, page.Last))], PlaceOf, OldestFirst, _limit,
            PageSize.Of);

        // Events after the page's end are read again for the next page.
        var next = _read.Select(page =>
            page.Events.FirstOrDefault(e => merged.Next is { } end && OldestFirst.Compare(PlaceOf(e), end) > 0) is { } later
                ? new ShardPosition(later.Place.Index, later.Timeline)
                : page.Position);
        return new EventPage(ShardPositions.Join(_from), merged.Items, ShardPositions.Join([.. next]))
        {
            Stamp = LedgerStamp.Of(_ledger.Info),
            IsAtEnd = merged.Next is null,
        };
    }

    /// <summary>
    /// Keeps reading until the page is full, or the budget of time or entries is spent. Returns false if a shard was recovered with data
    /// loss meanwhile, which invalidates what was read so far.
    /// </summary>
    private async Task<bool> TryFillAsync(long start, CancellationToken cancellationToken)
    {
        var end = Shards.Sum(EntriesRead) + ShardReads.MaxLookedAt;
        var hasReadOn = false;
        while (_ledger.Time.GetElapsedTime(start) < PageBudget.Limit && PlanRound(end - Shards.Sum(EntriesRead)) is { Count: > 0 } round)
        {
            hasReadOn = true;
            if (!await TryReadOnAsync(round, cancellationToken))
            {
                return false;
            }
        }

        // Ask the shards that were at their end once more, since they may have grown meanwhile. Otherwise later events of other shards
        // could appear before their new ones.
        return !hasReadOn || await TryReadOnAsync(
            [.. Shards.Where(shard => _read[shard].Last is null).Select(shard => (shard, FirstAllowance))], cancellationToken);
    }

    /// <summary>
    /// Plans how many more entries each shard scans in the next round of reads. The budget is divided among the shards that have not yet
    /// read as far as a full merged page would reach. The shard that is furthest behind comes first. An empty list means that reading is
    /// done.
    /// </summary>
    private List<(int Shard, int Allowance)> PlanRound(int budget)
    {
        if (_read.SelectMany(page => page.Events).Sum(PageSize.Of) >= 2 * PageSize.Max)
        {
            // Enough bytes were read. The limit is twice a page's size, since some of these events will fall after the page's end.
            return [];
        }

        var last = _read.SelectMany(page => page.Events).OrderBy(PlaceOf, OldestFirst).ElementAtOrDefault(_limit - 1);
        var limiting = Shards
            .Where(shard => _read[shard].Last is { } end && (last is null || OldestFirst.Compare(end, PlaceOf(last)) < 0))
            .OrderBy(shard => _read[shard].Last!.Value, OldestFirst);

        // Half of the budget is kept for later rounds, since the busiest shard needs several.
        var round = new List<(int, int)>();
        var left = budget;
        foreach (var shard in limiting.TakeWhile(_ => left > budget / 2))
        {
            var allowance = Math.Min(left, EntriesRead(shard) + FirstAllowance);
            round.Add((shard, allowance));
            left -= allowance;
        }

        return round;
    }

    private async Task<bool> TryReadOnAsync(List<(int Shard, int Allowance)> round, CancellationToken cancellationToken)
    {
        await Task.WhenAll(round.Select(async one =>
        {
            var known = _read[one.Shard];
            var room = Math.Max(1, _limit - known.Events.Count);
            var more = await _ledger.Shards[one.Shard].RunAsync(
                new ReadShardEvents(_filter, known.Next, room, one.Allowance, known.Timeline), cancellationToken);
            _read[one.Shard] = more with { Events = [.. known.Events, .. more.Events] };
        }));
        return !_read.Any(page => page.IsLost);
    }

    private int EntriesRead(int shard) => (int)(_read[shard].Next - Math.Min(_read[shard].Next, _from[shard].Entries));

    private static ChainPlace PlaceOf(LedgerEvent happened) => ChainPlace.Of(happened.Place);
}
