using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Storage.Memory;

/// <summary>A shard index in memory that can be told to fail.</summary>
internal sealed class FaultyShardIndex : IShardIndex, ILateCheckpoints, IDropNote
{
    private readonly MemoryShardIndex _rows = new();
    private (string Origin, ulong Position) _dropped;

    public Func<Task> BeforeAppend { get; set; } = () => Task.CompletedTask;

    public Action AfterAppend { get; set; } = () => { };

    /// <summary>Called with the ids of a look-up before it; what it throws is thrown instead of looking up.</summary>
    public Func<IReadOnlyCollection<TransactionId>, Task> BeforeFind { get; set; } = _ => Task.CompletedTask;

    /// <summary>Called after a look-up of any ids, before it is answered.</summary>
    public Func<Task> AfterFind { get; set; } = () => Task.CompletedTask;

    public Func<ShardKey, ulong, Task> BeforeSnapshot { get; set; } = (_, _) => Task.CompletedTask;

    public Action<ShardKey> OnDrop { get; set; } = _ => { };

    /// <summary>Called before a scan for the search terms of erased metadata.</summary>
    public Action BeforeTermScan { get; set; } = () => { };

    /// <summary>Called in place of deleting a shard from the store's former index.</summary>
    public Action OnDeleteUnusedCopy { get; set; } = () => { };

    public Action BeforeBlockOfEntry { get; set; } = () => { };

    /// <summary>Called with the number of accounts before their totals are looked up.</summary>
    public Func<int, Task> BeforeTotals { get; set; } = _ => Task.CompletedTask;

    /// <summary>Called with the number of rows after each read of search terms, statements, corrections or a block by time.</summary>
    public Action<int> AfterRead { get; set; } = _ => { };

    /// <summary>Caps the reported height, as after a crash that left the rows of later blocks but not the rest of their data.</summary>
    public ulong WholeUpTo { get; set; } = ulong.MaxValue;

    /// <summary>True for the index of an older program, which has nothing to find transactions by.</summary>
    public bool IsOlder { get; set; }

    /// <summary>A shard whose part of the index cannot be opened; null for none.</summary>
    public ShardKey? Damaged { get; set; }

