using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Server.Shared.Tests;
using Synod.Testing;

namespace Synod.Client.Tests;

/// <summary>The spans of calls and of deliveries, over HTTP and in the process.</summary>
[Collection(nameof(AloneInTheProcess))]
public sealed class TracingTests
{
    private static readonly LedgerName Bank = Samples.Bank;
    private static readonly ChartRule Any = new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited };

    [Fact]
    public async Task A_call_has_one_span_over_all_its_attempts()
    {
        using var spans = new SpanLog();
        using var service = new ScriptedService()
            .Breaks(HttpRequestError.ResponseEnded).Refuses(503, "no-quorum", retryAfter: "1").Answers(201, Samples.TransactionJson());

        await service.RunAsync(service.Client().SubmitAsync(Bank, Samples.Payment));

        var call = Assert.Single(spans.Exported);
        Assert.Equal(("Synod SubmitAsync", ActivityStatusCode.Unset), (call.OperationName, call.Status));
        Assert.Equal("bank", call.GetTagItem("synod.ledger"));
        Assert.Equal(["retry", "retry"], call.Events.Select(happened => happened.Name));
        Assert.Null(Activity.Current);
    }

    [Fact]
    public async Task The_rounds_of_a_batch_share_one_span()
    {
        using var spans = new SpanLog();
        using var service = new ScriptedService()
            .Answers(207, """{"results":[{"id":"t-1","status":429,"problem":{"type":"urn:synod:problem:overloaded","title":"t"}}]}""")
            .Answers(201, """{"results":[{"id":"t-1","status":201}]}""");

        await service.RunAsync(service.Client().SubmitManyAsync(Bank, [Samples.Payment]));

        Assert.Equal(2, service.Requests.Count);
        Assert.Equal("Synod SubmitManyAsync", Assert.Single(spans.Exported).OperationName);
    }

    [Theory]
    [InlineData(422, "insufficient-funds", ActivityStatusCode.Unset)]
    [InlineData(403, "forbidden", ActivityStatusCode.Error)]
    public async Task A_refused_call_has_the_code_and_not_the_detail(int status, string code, ActivityStatusCode expected)
    {
        using var spans = new SpanLog();
        using var service = new ScriptedService().Refuses(status, code);

        await Assert.ThrowsAsync<SynodProblemException>(() => service.Client().SubmitAsync(Bank, Samples.Payment));

        var call = Assert.Single(spans.Exported);
        Assert.Equal(["synod.ledger=bank", $"synod.outcome={code}"], call.TagObjects.Select(tag => $"{tag.Key}={tag.Value}"));
        Assert.Equal(expected, call.Status);
        Assert.DoesNotContain("about", call.StatusDescription ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_call_of_an_embedded_ledger_has_a_span_with_the_name_of_its_method()
    {
        using var spans = new SpanLog();
        await using var ledger = new SynodTestLedger();
        var client = ledger.Client;

        await client.CreateLedgerAsync(Bank);
        await client.SetChartAsync(Bank, [Any]);
        await client.SubmitAsync(Bank, Samples.Payment with { Pending = new PendingTerms(TimeoutSeconds: 3_600) });
        await client.VoidAsync(Bank, Samples.Payment.Id);
        await client.SubmitManyAsync(Bank, [Samples.Transaction("t-2", 1)]);
        await client.ReadKeyHistoryAsync(Bank);
        await client.ListTransactionsAsync(Bank).ToArrayAsync();

        Assert.Equal(
            [
                "Synod CreateLedgerAsync", "Synod SetChartAsync", "Synod SubmitAsync", "Synod VoidAsync", "Synod SubmitManyAsync",
                "Synod ReadKeyHistoryAsync", "Synod ApiList<TransactionDetails>",
            ],
            spans.Calls.Select(call => call.OperationName));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(4, true)]
    [InlineData(4, false)]
    public async Task A_handlers_span_links_to_its_payment_and_nothing_else_begins_a_trace(int shards, bool followsParent)
    {
        const int Payments = 8;
        using var spans = new SpanLog(followsParent);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var seen = new SpanOfEvent();
        builder.Services.AddSingleton(seen).AddSynodTestLedger().DeclareSynodLedger(new(Bank) { Shards = shards, Chart = [Any] })
            .AddSynodEvents<Handler>(Bank, new() { Types = [EventType.Posted] });
        using var host = builder.Build();
        await host.StartAsync();
        var client = host.Services.GetRequiredService<ISynodClient>();

        var paid = await Task.WhenAll(Enumerable.Range(0, Payments).Select(number => PayInTraceAsync(client, $"t-{number}")));
        await Eventually.TrueAsync(() => spans.Deliveries.Length == Payments);
        await host.StopAsync();

        Assert.All(paid, payment => Assert.Equal(payment.Trace, Assert.Single(seen[payment.Id]!.Links).Context.TraceId));
        Assert.Equal(["Synod events for Handler", "checkout"], spans.Roots.Distinct());
        Assert.Null(seen[nameof(Handler.ReadPositionAsync)]);
    }

    [Fact]
    public async Task The_event_of_a_payment_that_is_not_sampled_names_no_trace()
    {
        using var spans = new SpanLog();
        await using var ledger = new SynodTestLedger();
        await ledger.Client.CreateLedgerAsync(Bank);
        await ledger.Client.SetChartAsync(Bank, [Any]);

        using (new Activity("unsampled").Start())
        {
            await ledger.Client.SubmitAsync(Bank, Samples.Transaction("t-1", 1));
        }

        await ledger.Client.SubmitAsync(Bank, Samples.Transaction("t-2", 1));

        var events = await ledger.Client.WatchAsync(Bank, types: [EventType.Posted]).Take(2).ToArrayAsync();
        Assert.Equal([false, true], events.Select(happened => happened.TraceParent is not null));
    }

    [Fact]
    public async Task No_event_names_its_trace_to_a_key_for_only_some_accounts()
    {
        using var spans = new SpanLog();
        await using var ledger = new SynodTestLedger();
        await ledger.Client.CreateLedgerAsync(Bank);
        var cash = new OpenAccount(AccountId.Parse("cash"), Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited };
        await ledger.Client.OpenAccountsAsync(Bank, [cash, new OpenAccount(AccountId.Parse("customers:42"), Asset.Parse("EUR/2"))]);
        await ledger.Client.SubmitAsync(Bank, Samples.Payment);

        var events = await ledger.Client.WatchAsync(Bank).Take(3).ToArrayAsync();

        Assert.All(events, happened => Assert.NotNull(happened.TraceParent));
        Assert.All(events, happened => Assert.Null(Gateway.ResponseMapper.OnlySides(happened, _ => true).TraceParent));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_loop_leaves_the_trace_of_the_request_that_starts_it(bool isTraced)
    {
        using var spans = isTraced ? new SpanLog() : null;
        using var request = new Activity("request") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        Activity? inLoop = request;

        await new BackgroundTasks(NullLogger.Instance).RunAsync(BackgroundWork.Holds, LoopAsync, CancellationToken.None);

        Assert.NotEqual(request.TraceId, inLoop?.TraceId);
        Assert.Equal(isTraced, BackgroundTrace.Contains(inLoop));
        Assert.Same(request, Activity.Current);

        Task LoopAsync(CancellationToken stop)
        {
            inLoop = Activity.Current;
            return Task.CompletedTask;
        }
    }

    private static async Task<(string Id, ActivityTraceId Trace)> PayInTraceAsync(ISynodClient client, string id)
    {
        using var source = new ActivitySource("Synod.Tests");
        using var checkout = source.StartActivity("checkout")!;
        var transfer = new Transfer(AccountId.Parse("cash"), AccountId.Parse($"wallets:{id}"), new Amount(1));
        await client.SubmitAsync(Bank, new SubmitTransaction(TransactionId.Parse(id), transfer));
        return (id, checkout.TraceId);
    }

    /// <summary>The span in which each transaction's event was handled, and that in which the position was read.</summary>
    private sealed class SpanOfEvent : Dictionary<string, Activity?>;

    private sealed class Handler(SpanOfEvent seen) : ISynodEventHandler
    {
        public Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken)
        {
            seen[nameof(ReadPositionAsync)] = Activity.Current;
            return Task.FromResult<string?>(null);
        }

        public Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken)
        {
            seen[happened.Subject] = Activity.Current;
            return Task.CompletedTask;
        }
    }
}
