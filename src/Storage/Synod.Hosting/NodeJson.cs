using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Synod.Ledger;

namespace Synod.Hosting;

/// <summary>The JSON of nodes, in their files and on their port (docs/reference/formats.md, "Store on cluster nodes").</summary>
public static class NodeJson
{
    /// <summary>The options. Unknown members are ignored, since a node of a later version may answer.</summary>
    public static JsonSerializerOptions Options { get; } = new(JsonSerializerDefaults.Web)
    {
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
        Converters = { new ShardKeyConverter() },
    };

    /// <summary>The same, indented for people.</summary>
    public static JsonSerializerOptions Indented { get; } = new(Options) { WriteIndented = true };

    /// <summary>Reads the two parts of <c>ledger/number</c>; null if they are not those of a shard.</summary>
    public static ShardKey? ShardOf(string ledger, string number) =>
        LedgerName.TryParse(ledger, out var name) && byte.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
            ? new ShardKey(name, shard)
            : null;

    private sealed class ShardKeyConverter : JsonConverter<ShardKey>
    {
        public override ShardKey Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString()?.Split('/') is [var ledger, var number] && ShardOf(ledger, number) is { } shard
                ? shard
                : throw new JsonException("A shard is written ledger/number.");

        public override ShardKey ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Read(ref reader, typeToConvert, options);

        public override void Write(Utf8JsonWriter writer, ShardKey value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());

        public override void WriteAsPropertyName(Utf8JsonWriter writer, ShardKey value, JsonSerializerOptions options) =>
            writer.WritePropertyName(value.ToString());
    }
}
