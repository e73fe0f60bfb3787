using Synod.Ledger;
using Synod.Server;
using Synod.Storage.Sqlite;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary><c>--max-format</c> of a server, a read replica and a restore (docs/reference/compatibility.md).</summary>
public sealed class MaxFormatTests : IDisposable
{
    private const string Grant = "transfer --debit a0 --credit holder --amount 5 --minor-units --id grant --expires-at 2200-01-01";
    private const string Payment = "transfer --debit a0 --credit a1 --amount 0.05 --id payment";
    private const string OpenHolder = "account open holder --asset USD/2";

    private readonly Scratch _scratch = new();

    private ServerOptions Options => new(_scratch.Data, "http://127.0.0.1:0");

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_store_keeps_its_format_without_the_limit_until_it_is_raised()
    {
        await using (var limited = await RunningServer.StartAsync(Options with { MaxFormat = 12 }))
        {
            await limited.OpenBankAsync();
            var refused = await limited.RunAsync("store raise-format");
            Assert.Equal(ExitCode.Refused, refused.Code);
            Assert.Matches($@"format\s+{StoreFormats.Newest},\s+and\s+--max-format\s+12", refused.Error);
        }

        await using var server = await RunningServer.StartAsync(Options);
        Assert.Equal(12, await FormatAsync(server.Url));
        await RunAsync(server.Url, "store raise-format");
        Assert.Equal(StoreFormats.Newest, await FormatAsync(server.Url));
    }

    [Theory]
    [InlineData(null, StoreFormats.Newest)]
    [InlineData(12, 12)]
    public async Task A_new_replica_and_a_restored_store_get_the_newest_format_that_their_limit_allows(int? limit, int format)
    {
        await using var source = await RunningServer.StartAsync(Options with { MaxFormat = 12 });
        await OpenBankAsync(source.Url, shards: 1, _scratch["trust"]);
        var copy = Options with { Data = _scratch["copy"], Follows = [new(new Uri(source.Url))], Trust = _scratch["trust"] };
        await using var replica = await RunningServer.StartAsync(copy with { MaxFormat = limit });
        await CaughtUpAsync(replica.Url, source.Url);
        await RunAsync(source.Url, $"backup -o {_scratch["backup"]} --key-kept-elsewhere --data {_scratch.Data}");
        var restore = $"restore {_scratch["backup"]} --data {_scratch["restored"]}";

        await AssertRefusedAsync(restore + " --max-format 11", "at least 12");
        await RunAsync(source.Url, limit is null ? restore : $"{restore} --max-format {limit}");

        Assert.Equal((format, format), (await FormatAsync(replica.Url), SqliteStoreDirectory.ReadFormat(_scratch["restored"])));
    }

    [Fact]
    public async Task A_total_that_skips_a_source_on_another_shard_is_backed_up_restored_and_audited()
    {
        await using var server = await RunningServer.StartAsync(Options);
        await OpenBankAsync(server.Url, shards: 4, _scratch["trust"]);
        var layout = new ShardLayout(4);
        var last = Enumerable.Range(0, 100).Select(n => $"last-{n}")
            .First(id => layout.ShardOf(AccountId.Parse(id)) != layout.ShardOf(AccountId.Parse("holder")));
        await RunAsync(server.Url, OpenHolder);
        await RunAsync(server.Url, $"account open {last} --asset USD/2");
        await RunAsync(server.Url, $"account change {last} --status closed");
        await RunAsync(server.Url, "transfer --debit a0 --credit holder --amount 5 --minor-units --id top-up");

        object[] transfers = [new { debit = "holder", credit = "a1" }, new { debit = last, credit = "a1" }];
        await SendAsync(HttpMethod.Post, server.Url + "/v1/ledgers/bank/transactions", new { id = "job", total = "3", transfers });
        await RunAsync(server.Url, "transaction reverse job --id back");
        await server.WhenIdleAsync();

        await RunAsync(server.Url, $"backup -o {_scratch["backup"]} --key-kept-elsewhere --data {_scratch.Data}");
        await RunAsync(server.Url, $"restore {_scratch["backup"]} --data {_scratch["restored"]}");
        await using var restored = await RunningServer.StartCopyAsync(_scratch["restored"]);
        await RunAsync(restored.Url, "audit " + restored.Url);
    }

