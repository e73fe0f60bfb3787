using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Shop;
using Synod.Cli;
using Synod.Client;
using static Synod.Silo.Tests.GrainBackend;

namespace Synod.Silo.Tests;

/// <summary>The procedures of docs/operate/grain-storage.md, with the template's silo.</summary>
[Trait("Tier", "Thorough")]
[Trait("Lane", "Deadlines")]
public sealed class ApplicationRestoreTests : IDisposable
{
    private const string FirstKey = "synod_first";

    private readonly Scratch _scratch = new();

    private string Backup => _scratch["backup"];

    private string SigningKey => _scratch["signing.key"];

    private string CopyKey => _scratch["copy.key"];

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Azurite | Has.Postgres)]
    [InlineData(Tables)]
    [InlineData(Postgres)]
    public async Task A_backup_and_the_signing_key_bring_back_balances_keys_inboxes_and_reminders(string kind)
    {
        var (clientKey, inbox) = await PayAndBackUpAndPayAgainAsync(kind);

        var server = await StartAsync(kind);
        string[] restore = ["restore", Backup, "--store", server.Connection, "--key", SigningKey, "--replace", "--after-loss"];
        Assert.Contains("Name an empty place for it with --grain-storage", (await RunAsync(ExitCode.Usage, restore)).Error);
        await RunAsync(ExitCode.Ok, [.. restore, "--grain-storage", server.Connection]);
        await using var silo = await HostedSilo.StartShopAsync(OptionsOf(server));
        await RunAsync(
            ExitCode.Ok, "key", "import", Backup, "--accept-revocations-lost",
            "--server", $"{silo.Http.BaseAddress}", "--api-key", FirstKey);

        using var app = await silo.ConnectAsync(clientKey);
        Assert.Equal(20_00, (await Wallet(app, "ada").ReadAsync()).Balance);
        Assert.Equal(inbox, await Inbox(app, "ada").ReadAsync());
        await Wallet(app, "ada").TopUpAsync("after", 1m);
        var later = await ReadInboxAsync(app, "ada", inbox.Length + 1);
        Assert.Equal([.. inbox, "Posted ada:top-up:after"], later);

        // A tick charges only a wallet whose reminder exists.
        await Wallet(app, "bob").TopUpAsync("1", 7m);
        await Wallet(app, "bob").AsReference<IRemindable>().ReceiveReminder("plan", default);
        Assert.Equal(2_00, (await Wallet(app, "bob").ReadAsync()).Balance);
    }

    [TheoryIf(Has.Azurite | Has.Postgres)]
    [Trait("Tier", "Long")]
    [InlineData(Tables)]
    [InlineData(Postgres)]
    public async Task A_lost_grain_storage_stops_silos_and_fails_backups_until_it_is_restored_or_forgotten(string kind)
    {
        var server = await StartAsync(kind);
        var grains = await StartAsync(kind);
        var options = OptionsOf(server, grains);
        string[] backup = [.. BackupOf(server), "--grain-storage", grains.Connection];
        string[] restore = ["grain-storage", "restore", Backup, "--grain-storage", grains.Connection];
        await UseShopAsync(options, async app =>
        {
            await Wallet(app, "ada").TopUpAsync("1", 25m);
            await ReadInboxAsync(app, "ada", 2);
            Assert.Contains("Pass their --grain-storage", (await RunAsync(ExitCode.Unavailable, BackupOf(server))).Error);
            await RunAsync(ExitCode.VerificationFailed, "backup", "verify", Backup);
            await RunAsync(ExitCode.Ok, [.. BackupOf(server), "--without-grain-storage"]);
            Assert.Contains("left out", (await RunAsync(ExitCode.Ok, "backup", "verify", Backup)).Out);
            await RunAsync(ExitCode.Ok, backup);
            await Wallet(app, "ada").TopUpAsync("2", 1m);
            await ReadInboxAsync(app, "ada", 3);
        });
        Assert.Contains("already has states", (await RunAsync(ExitCode.Refused, restore)).Error);

        await grains.DropGrainTablesAsync();
        await AssertStartIsRefusedAsync(options);
        await RunAsync(ExitCode.Unavailable, backup);
        await RunAsync(ExitCode.Refused, [.. restore, "--until", "2020-01-01T00:00:00Z"]);
        await RunAsync(ExitCode.Ok, restore);
        await UseShopAsync(options, async app => Assert.Equal(
            ["AccountOpened wallets:ada", "Posted ada:top-up:1", "Posted ada:top-up:2"], await ReadInboxAsync(app, "ada", 3)));

        await grains.DropGrainTablesAsync();
        await RunAsync(ExitCode.Ok, "grain-storage", "forget", "--store", server.Connection);
        await RunAsync(ExitCode.Ok, backup);
    }

    [FactIf(Has.Postgres)]
    public async Task A_test_copy_is_refused_on_the_originals_grain_storage_until_it_adopts_it()
    {
        var (original, copy) = (await StartAsync(Postgres), await StartAsync(Postgres));
        await UseShopAsync(OptionsOf(original), _ => Task.CompletedTask);
        await RunAsync(ExitCode.Ok, BackupOf(original));
        string[] restore = ["restore", Backup, "--store", copy.Connection, "--key", CopyKey];
        string[] shared = ["--store", copy.Connection, "--grain-storage", original.Connection];

        await original.SqlAsync("delete from synod_grains.grain_state where service_id = 'synod'");
        await original.SqlAsync("delete from synod_grains.grain_reminders where service_id = 'synod'");
        Assert.Contains("belongs to", (await RunAsync(ExitCode.Refused, [.. restore, "--grain-storage", original.Connection])).Error);
        await RunAsync(ExitCode.Ok, restore);
        await AssertStartIsRefusedAsync(OptionsOf(copy, original, CopyKey), "belongs to the store with the origin");
        string[] ofCopy = ["backup", "-o", _scratch["own"], "--key-kept-elsewhere", .. shared];
        Assert.Contains("belongs to", (await RunAsync(ExitCode.Unavailable, ofCopy)).Error);

        await RunAsync(ExitCode.Ok, ["grain-storage", "adopt", .. shared]);
        await UseShopAsync(OptionsOf(copy, original, CopyKey), _ => Task.CompletedTask);
    }

    [FactIf(Has.Postgres)]
    public async Task A_test_copy_and_its_replacement_fire_no_reminder_until_they_are_asked_to()
    {
        var (original, copy, second) = (await StartAsync(Postgres), await StartAsync(Postgres), await StartAsync(Postgres));
        await UseShopAsync(OptionsOf(original), async app =>
        {
            // The empty wallet cannot pay its first fee, so the next tick charges it.
            await Wallet(app, "bob").StartPlanAsync();
            await Wallet(app, "bob").TopUpAsync("1", 7m);
        });
        await original.SqlAsync("update synod_grains.grain_reminders set start_at = now(), period = '1 second' where service_id = 'synod'");
        await RunAsync(ExitCode.Ok, BackupOf(original));
        Assert.Contains("fire no reminders", (await RestoreAsync(Backup, copy)).Error);
        await using (var silo = await HostedSilo.StartShopAsync(OptionsOf(copy, key: CopyKey)))
        {
            await Eventually.TrueAsync(() => silo.Process.Output.Contains("a reminder is due", StringComparison.Ordinal));
            using var app = await silo.ConnectAsync(FirstKey);
            Assert.Equal(7_00, (await Wallet(app, "bob").ReadAsync()).Balance);
            await RunAsync(ExitCode.Ok, "backup", "--store", copy.Connection, "-o", _scratch["own"], "--key-kept-elsewhere");
        }

        Assert.Contains("fire no reminders", (await RestoreAsync(_scratch["own"], second, "--replace", "--after-loss")).Error);
        await RunAsync(ExitCode.Ok, "grain-storage", "resume-reminders", "--store", second.Connection);

        await UseShopAsync(
            OptionsOf(second, key: CopyKey),
            app => Eventually.TrueAsync(async () => (await Wallet(app, "bob").ReadAsync()).Balance == 2_00));

        Task<CliRun> RestoreAsync(string backup, GrainBackend to, params string[] more) => RunAsync(
            ExitCode.Ok, ["restore", backup, "--store", to.Connection, "--grain-storage", to.Connection, "--key", CopyKey, .. more]);
    }

    [FactIf(Has.Postgres)]
    public async Task A_backup_that_cannot_save_the_services_own_grain_state_saves_the_ledgers_and_fails()
    {
        var server = await StartAsync(Postgres);
        await UseShopAsync(OptionsOf(server), StartPlanAsync);
        var foreign = server.Connection + "?schema=foreign_grains";
        await using (var place = IGrainStateStore.Of(foreign))
        {
            await place.CreateTablesAsync(default);
            await place.MarkAsync("other", default);
        }

        var withoutTemp = ServerProcess.Program("synod.dll", BackupOf(server));
        withoutTemp.Environment["TMPDIR"] = _scratch["missing"];
        var (exitCode, _, error) = await Tool.TryAsync(withoutTemp);
        Assert.True(exitCode == (int)ExitCode.Unavailable && error.Contains("Set TMPDIR", StringComparison.Ordinal), error);
        Assert.Contains("The ledgers are sound", (await RunAsync(ExitCode.VerificationFailed, "backup", "verify", Backup)).Error);

        var wrong = await RunAsync(ExitCode.Unavailable, [.. BackupOf(server), "--grain-storage", foreign]);
        Assert.Contains("has no table of grain state for this service", wrong.Error);

        await server.SqlAsync("alter schema synod_grains rename to moved");
        var moved = await RunAsync(ExitCode.Ok, [.. BackupOf(server), "--grain-storage", server.Connection + "?schema=moved"]);
        Assert.Contains("but the store has recorded", moved.Error);

        // The silos go on in another place, and the job keeps the former one.
        await RunAsync(ExitCode.Ok, "grain-storage", "forget", "--store", server.Connection);
        var options = OptionsOf(server);
        options[Array.IndexOf(options, "--grain-storage") + 1] += "?schema=next";
        await UseShopAsync(options, _ => Task.CompletedTask);
        var outdated = await RunAsync(ExitCode.Unavailable, [.. BackupOf(server), "--grain-storage", server.Connection + "?schema=moved"]);
        Assert.Contains("are outdated, because the silos have moved", outdated.Error);

        // The backup now has a copy, but not from its last run.
        await RunAsync(ExitCode.Unavailable, [.. BackupOf(server), "--grain-storage", foreign]);
        string[] restore =
        [
            "restore", Backup, "--store", server.Connection + "?schema=again", "--key", SigningKey, "--replace",
            "--grain-storage", server.Connection + "?schema=again_grains",
        ];
        Assert.Contains("did not save the grain storage", (await RunAsync(ExitCode.Refused, [.. restore, "--nothing-lost"])).Error);
        await RunAsync(ExitCode.Ok, [.. restore, "--after-loss"]);
    }

    [TheoryIf(Has.Azurite | Has.Postgres)]
    [InlineData(Tables)]
    [InlineData(Postgres)]
    public async Task Only_the_table_that_is_lost_is_restored(string kind)
    {
        var server = await StartAsync(kind);
        await UseShopAsync(OptionsOf(server), async app =>
        {
            await StartPlanAsync(app);
            await RunAsync(ExitCode.Ok, BackupOf(server));
            await Wallet(app, "ada").TopUpAsync("2", 1m);
            await ReadInboxAsync(app, "ada", 4);
        });
        await using var place = IGrainStateStore.Of(server.Connection);
        List<GrainRow> before = [];
        await place.ReadAsync("synod", before.Add, default);
        string[] restore = ["grain-storage", "restore", Backup, "--grain-storage", server.Connection];

        // Another service that shares the place has created the table anew.
        await server.DropAsync(GrainTable.Reminders);
        await place.CreateTablesAsync(default);
        Assert.Contains("has no table of reminders", (await RunAsync(ExitCode.Unavailable, BackupOf(server))).Error);
        Assert.Contains("only the reminders", (await RunAsync(ExitCode.Ok, restore)).Error);

        List<GrainRow> after = [];
        await place.ReadAsync("synod", after.Add, default);
        Assert.Equal(before, after);
        Assert.EndsWith("Name an empty place.\n", (await RunAsync(ExitCode.Refused, restore)).Error);
        await server.DropAsync(GrainTable.States);
        Assert.Contains("only the states", (await RunAsync(ExitCode.Ok, restore)).Error);
    }

    [TheoryIf(Has.Postgres)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replacement_without_grain_state_starts_only_on_the_grain_storage_that_has_survived(bool isManifestLost)
    {
        var original = await StartAsync(Postgres);
        await UseShopAsync(OptionsOf(original), StartPlanAsync);
        await RunAsync(ExitCode.Ok, isManifestLost ? BackupOf(original) : [.. BackupOf(original), "--without-grain-storage"]);
        if (isManifestLost)
        {
            File.Delete(Path.Combine(Backup, "manifest"));
        }

        var server = await StartAsync(Postgres);
        var restored = await RunAsync(
            ExitCode.Ok, "restore", Backup, "--store", server.Connection, "--key", SigningKey, "--replace", "--after-loss", "--cut");

        Assert.Contains("the backup lacks the application's grain storage", restored.Error);
        await AssertStartIsRefusedAsync(OptionsOf(server));
        await UseShopAsync(OptionsOf(server, original), app => ReadInboxAsync(app, "ada", 3));
    }

    [FactIf(Has.Postgres)]
    public async Task A_cut_that_leaves_the_grains_ahead_names_the_time_that_avoids_it()
    {
        var server = await StartAsync(Postgres);
        await UseShopAsync(OptionsOf(server), async app =>
        {
            // Each run adds far fewer blocks than the one before, so that it gets a segment of its own.
            int[] counts = [25, 5, 1];
            foreach (var count in counts)
            {
                for (var number = 0; number < count; number++)
                {
                    await Wallet(app, "ada").TopUpAsync($"{count}-{number}", 1m);
                }

                await RunAsync(ExitCode.Ok, BackupOf(server));
            }
        });
        File.Delete(Directory.GetFiles(Path.Combine(Backup, "chains", "books", "0"), "*.blocks").MaxBy(File.GetLastWriteTimeUtc)!);

        var warned = await RestoreAsync("newest");
        var until = Regex.Match(warned.Error, @"may mention entries that the ledgers lack.* --until (\S+Z)\.").Groups[1].Value;
        Assert.True(until.Length > 0, warned.Error);
        Assert.DoesNotContain("may mention entries", (await RestoreAsync("earlier", "--until", until)).Error);

        Task<CliRun> RestoreAsync(string name, params string[] options) => RunAsync(
            ExitCode.Ok,
            [
                "restore", Backup, "--cut", "--store", $"{server.Connection}?schema={name}", "--key", _scratch[name + ".key"],
                "--grain-storage", $"{server.Connection}?schema={name}_grains", .. options,
            ]);
    }

    private static async Task StartPlanAsync(IHost app)
    {
        await Wallet(app, "ada").TopUpAsync("1", 25m);
        await Wallet(app, "ada").StartPlanAsync();
        await ReadInboxAsync(app, "ada", 3);
    }

    private static async Task AssertStartIsRefusedAsync(string[] options, string words = "has no table of grain state")
    {
        var (exitCode, _, error) = await Tool.TryAsync(HostedSilo.ShopCommand(
            [.. options, "--urls", "http://127.0.0.1:0", "--silo-port", Ports.Free(), "--gateway-port", Ports.Free()]));
        Assert.True(exitCode == 1 && error.Contains(words, StringComparison.Ordinal), error);
    }

    private static IWallet Wallet(IHost app, string owner) =>
        app.Services.GetRequiredService<IGrainFactory>().GetGrain<IWallet>(WalletLedger.WalletPrefix + owner);

    private static IInbox Inbox(IHost app, string owner) =>
        app.Services.GetRequiredService<IGrainFactory>().GetGrain<IInbox>(WalletLedger.WalletPrefix + owner);

    private static Task<string[]> ReadInboxAsync(IHost app, string owner, int count) =>
        Eventually.ReadAsync(Inbox(app, owner).ReadAsync, inbox => inbox.Length >= count);

    private static async Task<CliRun> RunAsync(ExitCode expected, params string[] arguments)
    {
        var run = await CliRun.Of(arguments);
        Assert.True(run.Code == expected, $"{run}");
        return run;
    }

    private static async Task UseShopAsync(string[] options, Func<IHost, Task> use)
    {
        await using var silo = await HostedSilo.StartShopAsync(options);
        using (var app = await silo.ConnectAsync(FirstKey))
        {
            await use(app);
        }

        Assert.Equal(0, await silo.Process.StopAsync());
    }

    private string[] OptionsOf(GrainBackend store, GrainBackend? grains = null, string? key = null) =>
    [
        "--store", store.Connection, "--grain-storage", (grains ?? store).Connection, "--key", key ?? SigningKey, "--alone",
        "--first-key", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(FirstKey))),
    ];

    private string[] BackupOf(GrainBackend store) => ["backup", "--store", store.Connection, "-o", Backup, "--key-kept-elsewhere"];

    // Returns a key and Ada's inbox, as the backup has them. The servers are gone afterwards.
    private async Task<(string Key, string[] Inbox)> PayAndBackUpAndPayAgainAsync(string kind)
    {
        var server = await StartAsync(kind);
        await using var silo = await HostedSilo.StartShopAsync(OptionsOf(server));
        using var app = await silo.ConnectAsync(FirstKey);
        var key = await app.Services.GetRequiredService<ISynodClient>().CreateKeyAsync(new NewKey("client", ["call", "books/debit:bank"]));
        await Wallet(app, "ada").TopUpAsync("1", 25m);
        await Wallet(app, "ada").StartPlanAsync();
        await Wallet(app, "bob").StartPlanAsync();
        var inbox = await ReadInboxAsync(app, "ada", 3);
        Assert.StartsWith("Posted ada:fee:", inbox[^1], StringComparison.Ordinal);

        await RunAsync(ExitCode.Ok, BackupOf(server));
        Assert.Contains("reminders: 2)", (await RunAsync(ExitCode.Ok, "backup", "verify", Backup)).Out, StringComparison.Ordinal);

        await Wallet(app, "ada").TopUpAsync("lost", 100m);
        await ReadInboxAsync(app, "ada", 4);
        return (key.Secret!, inbox);
    }
}
