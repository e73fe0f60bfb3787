using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Ledger;
using Synod.Storage.Sqlite;

namespace Synod.Embedded.Tests;

/// <summary>The ledger in somebody's application: when it opens, when it closes, and what it leaves alone.</summary>
public sealed class ApplicationTests : IDisposable
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private readonly string _data = Directory.CreateTempSubdirectory("synod-").FullName;

    [Fact]
    public async Task A_console_program_needs_no_host_and_finds_its_ledgers_again()
    {
        await using (var services = new ServiceCollection().AddSynodLedger(_data).BuildServiceProvider())
        {
            Assert.True((await services.GetRequiredService<ISynodClient>().CreateLedgerAsync(Shop)).IsNew);
        }

        using var later = new ServiceCollection().AddSynodLedger(_data).BuildServiceProvider();
        Assert.False((await later.GetRequiredService<ISynodClient>().CreateLedgerAsync(Shop)).IsNew);
    }

    [Fact]
    public async Task MustExist_creates_no_store()
    {
        await using var services = new ServiceCollection()
            .AddSynodLedger(new SynodLedgerOptions { Data = _data, MustExist = true }).BuildServiceProvider();

        var refusal = await Assert.ThrowsAsync<SynodUnavailableException>(
            () => services.GetRequiredService<ISynodClient>().CreateLedgerAsync(Shop));

        Assert.Contains("MustExist", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_data));
    }

    [Fact]
    public async Task An_idle_ledger_falls_asleep_and_a_call_wakes_it()
    {
        await using var services = new ServiceCollection()
            .AddSynodLedger(new SynodLedgerOptions { Data = _data, SleepAfter = TimeSpan.FromMilliseconds(5) }).BuildServiceProvider();
        var client = services.GetRequiredService<ISynodClient>();
        await client.CreateLedgerAsync(LedgerName.Parse("oldest"));
        await client.CreateLedgerAsync(Shop);
        var cash = new OpenAccount(AccountId.Parse("cash"), Asset.Parse("USD/2"));
        await client.OpenAccountAsync(Shop, cash);

        var ledgers = services.GetRequiredService<Engine.Hosts.ILedgerService>();
        await Eventually.ReadAsync(() => ledgers.Health.StatusAsync(default).AsTask(), status => status.Sleep is { Awake: 1, Asleep: 1 });

        Assert.False((await client.OpenAccountAsync(Shop, cash)).IsNew);
    }

    [Fact]
    public async Task MaxFormat_gives_a_new_store_its_format_and_refuses_a_raise_by_name()
    {
        var options = new SynodLedgerOptions { Data = _data, MaxFormat = 12 };
        await using var services = new ServiceCollection().AddSynodLedger(options).BuildServiceProvider();
        var client = services.GetRequiredService<ISynodClient>();
        await client.CreateLedgerAsync(Shop);

        var raise = await Assert.ThrowsAsync<SynodProblemException>(() => client.RaiseFormatAsync());

        Assert.Equal((409, "upgrade-incomplete"), (raise.Status, raise.Problem.Code));
        Assert.Contains("--max-format 12 (MaxFormat", raise.Message, StringComparison.Ordinal);
        Assert.Equal(12, (await services.GetRequiredService<Engine.Hosts.ILedgerService>().Health.StatusAsync(default)).Format);
    }

    [Fact]
    public async Task A_directory_that_cannot_be_used_ends_the_start_with_the_reason()
    {
        var file = Path.Combine(_data, "file");
        await File.WriteAllTextAsync(file, "");

        var start = await Assert.ThrowsAsync<StoreDirectoryException>(() => TestApplication.StartAsync(file));

        await using var services = new ServiceCollection().AddSynodLedger(file).BuildServiceProvider();
        var client = services.GetRequiredService<ISynodClient>();
        var call = await Assert.ThrowsAsync<SynodUnavailableException>(() => client.FindLedgersAsync().ToListAsync().AsTask());
        Assert.Equal(start.Message, call.Message);
        Assert.Equal(start.Message, await client.WhyNotReadyAsync());
    }

    [Fact]
    public async Task An_application_that_is_started_twice_leaves_the_first_one_alone()
    {
        await using var first = await TestApplication.StartAsync(_data);

        await Assert.ThrowsAsync<IOException>(() => TestApplication.StartAsync(_data, first.Url));

        Assert.True((await first.Ledger.CreateLedgerAsync(Shop)).IsNew);
    }

    [Fact]
    public async Task Of_two_processes_of_an_application_the_newer_has_the_ledgers_until_it_ends()
    {
        await using var first = await TestApplication.StartAsync(_data);
        await using (var second = await TestApplication.StartAsync(_data))
        {
            var refused = await Assert.ThrowsAsync<SynodProblemException>(() => first.Ledger.CreateLedgerAsync(Shop));
            Assert.Equal("fenced", refused.Problem.Code);
            Assert.True((await second.Ledger.CreateLedgerAsync(Shop)).IsNew);
        }

        while (await first.OverHttp.WhyNotReadyAsync() is not null)
        {
            // The first application has not seen yet that the newer process has ended.
        }

        Assert.False((await first.OverHttp.CreateLedgerAsync(Shop)).IsNew);
        Assert.Equal(Shop, Assert.Single(await first.Ledger.FindLedgersAsync().ToListAsync()).Name);
    }

    [Fact]
    public async Task The_application_keeps_its_own_pages_and_errors()
    {
        await using var app = await TestApplication.StartAsync(_data, configure: own =>
        {
            own.MapGet("/", () => "my shop");
            own.MapGet("/health/live", () => "my health");
        });

        Assert.Equal("my shop", await app.Http.GetStringAsync("/"));
        Assert.Equal("my health", await app.Http.GetStringAsync("/health/live"));
        Assert.Equal("", await NotFoundAsync(app, "/orders/1"));
        Assert.Contains("urn:synod:problem:not-found", await NotFoundAsync(app, "/v1/ledgers/shop/orders"), StringComparison.Ordinal);
        Assert.Contains("urn:synod:problem:ledger-not-found", await NotFoundAsync(app, "/v1/ledgers/shop"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_application_says_who_may_use_the_API()
    {
        await using var app = await TestApplication.StartAsync(_data, isClosed: true);

        using var response = await app.Http.GetAsync("/v1/ledgers");

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
    }

    [Fact]
    public async Task The_users_of_the_application_are_refused_as_callers_since_nothing_would_enforce_their_permissions()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Services.AddSynodLedger(_data);
        await using var app = builder.Build();

        var refusal = Assert.Throws<InvalidOperationException>(() => app.MapSynodGateway(_ => null));

        Assert.Contains("an embedded ledger has no access control", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData(" ")]
    public void A_directory_has_a_name(string data) =>
        Assert.Throws<ArgumentException>(() => new ServiceCollection().AddSynodLedger(data));

    public void Dispose() => Directory.Delete(_data, recursive: true);

    private static async Task<string> NotFoundAsync(TestApplication app, string path)
    {
        using var response = await app.Http.GetAsync(path);
        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        return await response.Content.ReadAsStringAsync();
    }
}
