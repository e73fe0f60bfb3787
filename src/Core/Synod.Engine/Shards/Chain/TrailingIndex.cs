using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Wraps a shard's index so that blocks are appended in the background, while the shard's loop produces the next block. A read first waits
/// for the appends that could affect its result, so it finds every block that the chain has applied.
/// </summary>
internal sealed class TrailingIndex : IShardIndex
{
    private readonly ShardKey _shard;
    private readonly IShardIndex _index;

    public TrailingIndex(ShardKey shard, IShardIndex index)
    {
        _shard = shard;
        _index = index;
        Shortage = new MemoryShortage(shard.Ledger);
        Damage = new FoundDamage(shard, () => (index as ISharedIndex)?.StateOf(shard).Generation);
        Appends = new AppendQueue(shard, index, Shortage);
        Lease = new IndexLease(shard, index, Shortage);
    }

    /// <summary>The appends that are not written yet.</summary>
    public AppendQueue Appends { get; }

    /// <summary>Keeps the underlying index open.</summary>
    public IndexLease Lease { get; }

    /// <summary>The damage that reads of the shard have found.</summary>
    public FoundDamage Damage { get; }

    /// <summary>Records whether this index, or any other part of its <see cref="ShardChain"/>, has run out of memory.</summary>
    public MemoryShortage Shortage { get; }

    /// <summary>True for an <see cref="ISharedIndex"/>, whose reads may each take a round trip.</summary>
    public bool IsShared => _index is ISharedIndex;

    /// <summary>The newest blocks that were appended, for read replicas.</summary>
    public RecentBlocks Recent { get; } = new();

    /// <summary>Waits until all pending blocks are appended to the index.</summary>
    /// <exception cref="StoreException">A pending append fails, also when it is retried.</exception>
    public ValueTask DrainAsync() => Appends.DrainAsync();

    /// <summary>Like <see cref="FindTransactionsAsync"/>, but does not wait for pending appends, so it may miss their blocks.</summary>
    public ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindIndexedAsync(
        IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken) =>
        UseAsync(() => _index.FindTransactionsAsync(_shard, ids, cancellationToken));

    /// <summary>Ends the lease, and with it all use of the index. Call it after <see cref="AppendQueue.EndAsync"/>.</summary>
    /// <exception cref="StoreException">See <see cref="IShardIndex.CloseAsync"/>.</exception>
    public async ValueTask CloseAsync()
    {
        try
        {
            await Lease.EndAsync();
        }
        finally
        {
            Appends.Close();
        }
    }

    /// <inheritdoc/>
    public async ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.HeightAsync(shard, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask AppendAsync(ShardKey shard, IndexedBlock block, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await _index.AppendAsync(shard, block, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindTransactionsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        await DrainForAsync(ids);
        return await UseAsync(() => _index.FindTransactionsAsync(shard, ids, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<TransactionId, ulong>> FindAbortsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        await Appends.DrainIfAnyAsync(draft => draft.HasAborts && ids.Any(draft.Concerns));
        return await UseAsync(() => _index.FindAbortsAsync(shard, ids, cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong before, int limit, CancellationToken cancellationToken) =>
        FindEntriesAsync(shard, term, 0, before, limit, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong from, ulong before, int limit, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.FindEntriesAsync(shard, term, from, before, limit, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask EraseTermsAsync(ShardKey shard, IReadOnlyList<TermFact> terms, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await WriteAsync(() => _index.EraseTermsAsync(shard, terms, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask EraseOtherTermsAsync(ShardKey shard, IReadOnlyList<KeptTerms> kept, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await WriteAsync(() => _index.EraseOtherTermsAsync(shard, kept, cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask DeleteUnusedCopyAsync(ShardKey shard, CancellationToken cancellationToken) =>
        _index.DeleteUnusedCopyAsync(shard, cancellationToken);

    public async ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await _index.DropAsync(shard, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<StatementLine>> StatementAsync(
        ShardKey shard, AccountRef account, ulong before, int limit, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.StatementAsync(shard, account, before, limit, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<IReadOnlyList<StatementLine>>> StatementsAsync(
        ShardKey shard, IReadOnlyList<StatementQuery> queries, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.StatementsAsync(shard, queries, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<PastCorrections> CorrectionsAsync(
        ShardKey shard, AccountRef account, DatedPlace before, ulong size, int limit, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.CorrectionsAsync(shard, account, before, size, limit, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, DatedPlace before, ulong size, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.SumCorrectionsAsync(shard, accounts, before, size, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsByDateAsync(
        ShardKey shard, AccountRef account, IReadOnlyList<DatedPlace> dates, ulong size, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.SumCorrectionsByDateAsync(shard, account, dates, size, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<ulong> StatementEndAsync(
        ShardKey shard, AccountRef account, ulong from, int lines, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.StatementEndAsync(shard, account, from, lines, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<Totals>> TotalsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, ulong before, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.TotalsAsync(shard, accounts, before, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockAsync(ShardKey shard, ulong height, CancellationToken cancellationToken)
    {
        await Appends.DrainIfAnyAsync(draft => height >= draft.Height);
        return await UseAsync(() => _index.BlockAsync(shard, height, cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<BlockRow>> BlocksAsync(ShardKey shard, ulong first, int limit, CancellationToken cancellationToken) =>
        Lease.WhileOpenAsync(() => _index.BlocksAsync(shard, first, limit, cancellationToken));

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockOfEntryAsync(ShardKey shard, ulong position, CancellationToken cancellationToken)
    {
        // Wait only if the entry may be in a pending append. Accounts, whose metadata is in older blocks, thus stay readable while appends
        // fail.
        await Appends.DrainIfAnyAsync(draft => position >= draft.FirstIndex);
        return await UseAsync(() => _index.BlockOfEntryAsync(shard, position, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockAtAsync(ShardKey shard, Timestamp time, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.BlockAtAsync(shard, time, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.TileAsync(shard, tile, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<Stream?> SnapshotAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => _index.SnapshotAsync(shard, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask SaveSnapshotAsync(
        ShardKey shard, ulong height, Action<Stream> write, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await NoteShortageOfAsync(() => _index.SaveSnapshotAsync(shard, height, write, cancellationToken));
    }

    /// <summary>
    /// Waits for the pending appends if one of them may affect these transactions. For new transaction ids, there is usually no wait.
    /// </summary>
    /// <exception cref="StoreException">A pending append fails, also when it is retried.</exception>
    public ValueTask DrainForAsync(IReadOnlyCollection<TransactionId> ids) =>
        Appends.DrainIfAnyAsync(draft => ids.Any(draft.Concerns));

    private async ValueTask<T> UseAsync<T>(Func<ValueTask<T>> read)
    {
        try
        {
            var found = await Lease.WhileOpenAsync(read);
            if (Lease.IsDropped)
            {
                throw UnavailableException.Deleted(_shard.Ledger);
            }

            return found;
        }
        catch (StoreException) when (Lease.IsDropped)
        {
            throw UnavailableException.Deleted(_shard.Ledger);
        }
        catch (CorruptRecordException e)
        {
            Damage.NoteIndex(e);
            throw;
        }
    }

    private async ValueTask WriteAsync(Func<ValueTask> write) => await Lease.WhileOpenAsync(async () =>
    {
        await NoteShortageOfAsync(write);
        return true;
    });

    private async ValueTask NoteShortageOfAsync(Func<ValueTask> write)
    {
        try
        {
            await write();
        }
        catch (Exception e) when (MemoryShortage.HasCaused(e))
        {
            Shortage.Note(e);
            throw Shortage.NewRefusal();
        }
    }
}
