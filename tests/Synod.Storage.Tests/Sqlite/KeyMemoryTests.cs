using Microsoft.Extensions.Time.Testing;
using Synod.Hosting;
using Synod.Proofs;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>A data directory whose signing key is outside it, and remembers it.</summary>
public sealed class KeyMemoryTests : StoreDirectoryTest
{
    private string Key => Beside("signing.key");

    [Theory]
    [InlineData(null)]
    [InlineData("example.com/ledgers")]
    public async Task An_unmounted_volume_is_refused_and_left_empty_until_it_is_back(string? origin)
    {
        await ServeAsync(origin);
        Directory.Move(Root, Beside("unmounted"));

        await AssertRefusedAsync("There is no store .* 'synod restore --replace --after-loss'", origin);

        Directory.Move(Beside("unmounted"), Root);
        Assert.Empty(await ServeAsync(origin));
    }

    [Fact]
    public async Task A_rotated_key_begins_no_second_store_and_a_new_key_does_under_another_origin()
    {
        await ServeAsync("example.com/ledgers");
        Directory.Delete(Root, recursive: true);
        var keys = new SigningKeyEditor(Key);
        keys.Use(keys.Add());
        await AssertRefusedAsync("remembers the store");

        File.Delete(Key);
        await AssertRefusedAsync("remembers the store", "example.com/ledgers");
        Assert.Empty(await ServeAsync());
    }

    [Fact]
    public async Task A_directory_that_was_set_back_in_place_is_refused_until_its_promotion()
    {
        await ServeAsync();
        var snapshot = await File.ReadAllTextAsync(In("synod.count"));
        await ServeAsync();
        await File.WriteAllTextAsync(In("synod.count"), snapshot);

        await AssertRefusedAsync("was set back.*'synod promote --data .* --after-loss'");

        SqliteStoreDirectory.Promote(Root, new Timeline(7));
        Assert.Empty(await ServeAsync());
    }

    [Fact]
    public async Task A_snapshot_of_a_running_server_is_noticed_without_a_clean_stop()
    {
        await ServeAsync();
        var (files, memory, time) = (StoreFiles.In(Root), KeyMemory.Of(Key), new FakeTimeProvider());
        await using var counter = new RollbackCounter(files, memory, "votes", time);
        var snapshot = await File.ReadAllTextAsync(files.Count);
        time.Advance(RollbackCounter.Period);
        Assert.False(RollbackCounter.IsSetBack(files, memory, "votes"));

        await File.WriteAllTextAsync(files.Count, snapshot);
        time.Advance(RollbackCounter.Period);

        Assert.True(RollbackCounter.IsSetBack(files, memory, "votes"));
        Assert.Contains("replaced while it was open", counter.Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volume_that_was_detached_under_a_running_server_serves_at_its_return()
    {
        await ServeAsync();
        var (files, memory, time) = (StoreFiles.In(Root), KeyMemory.Of(Key), new FakeTimeProvider());
        await using (new RollbackCounter(files, memory, "votes", time))
        {
            Directory.Move(Root, Beside("detached"));
            Directory.CreateDirectory(Root);
            time.Advance(RollbackCounter.Period);
        }

        Directory.Delete(Root);
        Directory.Move(Beside("detached"), Root);
        Assert.False(RollbackCounter.IsSetBack(files, memory, "votes"));
    }

    [Fact]
    public async Task A_directory_that_replaces_a_lost_disk_is_not_set_back_once_it_has_an_acceptor()
    {
        await ServeAsync();
        var (files, memory, time) = (StoreFiles.In(Root), KeyMemory.Of(Key), new FakeTimeProvider());
        await new RollbackCounter(files, memory, "votes", time).DisposeAsync();
        File.Delete(files.Count);
        File.Move(files.Acceptor(1), Beside("acceptor"));

        await using var counter = new RollbackCounter(files, memory, "votes", time);
        File.Move(Beside("acceptor"), files.Acceptor(1));

        Assert.False(RollbackCounter.IsSetBack(files, memory, "votes"));
    }

    [Fact]
    public async Task A_store_that_is_older_than_the_memory_is_refused_beside_its_successor()
    {
        await ServeAsync("example.com/ledgers");
        Directory.Delete(Key + ".memory", recursive: true);
        using var signer = SigningKeyFile.Open(Key, false, null);
        KeyMemory.Of(Key).Remember("successor", new Timeline(7).PrefixOf("example.com/ledgers"), signer);

        await AssertRefusedAsync("was replaced.*successor");
    }

    [Fact]
    public async Task Two_servers_on_one_directory_and_an_older_memory_raise_no_alarm()
    {
        await ServeAsync();
        var count = Directory.GetFiles(Key + ".memory", "*.count").Single();
        var older = await File.ReadAllTextAsync(count);
        await using (var first = DirectoryStore.Open(Root, null, null, Key))
        {
            Assert.Empty(await ServeAsync());
        }

        Assert.Empty(await ServeAsync());
        await File.WriteAllTextAsync(count, older);
        Assert.Empty(await ServeAsync());
    }

    [Fact]
    public async Task A_key_in_a_folder_that_cannot_be_written_is_remembered_in_the_state_folder()
    {
        new SigningKeyEditor(Key).Create();
        await File.WriteAllTextAsync(Key + ".memory", "No folder can be made here.");
        await ServeAsync();
        Assert.Empty(await ServeAsync());

        Directory.Move(Root, Beside("unmounted"));

        await AssertRefusedAsync("There is no store .*synod-state.* remembers the store");
    }

    [Fact]
    public async Task A_store_that_nothing_can_remember_serves_and_asks_for_must_exist()
    {
        await File.WriteAllTextAsync(Key + ".memory", "No folder can be made here.");
        await File.WriteAllTextAsync(Beside(".synod-state"), "Nor here.");

        Assert.Empty(await ServeAsync());
        Assert.Contains("set --must-exist", Assert.Single(await ServeAsync()), StringComparison.Ordinal);
        Assert.Empty(await ServeAsync(mustExist: true));
    }

    [Fact]
    public async Task A_second_store_is_first_told_to_get_a_key_of_its_own()
    {
        await ServeAsync();

        var refusal = Assert.Throws<StoreDirectoryException>(() => DirectoryStore.Open(Beside("staging"), null, null, Key));

        Assert.Matches("For other books, give --key a new file.*restore.*delete", refusal.Message);
        await DirectoryStore.Open(Beside("staging"), null, null, Beside("staging.key")).DisposeAsync();
        Assert.Equal("*\n", await File.ReadAllTextAsync(Beside("signing.key.memory/.gitignore")));
    }

    [Fact]
    public async Task A_key_that_is_named_inside_the_directory_has_no_memory_there()
    {
        await DirectoryStore.Open(Root, null, null, In("own.pem")).DisposeAsync();

        Assert.Empty(Directory.GetDirectories(Root, "*.memory"));
    }

    private async Task<IReadOnlyList<string>> ServeAsync(string? origin = null, bool mustExist = false)
    {
        await using var store = DirectoryStore.Open(Root, null, origin, Key, rules: new DirectoryRules { MustExist = mustExist });
        return store.Warnings;
    }

    private async Task AssertRefusedAsync(string pattern, string? origin = null) =>
        Assert.Matches(pattern, (await Assert.ThrowsAsync<StoreDirectoryException>(() => ServeAsync(origin))).Message);
}
