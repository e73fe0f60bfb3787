using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using Synod.Engine.Hosts;
using Synod.Server.Previews;

namespace Synod.Gateway.Tests;

/// <summary>Generates docs/openapi.json from the routes. Transformers add the details that routes and types do not express.</summary>
internal static class GatewayDocument
{
    private const string Name = "v1";
    private const OpenApiSpecVersion SpecVersion = OpenApiSpecVersion.OpenApi3_1;

    public static async Task<string> GenerateAsync()
    {
        await using var ledgers = new WatchedLedgers();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseTestServer();
        builder.Services.AddRouting().AddSingleton<ILedgerService>(ledgers).AddSynodGateway().AddOpenApi(Name, Configure);

        // The document's schemas follow these options; the bodies themselves are written with GatewayJson.
        builder.Services.ConfigureHttpJsonOptions(json =>
        {
            json.SerializerOptions.TypeInfoResolverChain.Insert(0, GatewayJson.Types);
            json.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
        });
        await using var app = builder.Build();
        app.MapSynodGateway();
        app.MapImportPreview();
        app.UseEndpoints(_ => { });
        var document = await app.Services.GetRequiredKeyedService<IOpenApiDocumentProvider>(Name).GetOpenApiDocumentAsync();

        // ASP.NET Core sorts the schemas by the host's culture.
        var components = document.Components!;
        components.Schemas = new SortedDictionary<string, IOpenApiSchema>(components.Schemas!, StringComparer.Ordinal);
        return (await document.SerializeAsJsonAsync(SpecVersion)).ReplaceLineEndings("\n");
    }

    private static void Configure(OpenApiOptions options)
    {
        options.OpenApiVersion = SpecVersion;
        options.CreateSchemaReferenceId = type =>
            OpenApiOptions.CreateDefaultSchemaReferenceId(type) is null ? null : SchemaNames.Of(type.Type);

        // HEAD is GET without the body: a generated client has no use for both.
        options.ShouldInclude = description => description.HttpMethod != HttpMethods.Head;
        options.AddDocumentTransformer(DescribeAsync);
        options.AddOperationTransformer(OperationTransformer.DescribeAsync);
        options.AddSchemaTransformer(DescribeSchemaAsync);
        options.AddSchemaTransformer(ImportSchemas.DescribeAsync);
    }

    private static Task DescribeAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.Info = new OpenApiInfo
        {
            Title = "Synod",
            Version = Name,
            Description = "A provable double-entry ledger. Amounts are strings of decimal digits in minor units; times are "
                + "RFC 3339 in UTC with microseconds; unknown fields and query parameters are refused. A '/' in an id is "
                + "written %2F in a path.",
        };

        // A relative address, since a host behind a proxy does not know its own.
        document.Servers = [new OpenApiServer { Url = "/" }];

        // The empty requirement stands for a service without keys or a provider, which needs no credentials.
        document.Security = [new OpenApiSecurityRequirement(), SchemeOf("key", "A key of the service."), SchemeOf(
            "token", "A token of the OpenID Connect provider that the service trusts.", "JWT")];
        document.Webhooks = new Dictionary<string, IOpenApiPathItem>
        {
            ["event"] = new OpenApiPathItem { Operations = new() { [HttpMethod.Post] = DescribeWebhook(document) } },
        };
        SchemaExamples.AddTo(document);
        return Task.CompletedTask;

        OpenApiSecurityRequirement SchemeOf(string name, string description, string? format = null)
        {
            document.AddComponent<IOpenApiSecurityScheme>(name, new OpenApiSecurityScheme
            {
                Type = SecuritySchemeType.Http,
                Scheme = "bearer",
                BearerFormat = format,
                Description = description,
            });
            return new OpenApiSecurityRequirement { [new OpenApiSecuritySchemeReference(name, document)] = [] };
        }
    }

    private static OpenApiOperation DescribeWebhook(OpenApiDocument document) => new()
    {
        OperationId = "ReceiveEvent",
        Summary = "Delivers an event to a webhook's address",
        Description = "At least once, in no order, and signed according to Standard Webhooks 1.0.0.",
        Security = [],
        Parameters =
        [
            HeaderDocs.Parameter("webhook-id", "The same in every delivery of the event.", isRequired: true),
            HeaderDocs.Parameter("webhook-timestamp", "The time of this delivery, in seconds since 1970.", isRequired: true),
            HeaderDocs.Parameter("webhook-signature", "A signature for each secret, with spaces between them.", isRequired: true),
        ],
        RequestBody = new OpenApiRequestBody
        {
            Required = true,
            Description = "Webhooks that older versions made send application/json.",
            Content = new Dictionary<string, OpenApiMediaType>
            {
                ["application/cloudevents+json"] = new() { Schema = new OpenApiSchemaReference("Event", document) },
                ["application/json"] = new() { Schema = new OpenApiSchemaReference("Event", document) },
            },
        },
        Responses = new()
        {
            ["2XX"] = new OpenApiResponse { Description = "The event is accepted." },
            ["410"] = new OpenApiResponse { Description = "The webhook is dead until it is replayed." },
            ["default"] = new OpenApiResponse { Description = "The event is sent again, and not before Retry-After." },
        },
    };

    // ASP.NET Core calls this for an object first, and then for each of its members.
    private static Task DescribeSchemaAsync(
        OpenApiSchema schema, OpenApiSchemaTransformerContext context, CancellationToken cancellationToken)
    {
        if (schema.Properties is not null && !ModelSchemas.TryDescribe(schema, context.JsonTypeInfo.Type))
        {
            BodySchemas.Describe(schema, context.JsonTypeInfo);
        }

        // Generators know int64, and not uint64. No height or position reaches 2^63.
        schema.Format = schema.Format == "uint64" ? "int64" : schema.Format ?? Formats.Of(schema.Pattern);

        // A value has to fit both the type and the enum.
        if (schema.Type?.HasFlag(JsonSchemaType.Null) == true)
        {
            schema.Enum?.Add(null!);
        }

        return Task.CompletedTask;
    }
}
