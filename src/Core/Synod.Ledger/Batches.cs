using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>Groups blocks, which have from a few hundred bytes to a megabyte, so that a group's memory is bounded.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Batches
{
    /// <summary>Consecutive items in lists. A list ends at a number of items, or with the item that reaches a number of bytes.</summary>
    public static IEnumerable<List<T>> Of<T>(IEnumerable<T> items, Func<T, int> bytesOf, int maxItems, int enoughBytes)
    {
        var batch = new List<T>();
        var bytes = 0L;
        foreach (var item in items)
        {
            batch.Add(item);
            bytes += bytesOf(item);
            if (batch.Count == maxItems || bytes >= enoughBytes)
            {
                yield return batch;
                batch = [];
                bytes = 0;
            }
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }
}
