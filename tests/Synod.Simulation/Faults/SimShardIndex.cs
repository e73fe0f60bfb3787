using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>A process's access to its index. Calls are slow, and sometimes fail before or after they take effect.</summary>
/// <param name="world">The world.</param>
/// <param name="rows">The rows; other processes may share them.</param>
/// <param name="client">Who asks.</param>
/// <param name="faults">The faults at present.</param>
/// <param name="appending">Called with every block before it is appended.</param>
public sealed class SimShardIndex(
    World world, MemoryShardIndex rows, SimProcess client, Func<FaultMix> faults, Action<ShardKey, IndexedBlock> appending)
    : IShardIndex, ILateCheckpoints
{
    private readonly SimRandom _random = world.Random.Fork();

    // The shards whose write has run out of memory since they were last closed.
    private readonly HashSet<ShardKey> _torn = [];

    /// <summary>The heap that writes allocate from; null for one that never runs out.</summary>
    public SimHeap? Heap { get; init; }

    /// <inheritdoc/>
    public ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.HeightAsync(shard, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask AppendAsync(ShardKey shard, IndexedBlock block, CancellationToken cancellationToken) =>
        await AskAsync(shard, async () =>
        {
            appending(shard, block);
            Allocate(shard);
            await rows.AppendAsync(shard, block, CancellationToken.None);
            world.Log($"{client} index durable: {shard} block {block.Row.Height}");
            Allocate(shard);
            return true;
        }, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask KeepCheckpointAsync(ShardKey shard, ulong height, string checkpoint, CancellationToken cancellationToken) =>
        await AskAsync(shard, async () =>
        {
            await rows.KeepCheckpointAsync(shard, height, checkpoint, CancellationToken.None);
            return true;
        }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindTransactionsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.FindTransactionsAsync(shard, ids, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyDictionary<TransactionId, ulong>> FindAbortsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.FindAbortsAsync(shard, ids, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong before, int limit, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.FindEntriesAsync(shard, term, before, limit, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<StatementLine>> StatementAsync(
        ShardKey shard, AccountRef account, ulong before, int limit, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.StatementAsync(shard, account, before, limit, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<PastCorrections> CorrectionsAsync(
        ShardKey shard, AccountRef account, DatedPlace before, ulong size, int limit, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.CorrectionsAsync(shard, account, before, size, limit, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<BlockRow?> BlockAsync(ShardKey shard, ulong height, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.BlockAsync(shard, height, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<BlockRow?> BlockOfEntryAsync(ShardKey shard, ulong index, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.BlockOfEntryAsync(shard, index, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<BlockRow?> BlockAtAsync(ShardKey shard, Timestamp time, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.BlockAtAsync(shard, time, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.TileAsync(shard, tile, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Stream?> SnapshotAsync(ShardKey shard, CancellationToken cancellationToken) =>
        AskAsync(shard, () => rows.SnapshotAsync(shard, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask SaveSnapshotAsync(
        ShardKey shard, ulong height, Action<Stream> write, CancellationToken cancellationToken) =>
        await AskAsync(shard, async () =>
        {
            Allocate(shard);
            await rows.SaveSnapshotAsync(shard, height, write, CancellationToken.None);
            world.Log($"{client} snapshot durable: {shard} block {height}");
            return true;
        }, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken) =>
        await AskAsync(shard, async () =>
        {
            await rows.DropAsync(shard, CancellationToken.None);
            return true;
        }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask CloseAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        _torn.Remove(shard);
        return default;
    }

    private void Allocate(ShardKey shard)
    {
        try
        {
            Heap?.Allocate(AllocationPoint.Index);
        }
        catch (OutOfMemoryException)
        {
            _torn.Add(shard);
            throw;
        }
    }

    private async ValueTask<T> AskAsync<T>(ShardKey shard, Func<ValueTask<T>> ask, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();

        // A local file often answers at once; then nothing else runs in between.
        if (_random.Chance(0.3))
        {
            await PauseAsync();
        }

        if (_torn.Contains(shard))
        {
            throw new InsufficientMemoryException("The index must be opened again.");
        }

        var fails = _random.Chance(faults().IndexFailure);
        if (fails && _random.Chance(0.5))
        {
            throw new StoreException("The index is busy.");
        }

        var answer = await ask();
        if (_random.Chance(0.3))
        {
            await PauseAsync();
        }

        return fails ? throw new StoreException("The index did not answer.") : answer;
    }

    private Task PauseAsync() => client.PassAsync(TimeSpan.FromMilliseconds(2 * _random.Fraction()));
}
