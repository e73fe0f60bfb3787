namespace Synod.Storage.Sqlite.Tests;

/// <summary>What a data directory says of the place where it is: beside its original, or on another machine.</summary>
public sealed class StoreCopyTests : StoreDirectoryTest
{
    [Fact]
    public async Task A_copy_says_so_until_a_person_accepts_it_and_the_original_says_nothing()
    {
        await Open(3).DisposeAsync();
        Copy(Root, Beside("copy"));

        for (var start = 0; start < 2; start++)
        {
            var warning = Assert.Single(await WarningsAsync(Beside("copy")));
            Assert.Contains("is a copy", warning, StringComparison.Ordinal);
            Assert.Contains("synod restore", warning, StringComparison.Ordinal);
            Assert.Contains($"synod promote --data {Beside("copy")} --after-loss", warning, StringComparison.Ordinal);
            Assert.Empty(await WarningsAsync(Root));
        }

        SqliteStoreDirectory.Promote(Beside("copy"), Proofs.Timeline.First);
        Assert.Empty(await WarningsAsync(Beside("copy")));
        Assert.Empty(await WarningsAsync(Beside("copy")));
    }

    [Fact]
    public async Task A_directory_that_was_moved_goes_on_without_a_word()
    {
        await Open().DisposeAsync();
        Directory.Move(Root, Beside("moved"));
        Assert.Empty(await WarningsAsync(Beside("moved")));
    }

    [Fact]
    public async Task One_acceptor_that_was_restored_does_not_make_a_copy()
    {
        await Open(3).DisposeAsync();
        LiveFile.Copy(In("acceptor-2.db"), Beside("backup"));
        File.Move(Beside("backup"), In("acceptor-2.db"), overwrite: true);
        Assert.Empty(await WarningsAsync(Root));
    }

    // Released versions wrote no note, and open a store that has one.
    [Fact]
    public async Task A_store_without_the_note_gets_it_at_its_next_start()
    {
        await Open().DisposeAsync();
        var note = File.ReadAllText(In("synod.files"));
        File.Delete(In("synod.files"));
        Assert.Empty(await WarningsAsync(Root));
        Assert.Equal(note, File.ReadAllText(In("synod.files")));
        Assert.StartsWith("acceptor-1.db 20", note, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nfs4", DriveType.Network, true)]
    [InlineData("cifs", DriveType.Network, true)]
    [InlineData("9p", DriveType.Unknown, true)]
    [InlineData("fuse.sshfs", DriveType.Unknown, true)]
    [InlineData("NTFS", DriveType.Network, true)]
    [InlineData("ext4", DriveType.Fixed, false)]
    [InlineData("overlay", DriveType.Fixed, false)]
    [InlineData("fuse.mergerfs", DriveType.Unknown, false)]
    public void A_network_share_is_worth_a_warning(string format, DriveType type, bool warns)
    {
        var warning = NetworkShare.Warning("/data", format, type);
        Assert.Equal(warns, warning is not null);
        if (warns)
        {
            Assert.StartsWith($"'/data' is on a network share ({format})", warning, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("nfs4", false)]
    [InlineData("cifs", true)]
    public void An_exclusive_index_may_be_on_NFS(string format, bool warns) =>
        Assert.Equal(warns, NetworkShare.Warning("/data", format, DriveType.Network, isExclusive: true) is not null);

    [Fact]
    public void A_directory_that_is_not_there_is_on_no_share() => Assert.Null(NetworkShare.Warning(Beside("missing")));

    private static async Task<IReadOnlyList<string>> WarningsAsync(string directory)
    {
        await using var store = SqliteStoreDirectory.OpenOrCreate(directory, null, null, TimeProvider.System);
        return store.Warnings;
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from))
        {
            LiveFile.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }

        foreach (var directory in Directory.GetDirectories(from))
        {
            Copy(directory, Path.Combine(to, Path.GetFileName(directory)));
        }
    }
}
