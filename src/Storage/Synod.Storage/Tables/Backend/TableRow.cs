namespace Synod.Storage.Tables;

/// <summary>A row: two keys, and named values of the types <c>long</c>, <c>bool</c>, <c>string</c> and <c>byte[]</c>.</summary>
/// <remarks>A row that another tool has changed may have values of any type.</remarks>
public sealed class TableRow(string partitionKey, string rowKey)
{
    private readonly Dictionary<string, object> _values = [];

    /// <summary>The partition key. Rows are sorted by this key first, and then by <see cref="RowKey"/>.</summary>
    public string PartitionKey => partitionKey;

    /// <summary>The key within the partition.</summary>
    public string RowKey => rowKey;

    /// <summary>The version of a row that was read. Every write changes it.</summary>
    public string? Version { get; init; }

    /// <summary>For a row that was read from a table: when it was last written, by the table service's clock.</summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>The values by their names.</summary>
    public IReadOnlyDictionary<string, object> Values => _values;

    /// <summary>Gets or sets a value by its name. A missing value reads as null, and setting null removes the value.</summary>
    public object? this[string name]
    {
        get => _values.GetValueOrDefault(name);
        set
        {
            if (value is null)
            {
                _values.Remove(name);
            }
            else
            {
                _values[name] = value;
            }
        }
    }

    /// <summary>True if the row has a value of that name.</summary>
    public bool Has(string name) => _values.ContainsKey(name);
}
