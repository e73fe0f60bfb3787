using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Azurite;
using Synod.Client;
using Synod.Grains;
using Synod.HostedApp;
using Synod.Ledger;

namespace Synod.Silo.Tests;

/// <summary>An application in Synod's own silo. It has a fallback policy, middleware, and a grain class named <c>LedgerGrain</c>.</summary>
[Trait("Tier", "Thorough")]
[Trait("Lane", "Deadlines")]
public sealed class SynodHostTests : IAsyncLifetime, IDisposable
{
    private const string Announcement = "A silo hosts NotebookGrain";
    private const string Key = "synod_first";

    private static readonly string[] FirstKey = ["--first-key", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Key)))];

    private readonly Scratch _scratch = new();
    private EmulatedAccount _azurite = null!;

    private string[] Store => ["--store", _azurite.ConnectionString, "--key", _scratch["signing.key"]];

    private string[] Stores => [.. Store, "--grain-storage", _azurite.ConnectionString];

    public async Task InitializeAsync() => _azurite = await SharedAzurite.NewTablesAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Azurite)]
    public async Task Once_the_store_has_a_key_only_client_apps_that_may_call_and_the_silos_own_code_call_its_grains()
    {
        await using var silo = await HostedSilo.StartAsync("", Stores);
        using var stranger = await silo.ConnectAsync(key: null);
        await Notebook(stranger, "a").WriteAsync("open");

        var created = await CliRun.Of(["key", "create", "first", "--may", "administer", "--store", _azurite.ConnectionString]);
        await Eventually.TrueAsync(async () => await silo.StatusOfAsync("/v1/caller") == HttpStatusCode.Unauthorized);
        using var member = await silo.ConnectAsync(Regex.Match(created.Out, @"synod_\S+").Value);
        using var guesser = await silo.ConnectAsync("synod_wrong");
        var admin = member.Services.GetRequiredService<ISynodClient>();
        var ofPartner = await admin.CreateKeyAsync(new NewKey("partner", ["partner/call", "read"]));
        using var partner = await silo.ConnectAsync(ofPartner.Secret);

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Notebook(stranger, "a").WriteAsync("stolen"));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Notebook(guesser, "a").WriteAsync("stolen"));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Notebook(partner, "a").WriteAsync("stolen"));
        await Notebook(partner, "partner/a").WriteAsync("own");
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Grains(stranger).GetGrain<IManagementGrain>(0).GetHosts());
        Assert.Equal("open", await Notebook(member, "b").ReadOtherAsync("a"));
        Assert.Equal("open", await silo.Http.GetStringAsync("/notes/a"));
        await Notebook(member, "a").AwaitTimerAsync();

        // The silo has activated "a" and "c", the latter with its secret. No grain sees a key, and no client app gets that secret.
        await Notebook(member, "a").ReadOtherAsync("c");
        var reader = new ContextReader();
        Assert.Empty(await Notebook(member, "a").ReadContextAsync());
        Assert.Empty(await Notebook(member, "c").GreetAsync(Grains(member).CreateObjectReference<IContextReader>(reader)));
        GC.KeepAlive(reader);

        await Grains(member).GetGrain<IBooks>("shop").CreateAsync();
        Assert.NotNull(await Grains(member).GetGrain<ILedgerGrain>("shop").FindAsync(default));
        Assert.Equal("first", (await admin.ReadCallerAsync()).Name);
        Assert.Equal(0, await silo.Process.StopAsync());
    }

    [FactIf(Has.Azurite)]
    public async Task Its_middleware_sees_every_request_and_its_policy_stops_no_probe_token_or_scraper()
    {
        await using var provider = await TokenProvider.StartAsync();
        await using var silo = new HostedSilo(
            "slow-start", [.. Stores, "--issuer", provider.Issuer, "--audience", TokenProvider.Audience, "--permissions-claim", "scope"]);
        await Eventually.TrueAsync(() => silo.Process.Output.Contains("Waiting for input", StringComparison.Ordinal));
        Assert.Equal(HttpStatusCode.OK, await silo.StatusOfAsync("/health/live"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await silo.StatusOfAsync("/health/ready"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await silo.StatusOfAsync("/notes/a"));
        silo.Process.EndInput();
        await silo.Process.Heard;

        await Eventually.TrueAsync(async () => await silo.StatusOfAsync("/health/whole") == HttpStatusCode.OK);
        Assert.Equal(HttpStatusCode.OK, await silo.StatusOfAsync("/synod/"));
        Assert.Equal(HttpStatusCode.Unauthorized, await silo.StatusOfAsync("/metrics"));
        Assert.Equal("false", await silo.Http.GetStringAsync("/inline"));

        silo.Http.DefaultRequestHeaders.Authorization = new("Bearer", provider.Token("ops", "administer"));
        await Patient.Client(silo.Http).CreateLedgerAsync(LedgerName.Parse("shop"));
        Assert.Contains("synod_gateway_requests_total{", await silo.Http.GetStringAsync("/metrics"), StringComparison.Ordinal);
    }

    [FactIf(Has.Azurite)]
    public async Task An_application_can_open_its_grains_and_no_payment_bypasses_its_middleware()
    {
        await using var silo = await HostedSilo.StartAsync("open-grains", [.. Stores, .. FirstKey]);
        silo.Http.DefaultRequestHeaders.Authorization = new("Bearer", Key);
        using var stranger = await silo.ConnectAsync(key: null);

        await Grains(stranger).GetGrain<IBooks>("shop").CreateAsync();
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Grains(stranger).GetGrain<ILedgerGrain>("shop").FindAsync(default));

        // A body of known length, as the fast path would take it.
        await Patient.Client(silo.Http).SetChartAsync(
            LedgerName.Parse("shop"), [new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited }], revision: 0);
        using var payment = JsonContent.Create(new { id = "t", transfers = new[] { new { debit = "a", credit = "b", amount = "1" } } });
        await payment.LoadIntoBufferAsync();
        using var paid = await silo.Http.PostAsync("/v1/ledgers/shop/transactions", payment);
        Assert.Equal(HttpStatusCode.Created, paid.StatusCode);
        Assert.Equal(["middleware"], paid.Headers.GetValues("Seen-By"));
    }

    [FactIf(Has.Azurite)]
    public async Task Its_command_line_configures_the_application_and_a_monitoring_agent_does_not_move_the_books_into_memory()
    {
        _scratch.Write("appsettings.Staging.json", """{"FromFile": "read", "Region": "of the file"}""");
        string[] settings =
        [
            "--ConnectionStrings:app=Host=db;Database=shop", "--Logging:LogLevel:Synod.HostedApp", "Debug", "--environment", "Staging",
            "--contentRoot", _scratch.Root, "Region=north",
        ];

        await using var silo = await HostedSilo.StartAsync("monitored", [.. settings, .. Stores, "--alone"]);

        Assert.Equal("Host=db;Database=shop", await silo.Http.GetStringAsync("/settings/ConnectionStrings:app"));
        Assert.Equal("read", await silo.Http.GetStringAsync("/settings/FromFile"));
        Assert.Equal("north", await silo.Http.GetStringAsync("/settings/Region"));
        Assert.Equal("true", await silo.Http.GetStringAsync("/debug"));
        Assert.True(File.Exists(_scratch["signing.key"]));
    }

    [TheoryIf(Has.Azurite)]
    [InlineData("", "--must-exists", 2, "Unknown option --must-exists. Did you mean --must-exist?")]
    [InlineData("", "--applicationName=Synod.HostedApp", 1, "--store or SYNOD_STORE is missing.")]
    [InlineData("monitored", "--applicationName=Synod.HostedApp", 1, "set DOTNET_APPLICATIONNAME instead")]
    public async Task A_doubtful_command_line_starts_nothing(string variant, string argument, int expected, string cause)
    {
        var (exitCode, _, error) = await Tool.TryAsync(HostedSilo.Command(variant, [argument]));

        Assert.Equal(expected, exitCode);
        Assert.Contains(cause, error, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Azurite)]
    [InlineData("", "", "--grain-storage or SYNOD_GRAIN_STORAGE is missing.")]
    [InlineData("", "postgres://shop:sesame@", "--grain-storage is invalid.")]
    [InlineData("own-ledger", "", "Remove the call of AddSynodLedger")]
    [InlineData("failing", "", "A setting is missing.\n   at Program")]
    public async Task A_wrong_configuration_ends_the_start_with_its_cause(string variant, string grainStorage, string cause)
    {
        var start = HostedSilo.Command(variant, [.. Store, "--silo-port", Ports.Free(), "--gateway-port", Ports.Free()]);
        start.Environment["SYNOD_GRAIN_STORAGE"] = grainStorage;

        var (exitCode, _, error) = await Tool.TryAsync(start);

        Assert.Equal(1, exitCode);
        Assert.Contains(cause, error, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", error, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Azurite | Has.Postgres)]
    [InlineData(GrainBackend.Tables)]
    [InlineData(GrainBackend.Postgres)]
    public async Task A_reminder_fires_without_a_caller_although_grains_need_a_key(string kind)
    {
        var grains = await GrainBackend.StartAsync(kind);
        await using var silo = await HostedSilo.StartAsync("", [.. Store, .. FirstKey, "--grain-storage", grains.Connection]);
        using var app = await silo.ConnectAsync(Key);

        Assert.Null(await Notebook(app, "a").AwaitReminderAsync());
    }

    [FactIf(Has.Azurite)]
    public async Task Nodes_refuse_its_grains_before_they_write_anything()
    {
        var (exitCode, _, error) = await Tool.TryAsync(HostedSilo.Command(
            "", ["--machines", "127.0.0.1,127.0.0.2,127.0.0.3", "--key", _scratch["signing.key"], "--data", _scratch.Data]));

        Assert.Equal(1, exitCode);
        Assert.Contains("--machines cannot run an application's grains, such as Synod.HostedApp.InboxGrain", error);
        Assert.Empty(Directory.GetFileSystemEntries(_scratch.Root));
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task An_application_with_a_default_storage_of_its_own_needs_no_setting()
    {
        await using var silo = await HostedSilo.StartAsync("own-storage", [.. Store, .. FirstKey]);
        using var app = await silo.ConnectAsync(Key);

        await Notebook(app, "a").WriteAsync("in memory");

        Assert.Equal("in memory", await Notebook(app, "a").ReadAsync());
    }

    [FactIf(Has.Azurite | Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task A_second_silo_warms_up_without_the_application_and_takes_over_the_state_of_its_grains()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        string[] options = [.. Store, "--grain-storage", postgres.Url];
        await using var first = await HostedSilo.StartAsync("", options);
        using var app = await first.ConnectAsync(key: null);
        await Notebook(app, "a").WriteAsync("kept");

        await using var second = await HostedSilo.StartAsync("", options);
        Assert.Equal(0, await first.Process.StopAsync());

        Assert.Equal("kept", await second.Http.GetStringAsync("/notes/a"));
        Assert.Equal("1", await postgres.SqlAsync("select count(*) from synod_grains.grain_state where grain_type <> ''"));
        Assert.DoesNotContain("could not warm up", second.Process.Output, StringComparison.Ordinal);
        Assert.Equal(first.Process.Lines.Count(line => line == Announcement), second.Process.Lines.Count(line => line == Announcement));
    }

    private static IGrainFactory Grains(IHost app) => app.Services.GetRequiredService<IGrainFactory>();

    private static INotebook Notebook(IHost app, string key) => Grains(app).GetGrain<INotebook>(key);

    private sealed class ContextReader : IContextReader
    {
        public Task<string[]> ReadContextAsync() => Task.FromResult(RequestContext.Keys.ToArray());
    }
}
