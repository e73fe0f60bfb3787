using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Engine.Hosts;
using Synod.Engine.Shards;

namespace Synod.Orleans.Tests;

/// <summary>A silo as a team hosts it, in this process and on real sockets.</summary>
internal sealed class TheirSilo(IHost host) : IAsyncDisposable
{
    public IServiceProvider Services => host.Services;

    public IGrainFactory Grains => Services.GetRequiredService<IGrainFactory>();

    public ILocalSiloDetails Details => Services.GetRequiredService<ILocalSiloDetails>();

    public ILedgerService Ledgers => Services.GetRequiredService<ILedgerService>();

    public static Task<TheirSilo> WithLedgerAsync(string data, TheirSilo? primary = null, Action<ISiloBuilder>? configure = null) =>
        StartAsync(primary, silo =>
        {
            configure?.Invoke(silo);
            silo.AddSynodLedger(options => (options.Data, options.FailoverAfter) = (data, FailoverLimit.Max));
        });

    /// <param name="primary">The silo that keeps the list of silos; null for the first one.</param>
    /// <param name="configure">What the team adds.</param>
    public static async Task<TheirSilo> StartAsync(TheirSilo? primary, Action<ISiloBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.ShrinkDirectoryCaches();
        builder.UseOrleans(silo => configure(silo.UseLocalhostClustering(FreePort(), FreePort(), primary?.Details.SiloAddress.Endpoint)));
        var host = builder.Build();
        try
        {
            await host.StartAsync();
            return new TheirSilo(host);
        }
        catch
        {
            await StopDirectoryAsync(host.Services);
            host.Dispose();
            throw;
        }
    }

    /// <summary>Starts a client app that connects to this silo.</summary>
    public async Task<IHost> ConnectAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.UseOrleansClient(client => client.UseLocalhostClustering(Details.GatewayAddress.Endpoint.Port));
        builder.Services.LiftOrleansTimeouts();
        var app = builder.Build();
        await app.StartAsync();
        return app;
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    // Orleans cannot stop a silo whose start has failed. Once that is disposed of, a loop of its internal grain directory would keep a
    // processor busy for the rest of the process.
    private static async Task StopDirectoryAsync(IServiceProvider services)
    {
        if (services.GetRequiredService<ISiloLifecycleSubject>().HighestCompletedStage < ServiceLifecycleStage.RuntimeServices)
        {
            return;
        }

        var type = Type.GetType("Orleans.Runtime.GrainDirectory.LocalGrainDirectory, Orleans.Runtime", throwOnError: true)!;
        await (Task)type.GetMethod("StopAsync")!.Invoke(services.GetRequiredService(type), null)!;
    }

    private static int FreePort() => int.Parse(Ports.Free(), CultureInfo.InvariantCulture);
}
