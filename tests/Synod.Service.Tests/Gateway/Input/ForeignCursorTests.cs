using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>Cursors of a ledger with the same name in another store, and cursors that no store has written.</summary>
public sealed class ForeignCursorTests : IAsyncLifetime
{
    private const string Bank = "/v1/ledgers/bank/";
    private const string Events = "events?wait=0";
    private const string Past = "accounts?id=cash&effectiveBefore=2026-01-01";

    private static readonly LedgerName Name = LedgerName.Parse("bank");

    private readonly Stack<IAsyncDisposable> _started = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var started in _started)
        {
            await started.DisposeAsync();
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 9)]
    [InlineData(3, 9)]
    public async Task An_event_cursor_of_another_store_is_refused_with_the_start_wherever_it_points(int shards, int payments)
    {
        var old = await ReadAsync(await StartAsync(shards: 1, payments: 4), Events);
        var host = await StartAsync(shards, payments);

        foreach (var cursor in new[] { old.GetProperty("next"), old.GetProperty("events")[0].GetProperty("cursor") })
        {
            var problem = await AssertForeignAsync(host, $"{Events}&after={cursor}");
            var page = await ReadAsync(host, $"{Events}&kind=posted&after={problem.GetProperty("after")}");
            Assert.Equal(payments, page.GetProperty("events").GetArrayLength());
        }
    }

    [Fact]
    public async Task A_cursor_without_its_store_is_refused_only_with_another_shape_or_beyond_the_end()
    {
        var host = await StartAsync(shards: 1, payments: 2);
        var cursors = new ListCursor(Name, "events");
        var end = cursors.ReadPositions((await ReadAsync(host, Events)).GetProperty("next").GetString()!)![0];

        var page = await ReadAsync(host, $"{Events}&after={cursors.Write([end - 1])}");
        Assert.Equal("t-1", Assert.Single(page.GetProperty("events").EnumerateArray()).GetProperty("subject").GetString());
        await ReadAsync(host, $"{Events}&after={cursors.Write([end])}");
        await AssertForeignAsync(host, $"{Events}&after={cursors.Write([end + 1])}");
        await AssertForeignAsync(host, $"{Events}&after={cursors.Write([ulong.MaxValue - 1])}");
        await AssertForeignAsync(host, $"{Events}&after={cursors.Write([1UL, 1UL])}");
    }

    [Fact]
    public async Task A_webhooks_own_position_beyond_the_end_moves_back_to_it()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1);
        _started.Push(ledgers);
        _started.Push(host);
        var filter = new EventFilter("", EventKinds.All);
        var end = (await ledgers.Service.AskAsync(Name, new ReadEvents(filter, null, 1), default)).Next;

        var page = await ledgers.Service.AskAsync(Name, new ReadEvents(filter, [end[0] + 5], 1) { MayMoveBack = true }, default);

        Assert.Equal(end, page.Next);
        Assert.Empty(page.Events);
    }

    // Version 1.9 reads a cursor with the same Split.
    [Theory]
    [InlineData(0u)]
    [InlineData(7u)]
    public void The_time_of_creation_does_not_change_the_positions_of_a_list(uint timeline)
    {
        ShardPosition[] positions = [new(5, new Timeline(timeline)), new(9, Timeline.First)];

        Assert.Equal(positions, ShardPositions.Split(ShardPositions.Bind(ShardPositions.Join(positions), Timestamp.Max)));
    }

    [Theory]
    [InlineData(1, 3, 4)]
    [InlineData(3, 1, 4)]
    [InlineData(1, 1, 2)]
    public async Task A_page_cursor_with_other_shards_or_a_missing_block_is_refused(int shardsBefore, int shards, int payments)
    {
        var old = await StartAsync(shardsBefore, payments: 4);
        var host = await StartAsync(shards, payments);

        foreach (var list in new[] { "transactions?limit=1", "accounts?limit=1", "journal?limit=1" })
        {
            await AssertForeignAsync(host, $"{list}&cursor={(await ReadAsync(old, list)).GetProperty("next")}");
        }
    }

    [Fact]
    public async Task A_statements_cursor_of_a_missing_block_and_known_of_other_shards_are_refused()
    {
        const string Statement = "accounts/cash/entries?order=asc&limit=1";
        var old = await StartAsync(shards: 1, payments: 4);
        var cursor = (await ReadAsync(old, Statement)).GetProperty("next");
        var known = (await ReadAsync(old, Past)).GetProperty("known");

        await AssertForeignAsync(await StartAsync(shards: 1, payments: 2), $"{Statement}&cursor={cursor}");
        await AssertForeignAsync(await StartAsync(shards: 3, payments: 4), $"{Past}&known={known}");
    }

    [Theory]
    [InlineData("events", Events + "&after=")]
    [InlineData("known", Past + "&known=")]
    [InlineData("transactions", "transactions?cursor=")]
    [InlineData("accounts", "accounts?cursor=")]
    [InlineData("journal", "journal?cursor=")]
    [InlineData("grants", "grants?cursor=")]
    [InlineData("entries asc cash", "accounts/cash/entries?order=asc&cursor=")]
    [InlineData("entries effective cash", "accounts/cash/entries?order=effective&cursor=")]
    [InlineData("history cash", "accounts/cash/history?cursor=")]
    public async Task No_content_after_a_right_checksum_is_a_server_error(string list, string read)
    {
        var host = await StartAsync(shards: 2, payments: 2);
        var malformed = 0;
        foreach (var filler in new byte[] { 0, 1, 0x7f, 0x80, 0xff })
        {
            foreach (var length in new[] { 1, 2, 3, 6, 8, 9, 20, 22, 40 })
            {
                var content = Enumerable.Repeat(filler, length).ToArray();
                var checksum = SHA256.HashData([.. Encoding.UTF8.GetBytes($"bank\n{list}\n"), .. content])[..4];

                using var response = await host.Client.GetAsync(Bank + read + Base64Url.EncodeToString([.. checksum, .. content]));

                Assert.True((int)response.StatusCode < 500, $"{length} bytes of {filler}: {await response.Content.ReadAsStringAsync()}");
                malformed += (int)response.StatusCode == 400 ? 1 : 0;
            }
        }

        Assert.NotEqual(0, malformed);
    }

    private static async Task<JsonElement> ReadAsync(GatewayHost host, string read) =>
        await (await host.Client.GetAsync(Bank + read)).EnsureSuccessStatusCode().JsonAsync();

    private static async Task<JsonElement> AssertForeignAsync(GatewayHost host, string read)
    {
        var problem = await (await host.Client.GetAsync(Bank + read)).ProblemAsync(410, "history-lost");
        Assert.Contains("from another store", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        return problem;
    }

    private async Task<GatewayHost> StartAsync(int shards, int payments)
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(shards);
        _started.Push(ledgers);
        _started.Push(host);
        for (var number = 0; number < payments; number++)
        {
            var payment = $$"""{"id": "t-{{number}}", "transfers": [{"debit": "cash", "credit": "customers:42", "amount": "1"}]}""";
            (await host.PostAsync(Bank + "transactions", payment)).EnsureSuccessStatusCode();
        }

        return host;
    }
}
