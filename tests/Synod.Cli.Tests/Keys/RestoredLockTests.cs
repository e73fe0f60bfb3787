using System.Net;
using static Synod.Cli.Tests.Following;
using static Synod.Cli.Tests.LockedBank;

namespace Synod.Cli.Tests;

/// <summary>A service that required API keys requires them after a restore, and after the loss of a disk.</summary>
public sealed class RestoredLockTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private string Backup => _scratch["backup"];

    private string Restored => _scratch["restored"];

    private string SigningKey => Path.Combine(_scratch.Data, "signing.key");

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restored_directory_admits_nobody_until_it_has_the_advised_key(bool replaces)
    {
        await BackUpLockedBankAsync();

        var restore = await RestoreAsync(replaces ? $" --replace --after-loss --key {SigningKey}" : "");

        await using (var early = await RunningServer.StartCopyAsync(Restored))
        {
            await AssertLockedAsync(early.Url);
            Assert.Equal(HttpStatusCode.Unauthorized, await ReadAsync(early.Url, First));
        }

        var key = await CreateAdvisedKeyAsync(restore, "--data", Restored);
        await using var server = await RunningServer.StartCopyAsync(Restored);
        Assert.Equal(HttpStatusCode.OK, await ReadAsync(server.Url, key));
        Assert.Single((await RunAsync(server.Url, "key history --json", key)).Json.EnumerateArray());
    }

    [Theory]
    [InlineData(false, HttpStatusCode.OK, "or start the service with --first-key")]
    [InlineData(true, HttpStatusCode.Unauthorized, "ignores --first-key")]
    public async Task The_first_key_opens_a_restored_store_unless_the_backup_has_its_revocation(
        bool isRevoked, HttpStatusCode status, string advice)
    {
        await using (var original = await StartAsync(_scratch.Data))
        {
            await RunAsync(original.Url, "key create other --may administer", First);
            await RunAsync(original.Url, isRevoked ? "key revoke first" : "key revoke other", First);
            await BackUpAsync();
        }

        var restore = await RestoreAsync();

        await using var server = await RunningServer.StartAsync(WithFirstKey(Options(Restored)));
        Assert.Contains(advice, restore.Error, StringComparison.Ordinal);
        Assert.Equal(status, await ReadAsync(server.Url, First));
        await AssertLockedAsync(server.Url);
    }

    [Fact]
    public async Task A_store_that_never_had_keys_stays_open_until_a_run_finds_its_first_key()
    {
        await BackUpOpenBankAsync();
        await RestoreAsync();
        await RunAsync("", $"key create ops --may administer --data {_scratch.Data}");
        await BackUpAsync();
        await RunAsync("", $"restore {Backup} --data {_scratch["later"]}");

        await using var before = await RunningServer.StartCopyAsync(Restored);
        await using var after = await RunningServer.StartCopyAsync(_scratch["later"]);

        Assert.Equal(HttpStatusCode.OK, await ReadAsync(before.Url));
        await AssertLockedAsync(after.Url);
    }

    [Fact]
    public async Task A_backup_that_does_not_say_is_restored_with_a_lock()
    {
        await BackUpOpenBankAsync();
        using var place = new FolderObjectStore(Backup, default);
        var (manifest, tag) = Manifest.Read(place)!.Value;
        place.Write(Manifest.Name, (manifest with { HadKeys = null }).Encode(), tag);

        var restore = await RestoreAsync();

        await using var server = await RunningServer.StartCopyAsync(Restored);
        Assert.Contains("does not say whether", restore.Error, StringComparison.Ordinal);
        await AssertLockedAsync(server.Url);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task Restored_tables_admit_nobody_until_they_have_the_advised_key()
    {
        var azurite = await Azurite.SharedAzurite.NewTablesAsync();
        await AssertLockedAfterRestoreToAsync(azurite.ConnectionString);
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task A_restored_database_admits_nobody_until_it_has_the_advised_key()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await AssertLockedAfterRestoreToAsync(postgres.NewUrl());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_lock_survives_the_loss_of_the_data_directorys_disk(bool isKeyFirst)
    {
        var create = $"key create ops --may administer --data {_scratch.Data} --json";
        await using (var original = await RunningServer.StartAsync(_scratch.Data))
        {
            await original.OpenBankAsync();
            string[] lines = [create, $"acceptors add --at {_scratch["two"]} --at {_scratch["three"]} --data {_scratch.Data}"];
            await RunAsync("", lines[isKeyFirst ? 0 : 1]);
            await RunAsync("", lines[isKeyFirst ? 1 : 0]);
        }

        Directory.Move(_scratch.Data, _scratch["lost"]);
        Directory.CreateDirectory(_scratch.Data);
        File.Copy(_scratch["three/synod.json.copy"], Path.Combine(_scratch.Data, "synod.json"));
        File.Copy(_scratch["lost/signing.key"], SigningKey);

        await using (var early = await RunningServer.StartCopyAsync(_scratch.Data))
        {
            await AssertLockedAsync(early.Url, HttpStatusCode.ServiceUnavailable);
        }

        var key = SecretIn(await RunAsync("", create));
        await using var server = await RunningServer.StartCopyAsync(_scratch.Data);
        Assert.Equal(HttpStatusCode.OK, await ReadAsync(server.Url, key));
    }

    private async Task AssertLockedAfterRestoreToAsync(string connection)
    {
        await BackUpLockedBankAsync();
        var restore = await RunAsync("", $"restore {Backup} --store {connection} --replace --after-loss --key {SigningKey}");
        var options = Options(_scratch["index"]) with { Stores = [connection], Key = SigningKey };
        await using (var early = await RunningServer.StartAsync(options))
        {
            await AssertLockedAsync(early.Url);
        }

        var key = await CreateAdvisedKeyAsync(restore, "--store", connection);
        await using var server = await RunningServer.StartAsync(options);
        Assert.Equal(HttpStatusCode.OK, await ReadAsync(server.Url, key));
    }

    private async Task BackUpLockedBankAsync()
    {
        await using var original = await StartAsync(_scratch.Data);
        await BackUpAsync();
    }

    private async Task BackUpOpenBankAsync()
    {
        await using var original = await RunningServer.StartAsync(_scratch.Data);
        await original.OpenBankAsync();
        await BackUpAsync();
    }

    private Task<CliRun> BackUpAsync() => RunAsync("", $"backup --data {_scratch.Data} -o {Backup} --key-kept-elsewhere");

    private Task<CliRun> RestoreAsync(string options = "") => RunAsync("", $"restore {Backup} --data {Restored}{options}");
}
