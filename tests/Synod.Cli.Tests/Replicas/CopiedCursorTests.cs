using System.Net;
using Synod.Server;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>Copies of a store accept its event cursors, and no others.</summary>
[Trait("Tier", "Thorough")]
public sealed class CopiedCursorTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private string Copy => _scratch["copy"];

    private string Trust => _scratch["service.keys"];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_replica_that_is_behind_waits_for_its_sources_cursor_and_refuses_another_stores()
    {
        const string Events = "/v1/ledgers/bank/events?wait=0";
        using var away = new ClosedPort();
        await using var other = await RunningServer.StartAsync(_scratch["other"]);
        await OpenBankAsync(other.Url, shards: 1, _scratch["other.keys"]);
        await using var source = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(source.Url, shards: 1, Trust);
        await using (var follower = await FollowAsync(source.Url))
        {
            await CaughtUpAsync(follower.Url, source.Url);
        }

        await PayAsync(source.Url, "ahead", 3);
        var ahead = (await JsonAsync(source.Url + Events)).GetProperty("next").GetString();
        var foreign = (await JsonAsync(other.Url + Events)).GetProperty("next").GetString();
        await using var behind = await FollowAsync(away.Url);

        Assert.Equal(ahead, (await JsonAsync($"{behind.Url}{Events}&after={ahead}")).GetProperty("next").GetString());
        await JsonAsync($"{behind.Url}{Events}&after={foreign}", HttpStatusCode.Gone);
    }

    [Fact]
    public async Task A_copy_of_some_ledgers_accepts_their_event_cursors()
    {
        string[] ledgers = [.. Enumerable.Range(0, 12).Select(number => $"tenant-{number}")];
        await using var source = await RunningServer.StartAsync(_scratch.Data);

        // At once, so that some are created in one block.
        await Task.WhenAll(ledgers.Select(ledger => RunAsync(source.Url, "ledger create " + ledger)));
        var pages = await Task.WhenAll(ledgers.Select(ledger => JsonAsync($"{source.Url}/v1/ledgers/{ledger}/events?wait=0")));
        await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");

        await RunAsync("", $"restore {_scratch["backup"]} --data {Copy} --ledger {string.Join(" --ledger ", ledgers)}");

        await using var copy = await RunningServer.StartCopyAsync(Copy);
        foreach (var (ledger, page) in ledgers.Zip(pages))
        {
            await JsonAsync($"{copy.Url}/v1/ledgers/{ledger}/events?wait=0&after={page.GetProperty("next")}");
        }
    }

    private Task<RunningServer> FollowAsync(string source) =>
        RunningServer.StartFollowerAsync(Copy, Trust, new FollowedService(new Uri(source)));
}
