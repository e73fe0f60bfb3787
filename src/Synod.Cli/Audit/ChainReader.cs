using Synod.Client;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>Reads whole chains from a service, with a few requests in flight.</summary>
internal sealed class ChainReader(SynodClient client, CancellationToken cancellationToken, int ahead = ChainReader.UsuallyAhead)
{
    /// <summary>The default number of requests for blocks in flight.</summary>
    public const int UsuallyAhead = 8;

    // The newest blocks are read one by one. In a page the service would sign each of them, perhaps in a key vault.
    private const ulong ReadSingly = ShardReads.SignedForReplicas + BlockPage.MaxBlocks;

    /// <summary>The shard's newest checkpoint: the chain is read up to the block that it signs, while the shard goes on.</summary>
    /// <exception cref="SynodProtocolException">The service's answer is not a checkpoint.</exception>
    public async Task<(string Note, Checkpoint Checkpoint)> CheckpointAsync(ShardKey shard)
    {
        var note = await client.ReadCheckpointAsync(shard.Ledger, shard.Number, cancellationToken);
        return (note, SignedCheckpoint.Read(note) ?? throw new SynodProtocolException($"The checkpoint of shard {shard} is malformed."));
    }

    /// <summary>The blocks from height <paramref name="first"/> to <paramref name="last"/>, in order.</summary>
    public async IAsyncEnumerable<byte[]> BlocksAsync(ShardKey shard, ulong first, ulong last)
    {
        for (var next = PageAsync(shard, first, last); await next is { Count: > 0 } page;)
        {
            first += (ulong)page.Count;
            next = PageAsync(shard, first, last);
            foreach (var block in page)
            {
                yield return block.Bytes.ToArray();
            }
        }

        var onTheWay = new Queue<Task<byte[]>>();
        for (var height = first; height <= last || onTheWay.Count > 0;)
        {
            while (height <= last && onTheWay.Count < ahead)
            {
                onTheWay.Enqueue(client.ReadBlockAsync(shard.Ledger, shard.Number, height++, cancellationToken));
            }

            yield return await onTheWay.Dequeue();
        }
    }

    /// <summary>The shards of a ledger.</summary>
    public async Task<IReadOnlyList<ShardKey>> ShardsAsync(LedgerName ledger)
    {
        var details = await client.ReadLedgerAsync(ledger, cancellationToken);
        return [.. Enumerable.Range(0, details.Shards).Select(number => new ShardKey(ledger, number))];
    }

    // Empty if the blocks are to be read singly: near the end, for a caller that saves memory, and from a service without pages.
    private async Task<IReadOnlyList<SignedBlock>> PageAsync(ShardKey shard, ulong first, ulong last)
    {
        if (first + ReadSingly > last || ahead < UsuallyAhead)
        {
            return [];
        }

        try
        {
            var page = await client.ReadBlockPageAsync(shard.Ledger, shard.Number, first, cancellationToken);
            return [.. BlockPage.Decode(page).Take(BlockPage.MaxBlocks)];
        }
        catch (Exception e) when (e is SynodProblemException or SynodProtocolException or FormatException)
        {
            return [];
        }
    }
}
