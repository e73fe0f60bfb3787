namespace Synod.Engine.Shards;

/// <summary>
/// Caches the results of recent queries for past sums, and evicts the least recently used. It holds at most 100 results. A result can have
/// many sums, so their total is limited too: to 100, plus one for every 16 accounts of the shard. That takes about a tenth of the memory
/// that the accounts themselves need.
/// </summary>
internal sealed class SumCache
{
    private const int MaxCached = 100;
    private const int AccountsPerSum = 16;

    private readonly Lock _lock = new();

    // Guarded by _lock. The most recently used comes last.
    private readonly List<(SumFilter Filter, CachedSum Sum)> _cached = [];
    private int _sums;

    /// <summary>Returns the cached result for a filter, and marks it as recently used; null if there is none.</summary>
    public CachedSum? Find(SumFilter filter)
    {
        lock (_lock)
        {
            var found = Take(filter);
            if (found is not null)
            {
                Add(filter, found);
            }

            return found;
        }
    }

    /// <summary>Caches a sum, replacing the previous one for its filter.</summary>
    /// <param name="filter">The filter that the sums were computed for.</param>
    /// <param name="sum">The result to cache.</param>
    /// <param name="accounts">How many accounts the shard has.</param>
    public void Keep(SumFilter filter, CachedSum sum, int accounts)
    {
        var most = MaxCached + (accounts / AccountsPerSum);
        lock (_lock)
        {
            Take(filter);
            if (sum.Sums.Sums.Count > most)
            {
                return;
            }

            Add(filter, sum);
            while (_cached.Count > MaxCached || _sums > most)
            {
                Take(_cached[0].Filter);
            }
        }
    }

    private void Add(SumFilter filter, CachedSum sum)
    {
        _cached.Add((filter, sum));
        _sums += sum.Sums.Sums.Count;
    }

    private CachedSum? Take(SumFilter filter)
    {
        var place = _cached.FindIndex(kept => kept.Filter == filter);
        if (place < 0)
        {
            return null;
        }

        var (_, sum) = _cached[place];
        _cached.RemoveAt(place);
        _sums -= sum.Sums.Sums.Count;
        return sum;
    }
}

/// <summary>A cached sum of the past.</summary>
/// <param name="Sums">The sum.</param>
/// <param name="Accounts">How many accounts the shard had when the sums were computed.</param>
/// <param name="Dated">
/// How many postings with an explicit effective date were effective before the filter's date. If that count changes, the cached sums are
/// stale.
/// </param>
internal sealed record CachedSum(ShardSums Sums, int Accounts, UInt128 Dated);
