using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>The bytes of a <see cref="BlockPage"/>, empty if there is no such block yet; null if the ledger has no such shard.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="From">The height of the first block, from 1.</param>
/// <param name="Wait">How long to wait for that block.</param>
public sealed record ReadBlocks(int Shard, ulong From, TimeSpan Wait = default)
    : ShardQuery<ReadOnlyMemory<byte>?>, ILedgerQuestion<ReadOnlyMemory<byte>?>
{
    /// <inheritdoc/>
    public string Kind => "read-blocks";

    /// <summary>False: a read replica sends this query to every ledger, and that must not keep idle ledgers awake.</summary>
    public override bool IsUse => false;

    /// <inheritdoc/>
    public override bool ReadsHistory => true;

    async ValueTask<ReadOnlyMemory<byte>?> ILedgerQuestion<ReadOnlyMemory<byte>?>.AnswerAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.FindShard(Shard) is not { } shard)
        {
            return null;
        }

        var start = ledger.Time.GetTimestamp();
        for (var left = Wait; ;)
        {
            var page = await shard.AskAsync(this with { Wait = AwaitGrowth.Shorten(left) }, cancellationToken);
            left = Wait - ledger.Time.GetElapsedTime(start);

            // Stop when less than a millisecond is left. Timers count whole milliseconds, so a shorter wait would become a busy loop.
            if (page is not { IsEmpty: true } || left.TotalMilliseconds < 1)
            {
                return page;
            }
        }
    }

    internal override async ValueTask<ReadOnlyMemory<byte>?> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var (height, size) = shard.Read(state => (state.Height, state.TreeSize));
        if (height < From && await shard.GrowthAsync(size, Wait, cancellationToken))
        {
            height = shard.Read(state => state.Height);
        }

        return BlockPage.Encode(await shard.ReadPageAsync(From, height, cancellationToken));
    }
}
