using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Synod.Orleans;
using Synod.Orleans.Testing.Tests;
using Synod.Orleans.Tests;

namespace Synod.Silo.Tests;

/// <summary>The entry point of this assembly: an application on <c>SynodHost</c>, with the tests' grains.</summary>
internal static class TestApplication
{
    public static Task<int> Main(string[] args) => SynodHost.RunAsync(
        args,
        builder =>
        {
            builder.Services.LiftOrleansTimeouts();
            builder.Services.DeclareSynodLedger(new(Bank.Name) { Chart = Bank.Chart });
            builder.Services.AddSingleton(new EarlySetting(builder.Configuration["ConnectionStrings:app"]));
        },
        app => app.MapPost("/payments/{id}", (string id, IGrainFactory grains) => grains.GetGrain<ICashierGrain>("one").PayAsync(id)));
}

/// <summary>A setting that the application has read before its host was built.</summary>
internal sealed record EarlySetting(string? Value);
