using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>The bytes of a <see cref="BlockPage"/>, empty if there is no such block yet; null if the ledger has no such shard.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="From">The height of the first block, from 1.</param>
/// <param name="Wait">How long to wait for that block.</param>
[WireName("read-blocks")]
public sealed record ReadBlocks([Field(1)] int Shard, [Field(2)] ulong From, [Field(3)] TimeSpan Wait = default)
    : ShardOperation<ReadOnlyMemory<byte>?>, ILedgerQuery<ReadOnlyMemory<byte>?>
{
    /// <inheritdoc/>
    public string Kind => "read-blocks";

    /// <summary>False: a read replica sends this query to every ledger, and that must not keep idle ledgers awake.</summary>
    public override bool IsUse => false;

    /// <inheritdoc/>
    public override bool ReadsHistory => true;

    async ValueTask<ReadOnlyMemory<byte>?> ILedgerQuery<ReadOnlyMemory<byte>?>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.FindShard(Shard) is not { } shard)
        {
            return null;
        }

        var start = ledger.Time.GetTimestamp();
        for (var left = Wait; ;)
        {
            var page = await shard.RunAsync(this with { Wait = AwaitGrowth.Shorten(left) }, cancellationToken);
            left = Wait - ledger.Time.GetElapsedTime(start);

            // Stop when less than a millisecond is left. Timers count whole milliseconds, so a shorter wait would become a busy loop.
            if (page is not { IsEmpty: true } || left.TotalMilliseconds < 1)
            {
                return page;
            }
        }
    }

    internal override async ValueTask<ReadOnlyMemory<byte>?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var (height, size) = shard.Read(state => (state.Height, state.TreeSize));
        if (height < From && await shard.Reads.GrowthAsync(size, Wait, cancellationToken))
        {
            height = shard.Read(state => state.Height);
        }

        return BlockPage.Encode(await shard.Reads.ReadPageAsync(From, height, cancellationToken));
    }
}
