using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Gateway.Tests;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.Embedded.Tests;

/// <summary>Applications that call <c>DeclareSynodLedgers</c>.</summary>
public sealed class PrefixDeclarationTests : IAsyncLifetime, IDisposable
{
    private static readonly Asset Euro = Asset.Parse("EUR/2");
    private static readonly ChartRule Bank = new("bank") { Asset = Euro, Overdraft = Overdraft.Unlimited };
    private static readonly ChartRule Wallets = new("wallets:*") { Asset = Euro };
    private static readonly ChartRule Fees = new("fees") { Asset = Euro };
    private static readonly LedgerDeclaration First = new() { Chart = [Bank, Wallets] };
    private static readonly LedgerDeclaration Second = new() { Chart = [Bank, Wallets, Fees], EarlierCharts = [[Bank, Wallets]] };
    private static readonly LedgerName Acme = LedgerName.Parse("tenant-acme");

    private readonly string _data = Directory.CreateTempSubdirectory("synod-").FullName;
    private readonly SynodTestLedger _ledger = new();
    private readonly LogSink _log = new();
    private readonly List<IHost> _hosts = [];
    private readonly ConcurrentQueue<string> _requests = [];

    // The ledger over HTTP, without declarations.
    private TestApplication _service = null!;

    // Responds to a request over HTTP in place of the service.
    private Func<string, HttpResponseMessage?> _intercept = _ => null;

    public enum Mode
    {
        InProcess,
        OverHttp,
    }

    private ISynodClient Staff => _ledger.Client;

    private string[] Warnings => [.. _log.Lines.Where(line => line.Level >= LogLevel.Warning).Select(line => line.Text)];

    public async Task InitializeAsync() =>
        _service = await TestApplication.StartAsync(services => services
            .AddSynodLedger(new SynodLedgerOptions { Data = _data, Gateway = new() { MapsDeletion = true } }).AddSynodTestLedger(_ledger));

    public async Task DisposeAsync() => await _service.DisposeAsync();

    public void Dispose()
    {
        _hosts.ForEach(host => host.Dispose());
        _ledger.Dispose();
        _log.Dispose();
        Directory.Delete(_data, recursive: true);
    }

    [Theory]
    [InlineData(Mode.InProcess)]
    [InlineData(Mode.OverHttp)]
    public async Task A_creation_gets_the_declared_values_in_place_of_defaults(Mode mode)
    {
        var app = await StartAsync(mode, First with { Shards = 2, TimeZone = "Europe/Berlin", Together = 1 });
        var abroad = LedgerName.Parse("tenant-abroad");
        var other = LedgerName.Parse("tenants");

        Assert.True((await app.CreateLedgerAsync(Acme)).IsNew);
        Assert.False((await app.CreateLedgerAsync(Acme)).IsNew);
        await app.CreateLedgerAsync(new CreateLedger(abroad, 4) { TimeZone = "Asia/Tokyo" });
        await app.CreateLedgerAsync(other);

        Assert.Equal((2, "Europe/Berlin", 1, 1), await DescribeAsync(Acme));
        Assert.Equal((4, "Asia/Tokyo", 1, 1), await DescribeAsync(abroad));
        Assert.Equal((1, "UTC", null, 0), await DescribeAsync(other));
        Assert.Empty(Warnings);
    }

    [Theory]
    [InlineData(Mode.InProcess)]
    [InlineData(Mode.OverHttp)]
    public async Task No_payment_or_read_creates_a_ledger(Mode mode)
    {
        var app = await StartAsync(mode, First);

        await AssertRefusedAsync("ledger-not-found", () => app.SubmitAsync(Acme, Pay("early")));
        await AssertRefusedAsync("ledger-not-found", () => app.ReadChartAsync(Acme));
        Assert.Empty(await Staff.FindLedgersAsync().ToListAsync());

        await Staff.CreateLedgerAsync(Acme);
        Assert.True((await app.SubmitAsync(Acme, Pay("later"))).IsNew);
    }

