namespace Synod.Runtime;

/// <summary>A page of a sorted list.</summary>
/// <typeparam name="T">The type of the items.</typeparam>
/// <typeparam name="TPlace">The type of a position in the list.</typeparam>
/// <param name="Items">The items on the page, in order.</param>
/// <param name="Next">The place after which the next page begins; null at the end.</param>
internal sealed record SortedPage<T, TPlace>(IReadOnlyList<T> Items, TPlace? Next)
    where TPlace : struct
{
    /// <summary>
    /// Merges one page from each shard into one page. All pages must begin at the same place. The result stops where the earliest
    /// unfinished page ends, because that shard may have unread items from there on.
    /// </summary>
    /// <param name="placeOf">The place of an item.</param>
    /// <param name="order">The order of places.</param>
    /// <param name="limit">The maximum number of results.</param>
    public static SortedPage<T, TPlace> Merge(
        IReadOnlyCollection<SortedPage<T, TPlace>> pages, Func<T, TPlace> placeOf, IComparer<TPlace> order, int limit,
        Func<T, long> sizeOf)
    {
        var ends = pages.Where(page => page.Next is not null).Select(page => page.Next!.Value).Order(order).Take(1).ToArray();
        var items = pages.SelectMany(page => page.Items)
            .Where(item => ends.Length == 0 || order.Compare(placeOf(item), ends[0]) <= 0)
            .OrderBy(placeOf, order)
            .ToArray();
        var count = 0;
        for (var size = 0L; count < Math.Min(items.Length, limit) && size < PageSize.Max; count++)
        {
            size += sizeOf(items[count]);
        }

        return items.Length > count
            ? new SortedPage<T, TPlace>(items[..count], placeOf(items[count - 1]))
            : new SortedPage<T, TPlace>(items, ends.Length == 0 ? null : ends[0]);
    }
}

/// <summary>The blocks as of which a list is read: one height for each shard, in the order of the shards.</summary>
internal static class ListedBlocks
{
    /// <summary>Concatenates the heights that the shards reported.</summary>
    public static ValueList<ulong> Of(IReadOnlyList<ValueList<ulong>?> shards) => new([.. shards.SelectMany(heights => heights!)]);
}
