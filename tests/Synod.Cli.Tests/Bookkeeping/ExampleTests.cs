using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.Cli.Tests;

/// <summary>Agents with budgets on their customer's prepaid credits. The guide to credits quotes this code.</summary>
public sealed class ExampleTests : IAsyncDisposable
{
    private static readonly AccountId Bank = AccountId.Parse("bank");

    private static readonly LedgerName Books = LedgerName.Parse("platform");
    private static readonly Asset Euro = Asset.Parse("EUR/2");
    private static readonly AccountId Sales = AccountId.Parse("sales");

    private static readonly ChartRule[] Rules =
    [
        new("bank") { Asset = Euro, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
        new("sales") { Asset = Euro, Overdraft = Overdraft.Unlimited },
        new("*:credits") { Asset = Euro },
        new("*:agents:*")
        {
            Asset = Euro,
            DebitLimits = [new(LimitPeriod.Week, Euro.ToAmount(20)) { WarnAtPercent = 80 }],
        },
    ];

    // A Wednesday.
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2027, 3, 3, 12, 0, 0, TimeSpan.Zero));
    private readonly SynodTestLedger _ledger;
    private readonly Agents _agents;

    public ExampleTests()
    {
        _ledger = new SynodTestLedger(_clock);
        _agents = new Agents(_ledger.Client);
    }

    public ValueTask DisposeAsync() => _ledger.DisposeAsync();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task An_agent_stops_at_its_budget_and_all_stop_when_the_credits_are_spent(int shards)
    {
        await OpenAsync(shards, credits: 30);

        Assert.Null(await _agents.ChargeAsync("call-1", "acme", "writer", 15));
        Assert.Equal(
            "The agent has 5.00 EUR left until 2027-03-08T00:00:00.000000Z.", await _agents.ChargeAsync("call-2", "acme", "writer", 6));
        Assert.Null(await _agents.ChargeAsync("call-3", "acme", "coder", 12));
        Assert.Equal("The customer needs more credits.", await _agents.ChargeAsync("call-4", "acme", "coder", 4));

        Assert.Equal(300, await BalanceAsync("acme:credits"));
        Assert.Equal(0, await BalanceAsync("acme:agents:writer"));
        Assert.Equal(2700, await BalanceAsync("sales"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_refund_passes_a_spent_budget_and_frees_none_of_it(int shards)
    {
        await OpenAsync(shards, credits: 100);
        Assert.Null(await _agents.ChargeAsync("call-1", "acme", "writer", 20));

        await _agents.RefundAsync("call-1");

        Assert.Equal(10_000, await BalanceAsync("acme:credits"));
        Assert.Matches("has 0.00 EUR left", await _agents.ChargeAsync("call-2", "acme", "writer", 1));

        await _agents.AllowExtraAsync(AccountId.Parse("acme:agents:writer"), 20);
        Assert.Null(await _agents.ChargeAsync("call-2", "acme", "writer", 20));
        _clock.Advance(TimeSpan.FromDays(5));
        Assert.Matches("has 20.00 EUR left", await _agents.ChargeAsync("call-3", "acme", "writer", 21));
    }

    [Fact]
    public async Task An_agent_pays_nothing_that_the_credits_have_not_paid()
    {
        await OpenAsync(shards: 1, credits: 100);
        var alone = new Transfer(AccountId.Parse("acme:agents:writer"), Sales, Euro.ToAmount(1));

        var refusal = await Assert.ThrowsAsync<SynodProblemException>(
            () => _ledger.Client.SubmitAsync(Books, new SubmitTransaction(TransactionId.Parse("call-1"), alone)));

        Assert.Equal(ProblemCodes.InsufficientFunds, refusal.Problem.Code);
    }

    [Fact]
    public async Task An_agent_is_reported_at_four_fifths_of_its_budget()
    {
        await OpenAsync(shards: 1, credits: 100);
        await _agents.ChargeAsync("call-1", "acme", "writer", 15);
        await _agents.ChargeAsync("call-2", "acme", "coder", 16);

        var warning = await _ledger.Client.WatchAsync(Books, types: [EventType.LimitWarning]).FirstAsync();

        Assert.Equal("acme:agents:coder", warning.Data.DebitLimit?.Account.Value);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task An_estimate_holds_the_budget_and_the_credits_until_it_is_settled_and_leaves_the_warning(int shards)
    {
        await OpenAsync(shards, credits: 30);

        await _agents.ReserveAsync("call-1", "acme", "writer", 18);
        Assert.Matches("has 2.00 EUR left", await _agents.ChargeAsync("call-2", "acme", "writer", 3));
        Assert.Equal("The customer needs more credits.", await _agents.ChargeAsync("call-2", "acme", "coder", 13));

        await _agents.SettleAsync("call-1", 1);
        Assert.Null(await _agents.ChargeAsync("call-3", "acme", "writer", 16));

        Assert.Equal(1300, await BalanceAsync("acme:credits"));
        Assert.Equal(0, await BalanceAsync("acme:agents:writer"));
        var warnings = await _ledger.Client.WatchAsync(Books, types: [EventType.LimitWarning]).Take(2).ToListAsync();
        Assert.Equal(["1800", "1700"], warnings.Select(warning => warning.Data.DebitLimit?.Used.ToString()));
    }

    private async Task OpenAsync(int shards, decimal credits)
    {
        await _ledger.Client.CreateLedgerAsync(new CreateLedger(Books, shards) { Together = shards > 1 ? 1 : null });
        await _ledger.Client.SetChartAsync(Books, Rules);
        var topUp = new Transfer(Bank, AccountId.Parse("acme:credits"), Euro.ToAmount(credits));
        await _ledger.Client.SubmitAsync(Books, new SubmitTransaction(TransactionId.Parse("top-up"), topUp));
    }

    private async Task<long> BalanceAsync(string account) =>
        (long)(await _ledger.Client.ReadAccountAsync(Books, AccountId.Parse(account))).Balance;

    private sealed class Agents(ISynodClient ledger)
    {
        // Returns null if the call is paid, and otherwise the reason.
        public async Task<string?> ChargeAsync(string call, string customer, string agent, decimal price)
        {
            var credits = AccountId.Parse($"{customer}:credits");
            var budget = AccountId.Parse($"{customer}:agents:{agent}");
            var amount = Euro.ToAmount(price);
            var payment = new SubmitTransaction(
                TransactionId.Parse(call), new Transfer(credits, budget, amount), new Transfer(budget, Sales, amount));
            try
            {
                await ledger.SubmitAsync(Books, payment);
                return null;
            }
            catch (SynodProblemException refusal) when (refusal.Problem.DebitLimit is { } limit)
            {
                return $"The agent has {Euro.ToMajor(limit.Left.Value)} EUR left until {limit.ResetsAt}.";
            }
            catch (SynodProblemException refusal) when (refusal.Problem.Code == ProblemCodes.InsufficientFunds)
            {
                return "The customer needs more credits.";
            }
        }

        public async Task ReserveAsync(string call, string customer, string agent, decimal estimate)
        {
            var credits = AccountId.Parse($"{customer}:credits");
            var budget = AccountId.Parse($"{customer}:agents:{agent}");
            var amount = Euro.ToAmount(estimate);
            var payment = new SubmitTransaction(
                TransactionId.Parse(call), new Transfer(credits, budget, amount), new Transfer(budget, Sales, amount));
            await ledger.SubmitAsync(Books, payment with { Pending = new PendingTerms(TimeoutSeconds: 600) });
        }

        public async Task SettleAsync(string call, decimal price)
        {
            var amount = Euro.ToAmount(price);
            await ledger.PostAsync(Books, TransactionId.Parse(call), [amount, amount]);
        }

        public async Task RefundAsync(string call)
        {
            var refund = new ReverseTransaction(TransactionId.Parse($"{call}-refund"), TransactionId.Parse(call)) { PastLimits = true };
            await ledger.ReverseAsync(Books, refund);
        }

        public async Task AllowExtraAsync(AccountId budget, decimal extra)
        {
            var account = await ledger.ReadAccountAsync(Books, budget);
            var week = account.DebitLimits!.Single(limit => limit.Per == LimitPeriod.Week);
            var change = new PeriodChange(week.Per, week.ResetsAt) { Extra = Euro.ToAmount(extra) };
            await ledger.ChangeAccountAsync(Books, new ChangeAccount(budget, account.Revision) { ThisPeriod = change });
        }
    }
}
