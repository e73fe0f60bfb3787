using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>The disk fails the write, or the flush, of each kind of file in a data directory. No such write is reported as done.</summary>
[Collection(BrokenDiskTests.Name)]
[Trait("Tier", "Thorough")]
public sealed class DiskFailureTests : IDisposable
{
    private const int Large = 60_000;

    private static readonly AcceptorIdentity Identity = new(new string('a', 32), 1, 1);

    private readonly Scratch _scratch = new();

    private string Data => _scratch["data"];

    public void Dispose() => _scratch.Delete();

    [BrokenDiskFact]
    public void A_file_whose_flush_failed_counts_as_failed_until_it_is_written_again()
    {
        using var file = File.OpenHandle(_scratch["file"], FileMode.CreateNew, FileAccess.ReadWrite);
        DurableFile.Write(file, [1], 0);
        using (new BrokenDisk(_scratch.Root, DiskCall.Flush, "file"))
        {
            var error = Assert.Throws<IOException>(() => Disk.Sync(file, "file"));
            Assert.StartsWith("'file' cannot be flushed to disk: ", error.Message, StringComparison.Ordinal);
        }

        Assert.Throws<IOException>(() => Disk.Sync(file));
        DurableFile.WriteAgain(file, 0);
        Disk.Sync(file);
    }

    [BrokenDiskTheory]
    [WriteAndFlush("synod.json.new")]
    [WriteAndFlush("synod.files.new")]
    [WriteAndFlush("signing.key.new")]
    [WriteAndFlush("acceptor-1.db.new")]
    [WriteAndFlush("acceptor-1.db.new-wal")]
    [WriteAndFlush("index.db.new")]
    [InlineData(DiskCall.Flush, "data")]
    public Task A_store_is_not_created(DiskCall call, string file) =>
        FailsAndThenWorksAsync<StoreDirectoryException>(call, file, () => OpenStore().DisposeAsync().AsTask());

    [BrokenDiskTheory]
    [WriteAndFlush("1.values")]
    [WriteAndFlush("votes.db-wal")]
    [InlineData(DiskCall.Flush, "votes")]
    public async Task A_vote_is_not_acknowledged(DiskCall call, string file)
    {
        await using var store = CreateVotes();
        await FailsAndThenWorksAsync<StoreException>(call, file, () => VoteAsync(store, 1));
        Assert.Equal(Sample.Voted(1, Large), (await store.ReadAsync(Sample.Shard, new Slot(1), default))?.State);
    }

    [BrokenDiskTheory]
    [InlineData(DiskCall.Write, 1)]
    [InlineData(DiskCall.Flush, 2)]
    public async Task A_file_of_values_takes_no_more_after_a_failed_flush(DiskCall call, int files)
    {
        await using var store = CreateVotes();
        await VoteAsync(store, 1);

        await FailsAndThenWorksAsync<StoreException>(call, ".values", () => VoteAsync(store, 2));

        Assert.Equal(files, Directory.GetFiles(_scratch["votes"]).Length);
        Assert.Equal(
            [Sample.Voted(1, Large), Sample.Voted(2, Large)],
            (await store.ReadRangeAsync(Sample.Shard, new Slot(1), 10, default)).Select(stored => stored.State));
    }

    [BrokenDiskTheory]
    [WriteAndFlush(".values")]
    [WriteAndFlush("votes.db")]
    public async Task An_erasure_is_not_done(DiskCall call, string file)
    {
        await using var store = CreateVotes();
        await VoteAsync(store, 1);
        var found = await store.ReadAsync(Sample.Shard, new Slot(1), default);
        await store.WriteAsync(Sample.Shard, new Slot(1), Sample.Voted(2, Large), found!.Version, default);

        await FailsAndThenWorksAsync<StoreException>(call, file, () => store.DestroyReplacedAsync(default).AsTask());
    }

    [BrokenDiskFact]
    public async Task An_erasure_does_not_write_the_zeros_of_an_earlier_one_again()
    {
        await using var store = CreateVotes();
        await VoteAsync(store, 1);
        var found = await store.ReadAsync(Sample.Shard, new Slot(1), default);
        await store.WriteAsync(Sample.Shard, new Slot(1), Sample.Voted(2, Large), found!.Version, default);
        await store.DestroyReplacedAsync(default);
        using var watched = new BrokenDisk(_scratch.Root, null, ".values");

        await store.DestroyReplacedAsync(default);

        Assert.False(watched.Saw(DiskCall.Write));
    }

    [BrokenDiskFact]
    public Task A_directory_is_not_created()
    {
        var inner = Path.Combine(Directory.CreateDirectory(Data).FullName, "inner");
        return FailsAndThenWorksAsync<IOException>(DiskCall.Flush, "data", () => Task.Run(() => DurableFile.CreateDirectory(inner)));
    }

    [BrokenDiskFact]
    public void A_log_whose_name_is_not_durable_takes_no_votes()
    {
        var path = Path.Combine(Directory.CreateDirectory(Data).FullName, "votes.db");
        SqliteSlotStore.Create(path, Identity);
        using var disk = new BrokenDisk(_scratch.Root, DiskCall.Flush, "data");

        var error = Assert.Throws<StoreException>(() => SqliteSlotStore.Open(path, Identity));

        Assert.Contains("cannot be made durable", error.Message, StringComparison.Ordinal);
    }

