using System.Globalization;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Gateway.Tests;

/// <summary>Derives the schemas of the client's models from their types and comments.</summary>
internal static class ModelSchemas
{
    // The ledger's own types that are parts of models.
    private static readonly Type[] OfLedger =
        [typeof(Transfer), typeof(Bound), typeof(ChartRule), typeof(DebitLimit), typeof(DebitLimitUsage), typeof(AccountDebitLimit)];

    /// <summary>Completes the schema of a model. Returns false for other types.</summary>
    public static bool TryDescribe(OpenApiSchema schema, Type model)
    {
        if (schema.Properties is not { } generated || (model.Assembly != typeof(SynodJson).Assembly && !OfLedger.Contains(model)))
        {
            return false;
        }

        // The client and the subscriptions set these for their handlers. The API never sends them.
        if (model == typeof(Client.LedgerEvent))
        {
            generated.Remove("previousCursor");
            generated.Remove("history");
        }

        schema.Description = ModelComments.Of(model);
        schema.Properties = new Dictionary<string, IOpenApiSchema>();
        schema.Required = new HashSet<string>();
        foreach (var property in GatewayJson.Written.GetTypeInfo(model).Properties.Where(property => generated.ContainsKey(property.Name)))
        {
            var member = TypeSchemas.Of(property) ?? generated[property.Name];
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

        return true;
    }

    private static string? DescriptionOf(Type model, JsonPropertyInfo property)
    {
        string?[] sentences =
        [
            ModelComments.Of(model, ((MemberInfo)property.AttributeProvider!).Name),
            property.PropertyType == typeof(byte[]) ? "Base64." : null,
        ];
        var text = string.Join(' ', sentences.OfType<string>());
        if (property.ShouldSerialize is not null)
        {
            return DescribeOptional(text);
        }

        return text.Length > 0 ? text : null;
    }

    // The comment describes a .NET property. Where that is null, the JSON has no such member.
    private static string DescribeOptional(string comment)
    {
        var text = comment.Replace(" null", " omitted", StringComparison.Ordinal).Replace("Null ", "Omitted ", StringComparison.Ordinal);
        return text.Contains("omitted", StringComparison.OrdinalIgnoreCase) ? text : $"{text} Omitted if there is none.".TrimStart();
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
            ("KeyLogChange", "change") => ["created", "revoked", "forgotten"],
            ("Caller", "kind") => ["key", "token", "anyone", "user"],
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

        // An empty list is a page, and never the answer to a read by ids.
        member.MinItems = (model, name) is ("Accounts", "accounts") ? 1 : member.MinItems;

        // Balance is also the schema of a GroupBalance, which has no period. The service always sends the other fields, but requiring them
        // would change their types in the generated clients.
        if ((model, name) is ("Balance", "opening" or "closing") or ("Status", "lastBackup" or "mending" or "copies")
            or ("DebitLimitUsage", "extra" or "left"))
        {
            schema.Required!.Remove(name);
        }
    }
}
