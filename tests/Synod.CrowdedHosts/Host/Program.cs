using System.Security.Claims;
using Autofac.Extensions.DependencyInjection;
using Crowded;
using Microsoft.EntityFrameworkCore;
using NodaTime;
using OpenTelemetry.Trace;
using Serilog;
using Synod.Client;
using Synod.Orleans;

return await SynodHost.RunAsync(
    args,
    builder =>
    {
        builder.Host.UseServiceProviderFactory(new AutofacServiceProviderFactory());
        builder.Services.AddSerilog(log => log.WriteTo.Console());
        builder.Services.AddOpenTelemetry().WithTracing(traces => traces.AddAspNetCoreInstrumentation());
        builder.Services.AddDbContext<DbContext>(orders => orders.UseNpgsql(builder.Configuration["Orders"], sql => sql.UseNodaTime()));
        builder.Services.AddEndpointsApiExplorer().AddSwaggerGen();
        builder.Services.AddCookieLogin();
        builder.Services.DeclareSynodLedger(Shop.Declaration);
    },
    app =>
    {
        app.UseSerilogRequestLogging();
        app.UseSwagger();
        app.MapPost("/login", () => Results.SignIn(new ClaimsPrincipal(Shop.Ada)));
        app.MapPost("/pay/{id}", (string id, IGrainFactory grains) => grains.GetGrain<ITill>(0).PayAsync(id)).RequireAuthorization();
    });

public interface ITill : IGrainWithIntegerKey
{
    Task<string> PayAsync(string id);
}

public sealed class Till(ISynodClient ledger, DbContext orders, [PersistentState("last")] IPersistentState<List<string>> times)
    : Grain, ITill
{
    public async Task<string> PayAsync(string id)
    {
        times.State.Add($"{await orders.Database.SqlQuery<Instant>($"select now() as \"Value\"").SingleAsync()}");
        await times.WriteStateAsync();
        return await Shop.PayAsync(ledger, id);
    }
}
