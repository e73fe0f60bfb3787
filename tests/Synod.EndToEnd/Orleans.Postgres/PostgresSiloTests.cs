using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using Orleans.TestingHost;
using Synod.Gateway.Tests;
using Synod.Grains;
using Synod.Orleans.Tests;
using Synod.Silo;
using Synod.Storage.Postgres;

namespace Synod.Orleans.Postgres.Tests;

public class PostgresSiloTests
{
    [FactIf(Has.Postgres)]
    [Trait("Tier", "Thorough")]
    public async Task A_silo_votes_without_slot_grains_in_shared_storage_and_continues_the_chain_that_they_wrote()
    {
        using var scratch = new Scratch();
        await using var server = await PostgresServer.CreateAsync();
        var callsOfSlots = 0;
        await using (var former = await StartAsync("former", WithSlotGrains))
        {
            await Bank.OpenAsync(former.Client);
            await Bank.SubmitAsync(former.Client, Bank.Pay("t-1"));
        }

        Assert.NotEqual(0, Interlocked.Exchange(ref callsOfSlots, 0));

        await using var cluster = await StartAsync("next", options => options.UsePostgres(server.Url, scratch["signing.key"]));
        await Bank.SubmitAsync(cluster.Client, Bank.Pay("t-1"), Bank.Pay("t-2"));

        Assert.Equal(2, await Bank.TillAsync(cluster.Client));
        Assert.Equal(0, callsOfSlots);
        Assert.True(cluster.Silos[0].ServiceProvider.GetRequiredService<ClusterPorts>().HasSharedStorage);

        // As in version 2.0.
        void WithSlotGrains(SynodSiloOptions options) => options.UseStore(async (own, port, stop) =>
        {
            var plain = new SynodSiloOptions { Data = own.Data };
            plain.UsePostgres(server.Url, scratch["signing.key"]);
            return new SlotGrainsOver(await plain.OpenAsync(port, stop));
        });

        async Task<InProcessTestCluster> StartAsync(string index, Action<SynodSiloOptions> useStore)
        {
            var builder = new InProcessTestClusterBuilder(1);
            builder.ConfigureSilo((_, silo) => silo.AddIncomingGrainCallFilter(CountAsync).AddSynodLedger(options =>
            {
                options.Data = scratch[index];
                useStore(options);
            }));
            var started = builder.Build();
            await started.DeployAsync();
            return started;
        }

        Task CountAsync(IIncomingGrainCallContext call)
        {
            Interlocked.Add(ref callsOfSlots, call.TargetId.Type.ToString() == "synod.slot" ? 1 : 0);
            return call.Invoke();
        }
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task Own_silos_share_the_data_source_of_their_application()
    {
        using var scratch = new Scratch();
        await using var server = await PostgresServer.CreateAsync();
        await using var source = NpgsqlDataSource.Create(PostgresUrl.Parse(server.Url).Settings);
        var builder = new InProcessTestClusterBuilder(1);
        builder.ConfigureSilo((own, silo) => silo.AddSynodLedger(options =>
        {
            options.Data = scratch[own.SiloName];
            options.UsePostgres(source, scratch["signing.key"]);
        }));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client);
        await Bank.SubmitAsync(cluster.Client, Bank.Pay("t-1"));

        var next = await cluster.StartAdditionalSiloAsync();
        await cluster.StopSiloAsync(cluster.Silos[0]);

        var grains = next.ServiceProvider.GetRequiredService<IGrainFactory>();
        await Bank.SubmitAsync(grains, Bank.Pay("t-1"), Bank.Pay("t-2"));
        Assert.Equal(2, await Bank.TillAsync(grains));
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task An_app_finds_a_silo_through_the_view_and_the_silo_outlasts_a_closed_database()
    {
        using var scratch = new Scratch();
        await using var server = await PostgresServer.CreateAsync();
        var options = new SiloOptions([server.Url], scratch["signing.key"], "http://127.0.0.1:0")
        {
            Data = scratch.Data,
            Advertise = IPAddress.Loopback,
            SiloPort = int.Parse(Ports.Free(), CultureInfo.InvariantCulture),
            GatewayPort = int.Parse(Ports.Free(), CultureInfo.InvariantCulture),
        };
        await using var silo = await SynodSilo.StartAsync(options, TextWriter.Null, default);
        await server.SqlAsync("create role app login; grant usage on schema synod to app; grant select on synod.gateway to app");
        await using var source = NpgsqlDataSource.Create(server.Connection + ";Username=app");
        using var app = new HostBuilder()
            .UseOrleansClient(client => client.UseSynod(cluster => cluster.Databases = [source]).Services.LiftOrleansTimeouts()).Build();
        await app.StartAsync();
        var grains = app.Services.GetRequiredService<IGrainFactory>();
        await Bank.OpenAsync(grains);

        await server.SqlAsync("update synod.guard set database = 0");
        await UntilReadinessAsync(HttpStatusCode.ServiceUnavailable);
        Assert.Contains("confirmed", (await CliRun.Of($"store confirm --nothing-lost --store {server.Url}")).Out, StringComparison.Ordinal);
        await UntilReadinessAsync(HttpStatusCode.OK);

        await Bank.SubmitAsync(grains, Bank.Pay("t-1"));
        await app.StopAsync();
        await silo.RunUntilStoppedAsync(new CancellationToken(canceled: true));

        async Task UntilReadinessAsync(HttpStatusCode wanted)
        {
            using var http = new HttpClient();
            await Eventually.ReadAsync(() => http.GetAsync(silo.Addresses.Single() + "/health/ready"), one => one.StatusCode == wanted);
        }
    }

    [Fact]
    public async Task An_own_silo_logs_why_it_waits_for_its_database()
    {
        using var scratch = new Scratch();
        using var closed = new ClosedPort();
        using var log = new LogSink();
        var url = $"postgres://me:secret@{new Uri(closed.Url).Authority}/books";
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Logging.AddProvider(log);
        builder.UseOrleans(silo => silo.UseLocalhostClustering().AddSynodLedger(ledger => ledger.UsePostgres(url, scratch["signing.key"])));
        using var host = builder.Build();
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();

        var start = Task.Run(() => host.StartAsync());
        await Eventually.TrueAsync(() => start.IsCompleted || Logged("Waiting for the store"));
        lifetime.StopApplication();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
        Assert.True(Logged("cannot be reached"));
        Assert.False(Logged("secret"));

        bool Logged(string words) => log.Lines.Any(line => line.Text.Contains(words, StringComparison.Ordinal));
    }

    [Fact]
    public void An_app_that_names_a_URL_as_its_store_learns_of_the_option()
    {
        var refusal = Assert.Throws<ArgumentException>(
            () => new ServiceCollection().AddOrleansClient(client => client.UseSynod("postgres://me:secret@db/books")));

        Assert.StartsWith("For a store on PostgreSQL, set Databases", refusal.Message, StringComparison.Ordinal);
    }

    private sealed class SlotGrainsOver(SiloStore opened) : SiloStore(opened.Store)
    {
        [SuppressMessage("Usage", "CA2215", Justification = "The base class would dispose of the same store again.")]
        public override ValueTask DisposeAsync() => opened.DisposeAsync();
    }
}
