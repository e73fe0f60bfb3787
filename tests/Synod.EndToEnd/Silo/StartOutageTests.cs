using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Orleans.TestingHost;
using Synod.Azurite;
using Synod.Scenarios;
using Bank = Synod.Orleans.Tests.Bank;

namespace Synod.Silo.Tests;

/// <summary>A silo's start on tables survives an outage at each of its requests.</summary>
[Trait("Tier", "Long")]
public sealed class StartOutageTests : IDisposable
{
    // All of the SDK's tries of a request, so that the failure reaches the caller.
    private const int Failures = 4;

    private readonly Scratch _scratch = new();
    private readonly ConcurrentDictionary<string, int> _tries = [];

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Azurite)]
    [InlineData(false, "_slot_synod_101_")]
    [InlineData(true, "SynodMembers")]
    public async Task A_silo_joins_although_each_request_fails_at_first_once_it_asks_for_the_list_of_silos(bool hasHome, string list)
    {
        var azurite = await SharedAzurite.NewTablesAsync();
        if (hasHome)
        {
            await HomeStore.CreateAsync([azurite.ConnectionString], _scratch["signing.key"]);
        }

        await using var proxy = new TablesProxy(azurite.Endpoint);
        proxy.IsBusy = (method, target, body) => (!_tries.IsEmpty || Names(target + body, list)) && FailsAtFirst(method, target, body);
        var options = new SiloOptions([await proxy.StartAsync(azurite.ConnectionString)], _scratch["signing.key"], "http://127.0.0.1:0")
        {
            Data = _scratch["index"],
            Advertise = IPAddress.Loopback,
            SiloPort = int.Parse(Ports.Free(), CultureInfo.InvariantCulture),
            GatewayPort = int.Parse(Ports.Free(), CultureInfo.InvariantCulture),
        };

        await using var silo = await SynodSilo.StartAsync(options, TextWriter.Null, default);

        Assert.Contains(_tries, request => Names(request.Key, list) && request.Value > Failures);
        proxy.IsBusy = (_, _, _) => false;
        using var http = new HttpClient { BaseAddress = new Uri(silo.Addresses.Single()) };
        await Eventually.TrueAsync(async () =>
        {
            using var response = await http.PutAsync("/v1/ledgers/bank", content: null);
            return response.IsSuccessStatusCode;
        });
    }

    [FactIf(Has.Azurite)]
    public async Task An_own_silo_starts_and_pays_although_Orleans_cannot_open_the_table_of_the_votes_at_first()
    {
        var azurite = await SharedAzurite.NewTablesAsync();
        await using var proxy = new TablesProxy(azurite.Endpoint);
        var connection = await proxy.StartAsync(azurite.ConnectionString);
        var builder = new InProcessTestClusterBuilder(1);
        builder.ConfigureSilo((_, silo) =>
        {
            silo.AddSynodLedger(options =>
            {
                options.Data = _scratch["index"];
                options.UseAzureTables(connection, _scratch["signing.key"]);
            });

            // The store is open by then.
            silo.AddStartupTask(BeginOutage, ServiceLifecycleStage.First);
        });
        await using var cluster = builder.Build();

        await cluster.DeployAsync();

        await Eventually.TrueAsync(() => _tries.Values.Sum() >= Failures);
        await Eventually.TrueAsync(async () => await Record.ExceptionAsync(() => Bank.Of(cluster.Client).CreateAsync(1, default)) is null);
        await Bank.OpenAsync(cluster.Client);
        await Bank.SubmitAsync(cluster.Client, Bank.Pay("t-1"));
        Assert.Equal(1, await Bank.TillAsync(cluster.Client));

        Task BeginOutage(IServiceProvider services, CancellationToken cancellationToken)
        {
            proxy.IsBusy = (method, target, body) => CreatesTable(target) && FailsAtFirst(method, target, body);
            return Task.CompletedTask;
        }
    }

    private static bool Names(string text, string name) => text.Contains(name, StringComparison.Ordinal);

    private static bool CreatesTable(string target) => target.Contains("/Tables", StringComparison.Ordinal);

    private bool FailsAtFirst(string method, string target, string body)
    {
        // Other bodies differ between the attempts of a step.
        var request = CreatesTable(target) ? body : $"{method} {target}";
        return _tries.AddOrUpdate(request, 1, (_, tries) => tries + 1) <= Failures;
    }
}
