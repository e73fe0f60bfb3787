using System.Runtime.CompilerServices;
using System.Text;

namespace Synod.Engine.Shards;

/// <summary>
/// An in-memory cache with a Bloom filter (<see cref="TrigramFilter"/>) for each account whose metadata a search has read. Each filter
/// records the entry that it was built from and is ignored once the account has newer metadata, so writes need not update the cache. This
/// class is thread-safe.
/// </summary>
internal sealed class MetadataFilters
{
    private const int PageSize = 256;

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly Dictionary<int, Page> _pages = [];

    /// <summary>Returns an account's Bloom filter; null if none is cached, or if the cached one was built from another entry.</summary>
    /// <param name="place">The account's number in the order of opening.</param>
    /// <param name="position">The position in the tree of the entry that has its newest metadata.</param>
    public TrigramFilter? Find(int place, ulong position)
    {
        lock (_lock)
        {
            if (!_pages.TryGetValue(place / PageSize, out var page) || page.Positions[place % PageSize] != position)
            {
                return null;
            }

            return page.Filters?[place % PageSize] ?? default(TrigramFilter);
        }
    }

    /// <summary>Builds and caches an account's Bloom filter from the metadata of the entry at <paramref name="position"/>.</summary>
    public void Set(int place, ulong position, Metadata metadata)
    {
        var filter = TrigramFilter.Of(metadata);
        lock (_lock)
        {
            if (!_pages.TryGetValue(place / PageSize, out var page))
            {
                page = new Page();
                _pages[place / PageSize] = page;
            }

            page.Positions[place % PageSize] = position;
            if (page.Filters is not null || !metadata.IsEmpty)
            {
                page.Filters ??= new TrigramFilter[PageSize];
                page.Filters[place % PageSize] = filter;
            }
        }
    }

    private sealed class Page
    {
        /// <summary>
        /// For each account, the position of the entry that its filter was built from. 0 means no filter, which is unambiguous because a
        /// shard's first entry never opens an account.
        /// </summary>
        public ulong[] Positions { get; } = new ulong[PageSize];

        /// <summary>The accounts' Bloom filters. To save memory, this stays null until an account of the page has metadata.</summary>
        public TrigramFilter[]? Filters { get; set; }
    }
}

/// <summary>
/// A Bloom filter of 512 bits for substring searches. Texts are folded as by <see cref="SearchText"/>, and every sequence of three
/// consecutive UTF-8 bytes sets one bit.
/// </summary>
[InlineArray(Words)]
internal struct TrigramFilter
{
    private const int Words = 8;

    private ulong _word;

    /// <summary>Builds the filter of the metadata's values. Keys are not included.</summary>
    public static TrigramFilter Of(Metadata metadata) => Of(metadata.Pairs.Select(pair => pair.Value));

    public static TrigramFilter Of(IEnumerable<string> texts)
    {
        var filter = default(TrigramFilter);
        foreach (var text in texts)
        {
            // Every text sets bit 0, so that a search for one or two letters still skips the accounts without metadata.
            filter[0] |= 1;
            var bytes = Encoding.UTF8.GetBytes(SearchText.Fold(text));
            for (var i = 2; i < bytes.Length; i++)
            {
                // Fibonacci hashing: the top nine bits of the product.
                var bit = (int)(unchecked((uint)((bytes[i - 2] << 16) | (bytes[i - 1] << 8) | bytes[i]) * 0x9E3779B1) >> 23);
                filter[bit / 64] |= 1UL << (bit % 64);
            }
        }

        return filter;
    }

    /// <summary>
    /// Returns false if some text of <paramref name="other"/> is certainly not a substring of any text in this filter. True means that a
    /// match is possible.
    /// </summary>
    public readonly bool MayContain(in TrigramFilter other)
    {
        var missing = 0UL;
        for (var i = 0; i < Words; i++)
        {
            missing |= other[i] & ~this[i];
        }

        return missing == 0;
    }
}
