using System.Net;
using Synod.Storage.Sqlite;
using static Synod.Cli.Tests.Following;
using static Synod.Cli.Tests.LockedBank;

namespace Synod.Cli.Tests;

/// <summary>A backup that exits with 0 can replace the service, and a test copy cannot spoil it.</summary>
public sealed class DefaultBackupTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private string Folder => _scratch["backup"];

    private string Restored => _scratch["restored"];

    private string BackUp => $"backup --data {_scratch.Data} -o {Folder}";

    private string Replace => $"restore {Folder} --data {Restored} --replace --after-loss";

    private string WithKey => $"--with-key {_scratch.Write("passphrase", "a rather long passphrase")}";

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task After_the_loss_of_the_disk_the_backup_brings_back_the_origin_the_api_keys_and_their_revocations()
    {
        string shop, leaked;
        await using (var original = await StartAsync(_scratch.Data))
        {
            await RunAsync("", $"{BackUp} {WithKey}");
            shop = SecretIn(await RunAsync(original.Url, "key create shop --may bank/write --json", First));
            leaked = SecretIn(await RunAsync(original.Url, "key create leaked --may bank/write --json", First));
            await RunAsync(original.Url, "key revoke leaked", First);
            await RunAsync(original.Url, $"signing-key history --ledger bank -o {_scratch["bank.keys"]}", First);
            await RunAsync("", BackUp);
        }

        Directory.Delete(_scratch.Data, recursive: true);
        Assert.Matches("(?s)saved, 2 valid and 1 revoked.*can be restored", (await RunAsync("", $"backup verify {Folder}")).Out);
        await RunAsync("", $"{Replace} {WithKey}");
        await using var server = await RunningServer.StartAsync(WithFirstKey(Options(Restored)));
        await RunAsync(server.Url, $"key import {Folder} --accept-revocations-lost", First);

        await RunAsync(server.Url, "transfer --ledger bank --debit cash --credit customers:42 --amount 1 --minor-units --id new", shop);
        await RunAsync(server.Url, $"receipt get new --ledger bank --key {_scratch["bank.keys"]}", shop);
        Assert.Equal(HttpStatusCode.Unauthorized, await ReadAsync(server.Url, leaked));
    }

    [Fact]
    public async Task Without_the_key_of_its_directory_a_run_saves_the_blocks_but_exits_with_4_and_is_not_recorded()
    {
        await using var original = await StartAsync(_scratch.Data);

        var run = await RefuseAsync(BackUp, ExitCode.Unavailable, "but not the signing key");

        var note = new BackupNoteFile(_scratch.Data);
        Assert.Matches("--with-key FILE.*--key-kept-elsewhere", run.Error);
        Assert.Null(await note.ReadAsync(default));
        Assert.Contains("but not the signing key", await note.ReadWarningAsync(default), StringComparison.Ordinal);
        Assert.Matches("signing key +absent", (await RunAsync("", $"backup verify {Folder}")).Out);
        await RunAsync("", $"{Replace} --key {Path.Combine(_scratch.Data, "signing.key")}");
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Thorough")]
    public async Task A_backup_of_a_database_needs_the_key_or_the_word_that_it_is_kept_elsewhere()
    {
        await using var tables = await TableServer.StartAsync();
        await using var server = await RunningServer.StartOnTablesAsync(tables.ConnectionString, _scratch["key"], acceptors: 1);
        await server.OpenBankAsync();
        var backUp = $"backup --store {tables.ConnectionString} -o {Folder}";

        var run = await RefuseAsync(backUp, ExitCode.Unavailable, "but not the signing key");

        Assert.Matches("--key .*--with-key FILE.*--key-kept-elsewhere", run.Error);
        await RunAsync("", backUp + " --key-kept-elsewhere");
        await RunAsync("", backUp);
    }

    [Fact]
    public async Task A_key_under_another_name_in_the_directory_is_found_and_the_advice_names_it()
    {
        await (await StartAsync(_scratch.Data)).DisposeAsync();
        var key = Path.Combine(Directory.CreateDirectory(Path.Combine(_scratch.Data, "secrets")).FullName, "own.key");
        File.Move(Path.Combine(_scratch.Data, "signing.key"), key);

        await RefuseAsync(BackUp, ExitCode.Unavailable, $"--key {key}");

        await RunAsync("", $"{BackUp} --key {key} {WithKey}");
    }

    [Fact]
    public async Task The_declaration_of_a_copy_holds_until_the_key_changes()
    {
        await (await StartAsync(_scratch.Data)).DisposeAsync();
        await RunAsync("", BackUp + " --key-kept-elsewhere");
        await RunAsync("", BackUp);
        Assert.Matches("signing key +kept elsewhere", (await RunAsync("", $"backup verify {Folder}")).Out);

        await RunAsync("", $"signing-key change --data {_scratch.Data}");
        await (await StartAsync(_scratch.Data)).DisposeAsync();

        await RefuseAsync(BackUp, ExitCode.Unavailable, "but not the signing key");
    }

    [Theory]
    [InlineData("outside.pem")]
    [InlineData("data/inside.pem")]
    public async Task A_key_that_the_server_names_is_needed_once_wherever_it_is(string key)
    {
        Directory.CreateDirectory(_scratch.Data);
        await RunAsync("", $"signing-key create {_scratch[key]}");
        await using var original = await RunningServer.StartAsync(Options(_scratch.Data) with { Key = _scratch[key] });
        await original.OpenBankAsync();

        await RefuseAsync(BackUp, ExitCode.Unavailable, "Run the backup again with --key");

        await RunAsync("", $"{BackUp} --key {_scratch[key]} {WithKey}");
        await RunAsync("", BackUp);
    }

    [Fact]
    public async Task A_backup_whose_key_is_lost_replaces_the_service_under_a_new_key()
    {
        await using (var original = await StartAsync(_scratch.Data))
        {
            await RunAsync(original.Url, $"receipt get t-1 --ledger bank -o {_scratch["old.proof"]}", First);
            await RunAsync("", BackUp + " --key-kept-elsewhere");
        }

        await RefuseAsync(Replace, ExitCode.Usage, "pass --lost");
        await RefuseAsync($"{Replace} --lost --key {Path.Combine(_scratch.Data, "signing.key")}", ExitCode.Usage, "give --key a new file");
        await RunAsync("", Replace + " --lost");

        await using var server = await RunningServer.StartAsync(WithFirstKey(Options(Restored)));
        await RunAsync(server.Url, "transfer --ledger bank --debit cash --credit customers:42 --amount 1 --minor-units --id new", First);
        await RunAsync(server.Url, $"signing-key history --ledger bank -o {_scratch["bank.keys"]}", First);
        await RunAsync(server.Url, $"receipt get new --ledger bank --key {_scratch["bank.keys"]}", First);
        await RunAsync("", $"receipt verify {_scratch["old.proof"]} --key {_scratch["bank.keys"]}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_test_copy_cannot_write_to_the_backup_of_its_original(bool hasServed)
    {
        await using var original = await StartAsync(_scratch.Data);
        await RunAsync("", BackUp + " --key-kept-elsewhere");
        await RunAsync("", $"restore {Folder} --data {Restored}");
        var manifest = await File.ReadAllBytesAsync(Path.Combine(Folder, Manifest.Name));
        if (hasServed)
        {
            await using var copy = await RunningServer.StartAsync(WithFirstKey(Options(Restored)));
            await RunAsync(copy.Url, "transfer --ledger bank --debit cash --credit customers:42 --amount 0.01 --id only-a-test", First);
        }

        await RefuseAsync($"backup --data {Restored} -o {Folder} --key-kept-elsewhere", ExitCode.Refused, "another origin");

        Assert.Equal(manifest, await File.ReadAllBytesAsync(Path.Combine(Folder, Manifest.Name)));
        Assert.False(BackedUpBank.Holds(Folder, [.. "only-a-test"u8]));
        await RunAsync(original.Url, "transfer --ledger bank --debit cash --credit customers:42 --amount 0.01 --id second", First);
        await RunAsync("", BackUp);
    }

    [Fact]
    public async Task A_test_copy_keeps_the_place_that_it_got_before_its_first_start()
    {
        var backUpCopy = $"backup --data {Restored} -o {_scratch["own"]} --key-kept-elsewhere";
        await (await StartAsync(_scratch.Data)).DisposeAsync();
        await RunAsync("", BackUp + " --key-kept-elsewhere");
        await RunAsync("", $"restore {Folder} --data {Restored}");
        await RunAsync("", backUpCopy);

        await using var copy = await RunningServer.StartCopyAsync(Restored);

        Assert.NotEqual(0, (await RunAsync("", backUpCopy + " --json")).Json.GetProperty("copied").GetInt32());
    }

    private static async Task<CliRun> RefuseAsync(string line, ExitCode code, string words)
    {
        var run = await CliRun.Of(line);
        Assert.True(run.Code == code && run.Error.Contains(words, StringComparison.Ordinal), run.ToString());
        return run;
    }
}
