using Synod.Ledger;
using Synod.Runtime;
using Synod.Server;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary><c>--max-format</c> of a server, a read replica and a restore (docs/operate/upgrades.md).</summary>
public sealed class MaxFormatTests : IDisposable
{
    private const string Grant = "transfer --debit a0 --credit holder --amount 5 --id grant --expires-at 2200-01-01";
    private const string OpenHolder = "account open holder --asset USD/2";

    private readonly Scratch _scratch = new();

    private ServerOptions Options => new(_scratch.Data, "http://127.0.0.1:0");

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_server_refuses_a_grant_a_key_that_expires_and_sleep_by_name_and_takes_payments()
    {
        const string Key = "synod_first";
        await using var server = await RunningServer.StartAsync(
            Options with { MaxFormat = 5, SleepAfter = TimeSpan.FromMilliseconds(5), FirstKey = AccessKey.HashOf(Key) });
        server.Key = Key;
        await server.OpenBankAsync();
        var format = await FormatAsync(server.Url, Key);
        const string Payment = "transfer --debit cash --credit customers:42 --amount 5 --id t-2";

        foreach (var line in new[] { Payment + " --expires-at 2200-01-01", "key create ann --may administer --expires 1d" })
        {
            var run = await server.RunAsync(line);
            Assert.Equal(ExitCode.Refused, run.Code);
            Assert.Matches(@"format\s+6,\s+and\s+--max-format\s+5", run.Error);
        }

        await RunAsync(server.Url, Payment, Key);
        Assert.Matches("All ledgers stay awake.*--max-format 5", (await server.RunAsync("status --json")).Out);
        Assert.Equal(format, await FormatAsync(server.Url, Key));
    }

    [Fact]
    public async Task A_replica_stops_before_a_block_above_its_limit_and_a_restore_refuses_it()
    {
        await using var source = await RunningServer.StartAsync(Options);
        await OpenBankAsync(source.Url, shards: 1, _scratch["trust"]);
        await RunAsync(source.Url, OpenHolder);
        var copy = Options with { Data = _scratch["copy"], Follows = [new(new Uri(source.Url))], Trust = _scratch["trust"] };
        await using (var limited = await RunningServer.StartAsync(copy with { MaxFormat = 5 }))
        {
            await CaughtUpAsync(limited.Url, source.Url);
            await RunAsync(source.Url, Grant);

            await Eventually.ReadAsync(
                () => TryAsync(limited.Url, "status --json"), run => run.Out.Contains("--max-format 5", StringComparison.Ordinal));
            await RunAsync(limited.Url, "account show holder");
            Assert.InRange(await FormatAsync(limited.Url), 1, 5);
        }

        await using var unlimited = await RunningServer.StartAsync(copy);
        await CaughtUpAsync(unlimited.Url, source.Url);
        Assert.Equal(6, await FormatAsync(unlimited.Url));

        await RunAsync(source.Url, $"backup -o {_scratch["backup"]} --data {_scratch.Data}");
        var restore = $"restore {_scratch["backup"]} --data {_scratch["restored"]} --max-format ";
        await AssertRefusedAsync(restore + 4, "at least 5");
        await AssertRefusedAsync(restore + 5, "needs store format 6", ExitCode.Refused);
        Assert.False(Directory.Exists(_scratch["restored"]));
        await RunAsync(source.Url, restore + 6);
    }

    [Fact]
    public async Task A_store_of_format_7_is_backed_up_restored_and_audited()
    {
        await using var server = await RunningServer.StartAsync(Options);
        await OpenBankAsync(server.Url, shards: 4, _scratch["trust"]);
        var layout = new ShardLayout(4);
        var last = Enumerable.Range(0, 100).Select(n => $"last-{n}")
            .First(id => layout.ShardOf(AccountId.Parse(id)) != layout.ShardOf(AccountId.Parse("holder")));
        await RunAsync(server.Url, OpenHolder);
        await RunAsync(server.Url, $"account open {last} --asset USD/2");
        await RunAsync(server.Url, $"account change {last} --status closed");
        await RunAsync(server.Url, "transfer --debit a0 --credit holder --amount 5 --id top-up");

        object[] transfers = [new { debit = "holder", credit = "a1" }, new { debit = last, credit = "a1" }];
        await SendAsync(HttpMethod.Post, server.Url + "/v1/ledgers/bank/transactions", new { id = "job", total = "3", transfers });
        await RunAsync(server.Url, "transaction reverse job --id back");
        await server.WhenIdleAsync();

        await RunAsync(server.Url, $"backup -o {_scratch["backup"]} --data {_scratch.Data}");
        await RunAsync(server.Url, $"restore {_scratch["backup"]} --data {_scratch["restored"]}");
        await using var restored = await RunningServer.StartCopyAsync(_scratch["restored"]);
        Assert.Equal(7, await FormatAsync(restored.Url));
        await RunAsync(restored.Url, "audit " + restored.Url);
    }

