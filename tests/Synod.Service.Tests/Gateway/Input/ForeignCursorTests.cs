using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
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
        var end = (await ledgers.Service.RunAsync(Name, new ReadEvents(filter, null, 1), default)).Next;

        var page = await ledgers.Service.RunAsync(Name, new ReadEvents(filter, [end[0] + 5], 1) { MayMoveBack = true }, default);

        Assert.Equal(end, page.Next);
        Assert.Empty(page.Events);
    }

    [Theory]
    [InlineData(0u)]
    [InlineData(7u)]
    public void The_time_of_creation_does_not_change_the_positions_of_a_list(uint timeline)
    {
        ShardPosition[] positions = [new(5, new Timeline(timeline)), new(9, Timeline.First)];

        Assert.Equal(positions, ShardPositions.Split(new LedgerStamp(42, true).Bind(ShardPositions.Join(positions))));
    }

    [Theory]
    [InlineData("transactions?limit=1")]
    [InlineData("accounts?limit=1")]
    [InlineData("journal?limit=1")]
    [InlineData("accounts/cash/entries?limit=1")]
    [InlineData("accounts/cash/entries?limit=1&order=asc")]
    [InlineData("accounts/cash/entries?limit=1&order=effective")]
    public async Task A_page_cursor_is_refused_by_a_longer_ledger_in_another_store(string list)
    {
        var own = await StartAsync(shards: 1, payments: 3);
        var second = $"{list}&cursor={(await ReadAsync(own, list)).GetProperty("next")}";

        await ReadAsync(own, second);
        await AssertForeignAsync(await StartAsync(shards: 1, payments: 9), second);
    }

    [Fact]
    public async Task Known_is_refused_by_a_longer_ledger_in_another_store()
    {
        var own = await StartAsync(shards: 1, payments: 3);
        var again = $"{Past}&known={(await ReadAsync(own, Past)).GetProperty("known")}";

        await ReadAsync(own, again);
        await AssertForeignAsync(await StartAsync(shards: 1, payments: 9), again);
    }

    [Fact]
    public async Task The_cursors_of_a_webhook_are_refused_by_a_longer_ledger_in_another_store_and_its_ids_are_those_of_the_feed()
    {
        var (ledgers, own) = await RealLedgers.StartWithBankAsync(1);
        _started.Push(ledgers);
        _started.Push(own);
        var webhook = new Webhook("orders", "https://example.com/", new EventFilter("", EventKinds.All), HasReceipts: false);
        var state = (await ledgers.Service.Facts.Webhooks!.CreateAsync(Name, webhook, default)).State!;
        var page = await ledgers.Service.RunAsync(Name, new ReadEvents(webhook.Filter, [], 1), default);
        var message = await new WebhookMessages(ledgers.Service, Name).WriteAsync(state, page.Events[0], page.Next, default);
        var sent = JsonSerializer.Deserialize<JsonElement>(message.Body);
        var other = await StartAsync(shards: 1, payments: 9);

        foreach (var cursor in new[] { sent.GetProperty("cursor"), (await ReadAsync(own, "webhooks/orders")).GetProperty("next") })
        {
            await ReadAsync(own, $"{Events}&after={cursor}");
            await AssertForeignAsync(other, $"{Events}&after={cursor}");
        }

        var id = (await IdsAsync(own))[0];
        Assert.Equal((id, "bank_" + id.Replace('.', '_')), (sent.GetProperty("id").GetString(), message.Id));
    }

    [Fact]
    public async Task Page_cursors_without_a_stamp_stay_valid()
    {
        const string Statement = "accounts/cash/entries?limit=1";
        var host = await StartAsync(shards: 1, payments: 3);
        var newest = (await ReadAsync(host, Statement)).GetProperty("entries")[0].GetProperty("index");
        var accounts = new ListCursor(Name, "accounts").Write(AccountId.Parse("cash"), [2UL]);

        Assert.Contains("t-1", (await ReadAsync(host, $"{Statement}&cursor={newest}")).GetRawText(), StringComparison.Ordinal);
        await ReadAsync(host, "accounts?cursor=" + accounts);
    }

    [Fact]
    public async Task Two_new_stores_share_no_event_id()
    {
        var one = await IdsAsync(await StartAsync(shards: 1, payments: 2));
        var other = await IdsAsync(await StartAsync(shards: 1, payments: 2));

        Assert.Equal(5, one.Length);
        Assert.All(one, id => Assert.Matches(@"^0\.\d+\.[0-9a-f]{8}$", id));
        Assert.Empty(one.Intersect(other));
    }

    [Fact]
    public void The_members_of_a_consortium_share_a_stamp_that_another_consortium_refuses()
    {
        var own = new LedgerInfo(Name, 1, new Timestamp(1)) { Members = Hash256.Of("ours"u8) };
        var cursor = LedgerStamp.Of(own).Bind([5]);

        Assert.False(LedgerStamp.Of(own with { CreatedAt = new Timestamp(2) }).Refuses(cursor));
        Assert.True(LedgerStamp.Of(own with { Members = Hash256.Of("theirs"u8) }).Refuses(cursor));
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

    private static async Task<string[]> IdsAsync(GatewayHost host) =>
        [.. (await ReadAsync(host, Events)).GetProperty("events").EnumerateArray().Select(one => one.GetProperty("id").GetString()!)];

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
