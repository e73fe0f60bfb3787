namespace Synod.Cli.Tests;

/// <summary>Backups of stores that are in use, restored into the other kind of store.</summary>
public sealed class BackupTests : IDisposable
{
    private readonly Scratch _directory = new();

    private string Data => _directory["data"];

    private string Folder => _directory["backup"];

    private string Key => Path.Combine(Data, "signing.key");

    public void Dispose() => _directory.Dispose();

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task A_ledger_moves_from_a_directory_to_tables_and_back_with_all_its_receipts()
    {
        var (receipt, vkey) = (_directory["t-1.receipt"], _directory["bank.vkey"]);
        await using (var server = await RunningServer.StartAsync(Data))
        {
            await server.OpenBankAsync();
            await server.RunAsync("transfer --debit cash --credit customers:42 --amount 7 --minor-units --id first");
            Assert.Equal(ExitCode.Ok, (await server.RunAsync("receipt", "get", "first", "-o", receipt)).Code);
            using var http = new HttpClient();
            await File.WriteAllTextAsync(vkey, await http.GetStringAsync(server.Url + "/v1/ledgers/bank/key"));
            await BackUpAsync(copied: null, "--data", Data);
            await server.RunAsync("transfer --debit cash --credit customers:42 --amount 1 --minor-units --id second");
            await BackUpAsync(copied: 1, "--data", Data);
            await server.StopAsync();
        }

        await using var tables = await TableServer.StartAsync();
        Assert.Equal(ExitCode.Ok, (await RestoreAsync("--store", tables.ConnectionString, "--acceptors", "3")).Code);
        await using (var server = await RunningServer.StartOnTablesAsync(tables.ConnectionString, Key, acceptors: 3))
        {
            await AssertKnowsAsync(server, "first", "second");
            await server.RunAsync("transfer --debit cash --credit customers:42 --amount 1 --minor-units --id third");
            Assert.Null(await LastBackupAsync(server));
            await BackUpAsync(copied: 1, "--store", tables.ConnectionString);
            Assert.NotNull(await LastBackupAsync(server));
            Assert.Equal(ExitCode.Usage, (await RestoreAsync("--store", tables.ConnectionString, "--acceptors", "3")).Code);
            await server.StopAsync();
        }

        var back = _directory["back"];
        Assert.Equal(ExitCode.Ok, (await RestoreAsync("--data", back)).Code);
        await using (var server = await RunningServer.StartAsync(back))
        {
            await AssertKnowsAsync(server, "first", "second", "third");
            await server.StopAsync();
        }

        await CliRun.AssertAuditAsync(back);
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["receipt", "verify", receipt, "--key", vkey])).Code);
    }

    [Fact]
    public async Task The_status_shows_the_last_complete_backup()
    {
        await using var server = await RunningServer.StartAsync(Data);
        await server.OpenBankAsync();
        Assert.Contains("backup   none recorded\n", (await server.RunAsync("status")).Out, StringComparison.Ordinal);
        await BackUpAsync(copied: null, "--data", Data);
        var noted = await LastBackupAsync(server);
        Assert.Contains($"backup   {noted}\n", (await server.RunAsync("status")).Out, StringComparison.Ordinal);

        // This folder has the chains of another store.
        await using (var other = await RunningServer.StartAsync(_directory["other"]))
        {
            await CliRun.Of(["backup", "--data", _directory["other"], "-o", _directory["foreign"], "--key-kept-elsewhere"]);
        }

        Assert.Equal(ExitCode.VerificationFailed, (await CliRun.Of(["backup", "--data", Data, "-o", _directory["foreign"]])).Code);
        Assert.Equal(noted, await LastBackupAsync(server));

        await File.WriteAllTextAsync(Path.Combine(Data, "synod.backup"), "yesterday");
        var status = await server.RunAsync("status");
        Assert.Contains("The time of the last backup is not known", status.Out, StringComparison.Ordinal);
        Assert.Contains("backup   not known\n", status.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_copy_serves_beside_the_original_with_an_origin_and_a_key_of_its_own()
    {
        await using var original = await RunningServer.StartAsync(Data);
        await original.OpenBankAsync();
        foreach (var line in (string[])
            ["ledger create wide --shards 3", "account open n1 --asset USD/2 --overdraft unlimited --ledger wide",
            "account open n2 --asset USD/2 --ledger wide", "account open n3 --asset USD/2 --ledger wide",
            "transfer --debit n1 --credit n2 --amount 1 --minor-units --id t-2 --ledger wide",
            "transfer --debit n1 --credit n3 --amount 1 --minor-units --id t-3 --ledger wide"])
        {
            Assert.Equal(ExitCode.Ok, (await original.RunAsync(line)).Code);
        }

        await BackUpAsync(copied: null, "--data", Data);
        var copy = _directory["copy"];
        var restored = await CliRun.Of(["restore", Folder, "--data", copy]);
        Assert.True(restored.Code == ExitCode.Ok, restored.Error);
        await using var second = await RunningServer.StartCopyAsync(copy);
        using var http = new HttpClient();
        foreach (var (server, id) in (ValueTuple<RunningServer, string>[])[(original, "here"), (second, "there")])
        {
            await AssertKnowsAsync(server, "t-1");
            Assert.Equal(ExitCode.Ok, (await server.RunAsync($"transfer --debit cash --credit customers:42 --amount 0.01 --id {id}")).Code);
            foreach (var (ledger, receipt) in (ValueTuple<string, string>[])
                [("bank", "t-1"), ("bank", id), ("wide", "t-2"), ("wide", "t-3")])
            {
                var key = _directory.Write($"{id}-{ledger}.vkey", await http.GetStringAsync($"{server.Url}/v1/ledgers/{ledger}/key"));
                var run = await server.RunAsync("receipt", "get", receipt, "--ledger", ledger, "--key", key);
                Assert.True(run.Code == ExitCode.Ok, run.Error);
            }
        }

        // The original's trusted key does not verify the copy, and no key change leads to the copy's key.
        var trusted = _directory["here-bank.vkey"];
        Assert.Equal("", (await second.RunAsync("signing-key changes")).Out);
        Assert.Equal(ExitCode.VerificationFailed, (await second.RunAsync("receipt", "get", "t-1", "--key", trusted)).Code);
        Assert.Contains("the store is a copy", (await CliRun.Of(["audit", copy])).Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.VerificationFailed, (await CliRun.Of(["audit", copy, "--key", trusted])).Code);
    }

    [Fact]
    public async Task A_backup_may_have_the_signing_key_encrypted()
    {
        var (passphrase, wrong) = (_directory.Write("passphrase", "correct horse\n"), _directory.Write("wrong", "battery staple\n"));
        await using (var server = await RunningServer.StartAsync(Data))
        {
            await server.OpenBankAsync();
            await BackUpAsync(copied: null, "--data", Data, "--with-key", passphrase);
            await server.StopAsync();
        }

        Assert.StartsWith(
            "-----BEGIN ENCRYPTED PRIVATE KEY", await File.ReadAllTextAsync(Path.Combine(Folder, "signing.key")), StringComparison.Ordinal);
        var back = _directory["back"];
        var refused = await CliRun.Of(["restore", Folder, "--data", back, "--replace", "--nothing-lost", "--with-key", wrong]);
        Assert.Equal(ExitCode.Usage, refused.Code);
        Assert.Contains("the passphrase is wrong", refused.Error, StringComparison.Ordinal);
        var restored = await CliRun.Of(["restore", Folder, "--data", back, "--replace", "--nothing-lost", "--with-key", passphrase]);
        Assert.True(restored.Code == ExitCode.Ok, restored.Error);
        Assert.Equal(await File.ReadAllTextAsync(Key), await File.ReadAllTextAsync(Path.Combine(back, "signing.key")));
    }

    [Fact]
    public async Task Another_key_than_the_original_s_replaces_nothing()
    {
        await using var server = await RunningServer.StartAsync(Data);
        await server.OpenBankAsync();
        await BackUpAsync(copied: null, "--data", Data);
        await using var other = await RunningServer.StartAsync(_directory["other"]);

        var run = await CliRun.Of(
            ["restore", Folder, "--data", _directory["new"], "--replace", "--after-loss", "--key", $"{other.Data}/signing.key"]);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("which signs the ledgers of the backup", run.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_directory["new"]));
    }

    [Fact]
    public async Task A_folder_takes_the_backup_of_one_store_only()
    {
        await using var first = await RunningServer.StartAsync(Data);
        await first.OpenBankAsync();
        await BackUpAsync(copied: null, "--data", Data);
        var other = _directory["other"];
        await using var second = await RunningServer.StartAsync(other);
        await second.OpenBankAsync();

        var run = await CliRun.Of(["backup", "--data", other, "-o", Folder, "--key-kept-elsewhere"]);

        Assert.Equal(ExitCode.VerificationFailed, run.Code);
        Assert.Contains("the backup of another store", run.Error, StringComparison.Ordinal);
        await BackUpAsync(copied: 0, "--data", Data);
    }

    [Fact]
    public async Task A_restore_audits_all_blocks()
    {
        await using var server = await RunningServer.StartAsync(Data);
        await server.OpenBankAsync();
        await PlainBackup.MakeAsync(Data, Folder);
        var path = Path.Combine(Folder, "bank-0.blocks");
        var blocks = await File.ReadAllBytesAsync(path);
        blocks[100] ^= 1;
        await File.WriteAllBytesAsync(path, blocks);

        var restored = await RestoreAsync("--data", _directory["new"]);
        Assert.Equal(ExitCode.VerificationFailed, restored.Code);
        Assert.Contains("bank/0, block 1: ", restored.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_directory["new"]));
    }

    [Fact]
    public async Task A_backup_of_which_a_part_is_lost_is_restored_only_if_the_user_says_so()
    {
        await using var server = await RunningServer.StartAsync(Data);
        await server.OpenBankAsync();
        await PlainBackup.MakeAsync(Data, Folder);
        var bank = Path.Combine(Folder, "bank-0.blocks");
        var blocks = await File.ReadAllBytesAsync(bank);

        await File.WriteAllBytesAsync(bank, blocks[..^5]);
        await RequireRefusalAsync("is truncated: it has 3 blocks instead of 4");
        File.Delete(bank);
        await RequireRefusalAsync("bank-0.blocks' is missing");

        await File.WriteAllBytesAsync(bank, []);
        File.Delete(Path.Combine(Folder, "bank-0.state"));
        Assert.Equal(ExitCode.Ok, (await RestoreAsync("--data", _directory["new"])).Code);
        PlainBackup.Unlock(_directory["new"]);
        await using var restored = await RunningServer.StartAsync(_directory["new"]);
        await restored.OpenBankAsync();

        async Task RequireRefusalAsync(string words)
        {
            var run = await RestoreAsync("--data", _directory["new"]);
            Assert.Equal(ExitCode.VerificationFailed, run.Code);
            Assert.Contains(words, run.Error, StringComparison.Ordinal);
            Assert.False(Directory.Exists(_directory["new"]));
        }
    }

    [Fact]
    public async Task Keys_that_cannot_be_read_are_no_defect()
    {
        await RunningServer.CreateStoreAsync(Data);
        Directory.CreateDirectory(Path.Combine(Data, "access.json"));
        var run = await CliRun.Of(["key", "create", "admin", "--may", "administer", "--data", Data]);
        Assert.Equal(ExitCode.Unavailable, run.Code);
    }

    [Theory]
    [InlineData("Give the store to back up", "backup", "-o", "folder")]
    [InlineData("Give the store to back up", "backup", "-o", "folder", "--data", "a", "--store", "b")]
    [InlineData("no synod.json", "backup", "-o", "folder", "--data", "nowhere")]
    [InlineData("used only with --replace", "restore", "folder", "--data", "new", "--key", "key")]
    [InlineData("needs the original's signing key", "restore", "folder", "--data", "new", "--replace")]
    [InlineData("--lost needs --replace", "restore", "folder", "--data", "new", "--lost")]
    [InlineData("cannot be combined", "restore", "folder", "--data", "new", "--replace", "--after-loss", "--lost", "--with-key", "file")]
    [InlineData("--store needs --key", "restore", "folder", "--store", "UseDevelopmentStorage=true")]
    [InlineData("--key needs --with-key", "backup", "-o", "folder", "--data", "a", "--key", "key")]
    [InlineData("has no backup", "restore", "nowhere", "--data", "new", "--key", "key", "--replace", "--after-loss")]
    public async Task Bad_arguments_are_usage_errors_with_a_reason(string words, params string[] args)
    {
        var run = await CliRun.Of(args);
        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
    }

    private static async Task AssertKnowsAsync(RunningServer server, params string[] transactions)
    {
        foreach (var id in transactions)
        {
            var found = await server.RunAsync("transaction", "show", id);
            Assert.True(found.Code == ExitCode.Ok, found.Error);
        }
    }

    private async Task BackUpAsync(int? copied, params string[] store)
    {
        var run = await CliRun.Of(["backup", .. store, "-o", Folder, "--key-kept-elsewhere", "--json"]);
        Assert.True(run.Code == ExitCode.Ok, run.Error);
        Assert.Equal(copied ?? run.Json.GetProperty("copied").GetInt32(), run.Json.GetProperty("copied").GetInt32());
    }

    private Task<CliRun> RestoreAsync(params string[] store) =>
        CliRun.Of(["restore", Folder, .. store, "--key", Key, "--replace", "--nothing-lost"]);

    private static async Task<string?> LastBackupAsync(RunningServer server) =>
        (await server.RunAsync("status --json")).Json.GetProperty("lastBackup").GetString();
}
