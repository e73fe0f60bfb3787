namespace Synod.Storage.Tables;

/// <summary>
/// The conditions that a partition key or a row key must meet. A null condition is ignored. <c>After</c> and <c>Before</c> are exclusive
/// bounds.
/// </summary>
public readonly record struct KeyBounds(string? Only = null, string? After = null, string? Before = null);

/// <summary>A range of consecutive rows, which a backend can find without scanning the whole table.</summary>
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

    /// <summary>Selects the rows of one partition, optionally only those strictly between two row keys.</summary>
    public static KeyRange In(string partitionKey, string? after = null, string? before = null) =>
        new(new(Only: partitionKey), new(After: after, Before: before));

    /// <summary>Selects all rows whose partition key is strictly between two keys.</summary>
    public static KeyRange Partitions(string after, string? before = null) => new(new(After: after, Before: before), default);
}
