using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;
using Synod.Orleans.Tests;
using Synod.Runtime;

namespace Synod.Orleans.Testing.Tests;

public interface ICashierGrain : IGrainWithStringKey
{
    Task PayAsync(string id);
}

public sealed class CashierGrain(ISynodClient ledger) : Grain, ICashierGrain
{
    public Task PayAsync(string id) => ledger.SubmitAsync(Bank.Name, Bank.Pay(id));
}

/// <summary>The examples of the guide to Orleans.</summary>
[Trait("Tier", "Thorough")]
public class ExampleTests
{
    [Fact]
    public async Task Grains_and_the_test_have_a_client()
    {
        await using var cluster = new TestClusterBuilder(initialSilosCount: 3).AddSynodLedger().Build();
        await cluster.DeployAsync();
        var ledger = cluster.ServiceProvider.GetRequiredService<ISynodClient>();
        await Bank.OpenAsync(cluster.Client);

        var posted = ledger.WatchAsync(Bank.Name, types: [EventType.Posted]).FirstAsync().AsTask();
        await cluster.Client.GetGrain<ICashierGrain>("one").PayAsync("t-1");

        await posted;
        Assert.Equal(1, (await ledger.ReadAccountAsync(Bank.Name, Bank.Till)).Balance);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => ledger.ReadLedgerAsync(Bank.Name, new(canceled: true)));
    }

    [Fact]
    public async Task A_daily_limit_resets_at_midnight_on_three_silos()
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2040, 1, 31, 23, 30, 0, TimeSpan.Zero));
        await using var cluster = new TestClusterBuilder(initialSilosCount: 3).AddSynodLedger().UseSynodClock(clock).Build();
        await cluster.DeployAsync();
        var ledger = cluster.ServiceProvider.GetRequiredService<ISynodClient>();

        var books = LedgerName.Parse("books");
        var euro = Asset.Parse("EUR/2");
        var card = AccountId.Parse("card");
        var shop = AccountId.Parse("shop");
        await ledger.CreateLedgerAsync(books);
        await ledger.OpenAccountsAsync(books, [new(card, euro) { Overdraft = Overdraft.Unlimited }, new(shop, euro)]);
        await ledger.ChangeAccountAsync(books, new(card, null) { DebitLimits = [new(LimitPeriod.Day, euro.ToAmount(10))] });
        Task PayAsync(string id) => ledger.SubmitAsync(books, new(TransactionId.Parse(id), new Transfer(card, shop, euro.ToAmount(10))));

        await PayAsync("dinner");
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => PayAsync("taxi"));
        Assert.Equal(ProblemCodes.DebitLimitExceeded, refusal.Problem.Code);

        clock.Advance(TimeSpan.FromHours(1));
        await PayAsync("taxi");
        Assert.Equal(2000, (await ledger.ReadAccountAsync(books, shop)).Balance);
    }

    [Fact]
    public async Task A_key_has_only_its_permissions()
    {
        await using var cluster = new TestClusterBuilder(initialSilosCount: 2).AddSynodLedger().Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client);

        var key = await cluster.CreateSynodKeyAsync("auditor", "bank/read");
        var auditor = cluster.CreateSynodClient(new() { ApiKey = key });

        var grains = cluster.CreateGrainFactory(await cluster.CreateSynodKeyAsync("till", "call"));
        await grains.GetGrain<ICashierGrain>("one").PayAsync("t-1");
        Assert.Equal(1, (await auditor.ReadAccountAsync(Bank.Name, Bank.Till)).Balance);
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => auditor.SubmitAsync(Bank.Name, Bank.Pay("t-2")));
        Assert.Equal(403, refusal.Status);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Votes_go_through_slot_grains_and_outlive_all_silos()
    {
        var votes = 0;
        var builder = new InProcessTestClusterBuilder(1).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => silo.AddIncomingGrainCallFilter(call =>
        {
            Interlocked.Add(ref votes, call.Grain is ISlotGrain ? 1 : 0);
            return call.Invoke();
        }));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client);
        var before = votes;
        await cluster.Client.ServiceProvider.GetRequiredService<ISynodClient>().SubmitAsync(Bank.Name, Bank.Pay("t-1"));
        Assert.True(votes >= before + 2);

        await cluster.KillSiloAsync(cluster.Silos[0]);
        var grains = (await cluster.StartAdditionalSiloAsync()).ServiceProvider.GetRequiredService<IGrainFactory>();

        await Bank.SubmitAsync(grains, Bank.Pay("t-2"));
        Assert.Equal(2, await Bank.TillAsync(grains));
    }

    [Fact]
    public async Task The_grain_has_charts_history_authors_and_closed_months()
    {
        await using var cluster = new InProcessTestClusterBuilder(1).AddSynodLedger().Build();
        await cluster.DeployAsync();
        var (grains, euro, till, january) = (cluster.Client, Asset.Parse("EUR/2"), Bank.Till, new DateOnly(2020, 1, 9));
        await Bank.OpenAsync(grains);
        var payment = Bank.Pay("t-1") with { EffectiveAt = new Timestamp(1), Bounds = [new(till, AtMost: new Amount(5))] };

        var ledger = grains.GetGrain<ILedgerGrain>("bank");
        await ledger.SetChartAsync([new("wallets:*") { Asset = euro }, new("*")], revision: 0, default);
        var result = await ledger.SubmitAsync(payment);
        var balance = (await ledger.FindAccountAsync(till, null, ReadConsistency.Strong, default))!.Balance;

        Assert.IsType<CommandResult.Done>(result);
        Assert.Equal(1, balance);
        Assert.Equal(euro, (await ledger.ReadChartAsync(default)).Chart.Rules[0].Asset);
        await AssertRefusedAsync(RefusalCode.ChartChanged, ledger.SetChartAsync([], 0, default));
        await Assert.ThrowsAsync<ArgumentException>(() => ledger.SetChartAsync([new("a*")], null, default));
        Assert.Equal("1970-01", (await ledger.ReadBalanceHistoryAsync(till, true, default, null, null, 9, default))!.Steps.Single().Period);
        await Assert.ThrowsAnyAsync<ArgumentException>(() => ledger.ReadBalanceHistoryAsync(till, true, default, null, null, 0, default));
        Assert.Equal(new TransactionAuthor(null, null), await ledger.FindAuthorAsync(payment.Id, default));
        Assert.Null(await ledger.FindAuthorAsync(TransactionId.Parse("none"), default));

        await AssertRefusedAsync(RefusalCode.BooksOpen, ledger.ProveClosedBalanceAsync(till, january, default));
        await ledger.CloseBooksAsync(Timestamp.From(new DateTimeOffset(2020, 2, 1, 0, 0, 0, TimeSpan.Zero)), default);
        Assert.Equal(
            Encoding.UTF8.GetBytes(await ledger.ProveClosedBalanceAsync(till, january, default)),
            await grains.ServiceProvider.GetRequiredService<ISynodClient>().ProveClosedBalanceAsync(Bank.Name, till, january));
        var bad = await Assert.ThrowsAsync<LedgerNotFoundException>(() => grains.GetGrain<ILedgerGrain>("My Shop").CreateAsync(1, default));
        Assert.EndsWith(LedgerName.Rule, bad.Message, StringComparison.Ordinal);

        static async Task AssertRefusedAsync(RefusalCode code, Task call) =>
            Assert.Equal(code, (await Assert.ThrowsAsync<RefusedException>(() => call)).Why.Code);
    }
}
