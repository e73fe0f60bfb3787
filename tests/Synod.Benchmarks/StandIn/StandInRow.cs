using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Synod.Benchmarks.StandIn;

/// <summary>The keys of a row, in the service's ordinal order.</summary>
internal readonly record struct RowKeys(string Partition, string Row)
{
    /// <summary>Reads them from the body of an insert.</summary>
    public static RowKeys In(byte[] entity)
    {
        using var json = JsonDocument.Parse(entity);
        return new(json.RootElement.GetProperty("PartitionKey").GetString()!, json.RootElement.GetProperty("RowKey").GetString()!);
    }

    public static int Compare(RowKeys one, RowKeys other)
    {
        var order = string.CompareOrdinal(one.Partition, other.Partition);
        return order != 0 ? order : string.CompareOrdinal(one.Row, other.Row);
    }
}

/// <summary>A version of a row.</summary>
/// <param name="Entity">The JSON that was sent. It is parsed only for a read, which most rows never get.</param>
/// <param name="Written">The time of the write, which no other write has.</param>
internal sealed record StandInRow(RowKeys Keys, byte[] Entity, DateTime Written)
{
    public string ETag => $"W/\"datetime'{Uri.EscapeDataString(Timestamp)}'\"";

    private string Timestamp => Written.ToString("O", CultureInfo.InvariantCulture);

    /// <summary>A bound for a search.</summary>
    public static StandInRow At(RowKeys keys) => new(keys, [], default);

    /// <summary>The value of a property that is a string; null if there is none.</summary>
    public string? TextOf(string name) => name switch
    {
        "PartitionKey" => Keys.Partition,
        "RowKey" => Keys.Row,
        _ => (string?)JsonNode.Parse(Entity)![name],
    };

    /// <summary>The entity that a merge leaves. A null does not change a property.</summary>
    public byte[] MergedWith(byte[] changes)
    {
        var merged = JsonNode.Parse(Entity)!.AsObject();
        foreach (var (name, value) in JsonNode.Parse(changes)!.AsObject().Where(property => property.Value is not null))
        {
            merged[name] = value!.DeepClone();
        }

        return JsonSerializer.SerializeToUtf8Bytes(merged);
    }

    /// <summary>The row as the service returns it.</summary>
    /// <param name="selected">The names of the properties; null for all.</param>
    public JsonObject ToJson(string[]? selected = null)
    {
        var row = JsonNode.Parse(Entity)!.AsObject();
        row["PartitionKey"] = Keys.Partition;
        row["RowKey"] = Keys.Row;
        row[nameof(Timestamp)] = Timestamp;

        // The annotation of a property's type, NAME@odata.type, stays and goes with the property.
        foreach (var name in row.Select(property => property.Key).Where(name => !IsReturned(name.Split('@')[0])).ToList())
        {
            row.Remove(name);
        }

        row["odata.etag"] = ETag;
        return row;

        bool IsReturned(string name) => row[name] is not null && (selected is null || selected.Contains(name));
    }
}
