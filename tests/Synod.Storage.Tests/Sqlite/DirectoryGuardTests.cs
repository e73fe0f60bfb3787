using System.Text.RegularExpressions;
using Microsoft.Extensions.Time.Testing;
using Synod.Ledger;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>A data directory in the default layout, with its signing key inside.</summary>
public sealed partial class DirectoryGuardTests : StoreDirectoryTest
{
    private static readonly DirectoryRules Server = new();
    private static readonly DirectoryRules Production = new() { IsDevelopment = false };
    private static readonly DirectoryRules Development = new() { IsDevelopment = true };

    [Fact]
    public async Task A_server_remembers_its_directory_from_its_first_API_key_on()
    {
        await ServeAsync(Server);
        Directory.Delete(Root, recursive: true);
        await using (var store = DirectoryStore.Open(Root, null, null))
        {
            await store.Keys!.LockAsync(default);
            Assert.Single(Directory.GetFiles(Beside(".synod-state"), "store.json", SearchOption.AllDirectories));
        }

        Directory.Move(Root, Beside("unmounted"));
        Assert.Matches("There is no store .* For other books, name another directory", Refusal(Server with { Create = true }));

        Directory.Move(Beside("unmounted"), Root);
        Assert.Empty(await ServeAsync(Server));
    }

