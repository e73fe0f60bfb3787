using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Benchmarks.Features;

/// <summary>One silo on PostgreSQL, with a local index and API keys, and a client for each way.</summary>
internal sealed class FeatureService : IAsyncDisposable
{
    private readonly BenchDirectory _directory;
    private readonly ProcessCluster _cluster;
    private PostgresServer? _postgres;
    private IHost? _app;

    private FeatureService(FeaturePlan plan)
    {
        _directory = BenchDirectory.Create(plan.Directory);
        _cluster = ProcessCluster.OfSilos(_directory.Root, size: 1);
        Cli = plan.Build.Cli;
        Files = Directory.CreateDirectory(Path.Combine(_directory.Root, "files")).FullName;
        Http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(Url) };
        Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Key);
        Setup = new SynodClient(Http, new SynodClientOptions { ApiKey = Key });
    }

    public string Url => _cluster.Server;

    public string Store => _postgres!.Url;

    public string Key { get; } = "synod_" + RandomNumberGenerator.GetHexString(64, lowercase: true);

    /// <summary>The path of <c>synod.dll</c>.</summary>
    public string Cli { get; }

    /// <summary>The working directory of the CLI.</summary>
    public string Files { get; }

    public HttpClient Http { get; }

    public ISynodClient Setup { get; }

    public ISynodClient Client => _app!.Services.GetRequiredService<ISynodClient>();

    public WebhookReceiver Receiver { get; } = new();

    public TimeSpan CpuTime => CpuClock.Of(_cluster[1].Process.Id);

    public static async Task<FeatureService> StartAsync(FeaturePlan plan, CancellationToken stop)
    {
        var service = new FeatureService(plan);
        try
        {
            await service.Receiver.StartAsync(stop);
            await service.StartSiloAsync(plan, stop);
            if (plan.Ways.Any(way => way is Way.Client or Way.Grain))
            {
                await service.StartClientAppAsync(stop);
            }

            return service;
        }
        catch
        {
            await service.DisposeAsync();
            throw;
        }
    }

    public ILedgerGrain GrainOf(LedgerName ledger) =>
        _app!.Services.GetRequiredService<IGrainFactory>().GetGrain<ILedgerGrain>($"{ledger}");

    public async ValueTask DisposeAsync()
    {
        await (_app?.StopAsync() ?? Task.CompletedTask);
        _app?.Dispose();
        Http.Dispose();
        await _cluster.DisposeAsync();
        await (_postgres?.DisposeAsync() ?? default);
        await Receiver.DisposeAsync();
        _directory.Dispose();
    }

    private async Task StartSiloAsync(FeaturePlan plan, CancellationToken stop)
    {
        _postgres = await PostgresServer.CreateAsync();
        var keyHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Key)));
        _cluster.Program = plan.Build.Silo;
        _cluster.Stores = [Store];
        _cluster.Options = ["--first-key", keyHash, "--private-webhooks", "--deletion-grace", "0s"];
        await _cluster[1].StartAsync().WaitAsync(stop);
        await _cluster.RecoverAsync("whole", stop);
    }

    private async Task StartClientAppAsync(CancellationToken stop)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.UseOrleansClient(client => client.UseSynod(cluster =>
        {
            cluster.Gateways = [$"{_cluster[1].Address}:{_cluster[1].GatewayPort}"];
            cluster.Key = Key;
            cluster.StartTimeout = TimeSpan.FromSeconds(20);
        }));
        _app = builder.Build();
        await _app.StartAsync(stop);
    }
}