    [Theory]
    [InlineData(Mode.InProcess)]
    [InlineData(Mode.OverHttp)]
    public async Task A_new_chart_comes_with_the_first_write_and_an_older_instance_does_not_set_it_back(Mode mode)
    {
        await (await StartAsync(mode, First)).CreateLedgerAsync(Acme);
        _requests.Clear();

        var newer = await StartAsync(mode, Second);
        Assert.Empty(_requests);
        Assert.Equal(1, (await newer.ReadChartAsync(Acme)).Revision);
        await newer.SubmitAsync(Acme, Pay("fee", to: "fees"));
        Assert.Empty(Warnings);

        var older = await StartAsync(mode, First);
        await older.CreateLedgerAsync(Acme);
        await older.SubmitAsync(Acme, Pay("old"));

        var chart = await Staff.ReadChartAsync(Acme);
        Assert.Equal((2, "fees"), (chart.Revision, chart.Rules[^1].Accounts));
        Assert.StartsWith("The ledger 'tenant-acme' keeps the chart of a later", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Mode.InProcess)]
    [InlineData(Mode.OverHttp)]
    public async Task A_deletion_sets_no_declared_chart_first(Mode mode)
    {
        await Staff.CreateLedgerAsync(Acme);
        var app = await StartAsync(mode, Second);

        Assert.Equal(LedgerState.Sealed, (await app.DeleteLedgerAsync(Acme)).State);

        Assert.Equal(0, (await Staff.ReadChartAsync(Acme)).Revision);
    }

    [Theory]
    [InlineData(Mode.InProcess)]
    [InlineData(Mode.OverHttp)]
    public async Task A_tenant_whose_chart_conflicts_is_refused_alone_until_its_chart_is_corrected(Mode mode)
    {
        var other = LedgerName.Parse("tenant-other");
        await Staff.CreateLedgerAsync(Acme);
        await Staff.CreateLedgerAsync(other);
        await Staff.SetChartAsync(Acme, [Bank, Wallets with { Overdraft = Overdraft.Unlimited }]);
        var app = await StartAsync(mode, First);

        await AssertRefusedAsync("ledger-conflict", () => app.SubmitAsync(Acme, Pay("one")));
        await AssertRefusedAsync("ledger-conflict", () => app.CreateLedgerAsync(Acme));
        Assert.True((await app.SubmitAsync(other, Pay("one"))).IsNew);
        Assert.Matches("^The ledger 'tenant-acme' cannot be given its declared chart.*'wallets:\\*'", Assert.Single(Warnings));

        await app.SetChartAsync(Acme, First.Chart!);
        Assert.True((await app.SubmitAsync(Acme, Pay("one"))).IsNew);
    }

    [Fact]
    public async Task An_older_instance_does_not_set_back_a_tenant_that_the_newer_one_has_created()
    {
        await (await StartAsync(Mode.InProcess, Second with { EarlierCharts = [], Version = 1 })).CreateLedgerAsync(Acme);

        Assert.True((await (await StartAsync(Mode.InProcess, First)).SubmitAsync(Acme, Pay("fee", to: "fees"))).IsNew);
    }

    [Theory]
    [InlineData(Mode.InProcess)]
    [InlineData(Mode.OverHttp)]
    public async Task A_sealed_ledger_gets_the_write_and_its_chart_when_it_is_undeleted(Mode mode)
    {
        await (await StartAsync(mode, First)).CreateLedgerAsync(Acme);
        await Staff.SubmitAsync(Acme, Pay("paid"));
        await Staff.DeleteLedgerAsync(Acme);
        var app = await StartAsync(mode, Second);

        Assert.False((await app.SubmitAsync(Acme, Pay("paid"))).IsNew);
        await AssertRefusedAsync("ledger-sealed", () => app.SubmitAsync(Acme, Pay("new")));
        await AssertRefusedAsync("ledger-sealed", () => app.CreateLedgerAsync(Acme));

        await Staff.UndeleteLedgerAsync(Acme);
        Assert.True((await app.SubmitAsync(Acme, Pay("fee", to: "fees"))).IsNew);
    }

