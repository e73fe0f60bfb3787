using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Shop;
using Synod.Cli;
using Synod.Client;
using static Synod.Silo.Tests.GrainBackend;

namespace Synod.Silo.Tests;

/// <summary>The procedures of docs/operate/grain-storage.md, with the template's silo.</summary>
[Trait("Tier", "Thorough")]
public sealed class ApplicationRestoreTests : IDisposable
{
    private const string FirstKey = "synod_first";

    private readonly Scratch _scratch = new();

    private string Backup => _scratch["backup"];

    private string SigningKey => _scratch["signing.key"];

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Azurite | Has.Postgres)]
    [InlineData(Tables)]
    [InlineData(Postgres)]
    public async Task A_backup_and_the_signing_key_bring_back_balances_keys_inboxes_and_reminders(string kind)
    {
        var (clientKey, inbox) = await PayAndBackUpAndPayAgainAsync(kind);

        await using var server = await StartAsync(kind);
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
        await using var server = await StartAsync(kind);
        await using var grains = await StartAsync(kind);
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
        var (exitCode, _, error) = await Tool.TryAsync(HostedSilo.ShopCommand(
            [.. options, "--urls", "http://127.0.0.1:0", "--silo-port", Ports.Free(), "--gateway-port", Ports.Free()]));
        Assert.True(exitCode == 1 && error.Contains("has no table of grain state", StringComparison.Ordinal), error);
        await RunAsync(ExitCode.Unavailable, backup);
        await RunAsync(ExitCode.Refused, [.. restore, "--until", "2020-01-01T00:00:00Z"]);
        await RunAsync(ExitCode.Ok, restore);
        await UseShopAsync(options, async app => Assert.Equal(
            ["AccountOpened wallets:ada", "Posted ada:top-up:1", "Posted ada:top-up:2"], await ReadInboxAsync(app, "ada", 3)));

        await grains.DropGrainTablesAsync();
        await RunAsync(ExitCode.Ok, "grain-storage", "forget", "--store", server.Connection);
        await RunAsync(ExitCode.Ok, backup);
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

    private string[] OptionsOf(GrainBackend store, GrainBackend? grains = null) =>
    [
        "--store", store.Connection, "--grain-storage", (grains ?? store).Connection, "--key", SigningKey, "--alone",
        "--first-key", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(FirstKey))),
    ];

    private string[] BackupOf(GrainBackend store) => ["backup", "--store", store.Connection, "-o", Backup];

    // Returns a key and Ada's inbox, as the backup has them. The servers are gone afterwards.
    private async Task<(string Key, string[] Inbox)> PayAndBackUpAndPayAgainAsync(string kind)
    {
        await using var server = await StartAsync(kind);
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