    [BrokenDiskTheory]
    [WriteAndFlush(".run")]
    [WriteAndFlush(".lines")]
    [WriteAndFlush(".heads")]
    [WriteAndFlush(".hashes")]
    [WriteAndFlush(".corrections")]
    [WriteAndFlush(".snapshot")]
    [WriteAndFlush("index.db-wal")]
    [InlineData(DiskCall.Flush, "index")]
    public async Task An_index_is_not_saved(DiskCall call, string file)
    {
        var chain = new SegmentChain(new Random(1));
        await using var index = SqliteShardIndex.Open(_scratch["index.db"], Identity.StoreId);
        await index.AppendAsync(Sample.Shard, chain.Block(1), default);

        await FailsAndThenWorksAsync<StoreException>(call, file, async () =>
        {
            for (var height = await index.HeightAsync(Sample.Shard, default) + 1; height <= 30; height++)
            {
                await index.AppendAsync(Sample.Shard, chain.Block(height), default);
            }

            await index.SaveSnapshotAsync(Sample.Shard, 30, new byte[] { 1 }, default);
        });

        await chain.AssertSameAsync(await chain.ModelAsync(30), index);
    }

    [BrokenDiskTheory]
    [WriteAndFlush("ballots")]
    [WriteAndFlush("decisions")]
    [WriteAndFlush("document.new")]
    public async Task A_member_s_journal_is_not_written(DiskCall call, string file)
    {
        using var journal = new MemberJournal(_scratch.Root);
        journal.Recover();

        await FailsAndThenWorksAsync<StoreException>(call, file, () => Task.Run(Write), between: () => journal.Recover());

        void Write()
        {
            journal.Append([[1]]);
            journal.KeepDecision(1, [2]);
            journal.Write("document", [3]);
        }
    }

    [BrokenDiskTheory]
    [WriteAndFlush("access.json.new")]
    [WriteAndFlush("synod.backup.new")]
    [WriteAndFlush("checked.json.new")]
    [WriteAndFlush(".checkpoints.new")]
    [WriteAndFlush("evidence/.*.json.new")]
    public async Task A_note_is_not_written(DiskCall call, string file)
    {
        await using var follower = await ReplicaDirectory.OpenOrCreateAsync(Data, TimeProvider.System);
        var access = new AccessFile(Data);

        await FailsAndThenWorksAsync<StoreException>(call, file, async () =>
        {
            await access.ReplaceAsync(await access.ReadAsync(default), "{}", default);
            await new BackupNoteFile(Data).WriteAsync(new Timestamp(1), default);
            await new CheckNotesFile(follower.Store.Index.Directory).WriteAsync(new Dictionary<ShardKey, CheckNote>());
            await follower.KeepCheckpointsAsync(Sample.Shard, ["a note"]);
            await follower.KeepEvidenceAsync(new Discrepancy("a source", "bank/0", "A fault.", "ours", "theirs"));
        });
    }

    [BrokenDiskTheory]
    [WriteAndFlush("synod.json.new")]
    [WriteAndFlush("notes.json.new")]
    public async Task A_machine_s_note_is_not_written(DiskCall call, string file)
    {
        var description = new NodeDescription { Format = 3, Machines = ["127.0.0.1:1"], Id = Identity.StoreId, Key = "signing.key" };
        await using var machine = NodeDirectory.OpenOrCreate(Data, description, restored: null);

        await FailsAndThenWorksAsync<StoreException>(call, file, async () =>
        {
            await machine.DescribeAsync(description);
            await machine.WriteNotesAsync(new NodeNotes([], new Dictionary<ShardKey, ulong>()));
        });
    }

    [BrokenDiskTheory]
    [WriteAndFlush("name.new")]
    [WriteAndFlush("members.new")]
    public async Task A_membership_is_not_saved(DiskCall call, string file)
    {
        var members = Enumerable.Range(1, 4).Select(number =>
        {
            using var key = PemCheckpointSigner.Create(MemberFiles.KeyOf(_scratch.Root, $"m{number}"));
            return $"member m{number} 127.0.0.1:{number} {Convert.ToBase64String(key.PublicKey.Span)}\n";
        });
        var list = MemberList.Parse($"synod members 1\nledger a.example/trade/0 2020-01-01T00:00:00Z\n{string.Concat(members)}");
        using var files = new MemberFiles(_scratch.Root, network: null!);

        await FailsAndThenWorksAsync<StoreException>(
            call, file, () => Task.Run(() => files.Save(LedgerName.Parse("trade"), new("m1", list))));
    }

    [BrokenDiskTheory]
    [WriteAndFlush("silos.id.new")]
    public Task A_silo_takes_no_lock(DiskCall call, string file) =>
        FailsAndThenWorksAsync<StoreDirectoryException>(call, file, () => Task.Run(() => SiloLock.Take(_scratch.Root).Dispose()));

    private static Task<SlotWrite> VoteAsync(SqliteSlotStore store, uint slot) =>
        store.WriteAsync(Sample.Shard, new Slot(slot), Sample.Voted(slot, Large), SlotVersion.None, default).AsTask();

    private SqliteStoreDirectory OpenStore() => SqliteStoreDirectory.OpenOrCreate(Data, 1, null, TimeProvider.System);

    private SqliteSlotStore CreateVotes()
    {
        SqliteSlotStore.Create(_scratch["votes.db"], Identity);
        return SqliteSlotStore.Open(_scratch["votes.db"], Identity);
    }

    // A second flush alone would prove nothing: the second attempt must write the file too.
    private async Task FailsAndThenWorksAsync<TError>(DiskCall call, string file, Func<Task> work, Action? between = null)
        where TError : Exception
    {
        using (var broken = new BrokenDisk(_scratch.Root, call, file))
        {
            await Assert.ThrowsAsync<TError>(work);
            Assert.True(broken.Saw(call));
        }

        between?.Invoke();
        using var sound = new BrokenDisk(_scratch.Root, null, file);
        await work();
        Assert.True(sound.Saw(DiskCall.Flush));
        Assert.True(sound.Saw(DiskCall.Write) || Directory.Exists(_scratch[file]));
    }
}
