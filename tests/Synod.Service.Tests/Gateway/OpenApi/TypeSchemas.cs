using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Gateway.Tests;

/// <summary>The schemas of types that have converters. ASP.NET Core cannot see what a converter writes.</summary>
internal static class TypeSchemas
{
    // The types that are written as strings.
    private static readonly Dictionary<Type, (string? Pattern, string? Format)> Texts = new()
    {
        [typeof(AccountId)] = (Patterns.Id, null),
        [typeof(TransactionId)] = (Patterns.Id, null),
        [typeof(LedgerName)] = (Patterns.Ledger, null),
        [typeof(Asset)] = (Patterns.Asset, null),
        [typeof(Amount)] = (Patterns.Amount, null),
        [typeof(BigInteger)] = (Patterns.Signed, null),
        [typeof(Overdraft)] = (Patterns.Overdraft, null),
        [typeof(Hash256)] = (Patterns.Hash, null),
        [typeof(Timestamp)] = (null, Formats.Time),
        [typeof(DateOnly)] = (null, "date"),
        [typeof(byte[])] = (null, null),
    };

    /// <summary>The schema of a property's type; null if the generated one is right.</summary>
    public static OpenApiSchema? Of(JsonPropertyInfo property) =>
        Of(property.PropertyType, property.IsGetNullable ? JsonSchemaType.Null : 0, property.Options);

    private static OpenApiSchema? Of(Type declared, JsonSchemaType orNull, JsonSerializerOptions json)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (Texts.TryGetValue(type, out var text))
        {
            return new() { Type = JsonSchemaType.String | orNull, Pattern = text.Pattern, Format = text.Format };
        }

        if (type.IsEnum)
        {
            // Only a client has an unknown period.
            var values = Enum.GetValues(type).Cast<object>().Where(value => value is not LimitPeriod.Unknown);
            var words = values.Select(word => JsonSerializer.SerializeToNode(word, type, json));
            return new() { Type = JsonSchemaType.String | orNull, Enum = [.. words.OfType<JsonNode>()] };
        }

        if (type == typeof(Metadata))
        {
            var values = new OpenApiSchema { Type = JsonSchemaType.String };
            return new() { Type = JsonSchemaType.Object | orNull, AdditionalProperties = values };
        }

        return json.GetTypeInfo(type) is { Kind: JsonTypeInfoKind.Enumerable, ElementType: { } element } && Of(element, 0, json) is { } item
            ? new OpenApiSchema { Type = JsonSchemaType.Array | orNull, Items = item }
            : null;
    }
}
