using System.Text;
using Synod.Hosting;
using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests;

/// <summary>A backup that lacks a key says so: in its exit code, in the store's note, and when it is verified.</summary>
[Trait("Tier", "Thorough")]
public sealed class IncompleteBackupTests : BackedUpBank
{
    private string Folder => Files["backup"];

    private string BackUp => $"backup --data {Data} -o {Folder} --key-kept-elsewhere";

    private string Verify => $"backup verify {Folder}";

    private string SavedKey => Path.Combine(Folder, "signing.key");

    private string WithKey => $" --with-key {Files.Write("passphrase", "a rather long passphrase")}";

    private BackupNoteFile Note => new(Data);

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_verification_names_what_a_restore_would_not_bring_back()
    {
        await DoAsync(BackUp);
        await AssertResultAsync("", "lacks the signing key");
        await DoAsync(Verify + WithKey, ExitCode.VerificationFailed, "has no signing key");
        await DoAsync(BackUp + WithKey);
        await AssertResultAsync("", "can be restored");
        await DoAsync($"{Verify} --with-key {Files.Write("wrong", "another one")}", ExitCode.VerificationFailed, "passphrase is wrong");

        var saved = await File.ReadAllTextAsync(SavedKey);
        await File.WriteAllTextAsync(SavedKey, saved.Remove(100, 1));
        await DoAsync(Verify, ExitCode.VerificationFailed, "is damaged");
        await File.WriteAllBytesAsync(SavedKey, [0xff, .. Encoding.UTF8.GetBytes(saved[1..])]);
        await DoAsync(Verify, ExitCode.VerificationFailed, "is damaged");

        // Version 1.4 wrote no ids.
        await File.WriteAllTextAsync(SavedKey, saved.Split("Signs-With")[0]);
        await AssertResultAsync("", "signing key was not checked");
        await AssertResultAsync(WithKey, "can be restored");

        async Task AssertResultAsync(string options, string words)
        {
            Assert.Contains(words, (await DoAsync(Verify + options)).Out, StringComparison.Ordinal);
            var isRestorable = (await DoAsync($"{Verify}{options} --json")).Json.GetProperty("isRestorable").GetBoolean();
            Assert.Equal(words == "can be restored", isRestorable);
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_key_that_signs_nothing_is_not_saved_and_a_saved_one_that_was_replaced_is_reported()
    {
        new SigningKeyEditor(Files["other.key"]).Create();
        await DoAsync($"{BackUp}{WithKey} --key {Files["other.key"]}", ExitCode.Unavailable, "but not the signing key");
        Assert.Equal((false, null), (File.Exists(SavedKey), await Note.ReadAsync(default)));

        await File.WriteAllTextAsync(SavedKey, EncryptedSigningKey.Encrypt(Files["other.key"], "a rather long passphrase"));
        await DoAsync(BackUp, ExitCode.Unavailable, "Renew it with --with-key");
        await DoAsync(Verify, ExitCode.VerificationFailed, "lacks the key");

        await DoAsync(BackUp + WithKey);
        await DoAsync(Verify + WithKey);
        Assert.Null(await Note.ReadWarningAsync(default));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_versioned_bucket_has_one_version_of_the_signing_key_which_only_a_change_replaces()
    {
        var (place, file) = (new MemoryObjectStore(), Path.Combine(Data, "signing.key"));
        await using var data = await StoreLocation.OfDirectory(Data).ReadAsync(default);

        var first = await SaveAsync("old");
        Assert.Equal(first, await SaveAsync("old"));
        Assert.True(EncryptedSigningKey.IsCopyOf(await SaveAsync("new"), file, "new"));
        var added = new SigningKeyEditor(file).Add();
        Assert.Contains(added, EncryptedSigningKey.SignersOf(await SaveAsync("new"))!);

        async Task<string> SaveAsync(string passphrase)
        {
            var writer = new SegmentWriter(place, TimeProvider.System) { SigningKey = new SavedSigningKey(place, (file, passphrase)) };
            await writer.BackUpAsync(data.Store, Now, default);
            return Encoding.UTF8.GetString(Assert.Single(place.Versions, one => one.Name == "signing.key").Bytes);
        }
    }

    [Fact]
    public async Task A_continuous_backup_outlasts_an_absent_directory_and_notes_keys_that_it_cannot_save()
    {
        await Server.StopAsync();
        await DoAsync($"key create admin --may administer --data {Data}");
        await DoAsync($"backup --data {Files["none"]} -o {Folder} --every 1h", ExitCode.Usage);
        using var stop = new CancellationTokenSource();
        using var messages = new StringWriter();
        var (text, complete) = (Path.Combine(Data, "access.json"), "");
        var pauses = new Pauses(
            () => Directory.Move(Data, Files["away"]),
            () =>
            {
                Directory.Move(Files["away"], Data);
                complete = File.ReadAllText(Path.Combine(Data, "synod.backup"));
                File.Delete(text);
            },
            stop.Cancel);

        var host = new CliHost { Out = messages, Error = messages, Clock = pauses };
        var code = await SynodCli.RunAsync(CliRun.Split(BackUp + " --every 1h"), host, stop.Token);

        Assert.True(code == (int)ExitCode.Interrupted, messages.ToString());
        Assert.Contains("will be retried", messages.ToString(), StringComparison.Ordinal);
        Assert.Equal(complete.Trim(), (await Note.ReadAsync(default)).ToString());
        Assert.Contains("not the current API keys", await Note.ReadWarningAsync(default), StringComparison.Ordinal);
        await DoAsync(Verify, ExitCode.VerificationFailed, "later runs could not save them");
    }

    [Fact]
    public async Task A_continuous_backup_outlasts_a_damaged_ledger_and_notes_it()
    {
        await Server.StopAsync();
        await Rot.RowAsync(Data, acceptor: 1, slot: 2);
        using var stop = new CancellationTokenSource();
        using var messages = new StringWriter();

        var host = new CliHost { Out = messages, Error = messages, Clock = new Pauses(() => { }, stop.Cancel) };
        var code = await SynodCli.RunAsync(CliRun.Split(BackUp + " --every 1h"), host, stop.Token);

        Assert.True(code == (int)ExitCode.Interrupted, messages.ToString());
        Assert.Null(await Note.ReadAsync(default));
        Assert.Contains("bank/0", await Note.ReadWarningAsync(default), StringComparison.Ordinal);
        await DoAsync(BackUp, ExitCode.VerificationFailed, "bank/0");
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task A_continuous_backup_outlasts_the_upgrade_of_its_store()
    {
        await using var tables = await TableServer.StartAsync();
        await HomeStore.CreateAsync([tables.ConnectionString], Files["key"], origin: "synod/test");
        await using (var server = await RunningServer.StartOnTablesAsync(tables.ConnectionString, Files["key"], acceptors: 1))
        {
            await server.OpenBankAsync();
            await server.StopAsync();
        }

        using var stop = new CancellationTokenSource();
        using var messages = new StringWriter();
        var host = new CliHost { Out = messages, Error = messages, Clock = new Pauses(() => BeginUpgrade(tables), stop.Cancel) };

        var code = await SynodCli.RunAsync(["backup", "--store", tables.ConnectionString, "-o", Folder, "--every", "1h"], host, stop.Token);

        Assert.True(code == (int)ExitCode.Interrupted, messages.ToString());
        Assert.Contains("will be retried: The upgrade", messages.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_run_keeps_a_revocation_that_the_store_has_lost()
    {
        await Server.StopAsync();
        await DoAsync($"key create admin --may administer --data {Data}");
        await DoAsync($"key create leaked --may administer --data {Data}");
        File.Copy(Path.Combine(Data, "access.json"), Files["older"]);
        await DoAsync($"key revoke leaked --data {Data}");
        await DoAsync(BackUp);
        File.Copy(Files["older"], Path.Combine(Data, "access.json"), overwrite: true);

        await DoAsync(BackUp, ExitCode.Unavailable, "or revocations that the store lacks");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_run_keeps_the_revocation_of_an_erased_key_until_it_is_imported(bool isRevived)
    {
        var (lost, older, restored) = (Files["lost"], Files["older"], Files["restored"]);
        var admin = await CreateKeyAsync("admin", lost);
        await CreateKeyAsync("leaked", lost);
        await using (var original = await RunningServer.StartAsync(lost))
        {
            await Following.RunAsync(original.Url, "ledger create bank", admin);
            await Following.RunAsync(original.Url, "key upgrade", admin);
            await DoAsync($"backup --data {lost} -o {older} --key-kept-elsewhere");
            await Following.RunAsync(original.Url, "key revoke leaked", admin);
            await Following.RunAsync(original.Url, "erase author leaked", admin);
            await original.StopAsync();
        }

        await DoAsync($"backup --data {lost} -o {Folder} --key-kept-elsewhere");
        await DoAsync($"restore {Folder} --data {restored} --replace --nothing-lost --key {Path.Combine(lost, "signing.key")}");
        admin = await CreateKeyAsync("admin", restored);
        await using var server = await RunningServer.StartCopyAsync(restored);
        await Following.RunAsync(server.Url, isRevived ? $"key import {older} --accept-revocations-lost" : "key upgrade", admin);

        await DoAsync($"backup --data {restored} -o {Folder}", ExitCode.Unavailable, "or revocations that the store lacks");

        await Following.RunAsync(server.Url, $"key import {Folder} --accept-revocations-lost", admin);
        await DoAsync($"backup --data {restored} -o {Folder} --key-kept-elsewhere");
    }

    [Theory]
    [InlineData("older", "newer")]
    [InlineData("newer", "older")]
    public async Task An_older_backup_does_not_revive_a_key_that_was_erased_before_any_key_upgrade(string first, string second)
    {
        var (lost, restored) = (Files["lost"], Files["restored"]);
        var admin = await CreateKeyAsync("admin", lost);
        await CreateKeyAsync("leaked", lost);
        await using (var original = await RunningServer.StartAsync(lost))
        {
            await DoAsync($"backup --data {lost} -o {Files["older"]} --key-kept-elsewhere");
            await Following.RunAsync(original.Url, "key revoke leaked", admin);
            await Following.RunAsync(original.Url, "erase author leaked", admin);
            await DoAsync($"backup --data {lost} -o {Files["newer"]} --key-kept-elsewhere");
        }

        var rescue = await CreateKeyAsync("rescue", restored);
        await using var server = await RunningServer.StartCopyAsync(restored);
        await Following.RunAsync(server.Url, $"key import {Files[first]} --accept-revocations-lost", rescue);
        await Following.RunAsync(server.Url, $"key import {Files[second]} --accept-revocations-lost", rescue);

        var keys = (await DoAsync($"key list --data {restored} --json")).Json;
        Assert.Equal(["admin", "rescue"], keys.EnumerateArray().Select(key => key.GetProperty("name").GetString()));
    }

    private static void BeginUpgrade(TableServer tables) => Task.Run(async () =>
    {
        var table = tables.Service.Table("SynodStore");
        var row = (await table.GetAsync("store", "acceptor-1", default))!;
        row["Mode"] = "Upgrading";
        await table.PutAsync(row, default);
    }).GetAwaiter().GetResult();

    private async Task<string> CreateKeyAsync(string name, string data)
    {
        await RunningServer.CreateStoreAsync(data);
        return (await DoAsync($"key create {name} --may administer --data {data} --json")).Json.GetProperty("secret").GetString()!;
    }

    /// <summary>Ends each pause of an hour at once, after the next of some actions.</summary>
    private sealed class Pauses(params Action[] actions) : TimeProvider
    {
        private readonly Queue<Action> _actions = new(actions);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime == TimeSpan.FromHours(1))
            {
                _actions.Dequeue()();
                dueTime = TimeSpan.Zero;
            }

            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
