using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Synod.Ledger;
using Synod.Server.Previews;

namespace Synod.Gateway.Tests;

/// <summary>Completes one operation of the OpenAPI document with its body, query, headers and problems.</summary>
internal static class OperationTransformer
{
    private const string Problem = "application/problem+json";

    public static async Task DescribeAsync(
        OpenApiOperation operation, OpenApiOperationTransformerContext context, CancellationToken cancellationToken)
    {
        var doc = context.Description.ActionDescriptor.EndpointMetadata.OfType<OperationDoc>().Single();
        operation.OperationId = doc.Id;
        operation.Description = doc.Description;
        operation.Security = doc.IsLocal ? [] : null;
        DescribeParameters(operation, doc);
        if (doc.Body is { } body)
        {
            var schema = await new FieldSchemas(context, cancellationToken).OfAsync(body.Type());
            context.Document!.AddComponent<IOpenApiSchema>(body.Name, schema);
            operation.RequestBody = BodyOf(doc, new OpenApiSchemaReference(body.Name, context.Document));
        }

        if (context.Description.ActionDescriptor.EndpointMetadata.OfType<PreviewKind>().SingleOrDefault() is { } preview)
        {
            operation.RequestBody = ImportSchemas.FormOf(preview.Options);
        }

        if (doc.HasETag)
        {
            operation.Responses!["304"] = new OpenApiResponse { Description = "Nothing has changed since the ETag in If-None-Match." };
        }

        await AddProblemsAsync(operation, doc, context, cancellationToken);
        HeaderDocs.AddTo(operation, doc);
        if (doc.OtherType is { } other)
        {
            operation.Responses!["200"].Content![other] = other.StartsWith("text/", StringComparison.Ordinal) ? Text() : Bytes();
        }

        if (doc.OtherAnswer is { } otherAnswer)
        {
            var json = operation.Responses!["200"].Content!["application/json"];
            json.Schema = new OpenApiSchema { AnyOf = [json.Schema!, await ReferenceAsync(context, otherAnswer, cancellationToken)] };
        }

        if (doc.TakesMany)
        {
            await DescribeManyAsync(operation, doc, context, cancellationToken);
        }
    }

    private static void DescribeParameters(OpenApiOperation operation, OperationDoc doc)
    {
        foreach (var parameter in operation.Parameters?.OfType<OpenApiParameter>() ?? [])
        {
            (parameter.Description, var pattern) = parameter.Name switch
            {
                "ledger" => ("The ledger's name.", Patterns.Ledger),
                "id" when doc.Tag == OperationDoc.Accounts => ("The account's id; a '/' in it is written %2F.", Patterns.Id),
                "id" when doc.Tag == OperationDoc.Webhooks => ("The webhook's name.", "^[a-z0-9-]{1,63}$"),
                "id" => ("The transaction's id; a '/' in it is written %2F.", Patterns.Id),
                "month" => ("A month of the ledger, such as 2026-01.", "^[0-9]{4}-[0-9]{2}$"),
                "event" => ("The event's id.", @"^[0-9]+\.[0-9]+(\.[0-9a-f]{8})?$"),
                "timeline" => ("The timeline's id.", "^[0-9a-f]{8}$"),
                "name" => ("The key's name.", "^[a-z0-9-]{1,63}$"),
                "shard" => ("The shard's number, from 0.", "^(0|[1-9][0-9]{0,2})$"),
                "tile" => (TilePath.Rule + ". Its slashes may be written %2F.", TilePath.Pattern),
                "height" => ("The block's height, from 1.", "^[1-9][0-9]{0,19}$"),
                _ => throw new InvalidOperationException($"There is no description of the parameter {parameter.Name}."),
            };
            parameter.Schema = new OpenApiSchema { Type = JsonSchemaType.String, Pattern = pattern };
        }

        foreach (var query in doc.Query)
        {
            (operation.Parameters ??= []).Add(query.MapName is { } map ? MapOf(map, query) : ParameterOf(query));
        }
    }

