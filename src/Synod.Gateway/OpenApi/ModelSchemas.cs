using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;
using Synod.Client;
using Synod.Proofs;

namespace Synod.Gateway;

/// <summary>Derives the schemas of the client's models from their types. ASP.NET Core cannot see what a converter writes.</summary>
internal static class ModelSchemas
{
    // The ledger's own types that are parts of models.
    private static readonly Type[] OfLedger = [typeof(Transfer), typeof(Bound), typeof(ChartRule)];

    // The types that are written as strings.
    private static readonly Dictionary<Type, (string? Pattern, string? Form)> Texts = new()
    {
        [typeof(AccountId)] = (Patterns.Id, null),
        [typeof(TransactionId)] = (Patterns.Id, null),
        [typeof(LedgerName)] = (Patterns.Ledger, null),
        [typeof(Asset)] = (Patterns.Asset, null),
        [typeof(Amount)] = (Patterns.Amount, null),
        [typeof(BigInteger)] = (Patterns.Signed, null),
        [typeof(Overdraft)] = (Patterns.Overdraft, null),
        [typeof(Hash256)] = (Patterns.Hash, null),
        [typeof(Timestamp)] = (null, Patterns.Time + "."),
        [typeof(DateOnly)] = (null, "Written as 2026-01-31."),
        [typeof(byte[])] = (null, "Base64."),
    };

    /// <summary>Completes the schema of a model. Schemas of other types stay as they are.</summary>
    public static void Describe(OpenApiSchema schema, Type model)
    {
        if (schema.Properties is not { } generated || (model.Assembly != typeof(SynodJson).Assembly && !OfLedger.Contains(model)))
        {
            return;
        }

        schema.Description = ModelComments.Of(model);
        schema.Properties = new Dictionary<string, IOpenApiSchema>();
        schema.Required = new HashSet<string>();
        foreach (var property in GatewayJson.Written.GetTypeInfo(model).Properties.Where(property => generated.ContainsKey(property.Name)))
        {
            var member = SchemaOf(property.PropertyType, property.IsGetNullable) ?? generated[property.Name];
            schema.Properties[property.Name] = member;
            if (property.ShouldSerialize is null)
            {
                schema.Required.Add(property.Name);
            }

            if (member is OpenApiSchema own)
            {
                SetDescription(own, DescriptionOf(model, property));
                Refine(schema, SchemaNames.Of(model), property.Name, own);
            }
        }
    }

    // Null for a type whose generated schema is right.
    private static OpenApiSchema? SchemaOf(Type declared, bool isNullable = false)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var orNull = isNullable ? JsonSchemaType.Null : 0;
        if (Texts.TryGetValue(type, out var text))
        {
            return new() { Type = JsonSchemaType.String | orNull, Pattern = text.Pattern };
        }

        if (type.IsEnum)
        {
            var words = Enum.GetValues(type).Cast<object>().Select(word => JsonSerializer.SerializeToNode(word, type, GatewayJson.Written));
            return new() { Type = JsonSchemaType.String | orNull, Enum = [.. words.OfType<JsonNode>()] };
        }

        if (type == typeof(Metadata))
        {
            var values = new OpenApiSchema { Type = JsonSchemaType.String };
            return new() { Type = JsonSchemaType.Object | orNull, AdditionalProperties = values };
        }

        return GatewayJson.Written.GetTypeInfo(type).ElementType is { } element && SchemaOf(element) is { } items
            ? new OpenApiSchema { Type = JsonSchemaType.Array | orNull, Items = items }
            : null;
    }

    private static string? DescriptionOf(Type model, JsonPropertyInfo property)
    {
        string?[] sentences =
        [
            ModelComments.Of(model, ((MemberInfo)property.AttributeProvider!).Name),
            Texts.GetValueOrDefault(Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType).Form,
            property.ShouldSerialize is null ? null : "Left out if null.",
        ];
        return string.Join(' ', sentences.OfType<string>()) is { Length: > 0 } text ? text : null;
    }

    // ASP.NET Core replaces a named schema by a reference, and takes the reference's description from this annotation.
    private static void SetDescription(OpenApiSchema member, string? description)
    {
        if (description is not null && member.Metadata?.TryGetValue("x-schema-id", out var id) == true && id is string { Length: > 0 })
        {
            member.Metadata["x-ref-description"] = description;
        }
        else
        {
            member.Description = description;
        }
    }

    // The facts of the API that a member's type does not express.
    private static void Refine(OpenApiSchema schema, string model, string name, OpenApiSchema member)
    {
        member.Enum = (model, name) switch
        {
            ("Caller", "kind") => ["key", "token", "anyone"],
            ("Event", "specversion") => ["1.0"],
            ("FailedEvent", "status") => ["failing", "dead"],
            ("Resolution", "kind") => ["posted", "voided", "expired"],
            ("Webhook", "status") => ["active", "failing", "dead"],
            _ => member.Enum,
        };
        member.Pattern = (model, name) switch
        {
            ("Balance", _) when member.Pattern == Patterns.Signed => Patterns.Sum,
            ("Event", "subject") => Patterns.Id,
            ("HistoryStep" or "Statement", "debits" or "credits") => Patterns.Amount,
            _ => member.Pattern,
        };
        member.Type = (model, name) switch
        {
            ("Balance", "opening" or "closing") => member.Type | JsonSchemaType.Null,
            ("Resolution", "transfers") or ("Status", "mending") => JsonSchemaType.Array,
            _ => member.Type,
        };
        if ((model, name) is ("Ledger" or "LedgerWithHeads", "shards"))
        {
            (member.Minimum, member.Maximum) = ("1", ShardKey.MaxShards.ToString(CultureInfo.InvariantCulture));
        }

        // Balance is also the schema of a GroupBalance, which has no period. Older services have a shorter status.
        if ((model, name) is ("Balance", "opening" or "closing") or ("Status", "lastBackup" or "mending" or "copies"))
        {
            schema.Required!.Remove(name);
        }
    }
}
