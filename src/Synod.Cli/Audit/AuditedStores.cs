using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Shards;
using Synod.Proofs;
using Synod.Storage.Tables;

namespace Synod.Cli;

/// <summary>Estimates the size of an <see cref="AuditedStore"/>.</summary>
internal static class AuditedStores
{
    /// <summary>Adds the blocks of the directory and of some ledgers to a bar's total, as far as one acceptor has them.</summary>
    public static async Task ExpectAsync(
        this AuditedStore store, IEnumerable<LedgerCreated> ledgers, ProgressBar progress, CancellationToken cancellationToken)
    {
        if (progress.IsShown && store.Acceptors.FirstOrDefault(acceptor => acceptor.Votes is not null)?.Votes is { } votes)
        {
            var shards = ledgers.SelectMany(one => Enumerable.Range(0, one.Shards), (one, number) => new ShardKey(one.Name, number));
            foreach (var some in shards.Append(ShardKey.Directory).Chunk(16))
            {
                var ends = await Task.WhenAll(some.Select(
                    shard => ChainEnd.EstimateAsync(0, async slot => await votes.CountAsync(shard, slot, 1, cancellationToken) > 0)));
                progress.Expect(ends.Sum(end => (double)end));
            }
        }
    }
}

/// <summary>The checkpoints that are kept in tables, read a thousand at a time.</summary>
internal sealed class TablesReference(IStoredCheckpoints checkpoints) : IAuditReference
{
    private ShardKey? _shard;
    private IAsyncEnumerator<string>? _notes;
    private (ulong Height, string Note)? _next;

    public ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken) =>
        checkpoints.HeightAsync(shard, cancellationToken);

    public async ValueTask<string?> CheckpointAsync(ShardKey shard, ulong height, CancellationToken cancellationToken)
    {
        if (_shard != shard)
        {
            _shard = shard;
            _notes = checkpoints.ReadAsync(shard, cancellationToken).GetAsyncEnumerator(cancellationToken);
            await MoveAsync(_notes);
        }

        while (_next?.Height < height)
        {
            await MoveAsync(_notes!);
        }

        return _next is { } next && next.Height == height ? next.Note : null;
    }

    public ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken) =>
        new(result: null);

    public IAuditReference ForAnotherThread() => new TablesReference(checkpoints);

    private async ValueTask MoveAsync(IAsyncEnumerator<string> notes)
    {
        _next = null;
        if (await notes.MoveNextAsync())
        {
            _next = (SignedCheckpoint.Read(notes.Current)?.Height
                ?? throw new CorruptRecordException("A checkpoint stored in the tables is malformed: it was changed."), notes.Current);
        }
    }
}