    [Fact]
    public async Task A_volume_that_is_unmounted_with_the_key_beside_the_directory_is_missed()
    {
        var (data, key) = (Beside("volume/data"), Beside("volume/signing.key"));
        await using (var store = DirectoryStore.Open(data, null, null, key))
        {
            await store.Keys!.LockAsync(default);
        }

        Directory.Move(Beside("volume"), Beside("unmounted"));

        var refusal = Assert.Throws<StoreDirectoryException>(() => DirectoryStore.Open(data, null, null, key));
        Assert.Contains("remembers the store", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_that_is_provided_again_without_its_memory_begins_no_store_at_the_same_path()
    {
        var key = Beside("signing.key");
        await DirectoryStore.Open(Root, null, null, key, rules: Production).DisposeAsync();
        Directory.Delete(key + ".memory", recursive: true);
        Directory.Move(Root, Beside("unmounted"));

        var refusal = Assert.Throws<StoreDirectoryException>(() => DirectoryStore.Open(Root, null, null, key, rules: Production));

        Assert.Matches("remembers the store .* give --key a new file, and name another directory", refusal.Message);
    }

    [Fact]
    public async Task A_key_keeps_its_memory_when_its_folder_becomes_writable()
    {
        var key = Beside("signing.key");
        await File.WriteAllTextAsync(key + ".memory", "No folder can be made here.");
        await DirectoryStore.Open(Root, null, null, key).DisposeAsync();
        File.Delete(key + ".memory");

        var refusal = Assert.Throws<StoreDirectoryException>(() => DirectoryStore.Open(Beside("second"), null, null, key));

        Assert.Contains("remembers the store", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_store_under_the_mount_point_is_refused_until_the_memory_is_deleted()
    {
        await SqliteStoreDirectory.OpenOrCreate(Root, null, null, new FakeTimeProvider(DateTimeOffset.UnixEpoch)).DisposeAsync();
        await SqliteStoreDirectory.OpenOrCreate(Beside("stale"), null, null, new FakeTimeProvider()).DisposeAsync();
        await ServeAsync(Production);
        Directory.Move(Root, Beside("unmounted"));
        Directory.Move(Beside("stale"), Root);

        var refusal = Refusal(Production);

        Assert.Matches("has the store .* remembers the store .* Mount the volume", refusal);
        Directory.Delete(Deletion().Match(refusal).Groups["memory"].Value, recursive: true);
        Assert.Empty(await ServeAsync(Production));
    }

    [Fact]
    public async Task A_store_that_was_restored_beside_the_serving_one_may_take_its_path()
    {
        await ServeAsync(Production);
        await SqliteStoreDirectory.OpenOrCreate(Beside("restored"), null, null, TimeProvider.System).DisposeAsync();
        await ServeAsync(Production);
        Directory.Move(Root, Beside("former"));
        Directory.Move(Beside("restored"), Root);

        Assert.Empty(await ServeAsync(Production));
    }

    [Fact]
    public async Task A_restored_store_that_was_replaced_is_refused_before_it_has_copied_its_key()
    {
        const string Origin = "example.com/ledgers";
        var key = Beside("later/signing.key");
        await SqliteStoreDirectory.OpenOrCreate(Beside("later"), null, Origin, TimeProvider.System).DisposeAsync();
        SqliteStoreDirectory.Promote(Beside("later"), new Proofs.Timeline(7));
        await DirectoryStore.Open(Beside("later"), null, null, rules: Production).DisposeAsync();

        await SqliteStoreDirectory.RestoreAsync(
            Root, 1, StoreFormats.Newest, (Origin, Proofs.Timeline.First, key), TimeProvider.System, _ => Task.CompletedTask,
            _ => Task.CompletedTask, leavesKey: true);

        Assert.Contains("was replaced", Refusal(Production), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_container_warns_of_a_memory_that_its_store_would_outlast()
    {
        await ServeAsync(Production);

        Assert.Contains("is on no volume", Assert.Single(WarningsOf(Production, IsMemory)), StringComparison.Ordinal);
        Assert.Empty(WarningsOf(Production with { MustExist = true }, IsMemory));
        Assert.Empty(WarningsOf(Production, _ => true));

        static bool IsMemory(string path) => path.EndsWith(".synod-state", StringComparison.Ordinal);

        IEnumerable<string> WarningsOf(DirectoryRules rules, Func<string, bool> isLost) =>
            new DirectoryGuard(Root, key: null, rules) { IsLostWithContainer = isLost }.Warnings;
    }

    [Fact]
    public async Task A_deployed_application_begins_anew_only_after_the_memory_is_deleted()
    {
        await ServeAsync(Production);
        Directory.Delete(Root, recursive: true);

        var memory = Deletion().Match(Refusal(Production)).Groups["memory"].Value;
        Directory.Delete(memory, recursive: true);

        Assert.Empty(await ServeAsync(Production));
    }

    [Fact]
    public async Task A_developer_may_delete_the_directory_and_leaves_nothing_behind()
    {
        await ServeAsync(Development);
        Directory.Delete(Root, recursive: true);

        Assert.Empty(await ServeAsync(Development));
        Assert.Equal([Root], Directory.GetFileSystemEntries(Beside("")));
    }

    [FactIf(Has.Linux)]
    public async Task A_keyless_store_on_another_file_system_may_be_deleted_but_not_unmounted()
    {
        var volume = Directory.CreateDirectory($"/dev/shm/synod-{Guid.NewGuid():N}");
        try
        {
            Directory.CreateSymbolicLink(Root, volume.FullName);
            await ServeAsync(Server);
            volume.Delete(recursive: true);
            volume.Create();
            await ServeAsync(Server);

            Directory.Delete(Root);
            Directory.CreateDirectory(Root);

            Assert.Contains("Mount the volume", Refusal(Server), StringComparison.Ordinal);
        }
        finally
        {
            volume.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task A_deployed_application_opens_a_store_at_a_relative_path_but_creates_none()
    {
        var relative = Path.GetRelativePath(".", Root);
        var refusal = Assert.Throws<StoreDirectoryException>(() => DirectoryStore.Open(relative, null, null, rules: Production));
        Assert.Matches("relative path.*Synod:Data", refusal.Message);
        Assert.False(Directory.Exists(Root));

        await DirectoryStore.Open(relative, null, null, rules: Development).DisposeAsync();

        await DirectoryStore.Open(relative, null, null, rules: Production).DisposeAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Votes_that_were_copied_over_the_present_ones_are_refused_without_any_memory(int acceptors)
    {
        await using (DirectoryStore.Open(Root, acceptors, null))
        {
            // The backup is of the same run, so only the stop tells them apart.
            Array.ForEach(Directory.GetFiles(Root, "acceptor-*.db"), votes => Scratch.Sql(votes, $"VACUUM INTO '{BackupOf(votes)}'"));
        }

        Array.ForEach(Directory.GetFiles(Root, "acceptor-*.db"), votes => File.WriteAllBytes(votes, File.ReadAllBytes(BackupOf(votes))));

        Assert.Matches("is a copy.*synod promote", Refusal(Server));

        string BackupOf(string votes) => Beside(Path.GetFileName(votes));
    }

    [Fact]
    public async Task A_running_server_renews_its_stamp()
    {
        await using var store = Open();
        var (files, time) = (StoreFiles.In(Root), new FakeTimeProvider());
        await using var counter = new RollbackCounter(files, memory: null, "votes", time);
        var stamp = VoteStamps.Newest(files);

        time.Advance(RollbackCounter.Period);

        Assert.True(VoteStamps.Newest(files) > stamp);
        Assert.False(CopyCheck.IsCopy(files));
    }

    [Fact]
    public async Task In_Development_a_copy_begins_a_timeline_and_its_original_goes_on()
    {
        await ServeAsync(Production);
        Copy(Root, Beside("laptop"));

        await using (var copy = DirectoryStore.Open(Beside("laptop"), null, null, rules: Development))
        {
            Assert.Contains("/timeline-", copy.Origin, StringComparison.Ordinal);
        }

        Assert.Empty(await ServeAsync(Production));
    }

    [Fact]
    public async Task The_code_of_a_refusal_accepts_a_snapshot_only_once()
    {
        await ServeAsync(Production);
        Copy(Root, Beside("snapshot"));
        await ServeAsync(Production);
        SetBack();
        Assert.Contains("was set back", Refusal(Production with { AcceptCopy = "00000000" }), StringComparison.Ordinal);
        var accepting = Production with { AcceptCopy = CodeIn(Refusal(Production)) };

        Assert.Contains("has begun the timeline", Assert.Single(await ServeAsync(accepting)), StringComparison.Ordinal);
        Assert.Empty(await ServeAsync(accepting));

        SetBack();
        Assert.NotEqual(accepting.AcceptCopy, CodeIn(Refusal(accepting)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_witness_does_not_cosign_on_an_older_directory_until_its_move_is_confirmed(bool isSnapshot)
    {
        await FollowAsync(cosigns: true);
        Copy(Root, Beside("snapshot"));
        await FollowAsync(cosigns: true);
        if (isSnapshot)
        {
            SetBack();
        }
        else
        {
            Copy(Beside("snapshot"), Root);
        }

        await FollowAsync(cosigns: false);
        var refusal = await Assert.ThrowsAsync<StoreDirectoryException>(() => FollowAsync(cosigns: true));

        await FollowAsync(cosigns: true, CodeIn(refusal.Message));
        await FollowAsync(cosigns: true);
    }

    private static string CodeIn(string refusal) => Assert.Single(Code().Matches(refusal)).Groups["code"].Value;

    [GeneratedRegex("--accept-copy (?<code>[0-9a-f]{8})")]
    private static partial Regex Code();

    [GeneratedRegex("delete '(?<memory>[^']+)'")]
    private static partial Regex Deletion();

    // Existing files are overwritten in place, and keep their creation times.
    private static void Copy(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.WriteAllBytes(copy, File.ReadAllBytes(file));
        }
    }

    // As a disk's snapshot does, which leaves no trace in the directory.
    private void SetBack()
    {
        Array.ForEach(Directory.GetFiles(Root, "synod.stamp-*"), File.Delete);
        Copy(Beside("snapshot"), Root);
    }

    private async Task FollowAsync(bool cosigns, string? acceptCopy = null)
    {
        await using var replica = await ReplicaDirectory.OpenOrCreateAsync(Root, TimeProvider.System);
        replica.Watch(cosigns, acceptCopy);
    }

    private async Task<IReadOnlyList<string>> ServeAsync(DirectoryRules rules)
    {
        await using var store = DirectoryStore.Open(Root, null, null, rules: rules);
        return store.Warnings;
    }

    private string Refusal(DirectoryRules rules) =>
        Assert.Throws<StoreDirectoryException>(() => DirectoryStore.Open(Root, null, null, rules: rules)).Message;
}