    [Fact]
    public async Task A_changed_and_charged_grant_is_followed_exported_and_restored()
    {
        await using var source = await RunningServer.StartAsync(Options);
        await OpenBankAsync(source.Url, shards: 1, _scratch["trust"]);
        string[] life =
        [
            OpenHolder, Grant, "transfer --debit holder --credit a1 --amount 0.04 --id use", "grant change grant --expires-at 2201-01-01",
            "transaction reverse grant --id dispute --amounts 3 --minor-units --past-overdraft",
        ];
        foreach (var line in life)
        {
            await RunAsync(source.Url, line);
        }

        var copy = Options with { Data = _scratch["copy"], Follows = [new(new Uri(source.Url))], Trust = _scratch["trust"] };
        await using var replica = await RunningServer.StartAsync(copy);
        await CaughtUpAsync(replica.Url, source.Url);
        await RunAsync(replica.Url, "grant list");
        await RunAsync(source.Url, $"export -o {_scratch["export"]}");
        await RunAsync(source.Url, $"audit {_scratch["export"]}");
        await RunAsync(source.Url, $"backup -o {_scratch["backup"]} --key-kept-elsewhere --data {_scratch.Data}");
        await RunAsync(source.Url, $"restore {_scratch["backup"]} --data {_scratch["restored"]}");
        await using var restored = await RunningServer.StartCopyAsync(_scratch["restored"]);

        await RunAsync(restored.Url, "transaction reverse use --id back");

        Assert.Matches("2201-01-01.* 0.02 USD", (await RunAsync(restored.Url, "grant list")).Out);
    }

    [Fact]
    public async Task A_second_chargeback_is_advised_and_accepted_under_the_lowest_limit()
    {
        await using var server = await RunningServer.StartAsync(Options with { MaxFormat = 12 });
        await OpenBankAsync(server.Url, shards: 1, _scratch["trust"]);
        foreach (var line in new[] { OpenHolder, Grant, "transaction reverse grant --id dispute", "transaction reverse dispute --id won" })
        {
            await RunAsync(server.Url, line);
        }

        var refused = await TryAsync(server.Url, "transaction reverse grant --id second");
        var advised = await TryAsync(server.Url, "transaction reverse won --id second");

        Assert.Contains("'won'", refused.Error, StringComparison.Ordinal);
        Assert.Equal((ExitCode.Ok, 12), (advised.Code, await FormatAsync(server.Url)));
    }

    [Theory]
    [InlineData("account change a0 --set-limit day=9.00,warn=50+80")]
    [InlineData(Grant + " --post-at 2199-12-01")]
    public async Task A_feature_of_format_13_is_refused_under_the_limit_by_a_server_and_by_a_restore(string feature)
    {
        await using (var limited = await RunningServer.StartAsync(Options with { MaxFormat = 12 }))
        {
            await OpenBankAsync(limited.Url, shards: 1, _scratch["trust"]);
            await RunAsync(limited.Url, OpenHolder);

            var refused = await TryAsync(limited.Url, feature);

            Assert.Equal(ExitCode.Refused, refused.Code);
            Assert.Matches(@"format\s+13,\s+and\s+--max-format\s+12", refused.Error);
            await RunAsync(limited.Url, Payment);
            Assert.Equal(12, await FormatAsync(limited.Url));
        }

        await using var server = await RunningServer.StartAsync(Options);
        await RunAsync(server.Url, feature);
        Assert.Equal(13, await FormatAsync(server.Url));
        await RunAsync(server.Url, $"backup -o {_scratch["backup"]} --key-kept-elsewhere --data {_scratch.Data}");
        var restore = $"restore {_scratch["backup"]} --data {_scratch["restored"]}";

        await AssertRefusedAsync(restore + " --max-format 12", "needs store format 13", ExitCode.Refused);
        await RunAsync(server.Url, restore);
    }

    [Theory]
    [InlineData(12, 12, false)]
    [InlineData(null, 13, true)]
    public async Task A_limit_warns_as_in_2_0_only_while_the_store_must_keep_its_format(int? limit, int format, bool warnsOfRefusal)
    {
        await using (var limited = await RunningServer.StartAsync(Options with { MaxFormat = 12 }))
        {
            await OpenBankAsync(limited.Url, shards: 1, _scratch["trust"]);
            await RunAsync(limited.Url, "account change a0 --set-limit month=0.10,warn=50");
        }

        await using var server = await RunningServer.StartAsync(Options with { MaxFormat = limit });
        await RunAsync(server.Url, Payment);
        var refused = await TryAsync(server.Url, "transfer --debit a0 --credit a1 --amount 0.11 --id large");

        using var http = new HttpClient();
        var events = await http.GetStringAsync(new Uri(server.Url + "/v1/ledgers/bank/events?kind=limit-warning"));
        Assert.Contains("debit-limit-exceeded", refused.Error, StringComparison.Ordinal);
        Assert.Contains("synod.limit-warning", events, StringComparison.Ordinal);
        Assert.Equal((format, warnsOfRefusal), (await FormatAsync(server.Url), events.Contains("hasRefused", StringComparison.Ordinal)));
        await RunAsync(server.Url, "audit " + server.Url);
    }

    private static async Task<int> FormatAsync(string url) =>
        (await TryAsync(url, "status --json")).Json.GetProperty("format").GetInt32();
}