    public async ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken) => shard == Damaged
        ? throw new CorruptRecordException("A page does not match its checksum.")
        : Math.Min(WholeUpTo, await _rows.HeightAsync(shard, cancellationToken));

    public async ValueTask AppendAsync(ShardKey shard, IndexedBlock block, CancellationToken cancellationToken)
    {
        await BeforeAppend().WaitAsync(cancellationToken);
        await _rows.AppendAsync(shard, block, cancellationToken);
        AfterAppend();
    }

    public ValueTask KeepCheckpointAsync(ShardKey shard, ulong height, string checkpoint, CancellationToken cancellationToken) =>
        _rows.KeepCheckpointAsync(shard, height, checkpoint, cancellationToken);

    public async ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindTransactionsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        if (shard == Torn)
        {
            throw new InsufficientMemoryException("The index must be opened again.");
        }

        await BeforeFind(ids).WaitAsync(cancellationToken);
        var found = await _rows.FindTransactionsAsync(shard, ids, cancellationToken);
        await (ids.Count > 0 ? AfterFind() : Task.CompletedTask).WaitAsync(cancellationToken);
        return found;
    }

    public ValueTask<IReadOnlyDictionary<TransactionId, ulong>> FindAbortsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken) =>
        _rows.FindAbortsAsync(shard, ids, cancellationToken);

    public ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong before, int limit, CancellationToken cancellationToken) =>
        IsOlder
            ? new(new FoundEntries([], before))
            : CountAsync(_rows.FindEntriesAsync(shard, term, before, limit, cancellationToken), found => found.Entries.Count);

    public ValueTask DeleteUnusedCopyAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        OnDeleteUnusedCopy();
        return default;
    }

    public ValueTask EraseOtherTermsAsync(ShardKey shard, IReadOnlyList<KeptTerms> kept, CancellationToken cancellationToken)
    {
        BeforeTermScan();
        return _rows.EraseOtherTermsAsync(shard, kept, cancellationToken);
    }

    public ValueTask<IReadOnlyList<StatementLine>> StatementAsync(
        ShardKey shard, AccountRef account, ulong before, int limit, CancellationToken cancellationToken) =>
        CountAsync(_rows.StatementAsync(shard, account, before, limit, cancellationToken), lines => lines.Count);

    public ValueTask<IReadOnlyList<IReadOnlyList<StatementLine>>> StatementsAsync(
        ShardKey shard, IReadOnlyList<StatementQuery> queries, CancellationToken cancellationToken) =>
        CountAsync(((IShardIndex)_rows).StatementsAsync(shard, queries, cancellationToken), pages => pages.Sum(lines => lines.Count));

    public ValueTask<PastCorrections> CorrectionsAsync(
        ShardKey shard, AccountRef account, DatedPlace before, ulong size, int limit, CancellationToken cancellationToken) =>
        CountAsync(_rows.CorrectionsAsync(shard, account, before, size, limit, cancellationToken), found => found.Newest.Count);

    public ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsByDateAsync(
        ShardKey shard, AccountRef account, IReadOnlyList<DatedPlace> dates, ulong size, CancellationToken cancellationToken) =>
        CountAsync(((IShardIndex)_rows).SumCorrectionsByDateAsync(shard, account, dates, size, cancellationToken), sums => sums.Count);

    public async ValueTask<IReadOnlyList<Totals>> TotalsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, ulong before, CancellationToken cancellationToken)
    {
        await BeforeTotals(accounts.Count).WaitAsync(cancellationToken);
        return await ((IShardIndex)_rows).TotalsAsync(shard, accounts, before, cancellationToken);
    }

    public ValueTask<BlockRow?> BlockAsync(ShardKey shard, ulong height, CancellationToken cancellationToken) =>
        _rows.BlockAsync(shard, height, cancellationToken);

    public ValueTask<BlockRow?> BlockOfEntryAsync(ShardKey shard, ulong index, CancellationToken cancellationToken)
    {
        BeforeBlockOfEntry();
        return _rows.BlockOfEntryAsync(shard, index, cancellationToken);
    }

    public ValueTask<BlockRow?> BlockAtAsync(ShardKey shard, Timestamp time, CancellationToken cancellationToken) =>
        CountAsync(_rows.BlockAtAsync(shard, time, cancellationToken), row => row is null ? 0 : 1);

    public ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken) =>
        _rows.TileAsync(shard, tile, cancellationToken);

    public ValueTask<Stream?> SnapshotAsync(ShardKey shard, CancellationToken cancellationToken) =>
        WholeUpTo == ulong.MaxValue ? _rows.SnapshotAsync(shard, cancellationToken) : default;

    public Func<ShardKey, Task> OnClose { get; set; } = _ => Task.CompletedTask;

    /// <summary>A shard whose lookups fail until it is closed, as after a flush that has run out of memory; null for none.</summary>
    public ShardKey? Torn { get; set; }

    public async ValueTask CloseAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        if (shard == Torn)
        {
            Torn = null;
        }

        await OnClose(shard);
    }

    public ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        OnDrop(shard);
        return _rows.DropAsync(shard, cancellationToken);
    }

    public ValueTask<ulong> ReadDroppedAsync(string origin, CancellationToken cancellationToken) =>
        new(_dropped.Origin == origin ? _dropped.Position : 0);

    public ValueTask NoteDroppedAsync(string origin, ulong position, CancellationToken cancellationToken)
    {
        _dropped = (origin, position);
        return default;
    }

    public async ValueTask SaveSnapshotAsync(
        ShardKey shard, ulong height, Action<Stream> write, CancellationToken cancellationToken)
    {
        await BeforeSnapshot(shard, height).WaitAsync(cancellationToken);
        await _rows.SaveSnapshotAsync(shard, height, write, cancellationToken);
    }

    private async ValueTask<T> CountAsync<T>(ValueTask<T> read, Func<T, int> rowsOf)
    {
        var result = await read;
        AfterRead(rowsOf(result));
        return result;
    }
}
