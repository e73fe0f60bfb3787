using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>A restore writes its votes without a write-ahead log, and the rest with one.</summary>
public sealed class StoreRestoreTests : StoreDirectoryTest
{
    [Fact]
    public async Task After_the_votes_a_commit_does_not_lock_readers_out()
    {
        await RestoreAsync(async votes =>
        {
            using var writer = SqliteSession.CreateFile(In("acceptor-1.db"));
            writer.Execute("BEGIN EXCLUSIVE;");
            Assert.Null(await votes[0].Alarms!.FindHeadAsync(Sample.Shard.Ledger, default));
        });

        await using var store = Open();
        Assert.NotNull(await store.Acceptors[0].Store!.ReadAsync(Sample.Shard, new Slot(1), default));
    }

    [Fact]
    public async Task A_store_whose_restore_failed_after_the_votes_does_not_open()
    {
        await Assert.ThrowsAsync<StoreException>(() => RestoreAsync(_ => throw new StoreException("The disk is full.")));
        Refused("restore");
    }

    private Task RestoreAsync(Func<IReadOnlyList<ISlotStore>, Task> finish) => SqliteStoreDirectory.RestoreAsync(
        Root, acceptors: 1, StoreFormats.Newest, original: null, TimeProvider.System,
        votes => votes[0].InsertAsync([new NewSlot(Sample.Shard, new Slot(1), Sample.Promise(1))], default).AsTask(), finish);
}
