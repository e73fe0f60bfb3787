using System.Reflection;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Gateway.Tests;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.Extensions.AI.Tests;

/// <summary>
/// An application with a budget, a fake model and a test ledger, on a clock that stands still. An input token costs 1 minor unit, and an
/// output token 2. The prompt "Hello" is estimated at 6 tokens, so its call reserves 9 + 2 * 100 = 209.
/// </summary>
internal sealed class ChatBooks : IAsyncDisposable
{
    public static readonly LedgerName Name = LedgerName.Parse("acme");
    public static readonly Asset Dollar = Asset.Parse("USD/6");
    public static readonly AccountId Credits = AccountId.Parse("credits");
    public static readonly AccountId Team = AccountId.Parse("team");
    public static readonly AccountId Sales = AccountId.Parse("sales");
    public static readonly ChatPayer Payer = new(Name, Credits, Team, Sales);

    private static readonly AccountId Bank = AccountId.Parse("bank");

    private readonly SynodTestLedger _ledger;
    private readonly ServiceProvider _services;

    private ChatBooks(ChatBudget budget)
    {
        _ledger = new SynodTestLedger(Time);
        var client = DispatchProxy.Create<ISynodClient, FaultyClient>();
        Faults = (FaultyClient)client;
        Faults.Real = _ledger.Client;

        var services = new ServiceCollection();
        services.AddLogging(logs => logs.AddProvider(Log));
        services.AddSingleton<TimeProvider>(Time).AddSingleton<IHostApplicationLifetime>(Lifetime).AddSingleton(client);
        services.AddChatClient(Model).UseFunctionInvocation().UseSynodBudget(budget);
        services.AddHealthChecks().AddSynodBudget();
        _services = services.BuildServiceProvider();
    }

    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2040, 1, 15, 12, 0, 0, TimeSpan.Zero));

    public FakeModel Model { get; } = new();

    public LogSink Log { get; } = new();

    public ApplicationLifetime Lifetime { get; } = new(NullLogger<ApplicationLifetime>.Instance);

    public FaultyClient Faults { get; }

    public List<ChatCharge> Charges { get; } = [];

    /// <summary>The ledger's client, without faults.</summary>
    public ISynodClient Books => _ledger.Client;

    public IChatClient Unpaid => _services.GetRequiredService<IChatClient>();

    public IChatClient Chat => Unpaid.PaidBy(Payer, Charges.Add);

    public static ChatPriceList NewPrices() => new(Dollar)
    {
        ["small"] = new(1, 2) { CachedInputPerMillion = 0.25m },
        ["large"] = new(10, 20),
        ["free"] = new(0, 0),
    };

    public static async Task<ChatBooks> OpenAsync(uint funds = 100_000, uint cap = 50_000, int shards = 1, TimeSpan? retryTime = null)
    {
        var books = new ChatBooks(
            new ChatBudget(NewPrices()) { DefaultMaxOutputTokens = 100, ChargeRetryTime = retryTime ?? TimeSpan.MaxValue });
        ChartRule[] chart =
        [
            new("bank") { Asset = Dollar, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("credits") { Asset = Dollar },
            new("team") { Asset = Dollar, Overdraft = Overdraft.Unlimited, DebitLimits = [new(LimitPeriod.Day, new Amount(cap))] },
            new("sales") { Asset = Dollar },
        ];
        await books.Books.CreateLedgerAsync(Name, shards);
        await books.Books.SetChartAsync(Name, chart, revision: 0);
        await books.Books.SubmitAsync(Name, new(TransactionId.Parse("pack"), new Transfer(Bank, Credits, new Amount(funds))));
        return books;
    }

    /// <summary>The amounts that the payer has paid, and that it has reserved.</summary>
    public async Task<(int Paid, int Reserved)> ReadAsync()
    {
        var credits = await Books.ReadAccountAsync(Name, Credits);
        return ((int)credits.DebitsPosted.Value, (int)(credits.Balance - credits.Available));
    }

    public async Task<string> ReadReferenceAsync() =>
        (await Books.ReadTransactionAsync(Name, Assert.NotNull(Assert.Single(Charges).Id))).Reference;

    public async Task<TransactionId[]> ListPendingAsync() =>
        await Books.ListTransactionsAsync(Name, new TransactionQuery { Status = TransactionStatus.Pending })
            .Select(pending => pending.Id).ToArrayAsync();

    public async Task<HealthStatus> CheckHealthAsync() =>
        (await _services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status;

    public bool HasLogged(LogLevel level, string text) =>
        Log.Lines.Any(line => line.Level == level && line.Text.Contains(text, StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        await _ledger.DisposeAsync();
    }
}
