using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Gateway.Tests;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.Embedded.Tests;

/// <summary>Applications that call <c>DeclareSynodLedger</c>.</summary>
public sealed class DeclarationTests : IDisposable
{
    private static readonly Asset Euro = Asset.Parse("EUR/2");
    private static readonly ChartRule Bank = new("bank") { Asset = Euro, NormalSide = NormalSide.Debit };
    private static readonly ChartRule Wallets = new("wallets:*") { Asset = Euro, With = ["bank"] };
    private static readonly ChartRule Fees = new("fees") { Asset = Euro };
    private static readonly LedgerDeclaration Shop = new(LedgerName.Parse("shop")) { Chart = [Bank, Wallets] };

    private readonly string _data = Directory.CreateTempSubdirectory("synod-").FullName;
    private readonly SynodTestLedger _ledger = new();
    private readonly LogSink _log = new();

    private IEnumerable<string> Warnings => _log.Lines.Where(line => line.Level >= LogLevel.Warning).Select(line => line.Text);

    public void Dispose()
    {
        _ledger.Dispose();
        _log.Dispose();
        Directory.Delete(_data, recursive: true);
    }

    [Fact]
    public async Task Instances_that_start_at_once_set_the_chart_once()
    {
        var declared = Shop with { Shards = 4, TimeZone = "Europe/Berlin", Together = 1 };

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() => StartAsync(declared))));

        var (ledger, chart) = (await _ledger.Client.ReadLedgerAsync(Shop.Name), await _ledger.Client.ReadChartAsync(Shop.Name));
        Assert.Equal((4, "Europe/Berlin", 1), (ledger.Shards, ledger.TimeZone, ledger.Together));
        Assert.Equal((1, true, 2), (chart.Revision, chart.Complete, chart.Rules.Count));
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_newly_declared_limit_fails_the_start_until_the_version_is_raised_and_is_then_in_force()
    {
        var limited = Shop with { Chart = [Bank, Wallets with { DebitLimits = [new(LimitPeriod.Day, new Amount(20))] }] };
        var topUp = new Transfer(AccountId.Parse("bank"), AccountId.Parse("wallets:1"), new Amount(500));
        var payment = new SubmitTransaction(TransactionId.Parse("pay"), new Transfer(topUp.Credit, topUp.Debit, topUp.Amount));
        await StartAsync(Shop);

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(limited));
        await StartAsync(limited with { Version = 1 });
        await StartAsync(Shop);
        await _ledger.Client.SubmitAsync(Shop.Name, new SubmitTransaction(TransactionId.Parse("top-up"), topUp));

        Assert.Contains("rules for 'wallets:*'. Both have the Version 0. Raise it", refused.Message, StringComparison.Ordinal);
        var problem = await Assert.ThrowsAsync<SynodProblemException>(() => _ledger.Client.SubmitAsync(Shop.Name, payment));
        Assert.Equal(ProblemCodes.DebitLimitExceeded, problem.Problem.Code);
        Assert.StartsWith("The ledger 'shop' keeps the chart of a later declaration", Warnings.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_edit_is_refused_when_it_is_made_until_the_chart_is_released()
    {
        await StartAsync(Shop with { Shards = 2 });

        var refused = await Assert.ThrowsAsync<SynodProblemException>(() => _ledger.Client.SetChartAsync(Shop.Name, [Bank]));
        Assert.Equal((409, ProblemCodes.LedgerConflict), (refused.Status, refused.Problem.Code));
        Assert.Equal(1, (await _ledger.Client.SetChartAsync(Shop.Name, Shop.Chart!)).Revision);

        Assert.Null((await _ledger.Client.DeclareChartAsync(Shop.Name, Shop.Chart!, revision: 1, declaration: null)).Declaration);
        Assert.Equal(3, (await _ledger.Client.SetChartAsync(Shop.Name, [Bank])).Revision);
    }

    [Fact]
    public async Task Allowed_edits_survive_restarts_an_older_instance_and_a_changed_declaration()
    {
        var open = Shop with { AllowsEdits = true };
        var limited = Wallets with { DebitLimits = [new(LimitPeriod.Day, new Amount(20))] };
        await StartAsync(Shop);
        await StartAsync(open);
        await StartAsync(Shop);
        await _ledger.Client.SetChartAsync(Shop.Name, [Fees, Bank, Wallets]);

        await StartAsync(open);
        Assert.Equal(3, (await _ledger.Client.ReadChartAsync(Shop.Name)).Revision);

        await StartAsync(open with { Version = 1, Chart = [Bank, limited], EarlierCharts = [Shop.Chart!] });
        Assert.Equal(Chart.Create(0, [Fees, Bank, limited])!.Rules, (await _ledger.Client.ReadChartAsync(Shop.Name)).Rules);
    }

    [Fact]
    public async Task The_record_survives_a_restart_of_the_service()
    {
        await StartAsync(services => services.AddSynodLedger(_data).DeclareSynodLedger(Shop with { Version = 7 }));

        await using var service = await TestApplication.StartAsync(_data);

        Assert.Equal(7, (await service.OverHttp.ReadChartAsync(Shop.Name)).Declaration?.Version);
        await Assert.ThrowsAsync<SynodProblemException>(() => service.OverHttp.SetChartAsync(Shop.Name, []));
    }

    [Fact]
    public async Task A_new_version_replaces_its_earlier_chart_and_the_old_version_does_not_undo_that()
    {
        await StartAsync(Shop);

        await StartAsync(Shop with { Chart = [Bank, Wallets, Fees], EarlierCharts = [[Bank], Shop.Chart!] });
        Assert.Empty(Warnings);
        await StartAsync(Shop);

        var chart = await _ledger.Client.ReadChartAsync(Shop.Name);
        Assert.Equal((2, "fees"), (chart.Revision, chart.Rules[^1].Accounts));
    }

    [Fact]
    public async Task Other_shards_fail_the_start_and_a_deleted_ledger_does_not()
    {
        await StartAsync(new LedgerDeclaration(Shop.Name));

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(Shop with { Shards = 2 }));
        Assert.Matches("^The ledger 'shop' cannot be set up as declared: .*ledger-conflict", refused.Message);
        Assert.Equal(0, (await _ledger.Client.ReadChartAsync(Shop.Name)).Revision);

        await _ledger.Client.DeleteLedgerAsync(Shop.Name);
        await StartAsync(Shop);
        Assert.Contains("The declared ledger 'shop' is deleted. Undelete it, or stop declaring it.", Warnings);
    }

    [Fact]
    public async Task An_embedded_ledger_is_declared_as_it_opens_and_a_start_at_a_used_address_takes_nothing_over()
    {
        await using var first = await TestApplication.StartAsync(services => services.DeclareSynodLedger(Shop).AddSynodLedger(_data));
        Assert.Equal(1, (await first.OverHttp.ReadChartAsync(Shop.Name)).Revision);

        var other = new LedgerDeclaration(LedgerName.Parse("other"));
        await Assert.ThrowsAsync<IOException>(
            () => TestApplication.StartAsync(services => services.AddSynodLedger(_data).DeclareSynodLedger(other), first.Url));

        Assert.True((await first.Ledger.CreateLedgerAsync(other.Name)).IsNew);
    }

    [Fact]
    public async Task A_program_without_a_host_finds_its_ledger_at_the_first_call()
    {
        await using var services = new ServiceCollection().AddSynodLedger(_data).DeclareSynodLedger(Shop).BuildServiceProvider();

        Assert.Equal(1, (await services.GetRequiredService<ISynodClient>().ReadChartAsync(Shop.Name)).Revision);
    }

    [Fact]
    public async Task An_embedded_ledger_that_doubts_its_clock_opens_so_that_the_time_can_be_accepted()
    {
        var past = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddYears(-2));
        await StartAsync(services => services.AddSingleton<TimeProvider>(past).AddSynodLedger(_data).DeclareSynodLedger(Shop));

        foreach (var other in new[] { Shop with { Shards = 2 }, Shop with { Name = LedgerName.Parse("new") } })
        {
            var refused = await Assert.ThrowsAsync<InvalidOperationException>(
                () => StartAsync(services => services.AddSynodLedger(_data).DeclareSynodLedger(other)));
            Assert.Equal("clock", Assert.IsType<SynodProblemException>(refused.InnerException).Problem.Code);
        }

        var same = Shop with { TimeZone = "utc" };
        await using var provider = new ServiceCollection().AddSynodLedger(_data).DeclareSynodLedger(same).BuildServiceProvider();
        var client = provider.GetRequiredService<ISynodClient>();
        await client.AcceptClockAsync();

        Assert.True((await client.OpenAccountAsync(Shop.Name, new OpenAccount(AccountId.Parse("wallets:1"), Euro))).IsNew);
    }

    [Fact]
    public async Task A_changed_declaration_that_a_doubted_clock_refuses_gets_advice_that_works()
    {
        var past = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddYears(-2));
        var changed = Shop with { Chart = [Bank, Wallets, Fees], EarlierCharts = [[Bank, Wallets]] };
        await StartAsync(services => services.AddSingleton<TimeProvider>(past).AddSynodLedger(_data).DeclareSynodLedger(Shop));

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(StartChangedAsync);
        await using (var provider = new ServiceCollection().AddSynodLedger(_data).BuildServiceProvider())
        {
            var client = provider.GetRequiredService<ISynodClient>();
            await client.AcceptClockAsync();
            await client.OpenAccountAsync(Shop.Name, new OpenAccount(AccountId.Parse("wallets:1"), Euro));
        }

        await StartChangedAsync();
        Assert.Contains("start once without this declaration", refused.Message, StringComparison.Ordinal);

        Task StartChangedAsync() => StartAsync(services => services.AddSynodLedger(_data).DeclareSynodLedger(changed));
    }

    [Fact]
    public async Task Over_HTTP_the_start_waits_for_the_service_and_says_so()
    {
        await using var service = await TestApplication.StartAsync(_data);
        var options = new SynodClientOptions { Retry = Patient.Retry with { MaxAttempts = 1 } };

        await StartAsync(services => services.DeclareSynodLedger(Shop).AddSynodClient(service.Url, options)
            .AddHttpMessageHandler(() => new DownAtFirst()));

        Assert.Equal(1, (await service.Ledger.ReadChartAsync(Shop.Name)).Revision);
        Assert.StartsWith("The start waits for the declared ledger 'shop': ", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_hosted_service_that_starts_before_the_declarations_waits_for_them(bool isOverHttp)
    {
        await using var service = await TestApplication.StartAsync(_data);
        ChartDetails? seen = null;

        await StartAsync(services =>
        {
            services.AddHostedService(provider => new Starter(
                async () => seen = await provider.GetRequiredService<ISynodClient>().ReadChartAsync(Shop.Name)));
            services.DeclareSynodLedger(Shop);
            if (isOverHttp)
            {
                services.AddSynodClient(service.Url, new SynodClientOptions { Retry = Patient.Retry });
            }
            else
            {
                services.AddSynodTestLedger(_ledger);
            }
        });

        Assert.Equal(1, seen?.Revision);
    }

    [Fact]
    public async Task A_call_waits_for_the_declarations_no_longer_than_its_retries_would_take()
    {
        var clock = new FakeTimeProvider();
        var services = new ServiceCollection().DeclareSynodLedger(Shop);
        services.AddSynodClient(options: new SynodClientOptions { Clock = clock }).ConfigurePrimaryHttpMessageHandler(() => new Silent());
        await using var provider = services.BuildServiceProvider();

        var call = provider.GetRequiredService<ISynodClient>().ReadChartAsync(Shop.Name);
        clock.Advance(new RetryPolicy().TotalTime);

        var failure = await Assert.ThrowsAsync<SynodUnavailableException>(() => call);
        Assert.Contains("the declared ledgers are not set up yet", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wrong_declarations_are_refused_by_name()
    {
        var services = new ServiceCollection().DeclareSynodLedger(Shop);

        Assert.Throws<InvalidOperationException>(() => services.DeclareSynodLedger(Shop with { Chart = null }));
        AssertRefused("name is missing", Shop with { Name = default });
        AssertRefused("Version must be", Shop with { Version = -1 });
        AssertRefused("shards", Shop with { Shards = 0 });
        AssertRefused("Rule 'a*': ", Shop with { Chart = [new("a*")] });
        AssertRefused("Rule 'b*': ", Shop with { EarlierCharts = [[new("b*")]] });
        AssertRefused("of its 9000 rules fit", Shop with { Chart = [.. Enumerable.Range(0, 9_000).Select(n => new ChartRule($"a:{n}"))] });
        var alone = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(others => others.DeclareSynodLedger(Shop)));
        Assert.Contains("needs an ISynodClient", alone.Message, StringComparison.Ordinal);

        void AssertRefused(string text, LedgerDeclaration ledger) => Assert.Contains(
            text, Assert.Throws<ArgumentException>(() => services.DeclareSynodLedger(ledger)).Message, StringComparison.Ordinal);
    }

    private Task StartAsync(LedgerDeclaration ledger) =>
        StartAsync(services => services.AddSynodLedger(_data).DeclareSynodLedger(ledger).AddSynodTestLedger(_ledger));

    private async Task StartAsync(Action<IServiceCollection> add)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        add(builder.Services);
        using var host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
    }

    private sealed class Starter(Func<Task> start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Silent : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(cancellationToken);
    }

    private sealed class DownAtFirst : DelegatingHandler
    {
        private int _requests;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Interlocked.Increment(ref _requests) == 1
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.BadGateway))
                : base.SendAsync(request, cancellationToken);
    }
}
