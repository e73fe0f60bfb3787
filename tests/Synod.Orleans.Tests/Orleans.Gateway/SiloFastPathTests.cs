using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Storage;
using Synod.Client;
using Synod.Gateway;
using Synod.Grains;
using Synod.Grains.Tests;
using Synod.Ledger;

namespace Synod.Orleans.Tests;

/// <summary>Single payments through <see cref="ISynodClient"/> in an application's own silo, which skip the gateway's routing.</summary>
[Trait("Tier", "Thorough")]
public sealed class SiloFastPathTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly RoutedPayments _routed = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_payment_of_the_silo_or_of_a_client_app_is_not_routed_and_gets_the_declared_chart()
    {
        await using var silo = await StartAsync(services => services.DeclareSynodLedgers("bank", new() { Chart = Bank.Chart }));
        using var app = await silo.ConnectAsync();
        ISynodClient[] clients = [ClientOf(silo), new ApiConnection().CreateClient(app.Services, options: null)];

        foreach (var (number, client) in clients.Index())
        {
            // This creates no chart. Only the declared one opens the accounts of the payment.
            var ledger = LedgerName.Parse($"bank-{number}");
            await silo.Ledgers.RunAsync(new Engine.Hosts.CreateAndOpenLedger(new CreateLedger(ledger, 1)), default);
            var payment = Bank.Pay("t-1") with { Metadata = Metadata.Of(("order", "7")) };
            var paid = await client.SubmitAsync(ledger, payment);
            var retry = await clients[1 - number].SubmitAsync(ledger, payment);

            // The silo's client gets an object, and the client app JSON.
            Assert.Equal((true, false), (paid.IsNew, retry.IsNew));
            Assert.Equal(JsonOf(paid.Value), JsonOf(retry.Value));
        }

        Assert.Equal(0, _routed.Count);
        await clients[0].SubmitManyAsync(LedgerName.Parse("bank-0"), [Bank.Pay("t-2")]);
        Assert.Equal(1, _routed.Count);
        await app.StopAsync();
    }

    [Fact]
    public async Task The_silos_own_client_needs_no_key_and_has_no_rate_limit()
    {
        await using var silo = await StartAsync(services => services.AddSingleton(new GatewayOptions { RequestsPerSecond = 1 }));
        await Bank.OpenAsync(silo.Grains);
        await silo.Services.GetRequiredService<ClusterPorts>().Access!.EnsureFirstAsync(Engine.Access.AccessKey.HashOf("synod_a"), default);
        var once = Patient.Retry with { MaxAttempts = 1 };
        var own = PrivateGateway.CreateClient(silo.Services, new() { Retry = once });
        var stranger = PrivateGateway.CreateClient(silo.Services, new() { Retry = once, ApiKey = "synod_b" });

        await Task.WhenAll(Enumerable.Range(0, 20).Select(number => own.SubmitAsync(Bank.Name, Bank.Pay($"t-{number}"))));
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => stranger.SubmitAsync(Bank.Name, Bank.Pay("t-20")));

        Assert.Equal((0, 401, 20), (_routed.Count, refusal.Status, await Bank.TillAsync(silo.Grains)));
    }

    [Fact]
    public async Task A_payment_leaves_the_scheduler_of_its_caller_and_stays_in_its_trace()
    {
        await using var silo = await StartAsync(_ => { });
        await Bank.OpenAsync(silo.Grains);
        var client = ClientOf(silo);
        var spans = new ConcurrentQueue<(string Name, TaskScheduler Scheduler)>();
        using var caller = new Activity("caller").Start();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == GatewayTelemetry.Name,
            Sample = (ref span) => span.TraceId == caller.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStarted = span => (span.TraceId == caller.TraceId ? spans : []).Enqueue((span.OperationName, TaskScheduler.Current)),
        };
        ActivitySource.AddActivityListener(listener);

        // Like a grain's, it runs one task at a time.
        var callers = new TaskFactory(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
        await callers.StartNew(() => client.SubmitAsync(Bank.Name, Bank.Pay("t-1"))).Unwrap();

        Assert.Equal([("submit-transactions", TaskScheduler.Default)], spans);
    }

    [Fact]
    public async Task A_payments_response_and_its_lists_can_be_results_and_state_of_grains()
    {
        await using var silo = await StartAsync(_ => { });
        await Bank.OpenAsync(silo.Grains);

        var paid = (await ClientOf(silo).SubmitAsync(Bank.Name, Bank.Pay("t-1"))).Value;

        Assert.All(CopiesOf(silo, paid), copy => Assert.Equal(JsonOf(paid), JsonOf(copy!)));
        Assert.All(CopiesOf(silo, paid.Transfers), copy => Assert.Equal(paid.Transfers.ToArray(), copy!.ToArray()));
        Assert.All(CopiesOf(silo, paid.Assets!), copy => Assert.Equal(paid.Assets!.ToArray(), copy!.ToArray()));
        Assert.All(CopiesOf(silo, paid.Balances!), copy => Assert.Equal(paid.Balances!.ToArray(), copy!.ToArray()));
    }

    // A value as it arrives on the same silo, on another one, and in a later activation.
    private static T?[] CopiesOf<T>(TheirSilo silo, T value)
    {
        var wire = silo.Services.GetRequiredService<Serializer>();
        var state = silo.Services.GetRequiredService<IGrainStorageSerializer>();
        return
        [
            silo.Services.GetRequiredService<DeepCopier>().GetCopier<T>().Copy(value),
            wire.Deserialize<T>(wire.SerializeToArray(value)),
            Box<T>.Load(state, Box<T>.Save(state, value), initial: default),
        ];
    }

    private static string JsonOf(TransactionDetails payment) => JsonSerializer.Serialize(payment, SynodJson.Default.TransactionDetails);

    private static ISynodClient ClientOf(TheirSilo silo) => silo.Services.GetRequiredService<ISynodClient>();

    private Task<TheirSilo> StartAsync(Action<IServiceCollection> configure) => TheirSilo.StartAsync(null, silo =>
    {
        configure(silo.Services.AddSingleton<IGatewayAdditions>(_routed));
        silo.AddSynodLedger(options => options.Data = _scratch.Data).AddSynodClient();
    });

    /// <summary>Counts the submissions that pass the gateway's routing and access control.</summary>
    private sealed class RoutedPayments : IGatewayAdditions
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public IReadOnlyList<string> RootPaths => [];

        public void AddServices(IServiceCollection gateway)
        {
        }

        public void Map(WebApplication gateway) => gateway.Use((http, next) =>
        {
            if (http.Request.Path.Value!.EndsWith("/transactions", StringComparison.Ordinal))
            {
                Interlocked.Increment(ref _count);
            }

            return next(http);
        });
    }
}
