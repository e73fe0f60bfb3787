using Synod.Storage.Contract;

namespace Synod.Storage.Tables.Tests;

/// <summary>Checkpoints that are written with a remembered version.</summary>
public sealed class CheckpointWritesTests
{
    [Fact]
    public async Task A_second_checkpoint_needs_no_read()
    {
        var requests = new List<string>();
        var checkpoints = new StoredCheckpoints(new MemoryAccount("a") { OnRequest = (what, _) => requests.Add(what) });
        await checkpoints.KeepAsync(Sample.Shard, 1, "first", default);

        await checkpoints.KeepAsync(Sample.Shard, 2, "second", default);

        Assert.Single(requests, what => what.StartsWith("read", StringComparison.Ordinal));
        Assert.Equal(2UL, await checkpoints.HeightAsync(Sample.Shard, default));
    }

    [Theory]
    [InlineData(4UL, 5UL)]
    [InlineData(6UL, 6UL)]
    public async Task After_the_write_of_another_process_the_higher_checkpoint_stays(ulong height, ulong kept)
    {
        var account = new MemoryAccount("a");
        var checkpoints = new StoredCheckpoints(account);
        await checkpoints.KeepAsync(Sample.Shard, 1, "first", default);
        await new StoredCheckpoints(account).KeepAsync(Sample.Shard, 5, "other", default);

        await checkpoints.KeepAsync(Sample.Shard, height, "second", default);

        Assert.Equal(kept, await checkpoints.HeightAsync(Sample.Shard, default));
    }
}
