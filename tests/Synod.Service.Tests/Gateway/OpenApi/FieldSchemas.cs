using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Synod.Gateway.Tests;

/// <summary>Derives the schemas of request bodies from their field tables.</summary>
internal sealed class FieldSchemas(OpenApiOperationTransformerContext context, CancellationToken cancellationToken)
{
    public async Task<OpenApiSchema> OfAsync(FieldType type) => type switch
    {
        FieldTable table => await OfTableAsync(table),
        { Model: { } model } => await context.GetOrCreateSchemaAsync(model, null, cancellationToken),
        { Json: JsonKind.Object } => new() { Type = TypeOf(type), AdditionalProperties = await OfAsync(type.Items!) },
        { Json: JsonKind.Array, Range: var (min, max) } =>
            new() { Type = TypeOf(type), Items = await OfAsync(type.Items!), MinItems = (int?)min, MaxItems = (int?)max },
        { Json: JsonKind.Integer, Range: var (min, max) } =>
            new() { Type = TypeOf(type), Format = type.Format, Minimum = TextOf(min), Maximum = TextOf(max) },
        _ => new()
        {
            Type = TypeOf(type),
            Pattern = type.Pattern,
            Format = type.Format ?? Formats.Of(type.Pattern),
            Enum = type.Words?.Select(word => (JsonNode)word).ToList(),
            MinLength = (int?)type.Range.Min,
            MaxLength = (int?)type.Range.Max,
        },
    };

    private static JsonSchemaType TypeOf(FieldType type) => Enum.Parse<JsonSchemaType>(type.Json.ToString());

    private static string? TextOf(long? number) => number?.ToString(CultureInfo.InvariantCulture);

    private async Task<OpenApiSchema> OfTableAsync(FieldTable table)
    {
        var members = new Dictionary<string, IOpenApiSchema>();
        foreach (var row in table.ListedFirst.Select(name => table.Rows.Single(row => row.Name == name)).Union(table.Rows))
        {
            var member = await OfAsync(row.Type);
            member.Description = row.Description ?? member.Description;
            members[row.Name] = member;
            if (!row.IsRequired && !table.NeverNull.Contains(row.Name))
            {
                // Null counts as an absent field, and has to fit both the type and the enum.
                member.Type |= JsonSchemaType.Null;
                member.Enum?.Add(null!);
            }
        }

        return new()
        {
            Type = TypeOf(table),
            Description = table.Description,
            Properties = members,
            Required = table.Rows.Where(row => row.IsRequired).Select(row => row.Name).ToHashSet(),
            AdditionalPropertiesAllowed = false,
        };
    }
}
