using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using Microsoft.OpenApi;
using Synod.Client;
using WebShop;

var builder = WebApplication.CreateBuilder(args);
if (builder.Configuration.GetConnectionString("ledger") is { } address)
{
    builder.Services.AddSynodClient(address, new SynodClientOptions { ApiKey = builder.Configuration["LedgerApiKey"] });
}
else
{
    builder.Services.AddSynodLedger();
}

builder.Services.DeclareSynodLedger(Books.Ledger);
builder.Services.AddDbContext<ShopDb>(db => db.UseSqlite(builder.Configuration.GetConnectionString("shop")));
builder.Services.AddSynodPayments<ShopDb>(new() { OnRefused = Refusals.HandleAsync });
builder.Services.AddSynodEvents<OrderEvents>(Books.Name);
builder.Services.AddHealthChecks().AddSynod();
builder.Services.AddSynodProblemDetails();
builder.Services.AddExceptionHandler<BadRequests>();
builder.Services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
builder.Services.ConfigureHttpJsonOptions(json =>
{
    json.SerializerOptions.Converters.Add(new JsonStringEnumConverter());
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
});
builder.Services.AddOpenApi(api => api.AddSchemaTransformer((schema, context, _) =>
{
    if (context.JsonTypeInfo.Type == typeof(decimal))
    {
        (schema.Type, schema.Format) = (JsonSchemaType.String, "decimal");
    }

    return Task.CompletedTask;
}));

var app = builder.Build();
app.UseExceptionHandler();
app.MapOpenApi();
app.MapGet("/", () => Results.Redirect("/openapi/v1.json")).ExcludeFromDescription();
app.MapHealthChecks("/health");
app.MapWallets();
app.MapOrders();

await using (var scope = app.Services.CreateAsyncScope())
{
    await scope.ServiceProvider.GetRequiredService<ShopDb>().CreateAsync();
}

await app.RunAsync();
