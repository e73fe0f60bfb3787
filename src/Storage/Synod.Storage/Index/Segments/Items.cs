using System.Runtime.InteropServices;

namespace Synod.Index;

/// <summary>Views a list as a span, since a list's indexer copies large items at each access.</summary>
internal static class Items
{
    /// <summary>The items. The list must not change while the span is in use.</summary>
    public static ReadOnlySpan<T> Of<T>(IReadOnlyList<T> list) => list switch
    {
        List<T> items => CollectionsMarshal.AsSpan(items),
        T[] items => items,
        _ => list.ToArray(),
    };
}
