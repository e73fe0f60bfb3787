using System.Text;
using Synod.Server;
using Xunit.Abstractions;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>Deletions and erasures with real buckets, tables and kills. The ledger "bank" has the names Lovelace-0 to Lovelace-7.</summary>
public sealed class DeletionDrillTests(ITestOutputHelper output) : IDisposable
{
    private const string IsStub = "length(record) = 84";

    private readonly Scratch _files = new();

    private string Data => _files["data"];

    private ServerOptions Options => new(Data, "http://127.0.0.1:0") { DeletionGrace = TimeSpan.Zero };

    public void Dispose() => _files.Dispose();

    [TheoryIf(Has.Azurite | Has.SeaweedFs)]
    [Trait("Tier", "Long")]
    [InlineData("s3-versioned")]
    [InlineData("azure")]
    public async Task A_purge_reaches_a_backup_in_a_bucket(string kind)
    {
        await using var place = await ObjectStoreServer.StartAsync(kind);
        await using var server = await RunningServer.StartAsync(Options);
        var backUp = $"backup --data {Data} -o {place.Arguments} --key-kept-elsewhere";
        await OpenLedgersAsync(server.Url);
        await OkAsync(backUp);
        await PayAsync(server.Url, "p", 3);
        await RunAsync(server.Url, "ledger delete bank");
        await OkAsync(backUp);
        Assert.True(place.Holds([.. "Lovelace"u8]));

        await PurgeAsync(server.Url, "bank");
        await OkAsync(backUp);

        Assert.Equal((false, true), (place.Holds([.. "Lovelace"u8]), place.Holds([.. "Babbage"u8])));
        using var objects = place.Open();
        Assert.Empty(objects.List("chains/bank/"));
        await OkAsync($"restore {place.Arguments} --data {_files["new"]}");
        await using var copy = await RunningServer.StartCopyAsync(_files["new"]);
        await AssertOnlyTheShopIsLeftAsync(copy.Url, _files["new"]);

        async Task OkAsync(string line)
        {
            var run = await place.RunAsync(line);
            Assert.True(run.Code == ExitCode.Ok, run.ToString());
        }
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task A_purge_that_is_killed_among_its_stubs_ends_after_the_next_start()
    {
        await using (var first = await RunningServer.StartAsync(Options with { Acceptors = 3 }))
        {
            await OpenLedgersAsync(first.Url);
            await PayAsync(first.Url, "small", 150);
            await PayAsync(first.Url, "large", 1_000, batch: 500);
            await RunAsync(first.Url, "ledger delete bank");
            await first.StopAsync();
        }

        await using (var server = await ServerProcess.StartAsync(Data))
        {
            await server.UntilReadyAsync();

            // The third acceptor cannot be written, so the purge cannot end before the kill.
            using var third = DamagedStore.Connect(Data, 3);
            using var held = third.BeginTransaction();
            using var http = new HttpClient();
            var purge = http.PostAsync(server.Url + "/v1/ledgers/bank/purge", null);
            await Eventually.RepeatAsync(() => { }, () => Count(Data, IsStub) > 30);
            await server.KillAsync();
            _ = await Record.ExceptionAsync(() => purge);
        }

        output.WriteLine($"Stubs: {Count(Data, IsStub)} of {Count(Data)}");
        Assert.True(Holds(Data, "Lovelace"));
        await RunAsync("", $"backup --data {Data} -o {_files["backup"]} --key-kept-elsewhere");
        await using var again = await RunningServer.StartAsync(Options);
        await UntilPurgedAsync(again.Url, "bank");

        await AssertOnlyTheShopIsLeftAsync(again.Url, Data);
        Assert.False(Holds(Data, "large-") || Holds(_files["backup"], "Lovelace"));
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task A_replica_that_is_killed_while_it_catches_up_misses_no_block_erasure_or_purge()
    {
        var copy = _files["copy"];
        await using var server = await RunningServer.StartAsync(Options);
        await OpenLedgersAsync(server.Url);
        await using (var early = await FollowAsync())
        {
            await CaughtUpAsync(early.Url, server.Url);
        }

        await PayAsync(server.Url, "before", 400);
        await RunAsync(server.Url, "erase account a0");
        await PurgeAsync(server.Url, "shop");
        await PayAsync(server.Url, "after", 400);
        await server.WhenIdleAsync();
        var all = Count(Data);
        var serve = $"serve --data {copy} --urls http://127.0.0.1:0 --follow {server.Url} --trust {_files["trust"]}";
        for (var kill = 1; kill <= 4 && Math.Max(Count(copy), all * kill / 5) is var copied && copied < all; kill++)
        {
            await using var replica = ServerProcess.Start(ServerProcess.Program("synod.dll", CliRun.Split(serve)));
            await Eventually.RepeatAsync(() => Assert.False(replica.HasEnded, replica.Output), () => Count(copy) > copied);
            await replica.KillAsync();
            output.WriteLine($"Killed with {Count(copy)} of {all} blocks");
        }

        await using (var last = await FollowAsync())
        {
            await CaughtUpAsync(last.Url, server.Url);
            await Eventually.TrueAsync(() => !Holds(copy, "Babbage"));
            Assert.Equal(await HeadsAsync(server.Url), await HeadsAsync(last.Url));
            await RunAsync("", $"audit {last.Url} --key {_files["trust"]}");
            await RunAsync(last.Url, $"receipt get before-0 -o {_files["receipt"]}");
        }

        Assert.Equal((false, true), (Holds(copy, "Lovelace-0"), Holds(copy, "Lovelace-1")));

        Task<RunningServer> FollowAsync() => RunningServer.StartFollowerAsync(copy, _files["trust"], new FollowedService(new(server.Url)));

        static async Task<string> HeadsAsync(string url) =>
            (await RunAsync(url, "ledger show --json")).Json.GetProperty("heads").ToString();
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task On_tables_a_tenant_leaves_the_votes_the_key_log_and_the_backup()
    {
        await using var tables = await TableServer.StartAsync();
        await using var spare = await TableServer.StartAsync();
        var (store, key, backup) = ("--store " + tables.ConnectionString, _files["signing.key"], _files["backup"]);
        var options = Options with { Data = null, Stores = [tables.ConnectionString], Key = key, Acceptors = 3 };
        string ops, tenant, time;
        await using (var server = await RunningServer.StartAsync(options))
        {
            await OpenLedgersAsync(server.Url);
            ops = await CreateKeyAsync(server.Url, $"ops --may administer {store}");
            await Eventually.TrueAsync(async () => (await TryAsync(server.Url, "ledger list")).Code != ExitCode.Ok);
            tenant = await CreateKeyAsync(server.Url, "zacharias --may bank/write --rate 100", ops);
            await RunAsync(server.Url, "transfer --debit a0 --credit a1 --amount 1 --minor-units --id paid", tenant);
            await RunAsync(server.Url, "account open eve --asset USD/2 --metadata name=Menabrea --ledger shop", ops);
            await RunAsync("", $"backup {store} -o {backup} --key-kept-elsewhere");
            string[] names = ["Lovelace", "zacharias", "Menabrea"];
            var rows = await tables.DumpAsync();
            Assert.All(names, name => Assert.True(Holds(backup, name) && rows.Contains(name, StringComparison.Ordinal), name));

            time = $"{Ledger.Timestamp.From(TimeProvider.System.GetUtcNow())}";
            await PurgeAsync(server.Url, "bank", ops);
            await RunAsync(server.Url, "key revoke zacharias", ops);
            await RunAsync(server.Url, "erase author zacharias", ops);
            await RunAsync(server.Url, "erase account eve --ledger shop", ops);
            await RunAsync("", $"backup {store} -o {backup} --key-kept-elsewhere");

            rows = await tables.DumpAsync();
            Assert.All(names, name => Assert.False(Holds(backup, name) || rows.Contains(name, StringComparison.Ordinal), name));
            await RunAsync("", $"audit {store}");
        }

        store = "--store " + spare.ConnectionString;
        await RunAsync("", $"restore {backup} {store} --key {key} --replace --after-loss --until {time}");
        var first = await CreateKeyAsync("", $"first --may administer {store}");
        await using var restored = await RunningServer.StartAsync(options with { Stores = [spare.ConnectionString], Acceptors = null });
        await RunAsync(restored.Url, $"key import {backup} --accept-revocations-lost", first);
        Assert.Contains("401", (await TryAsync(restored.Url, "whoami", tenant)).Error, StringComparison.Ordinal);
        Assert.Contains("ledger-deleted", (await TryAsync(restored.Url, "account show a0", ops)).Error, StringComparison.Ordinal);
        await RunAsync(restored.Url, "account show eve --ledger shop", ops);
        Assert.Contains("account eve: ", await spare.DumpAsync(), StringComparison.Ordinal);
    }

    private static async Task<string> CreateKeyAsync(string url, string arguments, string key = "") =>
        (await RunAsync(url, $"key create {arguments} --json", key)).Json.GetProperty("secret").GetString()!;

    private static bool Holds(string folder, string text) => BackedUpBank.Holds(folder, Encoding.UTF8.GetBytes(text));

    /// <summary>Counts slots of the bank in the first acceptor.</summary>
    private static long Count(string data, string condition = "true")
    {
        using var votes = DamagedStore.Connect(data, 1);
        using var command = votes.CreateCommand();
        command.CommandText = "SELECT count(*) FROM slot WHERE ledger = 'bank' AND " + condition;
        return (long)command.ExecuteScalar()!;
    }

    private static async Task PurgeAsync(string url, string ledger, string key = "")
    {
        await RunAsync(url, $"ledger delete {ledger}", key);
        await RunAsync(url, $"ledger purge {ledger} --yes", key);
        await UntilPurgedAsync(url, ledger, key);
    }

    private static Task UntilPurgedAsync(string url, string ledger, string key = "") => Eventually.TrueAsync(async () =>
        (await RunAsync(url, $"ledger show {ledger} --json", key)).Json.GetProperty("state").GetString() == "purged");

    private static async Task AssertOnlyTheShopIsLeftAsync(string url, string data)
    {
        Assert.Contains("ledger-deleted", (await TryAsync(url, "account show a0")).Error, StringComparison.Ordinal);
        Assert.Contains("Babbage", (await RunAsync(url, "account show till --ledger shop")).Out, StringComparison.Ordinal);
        Assert.Contains("bank is purged", (await RunAsync("", "audit " + data)).Out, StringComparison.Ordinal);
        Assert.False(Holds(data, "Lovelace"));
    }

    private async Task OpenLedgersAsync(string url)
    {
        await OpenBankAsync(url, shards: 2, _files["trust"]);
        await RunAsync(url, "ledger create shop");
        await RunAsync(url, "account open till --asset USD/2 --metadata name=Babbage --ledger shop");
    }
}
