using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Testing.Tests;

/// <summary>The client of one ledger, and the calls that consist of several requests.</summary>
public sealed class LedgerClientTests : IAsyncLifetime, IDisposable
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private static readonly LedgerName Other = LedgerName.Parse("other");
    private static readonly Asset Euro = Asset.Parse("EUR/2");
    private static readonly AccountId Bank = AccountId.Parse("bank");
    private static readonly AccountId Ada = AccountId.Parse("ada");
    private static readonly OpenAccount Agent = new(AccountId.Parse("agent"), Euro) { Overdraft = Overdraft.Unlimited };
    private static readonly DateOnly January = new(2026, 1, 20);

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 15, 0, 0, 0, TimeSpan.Zero));
    private readonly SynodTestLedger _service;
    private readonly LedgerClient _shop;

    public LedgerClientTests()
    {
        _service = new SynodTestLedger(_time);
        _shop = _service.Client.ForLedger(Shop);
    }

    public async Task InitializeAsync()
    {
        await _service.Client.CreateLedgerAsync(new CreateLedger(Shop, 1) { TimeZone = "Asia/Tokyo" });
        await _shop.OpenAccountAsync(new OpenAccount(Bank, Euro) { NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited });
        await _shop.OpenAccountAsync(new OpenAccount(Ada, Euro));
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task Its_calls_reach_only_its_ledger()
    {
        await _service.Client.CreateLedgerAsync(Other);

        await TopUpAsync("top-up", 5);

        Assert.Equal(500, (await _service.Client.ReadAccountAsync(Shop, Ada)).Balance);
        Assert.Null(await _service.Client.ForLedger(Other).FindAccountAsync(Ada));
        Assert.Throws<ArgumentException>(() => _service.Client.ForLedger(default));
    }

    [Fact]
    public async Task It_is_injected_only_while_one_ledger_is_declared()
    {
        var services = new ServiceCollection().AddSynodTestLedger().DeclareSynodLedger(new LedgerDeclaration(Shop));
        await using var one = services.BuildServiceProvider();
        await using var two = services.DeclareSynodLedger(new LedgerDeclaration(Other)).BuildServiceProvider();

        Assert.Equal(Shop, one.GetRequiredService<LedgerClient>().Name);
        var refusal = Assert.Throws<InvalidOperationException>(() => two.GetRequiredService<LedgerClient>());
        Assert.Contains("shop, other. Inject ISynodClient, and call ForLedger", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_ledger_of_a_keyed_client_is_never_injected()
    {
        var services = new ServiceCollection().AddSynodTestLedger().DeclareSynodLedger(new LedgerDeclaration(Other) { ClientKey = "eu" });
        await using var keyed = services.BuildServiceProvider();
        await using var both = services.DeclareSynodLedger(new LedgerDeclaration(Shop)).BuildServiceProvider();

        Assert.Null(keyed.GetService<LedgerClient>());
        Assert.Equal(Shop, both.GetRequiredService<LedgerClient>().Name);
    }

    [Fact]
    public async Task A_grant_and_a_pending_transaction_expire_at_their_times()
    {
        var grant = new Transfer(Bank, Ada, Euro.ToAmount(5));
        var order = new SubmitTransaction(TransactionId.Parse("order"), new Transfer(Ada, Bank, Euro.ToAmount(2)));
        await _shop.SubmitAsync(SubmitTransaction.OfGrant(TransactionId.Parse("plan"), grant, _time.GetUtcNow().AddDays(2)));
        await _shop.SubmitAsync(order with { Pending = new(TimeSpan.FromHours(1)) });
        Assert.Equal(300, (await _shop.ReadAccountAsync(Ada)).Available);

        _time.Advance(TimeSpan.FromDays(1));
        Assert.Equal(500, (await _shop.ReadAccountAsync(Ada)).Available);

        _time.Advance(TimeSpan.FromDays(2));
        Assert.Equal(0, (await _shop.ReadAccountAsync(Ada)).Available);
    }

    [Fact]
    public async Task A_month_is_closed_and_proved_in_the_time_zone_of_its_ledger()
    {
        await TopUpAsync("january", 5);
        _time.SetUtcNow(new DateTimeOffset(2026, 1, 31, 16, 0, 0, TimeSpan.Zero));
        await TopUpAsync("february-in-tokyo", 7);
        var keys = await _service.Client.ReadKeysAsync(Shop);
        var early = await Assert.ThrowsAsync<SynodProblemException>(() => _shop.ReadVerifiedStatementAsync(Ada, January, trusted: keys));

        await _shop.CloseMonthAsync(January);
        var statement = await _shop.ReadVerifiedStatementAsync(Ada, January, trusted: keys);

        Assert.Equal(ProblemCodes.BooksOpen, early.Problem.Code);
        Assert.Equal((1, 0, 500), ((int)statement.Postings, (int)statement.Opening, (int)statement.Closing));
    }

    [Fact]
    public async Task January_is_closed_again_after_February()
    {
        _time.Advance(TimeSpan.FromDays(50));
        await _shop.CloseMonthAsync(January);
        await _shop.CloseMonthAsync(January.AddMonths(1));

        var repeated = await _shop.CloseMonthAsync(January);

        Assert.Equal("2026-02-28T15:00:00.000000Z", repeated.ClosedBefore.ToString());
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => _shop.CloseMonthAsync(default));
    }

    [Fact]
    public async Task A_statement_needs_the_key_of_its_ledger()
    {
        _time.Advance(TimeSpan.FromDays(20));
        await _shop.CloseMonthAsync(January);
        await _service.Client.CreateLedgerAsync(Other);
        var others = await _service.Client.ReadKeysAsync(Other);

        await Assert.ThrowsAsync<InvalidOperationException>(() => _shop.ReadVerifiedStatementAsync(Ada, January));
        await Assert.ThrowsAsync<ProofException>(() => _shop.ReadVerifiedStatementAsync(Ada, January, trusted: others));
    }

    [Fact]
    public async Task An_account_is_opened_with_the_limits_of_the_chart_and_then_gets_its_own()
    {
        await _service.Client.SetChartAsync(Shop, [new ChartRule("*") { Asset = Euro, DebitLimits = [PerDay(10)] }]);

        var opened = await _shop.OpenAccountAsync(Agent);
        var raised = await _shop.ChangeAccountAsync(new(Agent.Id) { DebitLimits = [PerDay(30)] });
        var repeated = await _shop.OpenAccountAsync(Agent);

        Assert.Equal(("Day 1000", "Day 3000", "Day 3000"), (LimitsOf(opened.Value), LimitsOf(raised), LimitsOf(repeated.Value)));
    }

    [Fact]
    public async Task An_account_is_opened_with_its_own_limits_and_a_repeat_keeps_later_ones()
    {
        var limited = Agent with { DebitLimits = [PerDay(10)] };

        var opened = await _shop.OpenAccountAsync(limited);
        await _shop.ChangeAccountAsync(new(Agent.Id) { DebitLimits = [PerDay(30)] });
        var repeated = await _shop.OpenAccountAsync(limited);
        var other = await Assert.ThrowsAsync<SynodProblemException>(() => _shop.OpenAccountAsync(Agent with { DebitLimits = [PerDay(5)] }));

        Assert.Equal(("Day 1000", "Day 3000"), (LimitsOf(opened.Value), LimitsOf(repeated.Value)));
        Assert.Equal(ProblemCodes.AccountConflict, other.Problem.Code);
    }

    private static DebitLimit PerDay(decimal euros) => new(LimitPeriod.Day, Euro.ToAmount(euros));

    private static string LimitsOf(AccountDetails account) =>
        string.Join(", ", account.DebitLimits!.Select(limit => $"{limit.Per} {limit.Amount}"));

    private async Task TopUpAsync(string id, decimal euros) =>
        await _shop.SubmitAsync(new SubmitTransaction(TransactionId.Parse(id), new Transfer(Bank, Ada, Euro.ToAmount(euros))));
}
