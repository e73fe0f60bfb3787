using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;

namespace Synod.Gateway.Tests;

/// <summary>Derives the schemas of the bodies that have no model in the client from their types and attributes.</summary>
internal static class BodySchemas
{
    public static void Describe(OpenApiSchema schema, JsonTypeInfo body)
    {
        // The service refuses unknown fields of a request, and takes null for an optional one.
        var isRequest = body.Type.Name.EndsWith("RequestBody", StringComparison.Ordinal);
        schema.AdditionalPropertiesAllowed = !isRequest;
        var members = schema.Properties!;
        foreach (var property in body.Properties.Where(property => members.ContainsKey(property.Name)))
        {
            var declared = (MemberInfo)property.AttributeProvider!;
            var member = SchemaOf(property, declared, (OpenApiSchema)members[property.Name]);
            members[property.Name] = member;
            if (declared.IsDefined(typeof(JsonIgnoreAttribute)))
            {
                schema.Required?.Remove(property.Name);
            }

            if (isRequest && schema.Required?.Contains(property.Name) != true)
            {
                member.Type |= JsonSchemaType.Null;
            }

            Refine(member, SchemaNames.Of(body.Type), property.Name);
        }
    }

    private static OpenApiSchema SchemaOf(JsonPropertyInfo property, MemberInfo declared, OpenApiSchema generated)
    {
        if (TypeSchemas.Of(property) is { } written)
        {
            (written.MinItems, written.MaxItems) = (generated.MinItems, generated.MaxItems);
            written.Description = declared.GetCustomAttribute<DescriptionAttribute>()?.Description;
            return written;
        }

        generated.Description ??= declared.GetCustomAttribute<DescriptionAttribute>()?.Description;
        generated.Format ??= declared.GetCustomAttribute<DataTypeAttribute>()?.CustomDataType;
        return generated;
    }

    // The facts of the API that a member's type does not express.
    private static void Refine(OpenApiSchema member, string body, string name)
    {
        switch (body, name)
        {
            case ("TransferRequest", "amount"):
                // NSwag uses only the first choice that cannot be null.
                member.OneOf = [Text(Patterns.Amount), Formula(), new OpenApiSchema { Type = JsonSchemaType.Null }];
                break;
            case ("PendingRequest" or "PendingRefundRequest" or "BoundRequest", _):
                // Null is ambiguous in their fields.
                member.Type &= ~JsonSchemaType.Null;
                break;
            case ("Problem", "type"):
                member.Enum = [.. ProblemType.All.Select(problem => problem.Urn).Distinct().Select(urn => (JsonNode)urn)];
                break;
        }
    }

    private static OpenApiSchema Text(string pattern, string? description = null) => new()
    {
        Type = JsonSchemaType.String,
        Pattern = pattern,
        Format = Formats.Of(pattern),
        Description = description,
    };

    private static OpenApiSchema Formula() => new()
    {
        Type = JsonSchemaType.Object,
        AdditionalPropertiesAllowed = false,
        Properties = new Dictionary<string, IOpenApiSchema>
        {
            ["share"] = Text(
                "^[1-9][0-9]{0,19}(/[1-9][0-9]{0,19})?$",
                "The multiple of the account's free balance, rounded down; 1 if only a maximum is given."),
            ["of"] = Text(Patterns.Id, "The account; the debited one if left out."),
            ["atMost"] = Text(Patterns.Amount, "The maximum, in minor units."),
        },
    };
}
