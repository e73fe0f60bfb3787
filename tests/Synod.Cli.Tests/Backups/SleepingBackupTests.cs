using Synod.Engine.Hosts;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Server;
using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests;

/// <summary>Backups and restores of a server whose ledgers sleep.</summary>
public sealed class SleepingBackupTests : IDisposable
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");

    private readonly Scratch _files = new();

    private string BackUp => $"backup --data {_files.Data} -o {_files["backup"]} --key-kept-elsewhere";

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task An_erasure_in_a_ledger_that_sleeps_again_reaches_the_backup()
    {
        await using var server = await StartAsync("account open ada --asset USD/2 --metadata name=Lovelace");
        await RunAsync(server, BackUp);
        Assert.True(BackedUpBank.Holds(_files["backup"], [.. "Lovelace"u8]));
        using var place = new FolderObjectStore(_files["backup"], default);
        var first = Manifest.Read(place)!.Value.Manifest.Mark!;

        await RunAsync(server, "erase account ada");
        await WaitForSleepAsync(server);
        await RunAsync(server, BackUp);

        Assert.False(BackedUpBank.Holds(_files["backup"], [.. "Lovelace"u8]));
        Assert.Equal(first.FullRead, Manifest.Read(place)!.Value.Manifest.Mark!.FullRead);
    }

    [Theory]
    [InlineData("change", "UPDATE change SET hash = 'x'")]
    [InlineData("head", "UPDATE change SET hash = 'x'; UPDATE head SET hash = 'x'")]
    [InlineData("alarm", "DELETE FROM change; UPDATE head SET height = height - 1; UPDATE alarm SET proposer = 'x'")]
    public async Task A_backup_names_a_damaged_row_and_copies_the_blocks_that_it_hides(string table, string damage)
    {
        await using var server = await StartAsync("account open ada --asset USD/2");
        await RunAsync(server, BackUp);
        await RunAsync(server, "transfer --debit cash --credit ada --amount 7 --minor-units --id the-rent");
        await WaitForSleepAsync(server);
        await server.StopAsync();
        Execute(_files.Data, damage);

        var run = await Following.RunAsync("", BackUp);

        Assert.Contains($"in the table '{table}' is damaged", run.Error, StringComparison.Ordinal);
        Assert.True(BackedUpBank.Holds(_files["backup"], [.. "the-rent"u8]));
    }

    [Theory]
    [InlineData("--after-loss")]
    [InlineData("--nothing-lost --force")]
    public async Task A_copy_without_a_block_of_a_ledger_keeps_its_origin_only_by_force(string accepted)
    {
        await CopyBankAsync();
        Execute(_files["copy"], "DELETE FROM slot WHERE ledger = 'bank'");
        DamagedStore.ForgetIndex(_files["copy"]);
        var promote = $"promote --data {_files["copy"]} --lost --source-stopped";

        await Following.AssertRefusedAsync(promote, "Give either --after-loss or --nothing-lost.", ExitCode.Usage);
        await Following.AssertRefusedAsync($"{promote} --nothing-lost", "bank/0. Let the replica catch up", ExitCode.Refused);
        var promotion = await Following.RunAsync("", $"{promote} {accepted}");

        Assert.Contains("empty after the promotion: bank/0.", promotion.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", StoreFormats.Newest)]
    [InlineData(" --max-format 12", 12)]
    public async Task A_restore_writes_heads_and_timers_in_the_newest_format_that_its_limit_allows(string limit, int format)
    {
        await using var server = await StartAsync("transfer --debit cash --credit customers:42 --amount 0.01 --id hold --pending 7d", 12);
        await RunAsync(server, BackUp);

        await RunAsync(server, $"restore {_files["backup"]} --data {_files["copy"]}{limit}");

        // The status counts a ledger as asleep before its head is stored. A stop waits for that write.
        await server.StopAsync();
        await using var original = SqliteStoreReader.Open(_files.Data);
        await using var copy = SqliteStoreReader.Open(_files["copy"]);
        var head = await original.Sets.AlarmsOf(1)!.FindHeadAsync(Bank, default);
        var rows = new StoreAlarms(copy.Sets, StoreAlarms.ListTimeout, TimeProvider.System);
        Assert.NotEqual(Timestamp.Max, head!.Due);
        Assert.Equal(format, copy.Format);
        Assert.Equal(head, await rows.FindHeadAsync(Bank, default));
        Assert.Equal(head.Due, Assert.Single(await copy.Sets.AlarmsOf(1)!.ReadDueTimersAsync(default, Timestamp.Max, 9, default)).Due);
        Assert.NotNull(await rows.ReadNoteAsync<SweepNote>(SweepNote.Name, default));
    }

    [Fact]
    public async Task A_promotion_writes_the_timer_of_a_grant()
    {
        await using (var source = await RunningServer.StartAsync(_files.Data))
        {
            await Following.OpenBankAsync(source.Url, shards: 1, _files["trust"]);
            await RunAsync(source, "account open holder --asset USD/2");
            await RunAsync(source, "transfer --debit a0 --credit holder --amount 5 --minor-units --id grant --expires-at 2200-01-01");
            await using var replica = await RunningServer.StartFollowerAsync(
                _files["copy"], _files["trust"], new FollowedService(new Uri(source.Url)));
            await Following.CaughtUpAsync(replica.Url, source.Url);
        }

        var promotion = await CliRun.Of($"promote --data {_files["copy"]} --lost --after-loss --source-stopped");

        Assert.True(promotion.Code == ExitCode.Ok, promotion.ToString());
        await using var copy = SqliteStoreReader.Open(_files["copy"]);
        var rows = new StoreAlarms(copy.Sets, StoreAlarms.ListTimeout, TimeProvider.System);
        var timer = Assert.Single(await copy.Sets.AlarmsOf(1)!.ReadDueTimersAsync(default, Timestamp.Max, 9, default));
        Assert.Equal(2200, timer.Due.ToDateTimeOffset().Year);
        Assert.False((await rows.ReadNoteAsync<SweepNote>(SweepNote.Name, default))!.IsDone);
    }

    private static async Task<CliRun> RunAsync(RunningServer server, string line)
    {
        var run = await server.RunAsync(line);
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
        return run;
    }

    private static Task<CliRun> WaitForSleepAsync(RunningServer server) => Eventually.ReadAsync(
        () => RunAsync(server, "status --json"),
        run => run.Json.TryGetProperty("sleep", out var sleep) && sleep.GetProperty("awake").GetInt32() == 1
            && sleep.TryGetProperty("sweptKey", out var key) && key.GetString() is not null);

    private static void Execute(string data, string sql)
    {
        using var votes = DamagedStore.Connect(data, 1);
        using var command = votes.CreateCommand();
        command.CommandText = sql;
        Assert.NotEqual(0, command.ExecuteNonQuery());
    }

    private async Task CopyBankAsync()
    {
        await using var source = await RunningServer.StartAsync(_files.Data);
        await Following.OpenBankAsync(source.Url, shards: 1, _files["trust"]);
        await using var replica = await RunningServer.StartFollowerAsync(
            _files["copy"], _files["trust"], new FollowedService(new Uri(source.Url)));
        await Following.CaughtUpAsync(replica.Url, source.Url);
    }

    private async Task<RunningServer> StartAsync(string command, int? maxFormat = null)
    {
        var options = new ServerOptions(_files.Data, "http://127.0.0.1:0") { SleepAfter = TimeSpan.FromMilliseconds(5) };
        var server = await RunningServer.StartAsync(options with { MaxFormat = maxFormat });
        await RunAsync(server, "ledger create oldest");
        await server.OpenBankAsync();
        await RunAsync(server, command);
        await WaitForSleepAsync(server);
        return server;
    }
}
