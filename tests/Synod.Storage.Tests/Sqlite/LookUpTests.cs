using Synod.Engine.Ports;
using Synod.Index;
using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>A block that comes with the look-up of its transactions is checked as strictly as any other.</summary>
public sealed class LookUpTests : IDisposable
{
    private static readonly TransactionId[] Ids = [.. Enumerable.Range(0, 300).Select(i => Sample.Transaction($"t-{i}"))];

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Delete();

    [Theory]
    [InlineData(1 << 17, false)]
    [InlineData(1 << 17, true)]
    [InlineData(1, false)]
    [InlineData(1, true)]
    public async Task A_transaction_added_after_a_lookup_is_found(int inMemory, bool savesBetween)
    {
        await using var index = Open(inMemory);
        var lookUp = await index.FindTransactionsAsync(Sample.Shard, Ids, default);
        Assert.Empty(lookUp);
        await index.AppendAsync(Sample.Shard, Block(1, [Ids[150]]), default);
        if (savesBetween)
        {
            await index.SaveSnapshotAsync(Sample.Shard, 1, stream => stream.WriteByte(1), default);
        }

        for (ulong height = 2; height < 8; height++)
        {
            await index.AppendAsync(Sample.Shard, Block(height, [Sample.Transaction($"other-{height}")]), default);
        }

        await Assert.ThrowsAsync<CorruptRecordException>(
            async () => await index.AppendAsync(Sample.Shard, Block(8, Ids) with { LookUp = lookUp }, default));
        await index.AppendAsync(Sample.Shard, Block(8, [.. Ids.Where(id => id != Ids[150])]), default);
        Assert.Equal(Ids.Length, (await index.FindTransactionsAsync(Sample.Shard, Ids, default)).Count);
    }

    [Fact]
    public async Task Of_another_shard_it_says_nothing()
    {
        await using var index = Open(1);
        var other = new ShardKey(Sample.Shard.Ledger, Sample.Shard.Number + 1);
        var lookUp = await index.FindTransactionsAsync(other, Ids, default);
        await index.AppendAsync(Sample.Shard, Block(1, Ids), default);
        await index.SaveSnapshotAsync(Sample.Shard, 1, stream => stream.WriteByte(1), default);

        await Assert.ThrowsAsync<CorruptRecordException>(
            async () => await index.AppendAsync(Sample.Shard, Block(2, Ids) with { LookUp = lookUp }, default));
    }

    [Fact]
    public void Only_a_block_of_the_same_transactions_in_the_same_order_gets_its_keys_and_once()
    {
        Assert.Null(NewLookUp().TakeKeys([.. Facts(1, Ids).Reverse()]));
        Assert.Null(NewLookUp().TakeKeys(Facts(1, Ids[1..])));
        Assert.Null(NewLookUp().TakeKeys(Facts(1, [.. Ids, Sample.Transaction("more")])));
        var lookUp = NewLookUp();
        using var taken = lookUp.TakeKeys(Facts(1, Ids));
        Assert.NotNull(taken);
        Assert.Null(lookUp.TakeKeys(Facts(1, Ids)));
    }

    private static LookUp NewLookUp() => new(null!, OrderedKeys.Of(new SipKey(1, 2), Ids), 0);

    private static TransactionFact[] Facts(ulong height, TransactionId[] ids) =>
        [.. ids.Select((id, i) => new TransactionFact(id, TransactionFactKind.Created, (height * 1_000) + (ulong)i))];

    private static IndexedBlock Block(ulong height, TransactionId[] ids) =>
        new(Sample.Row(height, 1_000), Facts(height, ids), [], []);

    private SqliteShardIndex Open(int inMemory) => SqliteShardIndex.Open(
        _scratch["index.db"], new string('a', 32), SqliteShardIndex.Options, new SegmentOptions(TableRecords: inMemory));
}
