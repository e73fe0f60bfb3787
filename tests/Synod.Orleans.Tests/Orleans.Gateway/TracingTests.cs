using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Client.Tests;
using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>These tests hear the spans of the whole process, so no other test runs beside them.</summary>
[CollectionDefinition(nameof(AllSpans), DisableParallelization = true)]
public sealed class AllSpans;

/// <summary>The traces of a cluster with Orleans' activity propagation.</summary>
[Collection(nameof(AllSpans))]
public sealed class TracingTests
{
    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_calls_and_deliveries_begin_traces_and_a_delivery_links_to_its_payment(bool followsParent)
    {
        using var spans = new SpanLog(followsParent);
        var app = new Subscribers();
        var ofTill = new SynodSubscriptionOptions { Query = new() { Prefix = "till", Types = [EventType.Posted] } };
        var builder = new InProcessTestClusterBuilder(2).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => app.AddTo(silo).AddActivityPropagation().AddSynodSubscription<IWatcher>(Bank.Name, ofTill));
        builder.ConfigureClient(client => client.AddActivityPropagation());
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var ledger = cluster.Client.ServiceProvider.GetRequiredService<ISynodClient>();

        await ledger.CreateLedgerAsync(Bank.Name);
        await ledger.SetChartAsync(Bank.Name, Bank.Chart);

        // The stream's second request is a poll, which crosses the API's grain.
        await using var stream = ledger.WatchAsync(Bank.Name, types: [EventType.Posted]).GetAsyncEnumerator();
        var first = stream.MoveNextAsync().AsTask();
        await Eventually.TrueAsync(() => spans.Calls.Length == 3);
        await ledger.SubmitAsync(Bank.Name, Bank.Pay("t-1"));
        Assert.True(await first);
        await Eventually.TrueAsync(() => spans.Deliveries.Length > 0);

        var payment = Assert.Single(spans.Calls, call => call.OperationName == "Synod SubmitAsync");
        var delivery = spans.Deliveries[0];
        Assert.Equal(payment.TraceId, Assert.Single(delivery.Links).Context.TraceId);
        Assert.Contains(spans.Exported, span => span.TraceId == payment.TraceId && span.OperationName == "vote");
        Assert.Contains(spans.Exported, span => span.TraceId == delivery.TraceId && span.OperationName == "ISynodSubscriber/OnEventAsync");
        Assert.Equal(
            ["Synod CreateLedgerAsync", "Synod SetChartAsync", "Synod SubmitAsync", "Synod WatchAsync", "Synod events for IWatcher"],
            spans.Roots.Distinct());
    }

    [Fact]
    public void Every_grain_that_only_Synod_calls_is_known_as_internal()
    {
        Host.CreateEmptyApplicationBuilder(null).UseOrleans(silo => silo.AddSynodGrains(_ => null!));

        string[] calls =
        [
            .. from grain in typeof(SynodGrains).Assembly.GetTypes().Concat(typeof(ILedgerGrain).Assembly.GetTypes())
               where grain is { IsInterface: true, IsPublic: false } && grain.IsAssignableTo(typeof(IGrain)) && grain != typeof(IApiGrain)
               from method in grain.GetMethods()
               select $"{grain.Name}/{method.Name}",
        ];

        Assert.Contains("IShardGrain/CallAsync", calls);
        Assert.All(calls, call => Assert.True(GrainTracing.IsInternal(call), $"Pass the grain of {call} to GrainTracing.Listen."));
    }
}
