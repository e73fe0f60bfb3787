using Synod.Proofs;

namespace Synod.Runtime;

/// <content>Proofs: checkpoints, receipts of entries, and stated balances.</content>
internal sealed partial class ShardReads
{
    /// <summary>The checkpoint of the newest block.</summary>
    public async ValueTask<string> CheckpointAsync(CancellationToken cancellationToken)
    {
        _leadership.ThrowIfUnavailable();
        var height = _chain.Read(s => s.Height);
        var row = await _chain.Index.BlockAsync(Key, height, cancellationToken);
        return Signed(row ?? throw new CorruptRecordException($"The index of {Key} lacks block {height}.")).Checkpoint;
    }

    /// <summary>The checkpoint of a block; that of the newest one if the block's key is gone.</summary>
    /// <exception cref="NotYetException">The shard has no such block.</exception>
    public async ValueTask<string> CheckpointAsync(ulong height, CancellationToken cancellationToken) =>
        height <= _chain.Read(s => s.Height) && await _chain.Index.BlockAsync(Key, height, cancellationToken) is { } row
            ? (await SignedFromAsync(row, cancellationToken)).Checkpoint
            : throw new NotYetException($"Shard {Key.Number} has no block {height}.");

    /// <summary>The receipt of an entry, a tlog-proof.</summary>
    public async ValueTask<string> ReceiptAsync(ulong entry, CancellationToken cancellationToken)
    {
        var block = await _blocks.OfEntryAsync(entry, cancellationToken);

        // All parts of a file must have one origin, so entries of earlier timelines are proved in the present one. A consortium keeps
        // its origin.
        var isEarlier = _chain.Read(s => s.Signers.Members is null && s.Signers.TimelineOf(entry + 1) != s.Signers.Newest!.Timeline);

        // The present key's first checkpoint stands in for the block's own. A setback is more likely to lose a later one.
        var proving = isEarlier || block.Row.Checkpoint.Length == 0
            ? await _blocks.OfEntryAsync(Math.Max(entry, _chain.Read(s => s.Signers.Newest!.Position)), cancellationToken)
            : block;
        var signed = Signed(await SignedFromAsync(proving.Row, cancellationToken));
        return await ReceiptAsync(block, entry, EndOf(signed), SignedNote.Parse(signed.Checkpoint), cancellationToken);
    }

    /// <summary>The proof that the tree of one size continues that of a smaller one.</summary>
    public async ValueTask<IReadOnlyList<Hash256>> ProveGrowthAsync(ulong oldSize, ulong size, CancellationToken cancellationToken) =>
        ConsistencyProof.Build(oldSize, size, await TilesAsync(ConsistencyProof.TilesFor(oldSize, size), cancellationToken));

    /// <summary>Loads the tiles that a proof is built from.</summary>
    public async ValueTask<Func<TileId, IReadOnlyList<Hash256>?>> TilesAsync(IEnumerable<TileId> ids, CancellationToken cancellationToken)
    {
        var tiles = new Dictionary<TileId, IReadOnlyList<Hash256>?>();
        foreach (var tile in ids)
        {
            tiles[tile] = await _chain.Index.TileAsync(Key, tile, cancellationToken);
        }

        return tile => tiles[tile];
    }

    /// <summary>The entries before a position that state an account's balance, newest first.</summary>
    public async ValueTask<List<StatementEntry>> StatedBalancesAsync(
        AccountId id, ulong before, int limit, CancellationToken cancellationToken)
    {
        var found = await _chain.Index.FindEntriesAsync(Key, SearchTerm.OfBalance(id), before, limit, cancellationToken);
        var balances = new List<StatementEntry>(found.Entries.Count);
        await foreach (var position in _blocks.ReadAheadAsync(found.Entries, entry => entry, cancellationToken))
        {
            var block = await _blocks.OfEntryAsync(position, cancellationToken);
            if (block.Entry(position) is BalanceStated stated && stated.Id == id)
            {
                balances.Add(new StatementEntry(block.Place(Key.Number, position), stated, stated.Totals, stated.Totals));
            }
        }

        return balances;
    }

    /// <summary>The position of the newest entry that states an account's closed balance at a date; null for none.</summary>
    public async ValueTask<ulong?> ClosedBalanceAsync(AccountId id, Timestamp before, CancellationToken cancellationToken)
    {
        var term = SearchTerm.OfClosedBalance(id, before);
        var found = await _chain.Index.FindEntriesAsync(Key, term, _chain.Read(s => s.TreeSize), 1, cancellationToken);
        return found.Entries is [var position, ..] ? position : null;
    }

    private async ValueTask<string> ReceiptAsync(
        ReadBlock block, ulong entry, ulong size, SignedNote checkpoint, CancellationToken cancellationToken)
    {
        var path = InclusionProof.Build(entry, size, await TilesAsync(InclusionProof.TilesFor(entry, size), cancellationToken));
        return new Receipt(block.BytesOf(entry), entry, path, checkpoint).ToString();
    }

    // Only in a consortium ledger can the newest block lack a checkpoint: block 1, or that of a restored copy.
    private BlockRow Signed(BlockRow row) => row.Checkpoint.Length > 0 ? row : throw new UnavailableException(
        UnavailableReason.NoQuorum, $"This store has no signature of the members under block {row.Height} of {Key}, its newest one.");

    /// <summary>
    /// Returns the block if it has a checkpoint. A block whose key is gone has none, and the newest block is used instead.
    /// </summary>
    private ValueTask<BlockRow> SignedFromAsync(BlockRow row, CancellationToken cancellationToken) =>
        row.Checkpoint.Length > 0 ? new(row) : NewestRowAsync(cancellationToken);

    private async ValueTask<BlockRow> NewestRowAsync(CancellationToken cancellationToken) =>
        await _chain.Index.BlockAsync(Key, _chain.Read(s => s.Height), cancellationToken)
            ?? throw new CorruptRecordException($"The index of {Key} lacks its newest block.");
}
