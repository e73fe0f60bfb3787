using System.Security.Cryptography;
using Crowded;
using MassTransit;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Scalar.AspNetCore;
using Synod.Client;

var builder = WebApplication.CreateBuilder(args);
var key = new SymmetricSecurityKey(RandomNumberGenerator.GetBytes(32));
builder.UseOrleansClient(client => client.UseLocalhostClustering(builder.Configuration.GetValue<int>("GatewayPort")).AddSynodClient());
builder.Services.Configure<MassTransitHostOptions>(bus => bus.WaitUntilStarted = true).AddMassTransit(bus =>
{
    bus.DisableUsageTelemetry();
    bus.AddConsumer<PayConsumer>();
    bus.UsingInMemory((context, transport) => transport.ConfigureEndpoints(context));
});
builder.Services.AddEndpointsApiExplorer().AddSwaggerGen();
builder.Services.AddAuthorization().AddAuthentication().AddJwtBearer(
    jwt => jwt.TokenValidationParameters = new() { IssuerSigningKey = key, ValidIssuer = "shop", ValidAudience = "shop" });

var app = builder.Build();
app.UseSwagger();
app.MapScalarApiReference(scalar => scalar.OpenApiRoutePattern = "/swagger/{documentName}/swagger.json");
app.MapPost("/login", () => new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
{
    Subject = Shop.Ada,
    Issuer = "shop",
    Audience = "shop",
    SigningCredentials = new(key, SecurityAlgorithms.HmacSha256),
}));
app.MapPost("/pay/{id}", async (string id, IRequestClient<Pay> bus) =>
    (await bus.GetResponse<Paid>(new Pay(id), timeout: TimeSpan.FromHours(1))).Message.Balance).RequireAuthorization();
await Shop.ServeAsync(app);

namespace Crowded
{
    public sealed record Pay(string Id);

    public sealed record Paid(string Balance);

    public sealed class PayConsumer(ISynodClient ledger) : IConsumer<Pay>
    {
        public async Task Consume(ConsumeContext<Pay> context) =>
            await context.RespondAsync(new Paid(await Shop.PayAsync(ledger, context.Message.Id)));
    }
}
