using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Storage.Memory.Tests;

public sealed class MemorySlotStoreContract : SlotStoreContract
{
    private readonly MemorySlotStore _store = new();

    protected override ValueTask<ISlotStore> OpenInstanceAsync() => new(_store);

    protected override ValueTask FlipBitAsync(ShardKey shard, Slot slot, int at)
    {
        _store.FlipBit(shard, slot, at);
        return default;
    }
}

public sealed class MemoryAlarmStoreContract : AlarmStoreContract
{
    private readonly MemorySlotStore _store = new();

    protected override ValueTask<IAlarmStore> OpenInstanceAsync() => new(_store.Alarms);
}

public sealed class MemoryShardIndexContract : ShardIndexContract
{
    private readonly MemoryShardIndex _index = new();

    protected override ValueTask<IShardIndex> OpenInstanceAsync() => new(_index);
}

public sealed class MemoryShardIndexPagesContract : ShardIndexPagesContract
{
    private readonly MemoryShardIndex _index = new();

    protected override ValueTask<IShardIndex> OpenInstanceAsync() => new(_index);

    [Fact]
    public async Task An_erased_term_finds_only_the_other_entries()
    {
        var term = SearchTerm.Of(KeyValuePair.Create("customer", "anna"));
        await _index.AppendAsync(Sample.Shard, Sample.Empty(1) with { Terms = [new(term, 0), new(term, 1), new(term, 2)] }, default);

        await _index.EraseTermsAsync(Sample.Shard, [new(term, 1)], default);

        Assert.Equal([2ul, 0ul], (await _index.FindEntriesAsync(Sample.Shard, term, 3, 10, default)).Entries);
    }
}
