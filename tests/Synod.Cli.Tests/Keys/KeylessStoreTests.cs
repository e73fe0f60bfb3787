using System.Net;

namespace Synod.Cli.Tests;

/// <summary>The CLI and its console beside a store without keys, and the way to the first key.</summary>
public sealed class KeylessStoreTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_stale_key_is_refused_but_does_not_stop_the_first_key_which_is_revoked_only_on_the_host()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        server.Key = "synod_stale";

        var refused = await server.RunAsync("ledger create bank");
        Assert.Equal(ExitCode.Refused, refused.Code);
        Assert.Contains("unset SYNOD_API_KEY", refused.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Ok, (await server.RunAsync("health")).Code);

        var created = await server.RunAsync($"key create ops --may administer --data {_scratch.Data} --json");
        server.Key = created.Json.GetProperty("secret").GetString()!;
        Assert.Equal(ExitCode.Ok, (await server.RunAsync("ledger create bank")).Code);

        var last = await server.RunAsync("key revoke ops");
        Assert.Equal(ExitCode.Refused, last.Code);
        Assert.Contains("would lock you out", last.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Ok, (await server.RunAsync($"key revoke ops --data {_scratch.Data}")).Code);
    }

    [FactIf(Has.Linux | Has.Root)]
    public async Task The_local_console_lends_its_user_to_no_other()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        using var relay = new ConsoleRelay(new Uri(server.Url), TimeProvider.System);
        await using var app = relay.Build(0, null);
        await app.StartAsync();
        using var own = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        using var other = OtherUser.ClientOf(own.BaseAddress);
        own.DefaultRequestHeaders.Add("Synod-Server", server.Url);
        other.DefaultRequestHeaders.Add("Synod-Server", server.Url);

        Assert.Equal(HttpStatusCode.OK, (await own.GetAsync("/v1/ledgers")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await other.GetAsync("/v1/ledgers")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await other.PostAsync("/v1/ledgers/bank/imports/preview", null)).StatusCode);
    }
}
