namespace Synod.Storage.Tables;

/// <summary>The conditions on one key. Each applies unless it is null, and both bounds are exclusive.</summary>
public readonly record struct KeyBounds(string? Only = null, string? After = null, string? Before = null);

/// <summary>Consecutive rows of a table, which a backend finds without a scan.</summary>
public sealed class KeyRange
{
    private KeyRange(KeyBounds partitionKey, KeyBounds rowKey)
    {
        PartitionKey = partitionKey;
        RowKey = rowKey;
    }

    /// <summary>All rows.</summary>
    public static KeyRange All { get; } = Partitions(after: "");

    /// <summary>The conditions on the partition key.</summary>
    public KeyBounds PartitionKey { get; }

    /// <summary>The conditions on the row key.</summary>
    public KeyBounds RowKey { get; }

    /// <summary>One row.</summary>
    public static KeyRange Row(string partitionKey, string rowKey) => new(new(Only: partitionKey), new(Only: rowKey));

    /// <summary>The rows of a partition, or those between two row keys.</summary>
    public static KeyRange In(string partitionKey, string? after = null, string? before = null) =>
        new(new(Only: partitionKey), new(After: after, Before: before));

    /// <summary>The partitions between two keys.</summary>
    public static KeyRange Partitions(string after, string? before = null) => new(new(After: after, Before: before), default);
}