    [Fact]
    public async Task A_changed_and_charged_grant_is_followed_exported_and_restored()
    {
        await using var source = await RunningServer.StartAsync(Options);
        await OpenBankAsync(source.Url, shards: 1, _scratch["trust"]);
        string[] life =
        [
            OpenHolder, Grant, "transfer --debit holder --credit a1 --amount 4 --id use", "grant change grant --expires-at 2201-01-01",
            "transaction reverse grant --id dispute --amounts 3 --past-overdraft",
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
        await RunAsync(source.Url, $"backup -o {_scratch["backup"]} --data {_scratch.Data}");
        await RunAsync(source.Url, $"restore {_scratch["backup"]} --data {_scratch["restored"]}");
        await using var restored = await RunningServer.StartCopyAsync(_scratch["restored"]);

        await RunAsync(restored.Url, "transaction reverse use --id back");

        Assert.Matches("2201-01-01.* 0.02 USD", (await RunAsync(restored.Url, "grant list")).Out);
        Assert.Equal((7, 7), (await FormatAsync(replica.Url), await FormatAsync(restored.Url)));
    }

    [Theory]
    [InlineData(7)]
    [InlineData(8)]
    public async Task A_second_chargeback_is_advised_and_accepted_only_with_format_8(int limit)
    {
        await using var server = await RunningServer.StartAsync(Options with { MaxFormat = limit });
        await OpenBankAsync(server.Url, shards: 1, _scratch["trust"]);
        foreach (var line in new[] { OpenHolder, Grant, "transaction reverse grant --id dispute", "transaction reverse dispute --id won" })
        {
            await RunAsync(server.Url, line);
        }

        var refused = await TryAsync(server.Url, "transaction reverse grant --id second");
        var advised = await TryAsync(server.Url, "transaction reverse won --id second");

        Assert.Equal(limit == 8, refused.Error.Contains("'won'", StringComparison.Ordinal));
        Assert.Equal((limit == 7, limit), (advised.Code == ExitCode.Refused, await FormatAsync(server.Url)));
    }

    // The entries of format 8 look like older ones, so a copy learns their format only from its replay.
    [Fact]
    public Task A_second_chargeback_raises_a_replica_and_a_restore_to_format_8() => AssertCopiesNeedFormat8Async(
        [Grant, "transaction reverse grant --id dispute", "transaction reverse dispute --id won"],
        url => RunAsync(url, "transaction reverse won --id second"), balance: "0");

    [Fact]
    public Task A_sale_in_debt_raises_a_replica_and_a_restore_to_format_8()
    {
        object[] transfers =
            [new { debit = "a0", credit = "holder", amount = "50" }, new { debit = "holder", credit = "a1", amount = "5" }];
        return AssertCopiesNeedFormat8Async(
            ["transfer --debit holder --credit a0 --amount 90 --id debt --past-overdraft"],
            url => SendAsync(HttpMethod.Post, url + "/v1/ledgers/bank/transactions", new { id = "sale", transfers }), balance: "-45");
    }

    private async Task AssertCopiesNeedFormat8Async(string[] before, Func<string, Task> raise, string balance)
    {
        await using var source = await RunningServer.StartAsync(Options);
        await OpenBankAsync(source.Url, shards: 1, _scratch["trust"]);
        foreach (var line in before.Prepend(OpenHolder))
        {
            await RunAsync(source.Url, line);
        }

        var copy = Options with { Data = _scratch["copy"], Follows = [new(new Uri(source.Url))], Trust = _scratch["trust"] };
        await using (var limited = await RunningServer.StartAsync(copy with { MaxFormat = 7 }))
        {
            await CaughtUpAsync(limited.Url, source.Url);
            await raise(source.Url);

            await Eventually.ReadAsync(
                () => TryAsync(limited.Url, "status --json"), run => run.Out.Contains("--max-format 7", StringComparison.Ordinal));
            Assert.InRange(await FormatAsync(limited.Url), 1, 7);
        }

        await using var replica = await RunningServer.StartAsync(copy);
        await CaughtUpAsync(replica.Url, source.Url);
        await RunAsync(source.Url, $"backup -o {_scratch["backup"]} --data {_scratch.Data}");
        var restore = $"restore {_scratch["backup"]} --data {_scratch["restored"]}";
        await AssertRefusedAsync(restore + " --max-format 7", "needs store format 8", ExitCode.Refused);
        await RunAsync(source.Url, restore);
        await using var restored = await RunningServer.StartCopyAsync(_scratch["restored"]);

        foreach (var url in new[] { replica.Url, restored.Url })
        {
            Assert.Equal(8, await FormatAsync(url));
            Assert.Equal(balance, (await RunAsync(url, "account show holder --json")).Json.GetProperty("balance").GetString());
        }

        await RunAsync(restored.Url, "audit " + restored.Url);
    }

    private static async Task<int> FormatAsync(string url, string key = "") =>
        (await TryAsync(url, "status --json", key)).Json.GetProperty("format").GetInt32();
}
