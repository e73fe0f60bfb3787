namespace Synod.Storage.Sqlite.Tests;

/// <summary>What a data directory says of the place where it is: beside its original, or on another machine.</summary>
public sealed class StoreCopyTests : StoreDirectoryTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_copy_is_refused_until_its_promotion_and_the_original_says_nothing(bool hasNote)
    {
        await Open(3).DisposeAsync();
        Copy(Root, Beside("copy"));
        if (!hasNote)
        {
            File.Delete(Beside("copy/synod.files"));
        }

        // A command that signs nothing may open the copy, and does not make it an original.
        await SqliteStoreDirectory.OpenAnyOrCreate(Beside("copy"), null, null, TimeProvider.System).DisposeAsync();
        var refusal = (await Assert.ThrowsAsync<StoreDirectoryException>(() => WarningsAsync(Beside("copy")))).Message;
        Assert.Matches("is a copy.*synod restore", refusal);
        Assert.Contains($"synod promote --data {Beside("copy")} --after-loss", refusal, StringComparison.Ordinal);
        Assert.Empty(await WarningsAsync(Root));

        SqliteStoreDirectory.Promote(Beside("copy"), Proofs.Timeline.First);
        Assert.Empty(await WarningsAsync(Beside("copy")));
        File.Delete(Beside("copy/synod.files"));
        Assert.Empty(await WarningsAsync(Beside("copy")));
    }

    [Theory]
    [InlineData(7u, false)]
    [InlineData(0u, true)]
    public async Task A_member_gets_a_new_journal_only_after_a_loss(uint timeline, bool keepsBallots)
    {
        await Open().DisposeAsync();
        Directory.CreateDirectory(In("consortium/trade"));
        await File.WriteAllTextAsync(In("consortium/trade/ballots"), "");
        await File.WriteAllTextAsync(In("consortium/trade/decisions"), "");

        SqliteStoreDirectory.Promote(Root, new Proofs.Timeline(timeline));

        Assert.Equal((keepsBallots, true), (File.Exists(In("consortium/trade/ballots")), File.Exists(In("consortium/trade/decisions"))));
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
    [InlineData("nfs4", false, true)]
    [InlineData("cifs", false, true)]
    [InlineData("NTFS", true, true)]
    [InlineData("virtiofs", false, false)]
    [InlineData("9p", false, false)]
    [InlineData("ecryptfs", false, false)]
    public void Votes_are_refused_only_where_the_share_is_certain(string format, bool isWindows, bool isRefused) =>
        Assert.Equal(isRefused, NetworkShare.FindRefusal("/data", format, DriveType.Network, isWindows) is not null);

    [Fact]
    public async Task A_left_index_is_deleted_once_no_process_has_it_open()
    {
        await using (var index = IndexDirectory.Open(Root, new string('a', 32)))
        {
            Directory.CreateDirectory(In("index"));
            await File.WriteAllTextAsync(In("index/1.run"), "");
            Assert.Contains("Another process has it open", IndexDirectory.DeleteLeftIndex(Root), StringComparison.Ordinal);
            Assert.True(File.Exists(In("index/1.run")));
        }

        Assert.Null(IndexDirectory.DeleteLeftIndex(Root));
        Assert.Equal([In("synod.lock")], Directory.GetFiles(Root, "*", SearchOption.AllDirectories));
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
