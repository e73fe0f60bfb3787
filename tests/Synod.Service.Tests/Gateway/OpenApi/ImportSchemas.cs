using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Synod.Import;
using Synod.Server.Previews;

namespace Synod.Gateway.Tests;

/// <summary>Completes the OpenAPI schemas of the import's answers, which leave out nulls, and hold amounts and times as text.</summary>
internal static class ImportSchemas
{
    /// <summary>The body of a preview with these options of its own.</summary>
    public static OpenApiRequestBody FormOf(IReadOnlyList<AnswerOption> own)
    {
        static OpenApiSchema Text(string description, string? format = null) =>
            new() { Type = JsonSchemaType.String, Description = description, Format = format };
        OpenApiSchema Value(AnswerOption option) =>
            Text($"{(own.Contains(option) || option == AnswerOption.Encoding ? "" : "Without a mapping: ")}{option.Description}.");

        // Generated clients send the asset as one string, which can list several.
        var parts = own.UnionBy(AnswerOption.All, option => option.Name).ToDictionary(option => option.Name, IOpenApiSchema (option) =>
            option.Repeats && option != AnswerOption.Asset
                ? new OpenApiSchema { Type = JsonSchemaType.Array, Items = Value(option) }
                : Value(option));
        parts[PreviewForm.FilePart] = Text("The bank's file.", "binary");
        parts[PreviewForm.MappingPart] = Text("The mapping. If it is omitted, one is inferred from the file.");
        var required = new HashSet<string> { PreviewForm.FilePart };
        var form = new OpenApiSchema { Type = JsonSchemaType.Object, Properties = parts, Required = required };
        var content = new Dictionary<string, OpenApiMediaType> { [PreviewForm.MediaType] = new() { Schema = form } };
        return new OpenApiRequestBody { Required = true, Content = content };
    }

    public static Task DescribeAsync(OpenApiSchema schema, OpenApiSchemaTransformerContext context, CancellationToken cancellationToken)
    {
        if (context.JsonTypeInfo.Type.Assembly == typeof(ImportPreview).Assembly)
        {
            schema.Required?.ExceptWith(context.JsonTypeInfo.Properties.Where(field => field.IsGetNullable).Select(field => field.Name));
        }

        // Null removes a mark.
        if (context.JsonPropertyInfo is { DeclaringType.Name: nameof(PlannedFields), Name: "metadata" })
        {
            schema.AdditionalProperties = new OpenApiSchema { Type = JsonSchemaType.String | JsonSchemaType.Null };
        }

        schema.Format = (context.JsonPropertyInfo?.DeclaringType.Name, context.JsonPropertyInfo?.Name) switch
        {
            (nameof(PlannedAccount) or nameof(PlannedFields), "overdraft") => Formats.Of(Patterns.Overdraft),
            (nameof(PlannedBalance), "balance") => Formats.Of(Patterns.Signed),
            (nameof(AccountCheck), "netChange" or "bankBalance" or "ledgerBalance") => Formats.Of(Patterns.Signed),
            (nameof(PlannedTransfer), "amount") => Formats.Of(Patterns.Amount),
            (nameof(PlannedTransaction) or nameof(PlannedFields), "effectiveAt") => Formats.Time,
            (nameof(ReconciledLine) or nameof(ReconciledPosting), "amount") => Formats.Of(Patterns.Signed),
            (nameof(ReconciledMatch), "difference") => Formats.Of(Patterns.Signed),
            (nameof(ReconciledStatement), "books" or "notAtBank" or "notInBooks" or "unexplained" or "bank") => Formats.Of(Patterns.Signed),
            _ => schema.Format,
        };
        return Task.CompletedTask;
    }
}
