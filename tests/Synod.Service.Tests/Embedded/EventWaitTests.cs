using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Embedded.Tests;

/// <summary>Tests that call <c>WaitForSynodEventsAsync</c>, on a clock that stands still.</summary>
public sealed class EventWaitTests : IAsyncLifetime
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");

    private readonly FakeTimeProvider _time = new();
    private readonly Application _app = new();
    private IHost _host = null!;

    private ISynodClient Ledger => _host.Services.GetRequiredService<ISynodClient>();

    public async Task InitializeAsync()
    {
        var any = new ChartRule("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited };
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_app).AddSingleton<TimeProvider>(_time).AddSynodTestLedger()
            .DeclareSynodLedger(new(Shop) { Shards = 4, Chart = [any] })
            .AddSynodEvents<Fees>(Shop, new() { Prefix = "fees", Types = [EventType.Posted] })
            .AddSynodEvents<Sales>(Shop, new() { Prefix = "sales", Types = [EventType.Posted, EventType.PendingExpired] })
            .AddSynodEvents<Fees>("never-created");
        _host = builder.Build();
        await _host.StartAsync();

        // Sales begins at "now", which is whenever its loop starts.
        await WaitAsync();
    }

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    [Fact]
    public async Task It_ends_after_the_events_that_handlers_cause_and_ignores_those_of_no_handler()
    {
        var release = new TaskCompletionSource();
        _app.OnSale = async sale =>
        {
            await release.Task;
            await Ledger.SubmitAsync(Shop, Pay($"fee-of-{sale}", "fees"));
        };
        await Ledger.SubmitAsync(Shop, Pay("sale-1", "sales"));
        await Ledger.SubmitAsync(Shop, Pay("other", "other"));

        var late = await Assert.ThrowsAsync<TimeoutException>(() => _host.Services.WaitForSynodEventsAsync(TimeSpan.FromMilliseconds(50)));
        var waiting = WaitAsync();
        release.SetResult();
        await waiting;

        Assert.StartsWith("The wait for the subscriptions ended after 00:00:00.05", late.Message, StringComparison.Ordinal);
        Assert.Equal(["fee-of-sale-1", "sale-1"], _app.Handled.Order());
    }

    [Fact]
    public async Task It_throws_a_handlers_exception_until_the_handler_is_repaired()
    {
        await Ledger.SubmitAsync(Shop, Pay("sale-1", "sales"));
        await WaitAsync();
        var failure = new FormatException("Out of order.");
        _app.OnSale = _ => throw failure;
        await Ledger.SubmitAsync(Shop, Pay("sale-2", "sales"));

        Assert.Same(failure, await Assert.ThrowsAsync<FormatException>(WaitAsync));
        Assert.Same(failure, await Assert.ThrowsAsync<FormatException>(WaitAsync));
        _app.OnSale = _ => Task.CompletedTask;
        await WaitAsync();

        Assert.Equal(["sale-1", "sale-2"], _app.Handled);
    }

    [Fact]
    public async Task It_throws_once_for_a_failure_whose_retry_has_succeeded()
    {
        var calls = 0;
        _app.OnSale = _ => ++calls == 2 ? throw new FormatException("Once.") : Task.CompletedTask;
        await Ledger.SubmitAsync(Shop, Pay("sale-1", "sales"));
        await WaitAsync();
        await Ledger.SubmitAsync(Shop, Pay("sale-2", "sales"));
        await Eventually.TrueAsync(() =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return _app.Handled.Count == 2;
        });

        await Assert.ThrowsAsync<FormatException>(WaitAsync);
        await WaitAsync();
    }

    [Fact]
    public async Task It_covers_the_expiries_of_a_step_of_the_clock()
    {
        await Ledger.SubmitAsync(Shop, Pay("order-1", "sales") with { Pending = new(TimeoutSeconds: 60) });
        await WaitAsync();

        _time.Advance(TimeSpan.FromSeconds(60));
        await WaitAsync();

        Assert.Equal(["order-1"], _app.Handled);
    }

    [Fact]
    public async Task A_host_without_handlers_is_refused()
    {
        await using var services = new ServiceCollection().AddSynodTestLedger().BuildServiceProvider();

        await Assert.ThrowsAsync<InvalidOperationException>(() => services.WaitForSynodEventsAsync());
    }

    private static SubmitTransaction Pay(string id, string account) =>
        new(TransactionId.Parse(id), new Transfer(AccountId.Parse("bank"), AccountId.Parse(account), new Amount(1)));

    private Task WaitAsync() => _host.Services.WaitForSynodEventsAsync(Timeout.InfiniteTimeSpan);

    private sealed class Application
    {
        public ConcurrentQueue<string> Handled { get; } = [];

        public Func<string, Task> OnSale { get; set; } = _ => Task.CompletedTask;

        public string SalesPosition { get; set; } = SynodClient.Now;
    }

    private sealed class Sales(Application app) : ISynodEventHandler
    {
        public Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken) =>
            Task.FromResult<string?>(app.SalesPosition);

        public async Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken)
        {
            await app.OnSale(happened.Subject);
            app.Handled.Enqueue(happened.Subject);
            app.SalesPosition = happened.Cursor;
        }
    }

    private sealed class Fees(Application app) : ISynodEventHandler
    {
        public Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

        public Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken)
        {
            app.Handled.Enqueue(happened.Subject);
            return Task.CompletedTask;
        }
    }
}
