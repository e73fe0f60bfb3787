using Synod.Storage.Sqlite;
using static Synod.Cli.Tests.Following;
using static Synod.Cli.Tests.LockedBank;

namespace Synod.Cli.Tests;

/// <summary>After a restore, the signing key is where the server looks for it, and nowhere else.</summary>
public sealed class RestoredKeyTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();

    private string Restored => _scratch["restored"];

    private string Inside => Path.Combine(Restored, "signing.key");

    private string Outside => _scratch["outside.key"];

    private string Original => Path.Combine(_scratch.Data, "signing.key");

    private string BackUp => $"backup --data {_scratch.Data} -o {_scratch["backup"]}";

    private string Replace => $"restore {_scratch["backup"]} --data {Restored} --replace --after-loss";

    private string WithKey => $"--with-key {_scratch.Write("passphrase", "a rather long passphrase")}";

    public async Task InitializeAsync()
    {
        await (await StartAsync(_scratch.Data)).DisposeAsync();
        await RunAsync("", $"{BackUp} --key-kept-elsewhere");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_server_that_names_its_key_gets_no_copy_in_its_directory()
    {
        await RunAsync("", $"{Replace} --key {Original}");
        Assert.False(HasPrivateKey());

        Assert.Empty(await OpenAsync(Original));

        Assert.False(HasPrivateKey());
        await AssertRefusedAsync(key: null, "is missing");
    }

    [Fact]
    public async Task A_directory_without_a_key_is_repaired_with_the_servers_key()
    {
        File.Move(Original, Outside);

        Assert.Contains("Name the server's with --key", (await CliRun.Of($"mend --data {_scratch.Data}")).Error, StringComparison.Ordinal);
        await RunAsync("", $"mend --data {_scratch.Data} --key {Outside}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_repair_before_the_first_start_leaves_the_key_where_it_is(bool namesKey)
    {
        await RunAsync("", $"{Replace} --key {Original}");

        await RunAsync("", namesKey ? $"mend --data {Restored} --key {Original}" : $"mend --data {Restored}");

        Assert.False(HasPrivateKey());
        Assert.Empty(await OpenAsync(key: null));
    }

    [Fact]
    public async Task A_first_start_without_a_key_copies_the_one_that_the_restore_named()
    {
        await RunAsync("", $"{Replace} --key {Original}");
        await RunAsync("", $"signing-key list --data {Restored}");
        File.Move(Original, Outside);
        await AssertRefusedAsync(key: null, $"Copy that file to '{Inside}', or name it with --key");
        File.Move(Outside, Original);

        Assert.Empty(await OpenAsync(key: null));

        File.Delete(Original);
        Assert.Empty(await OpenAsync(key: null));
    }

    [Fact]
    public async Task A_store_for_version_2_has_the_key_in_its_directory()
    {
        var older = _scratch["older"];
        await (await RunningServer.StartAsync(Options(older) with { MaxFormat = 12 })).DisposeAsync();
        await RunAsync("", $"backup --data {older} -o {older}.backup --key-kept-elsewhere");

        await RunAsync("", $"restore {older}.backup --data {Restored} --replace --after-loss --max-format 12 --key {older}/signing.key");

        Assert.True(File.Exists(Inside));
    }

    [Fact]
    public async Task The_saved_key_is_written_to_the_file_that_the_server_names()
    {
        await RunAsync("", $"{BackUp} {WithKey}");

        await RunAsync("", $"{Replace} {WithKey} --key {Outside}");

        Assert.Empty(await OpenAsync(Outside));
        Assert.False(HasPrivateKey());
    }

    [Fact]
    public async Task The_restore_and_a_refused_start_name_the_key_in_the_directory()
    {
        await RunAsync("", $"{BackUp} {WithKey}");

        Assert.Contains($"The signing key is in '{Inside}'", (await RunAsync("", $"{Replace} {WithKey}")).Error, StringComparison.Ordinal);
        await AssertRefusedAsync(Outside, $"Move '{Inside}' there");

        File.Move(Inside, Outside);
        Assert.Empty(await OpenAsync(Outside));
    }

    [FactIf(Has.Linux)]
    public async Task A_start_names_an_unused_key_in_its_directory_but_not_a_link_to_its_own()
    {
        await RunAsync("", $"{Replace} --key {Original}");
        File.Copy(Original, Inside);
        File.SetLastWriteTimeUtc(Inside, DateTime.UnixEpoch);
        File.CreateSymbolicLink(Outside, Inside);

        Assert.Contains($"'{Inside}' is not used", Assert.Single(await OpenAsync(Original)), StringComparison.Ordinal);
        Assert.Empty(await OpenAsync(Outside));
    }

    private bool HasPrivateKey() => Directory.EnumerateFiles(Restored, "*", SearchOption.AllDirectories)
        .Any(file => File.ReadAllBytes(file).AsSpan().IndexOf("PRIVATE KEY"u8) >= 0);

    // Opens the restored directory as a server does, and returns its warnings.
    private async Task<IReadOnlyList<string>> OpenAsync(string? key)
    {
        await using var store = SqliteStoreDirectory.OpenOrCreate(Restored, null, null, TimeProvider.System, key);
        return store.Warnings;
    }

    private async Task AssertRefusedAsync(string? key, string words) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<StoreDirectoryException>(() => OpenAsync(key))).Message, StringComparison.Ordinal);
}