    // By OpenAPI's default style, each pair of an object is a parameter of the query, and the object's name is not sent.
    private static OpenApiParameter MapOf(string name, QueryDoc query) => new()
    {
        Name = name,
        In = ParameterLocation.Query,
        Description = $"Pairs whose names are {query.Name}. {query.Description}",
        Example = new JsonObject { [name + ".order"] = "4711" },
        Schema = new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            AdditionalProperties = SchemaOf(query),
            Extensions = new Dictionary<string, IOpenApiExtension>
            {
                ["propertyNames"] = new JsonNodeExtension(new JsonObject { ["pattern"] = $@"^{name}\.." }),
            },
        },
    };

    private static OpenApiParameter ParameterOf(QueryDoc query) => new()
    {
        Name = query.Name,
        In = ParameterLocation.Query,
        Description = query.Description,
        Schema = query.MaxTimes is { } most
            ? new OpenApiSchema { Type = JsonSchemaType.Array, Items = SchemaOf(query), MinItems = 1, MaxItems = most }
            : query is { Choices: not null, Max: not null }
            ? new OpenApiSchema { AnyOf = [SchemaOf(query with { Choices = null }), SchemaOf(query with { Max = null })] }
            : SchemaOf(query),
    };

    private static OpenApiSchema SchemaOf(QueryDoc query) => new()
    {
        Type = query.Max is null ? JsonSchemaType.String : JsonSchemaType.Integer,
        Pattern = query.Pattern,
        Format = query.Max is null ? query.Format ?? Formats.Of(query.Pattern) : "int32",
        Minimum = query.Max is null ? null : query.Min.ToString(CultureInfo.InvariantCulture),
        Maximum = query.Max?.ToString(CultureInfo.InvariantCulture),
        Enum = query.Choices is null ? null : [.. query.Choices.Select(word => (JsonNode)word)],
        Default = query.Default is { } text ? query.Max is null ? text : int.Parse(text, CultureInfo.InvariantCulture) : null,
    };

    private static OpenApiRequestBody BodyOf(OperationDoc doc, IOpenApiSchema schema)
    {
        var content = new Dictionary<string, OpenApiMediaType>
        {
            ["application/json"] = new OpenApiMediaType { Schema = schema },
        };
        if (doc.TakesMany)
        {
            content[NdJson.MediaType] = new OpenApiMediaType { Schema = schema };
        }

        if (doc.TakesBulk)
        {
            content[BulkTransactions.MediaType] = Bytes();
        }

        return new OpenApiRequestBody { Required = !doc.IsBodyOptional, Content = content };
    }

    private static OpenApiMediaType Text() => new() { Schema = new OpenApiSchema { Type = JsonSchemaType.String } };

    private static OpenApiMediaType Bytes() => new()
    {
        Schema = new OpenApiSchema { Type = JsonSchemaType.String, Format = "binary" },
    };

    private static async Task DescribeManyAsync(
        OpenApiOperation operation, OperationDoc doc, OpenApiOperationTransformerContext context,
        CancellationToken cancellationToken)
    {
        // JSON is described as one object only: generated clients cannot tell it from an array, and have the route of batches for many.
        var result = await ReferenceAsync(context, typeof(ItemResultBody), cancellationToken);
        foreach (var status in new[] { "200", "201", "207" })
        {
            var content = operation.Responses![status].Content!;
            content[NdJson.MediaType] = new OpenApiMediaType { Schema = result };
            if (doc.TakesBulk)
            {
                content[BulkResults.MediaType] = Bytes();
            }
        }
    }

    private static async Task AddProblemsAsync(
        OpenApiOperation operation, OperationDoc doc, OpenApiOperationTransformerContext context,
        CancellationToken cancellationToken)
    {
        var schema = await ReferenceAsync(context, typeof(ProblemBody), cancellationToken);
        foreach (var group in doc.AllProblems().GroupBy(type => type.Status).OrderBy(group => group.Key))
        {
            operation.Responses![group.Key.ToString(CultureInfo.InvariantCulture)] = new OpenApiResponse
            {
                Description = string.Join(", ", group.Select(type => type.Name).Distinct()),
                Content = new Dictionary<string, OpenApiMediaType> { [Problem] = new OpenApiMediaType { Schema = schema } },
            };
        }
    }

    private static async Task<IOpenApiSchema> ReferenceAsync(
        OpenApiOperationTransformerContext context, Type type, CancellationToken cancellationToken)
    {
        var name = SchemaNames.Of(type);
        var document = context.Document!;
        if (document.Components?.Schemas?.ContainsKey(name) != true)
        {
            document.AddComponent<IOpenApiSchema>(name, await context.GetOrCreateSchemaAsync(type, null, cancellationToken));
        }

        return new OpenApiSchemaReference(name, document);
    }
}
