using System.IO.Pipelines;
using System.Net;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client.Tests;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Gateway.Tests;

/// <summary>Writes reserve their memory before they reach the ledger.</summary>
public sealed class WriteMemoryTests
{
    private const string Transactions = "/v1/ledgers/bank/transactions";
    private static readonly LedgerName Bank = LedgerName.Parse("bank");

    private readonly ManualTimeProvider _time = new();

    private MemoryBudget Memory { get => field ??= new(1 << 20, _time); set; }

    // The body of 100 is small, so it waits only after it is parsed.
    [Theory]
    [InlineData(100, false)]
    [InlineData(1_000, true)]
    public async Task A_batch_waits_for_its_share_and_is_refused_unsubmitted(int count, bool endsConnection)
    {
        await using var host = await StartAsync();
        var held = FillShareOf(Bank);
        var calls = host.Ledgers.Calls;

        var refused = host.PostAsync(Transactions, Payments(count));
        await _time.PassAsync(MemoryBudget.MaxWait);

        await (await refused).ProblemAsync(429, "overloaded");
        Assert.Equal(("1", calls), ((await refused).Headers.RetryAfter?.ToString(), host.Ledgers.Calls));
        Assert.Equal(endsConnection, (await refused).Headers.ConnectionClose is true);
        Assert.Equal(HttpStatusCode.Created, (await host.PostAsync(Transactions, Payment(-1))).StatusCode);

        var waiting = host.PostAsync(Transactions, Payments(count));
        Assert.Equal(MemoryBudget.MaxWait, await _time.Waits.ReadAsync());
        Array.ForEach(held, lease => lease.Dispose());
        Assert.Equal(HttpStatusCode.Created, (await waiting).StatusCode);
    }

    [Fact]
    public async Task A_full_share_leaves_room_for_the_batch_of_another_ledger()
    {
        await using var host = await StartAsync();
        FillShareOf(LedgerName.Parse("other"));

        Assert.Equal(HttpStatusCode.Created, (await host.PostAsync(Transactions, Payments(30))).StatusCode);
    }

    [Fact]
    public async Task A_stalled_upload_gives_its_memory_to_others_and_is_served_later()
    {
        await using var host = await StartAsync();
        var body = Encoding.UTF8.GetBytes(Payment(-1).PadRight(200_000));
        var pipe = new Pipe();
        using var content = new StreamContent(pipe.Reader.AsStream());
        (content.Headers.ContentType, content.Headers.ContentLength) = (new("application/json"), body.Length);
        var stalled = host.Client.PostAsync(Transactions, content);

        await _time.PassAsync(RequestMemory.UploadTime);

        Assert.Equal(HttpStatusCode.Created, (await host.PostAsync(Transactions, Payments(1_000))).StatusCode);
        await pipe.Writer.WriteAsync(body);
        await pipe.Writer.CompleteAsync();
        Assert.Equal(HttpStatusCode.Created, (await stalled).StatusCode);
    }

    [Theory]
    [InlineData("transactions")]
    [InlineData("batches")]
    public async Task An_unread_response_holds_only_its_own_bytes(string route)
    {
        await using var host = await StartAsync();
        var items = string.Join(',', Enumerable.Range(0, 2_500).Select(n => $$"""{"submit":{{Payment(n)}}}"""));
        var body = route == "batches" ? $$"""{"items":[{{items}}]}""" : Payments(2_500);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/ledgers/bank/" + route);
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");

        using var unread = await host.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        Assert.False(Memory.Lease(Bank).TryGrowTo(1 << 19));
        Assert.True(Memory.Lease(LedgerName.Parse("other")).TryGrowTo(100 << 20));
        Assert.Equal(2_500, (await unread.JsonAsync()).GetProperty("results").GetArrayLength());
    }

    [Theory]
    [InlineData("post", "{}", "{}")]
    [InlineData("void", "{}", "{}")]
    [InlineData("reverse", "null", """{"id":"back"}""")]
    public async Task A_single_action_on_an_earlier_transaction_passes_a_full_share(string action, string pending, string body)
    {
        Memory = MemoryBudget.ForWrites(256 << 20, _time);
        await using var host = await StartAsync();
        await host.PostAsync(Transactions, Payment(0).Insert(1, $"\"pending\":{pending},"));
        Memory.Lease(Bank).GrowTo(new HeapPlan(256 << 20).Writes / 2);
        Memory.Lease(Bank).GrowTo(100 << 20);
        Assert.False(Memory.Lease(Bank).TryGrowTo(1 << 20));

        Assert.Equal(HttpStatusCode.Created, (await host.PostAsync($"{Transactions}/t-0/{action}", body)).StatusCode);
    }

    [Fact]
    public async Task Malformed_items_count_and_only_the_first_list_all_errors()
    {
        await using var host = await StartAsync();
        var body = $"[{string.Join(',', Enumerable.Repeat("""{"transfers":[{}]}""", Submission.MaxExplained + 1))}]";
        var held = FillShareOf(Bank);
        await (await host.PostAsync(Transactions, body)).ProblemAsync(429, "overloaded");
        Array.ForEach(held, lease => lease.Dispose());

        var results = (await (await host.PostAsync(Transactions, body)).JsonAsync()).GetProperty("results").EnumerateArray();

        // The last item has its first error, and the number of the others.
        Assert.Equal([4, 2], results.TakeLast(2).Select(item => item.GetProperty("problem").GetProperty("errors").GetArrayLength()));
    }

    [Fact]
    public async Task Refused_refunds_read_their_original_once()
    {
        await using var host = await StartAsync();
        await host.PostAsync(Transactions, Payment(0));
        var before = host.Ledgers.All<FindTransaction>().Count();
        var items = Enumerable.Range(0, 20).Select(n => $$$"""{"reverse":{"transaction":"t-0","id":"back-{{{n}}}"}}""");

        var answer = await host.PostAsync("/v1/ledgers/bank/batches", $$"""{"items":[{{string.Join(',', items)}}]}""");

        Assert.Equal(19, (await answer.JsonAsync()).GetProperty("failed").GetInt32());
        Assert.Equal(["t-0", "back-0"], host.Ledgers.All<FindTransaction>().Skip(before).Select(read => read.Id.Value));
    }

    private static string Payment(int number) =>
        $$"""{"id":"t-{{number}}","transfers":[{"debit":"cash","credit":"customers:42","amount":"1"}]}""";

    private static string Payments(int count) => $"[{string.Join(',', Enumerable.Range(0, count).Select(Payment))}]";

    private MemoryLease[] FillShareOf(LedgerName ledger)
    {
        MemoryLease[] leases = [Memory.Lease(ledger), Memory.Lease(ledger)];
        leases[0].GrowTo(1 << 20);
        leases[1].GrowTo(1 << 18);
        return leases;
    }

    private async Task<GatewayHost> StartAsync()
    {
        var host = await GatewayHost.StartAsync(time: _time, configure: builder => builder.Services.AddSingleton(Memory));
        await host.OpenBankAsync();
        return host;
    }
}
