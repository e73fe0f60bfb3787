using System.Data;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Synod.Client;
using Synod.Client.Tests;
using Synod.Ledger;

namespace Synod.Embedded.Tests;

/// <summary>An application with <c>AddSynodEvents</c>, and a ledger service behind HTTP.</summary>
public sealed class EventServiceTests : IAsyncLifetime
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private readonly string _data = Directory.CreateTempSubdirectory("synod-").FullName;
    private readonly Database _database = new();
    private readonly ManualTimeProvider _time = new();
    private TestApplication _service = null!;
    private volatile bool _isCutOff;

    public async Task InitializeAsync() => _service = await TestApplication.StartAsync(_data);

    public async Task DisposeAsync()
    {
        await _service.DisposeAsync();
        Directory.Delete(_data, recursive: true);
    }

    [Fact]
    public async Task Events_come_in_order_each_in_a_scope_and_go_on_after_a_restart()
    {
        await OpenAsync("a", "b");
        using (var first = await StartAsync())
        {
            await HandledAsync("a", "b");
            await first.StopAsync();
        }

        await OpenAsync("c");
        using var second = await StartAsync();

        await HandledAsync("c");
        Assert.Equal(3, _database.Handlers.Count);
        await second.StopAsync();
    }

    [Fact]
    public async Task An_outage_of_any_length_is_waited_for_and_shows_in_health()
    {
        await OpenAsync("a");
        _isCutOff = true;
        using var host = await StartAsync();

        var waits = new List<TimeSpan>();
        for (var i = 0; i < 20; i++)
        {
            waits.Add(await _time.Waits.ReadAsync());
            Assert.Equal(HealthStatus.Degraded, (await HealthAsync(host)).Status);
            _isCutOff = i < 19;
            _time.Advance(waits[^1]);
        }

        await HandledAsync("a");
        Assert.InRange(waits[0].TotalSeconds, 0.5, 1);
        Assert.All(waits[6..], wait => Assert.InRange(wait.TotalSeconds, 15, 30));
        Assert.Equal(HealthStatus.Healthy, (await HealthAsync(host)).Status);
        Assert.False(host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_ledger_that_is_created_later_is_waited_for()
    {
        using var host = await StartAsync();
        var wait = await _time.Waits.ReadAsync();
        Assert.Contains("waits for the ledger 'shop'", (await HealthAsync(host)).Description, StringComparison.Ordinal);

        await OpenAsync("a");
        _time.Advance(wait);

        await HandledAsync("a");
        await host.StopAsync();
    }

    [Fact]
    public async Task A_failing_event_is_tried_again_holds_up_the_next_and_shows_in_health()
    {
        await OpenAsync("a", "b", "c");
        _database.FailsBefore = "b";
        using var host = await StartAsync();
        await HandledAsync("a");

        for (var i = 0; i < 3; i++)
        {
            var wait = await _time.Waits.ReadAsync();
            var health = await HealthAsync(host);
            Assert.Equal((HealthStatus.Unhealthy, 0), (health.Status, _database.Handled.Reader.Count));
            Assert.Matches(@"^Handler fails at the event 0\.\d+\.[0-9a-f]{8} of 'shop': The database is gone\.$", health.Description);
            _database.FailsBefore = i < 2 ? "b" : null;
            _time.Advance(wait);
        }

        await HandledAsync("b", "c");
        Assert.Equal(HealthStatus.Healthy, (await HealthAsync(host)).Status);
        await host.StopAsync();
    }

    [Fact]
    public async Task An_event_that_was_stored_before_the_handler_failed_does_not_come_again()
    {
        await OpenAsync("a", "b");
        _database.FailsAfter = "a";
        using var host = await StartAsync();

        _time.Advance(await _time.Waits.ReadAsync());

        await HandledAsync("a", "b");
        await host.StopAsync();
    }

    [Fact]
    public async Task A_conflict_is_unhealthy_if_no_other_instance_has_moved_the_position()
    {
        await OpenAsync("a", "b");
        (_database.FailsBefore, _database.Failure) = ("b", new DBConcurrencyException());
        using var host = await StartAsync();

        await _time.Waits.ReadAsync();

        Assert.Equal(HealthStatus.Unhealthy, (await HealthAsync(host)).Status);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_position_that_is_none_is_unhealthy()
    {
        await OpenAsync("a");
        _database.Position = "17";
        using var host = await StartAsync();

        await _time.Waits.ReadAsync();

        Assert.Equal((HealthStatus.Unhealthy, 0), ((await HealthAsync(host)).Status, _database.Handled.Reader.Count));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_position_of_a_lost_history_is_unhealthy_and_is_not_skipped()
    {
        await OpenAsync("a");
        _database.Position = new Gateway.ListCursor(Shop, "events").Write(Runtime.ShardPositions.Join([new(1, new Proofs.Timeline(7))]));
        using var host = await StartAsync();

        _time.Advance(await _time.Waits.ReadAsync());
        await _time.Waits.ReadAsync();

        var health = await HealthAsync(host);
        Assert.Equal((HealthStatus.Unhealthy, 0), (health.Status, _database.Handled.Reader.Count));
        Assert.NotNull(Assert.IsType<SynodProblemException>(health.Exception).Problem.After);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_second_start_that_fails_at_its_address_leaves_the_ledgers_to_the_first()
    {
        await Assert.ThrowsAsync<IOException>(() => TestApplication.StartAsync(
            services => services.AddSingleton(_database).AddSynodLedger(_data).AddSynodEvents<Handler>(Shop), _service.Url));

        Assert.True((await _service.Ledger.CreateLedgerAsync(Shop)).IsNew);
    }

    [Fact]
    public void A_handler_is_added_once_for_a_ledger_and_waits_between_attempts()
    {
        var services = new ServiceCollection().AddSynodEvents<Handler>(Shop).AddSynodEvents<Handler>("other");

        Assert.Equal(2, services.Count(s => s.ImplementationFactory is not null && s.ServiceType == typeof(IHostedService)));
        Assert.Throws<InvalidOperationException>(() => services.AddSynodEvents<Handler>("shop"));
        Assert.Throws<ArgumentOutOfRangeException>(() => services.AddSynodEvents<Handler>("third", new() { FirstDelay = TimeSpan.Zero }));
    }

    private static async Task<HealthReportEntry> HealthAsync(IHost host) =>
        Assert.Single((await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries).Value;

    private async Task<IHost> StartAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_database).AddSingleton<TimeProvider>(_time).AddSynodEvents<Handler>(Shop);
        builder.Services.AddSynodClient(_service.Url, new SynodClientOptions { Retry = Patient.Retry with { MaxAttempts = 1 } })
            .AddHttpMessageHandler(() => new Line(() => _isCutOff));
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private async Task OpenAsync(params string[] accounts)
    {
        await _service.Ledger.CreateLedgerAsync(Shop);
        await _service.Ledger.OpenAccountsAsync(
            Shop, [.. accounts.Select(id => new OpenAccount(AccountId.Parse(id), Asset.Parse("EUR/2")))]);
    }

    private async Task HandledAsync(params string[] subjects)
    {
        foreach (var subject in subjects)
        {
            Assert.Equal(subject, await _database.Handled.Reader.ReadAsync());
        }
    }

    private sealed class Database
    {
        public Channel<string> Handled { get; } = Channel.CreateUnbounded<string>();

        public HashSet<Handler> Handlers { get; } = [];

        public string? Position { get; set; }

        public string? FailsBefore { get; set; }

        public string? FailsAfter { get; set; }

        public Exception? Failure { get; set; }
    }

    private sealed class Handler(Database database) : ISynodEventHandler
    {
        public Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken) =>
            Task.FromResult(database.Position);

        public Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken)
        {
            // A time-out in the handler must not be mistaken for the application's shutdown.
            var failure = database.Failure ?? new OperationCanceledException("The database is gone.");
            if (happened.Subject == database.FailsBefore)
            {
                throw failure;
            }

            database.Position = happened.Cursor;
            database.Handlers.Add(this);
            database.Handled.Writer.TryWrite(happened.Subject);
            return happened.Subject == database.FailsAfter ? throw failure : Task.CompletedTask;
        }
    }

    private sealed class Line(Func<bool> isCutOff) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            isCutOff() ? throw new HttpRequestException(HttpRequestError.ConnectionError) : base.SendAsync(request, cancellationToken);
    }
}