    [Fact]
    public async Task A_key_that_may_not_set_a_changed_chart_sends_no_write_until_the_ledger_has_it()
    {
        await (await StartAsync(Mode.InProcess, First)).CreateLedgerAsync(Acme);
        var app = await StartAsync(Mode.OverHttp, Second);
        _intercept = request => request == "PUT chart" ? ProblemOf(HttpStatusCode.Forbidden, "forbidden") : null;

        await AssertRefusedAsync("ledger-conflict", () => app.SubmitAsync(Acme, Pay("one")));
        Assert.Equal(["GET chart", "PUT chart"], _requests);

        await (await StartAsync(Mode.InProcess, Second)).CreateLedgerAsync(Acme);
        Assert.True((await app.SubmitAsync(Acme, Pay("one"))).IsNew);
    }

    [Fact]
    public async Task A_key_that_may_not_record_the_declaration_writes_if_the_ledger_has_its_rules()
    {
        await Staff.CreateLedgerAsync(Acme);
        await Staff.SetChartAsync(Acme, First.Chart!);
        var app = await StartAsync(Mode.OverHttp, First);
        _intercept = request => request == "PUT chart" ? ProblemOf(HttpStatusCode.Forbidden, "forbidden") : null;

        await app.SubmitAsync(Acme, Pay("one"));
        await app.SubmitAsync(Acme, Pay("two"));

        Assert.Equal(["GET chart", "PUT chart", "POST transactions", "POST transactions"], _requests);
        Assert.Contains("HTTP 403", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task While_the_chart_cannot_be_set_no_write_is_sent_and_a_creation_must_be_repeated()
    {
        var app = await StartAsync(Mode.OverHttp, First);
        _intercept = request => request == "PUT chart" ? ProblemOf(HttpStatusCode.ServiceUnavailable, "stopped") : null;

        await Assert.ThrowsAsync<SynodOutcomeUnknownException>(() => app.CreateLedgerAsync(Acme));
        await AssertRefusedAsync("stopped", () => app.SubmitAsync(Acme, Pay("one")));
        Assert.DoesNotContain("POST transactions", _requests);

        _intercept = _ => null;
        await app.CreateLedgerAsync(Acme);
        Assert.Equal(1, (await Staff.ReadChartAsync(Acme)).Revision);
    }

    [Fact]
    public async Task Concurrent_first_writes_share_one_check()
    {
        await Staff.CreateLedgerAsync(Acme);
        var app = await StartAsync(Mode.OverHttp, First);

        await Task.WhenAll(Enumerable.Range(0, 50).Select(number => app.SubmitAsync(Acme, Pay($"pay-{number}"))));

        Assert.Equal(["GET chart", "PUT chart", .. Enumerable.Repeat("POST transactions", 50)], _requests);
    }

    [Fact]
    public async Task The_routes_of_an_embedded_ledger_create_as_before_and_set_the_chart_before_a_write()
    {
        await using var app = await TestApplication.StartAsync(
            services => services.AddSynodLedger(_data).DeclareSynodLedgers("tenant-", First with { Shards = 2 }));

        Assert.Equal(1, (await app.OverHttp.CreateLedgerAsync(Acme)).Value.Shards);
        Assert.Equal(0, (await app.OverHttp.ReadChartAsync(Acme)).Revision);
        Assert.True((await app.OverHttp.SubmitAsync(Acme, Pay("one"))).IsNew);

        Assert.Equal(2, (await app.Ledger.CreateLedgerAsync(LedgerName.Parse("tenant-own"))).Value.Shards);
        await AssertRefusedAsync("ledger-not-found", () => app.OverHttp.SubmitAsync(LedgerName.Parse("tenant-none"), Pay("one")));
    }

    [Fact]
    public async Task A_name_wins_over_a_prefix_and_a_longer_prefix_over_a_shorter_one()
    {
        await using var services = new ServiceCollection().AddSynodTestLedger(_ledger)
            .DeclareSynodLedgers("", new() { Shards = 2 })
            .DeclareSynodLedgers("tenant-", new() { Shards = 3 })
            .DeclareSynodLedger(new LedgerDeclaration(Acme)).BuildServiceProvider();
        var app = services.GetRequiredService<ISynodClient>();

        Assert.Equal(2, (await app.CreateLedgerAsync(LedgerName.Parse("shop"))).Value.Shards);
        Assert.Equal(3, (await app.CreateLedgerAsync(LedgerName.Parse("tenant-1"))).Value.Shards);
        Assert.Equal(1, (await app.CreateLedgerAsync(Acme)).Value.Shards);
    }

    [Fact]
    public void Wrong_declarations_are_refused_by_name()
    {
        var services = new ServiceCollection().DeclareSynodLedgers("tenant-", First);

        Assert.Throws<InvalidOperationException>(() => services.DeclareSynodLedgers("tenant-", Second));
        AssertRefused("without a wildcard", "tenant-*", First);
        AssertRefused("No ledger's name begins with 'Tenant'", "Tenant", First);
        AssertRefused("shards", "a", First with { Shards = 0 });
        AssertRefused("Rule 'b*': ", "a", First with { EarlierCharts = [[new("b*")]] });

        void AssertRefused(string text, string prefix, LedgerDeclaration ledgers) => Assert.Contains(
            text, Assert.Throws<ArgumentException>(() => services.DeclareSynodLedgers(prefix, ledgers)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_routes_refuse_an_edit_before_the_first_write_and_a_write_under_a_conflicting_chart()
    {
        var other = LedgerName.Parse("tenant-other");
        await using var app = await TestApplication.StartAsync(
            services => services.AddSynodLedger(_data).DeclareSynodLedgers("tenant-", First));
        await app.OverHttp.CreateLedgerAsync(Acme);
        await app.OverHttp.CreateLedgerAsync(other);
        await app.OverHttp.DeclareChartAsync(other, [Bank], revision: 0, declaration: null);

        await AssertRefusedAsync("ledger-conflict", () => app.OverHttp.SetChartAsync(Acme, [Bank]));
        await AssertRefusedAsync("ledger-conflict", () => app.OverHttp.SubmitAsync(other, Pay("one")));
        Assert.True((await app.OverHttp.SubmitAsync(Acme, Pay("one"))).IsNew);
    }

    private static SubmitTransaction Pay(string id, string to = "wallets:ada") =>
        new(TransactionId.Parse(id), new Transfer(AccountId.Parse("bank"), AccountId.Parse(to), new Amount(1)));

    private static HttpResponseMessage ProblemOf(HttpStatusCode status, string code) =>
        new(status) { Content = JsonContent.Create(new { type = "urn:synod:problem:" + code, title = code }) };

    private static async Task AssertRefusedAsync(string code, Func<Task> call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<SynodProblemException>(call)).Problem.Code);

    private async Task<(int Shards, string Zone, int? Together, int ChartRevision)> DescribeAsync(LedgerName name)
    {
        var ledger = await Staff.ReadLedgerAsync(name);
        return (ledger.Shards, ledger.TimeZone, ledger.Together, (await Staff.ReadChartAsync(name)).Revision);
    }

    private async Task<ISynodClient> StartAsync(Mode mode, LedgerDeclaration tenants)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        builder.Services.DeclareSynodLedgers("tenant-", tenants);
        if (mode == Mode.InProcess)
        {
            builder.Services.AddSynodTestLedger(_ledger);
        }
        else
        {
            builder.Services.AddSynodClient(_service.Url, new() { Retry = Patient.Retry }).AddHttpMessageHandler(() => new Recorder(this));
        }

        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        return host.Services.GetRequiredService<ISynodClient>();
    }

    private sealed class Recorder(PrefixDeclarationTests test) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var line = $"{request.Method} {request.RequestUri!.Segments[^1]}";
            test._requests.Enqueue(line);
            return test._intercept(line) is { } response ? Task.FromResult(response) : base.SendAsync(request, cancellationToken);
        }
    }
}
