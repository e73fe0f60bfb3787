using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Testing.Tests;

public class SynodTestLedgerTests
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private static readonly TransactionId Order = TransactionId.Parse("order");
    private static readonly AccountId[] Accounts = [.. Enumerable.Range(0, 8).Select(i => AccountId.Parse($"wallet-{i}"))];

    [Fact]
    public async Task Each_ledger_begins_empty_and_ends_when_it_is_disposed_of()
    {
        var first = new SynodTestLedger();
        await using var second = new SynodTestLedger();
        await first.Client.CreateLedgerAsync(Shop);

        first.Dispose();
        await first.DisposeAsync();

        Assert.Empty(await second.Client.FindLedgersAsync().ToListAsync());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => first.Client.FindLedgersAsync().ToListAsync().AsTask());
    }

    [Fact]
    public async Task Refusals_receipts_searches_and_erasures_are_real()
    {
        await using var ledger = new SynodTestLedger();
        var client = await OpenAsync(ledger.Client, shards: 3);
        Assert.True(Metadata.TryCreate([KeyValuePair.Create("customer", "anna")], out var metadata, out _));
        await client.SubmitAsync(Shop, Pay("order", 0, 1) with { Metadata = metadata });

        var refused = await Assert.ThrowsAsync<SynodProblemException>(() => client.SubmitAsync(Shop, Pay("order", 1, 0)));
        Assert.Equal(409, refused.Status);
        Assert.NotNull(await client.VerifiedReceiptAsync(Shop, Order, trusted: await client.ReadKeysAsync(Shop)));
        Assert.Single(await client.ListTransactionsAsync(Shop, new TransactionQuery { Metadata = metadata }).ToListAsync());
        await client.EraseMetadataAsync(Shop, new MetadataOwner(Order));
        Assert.Empty(await client.ListTransactionsAsync(Shop, new TransactionQuery { Metadata = metadata }).ToListAsync());
    }

    [Fact]
    public async Task Transactions_that_contend_across_shards_end_on_a_clock_that_stands_still()
    {
        await using var ledger = new SynodTestLedger(new FakeTimeProvider());
        var client = await OpenAsync(ledger.Client, shards: 4, Overdraft.None);
        await client.OpenAccountAsync(
            Shop, new OpenAccount(AccountId.Parse("bank"), Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited });
        await client.SubmitAsync(
            Shop, new SubmitTransaction(Order, new Transfer(AccountId.Parse("bank"), Accounts[0], new Amount(10))));

        var results = await Task.WhenAll(
            Enumerable.Range(0, 40).Select(i => client.SubmitManyAsync(Shop, [Pay($"t-{i}", 0, 1 + (i % 7))]).IncludingFailures()));

        Assert.Equal(10, results.Count(result => result[0].IsDone));
    }

    [Fact]
    public async Task A_clock_that_only_tells_the_time_of_day_ends_a_reservation()
    {
        var time = new Calendar();
        await using var ledger = new SynodTestLedger(time);
        var client = await OpenAsync(ledger.Client, shards: 1);
        await client.SubmitAsync(Shop, Pay("order", 0, 1) with { Pending = new PendingTerms(3_600) });

        time.Now += TimeSpan.FromMinutes(59);
        Assert.Equal(TransactionStatus.Pending, (await client.ReadTransactionAsync(Shop, Order)).Status);
        time.Now += TimeSpan.FromMinutes(1);
        Assert.Equal(TransactionStatus.Expired, (await client.ReadTransactionAsync(Shop, Order)).Status);
    }

    [Fact]
    public async Task It_takes_the_place_of_a_client_over_HTTP_and_outlives_the_services()
    {
        await using var ledger = new SynodTestLedger();
        var services = new ServiceCollection();
        services.AddSynodClient("http://127.0.0.1:1");
        await using (var provider = services.AddSynodTestLedger(ledger).BuildServiceProvider())
        {
            await provider.GetRequiredService<ISynodClient>().CreateLedgerAsync(Shop);
        }

        Assert.Single(await ledger.Client.FindLedgersAsync().ToListAsync());
    }

    [Fact]
    public async Task Payments_do_not_run_in_the_synchronization_context_of_a_caller()
    {
        await using var ledger = new SynodTestLedger();
        var client = await OpenAsync(ledger.Client, shards: 3);
        var (original, context) = (SynchronizationContext.Current, new WatchedContext());

        SynchronizationContext.SetSynchronizationContext(context);
        var payments = Task.WhenAll(Enumerable.Range(0, 32).Select(i => client.SubmitAsync(Shop, Pay($"order-{i}", 0, 1))));
        var afterCalls = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(original);
        await payments;

        Assert.Same(context, afterCalls);
        Assert.False(context.WasUsed);
    }

    [Fact]
    public async Task Calls_that_take_a_route_do_not_resume_in_the_synchronization_context_of_a_caller()
    {
        await using var ledger = new SynodTestLedger();
        var client = await OpenAsync(ledger.Client, shards: 3);
        var (original, context) = (SynchronizationContext.Current, new WatchedContext());

        SynchronizationContext.SetSynchronizationContext(context);
        var calls = Task.WhenAll(
            client.SetChartAsync(Shop, [new("*")]), client.ReadBalanceProofAsync(Shop, Accounts[0]),
            client.ReadAccountsAsync(Shop, Accounts), client.ReadKeysAsync(Shop));
        SynchronizationContext.SetSynchronizationContext(original);
        await calls;

        Assert.False(context.WasUsed);
    }

    private static SubmitTransaction Pay(string id, int from, int to) =>
        new(TransactionId.Parse(id), new Transfer(Accounts[from], Accounts[to], new Amount(1)));

    private static async Task<ISynodClient> OpenAsync(ISynodClient client, int shards, Overdraft? overdraft = null)
    {
        await client.CreateLedgerAsync(Shop, shards);
        await client.OpenAccountsAsync(
            Shop, [.. Accounts.Select(id => new OpenAccount(id, Asset.Parse("EUR/2")) { Overdraft = overdraft ?? Overdraft.Unlimited })]);
        return client;
    }

    private sealed class WatchedContext : SynchronizationContext
    {
        public bool WasUsed { get; private set; }

        public override void Post(SendOrPostCallback d, object? state)
        {
            WasUsed = true;
            base.Post(d, state);
        }
    }

    private sealed class Calendar : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
