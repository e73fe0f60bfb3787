using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <content>Proofs: receipts of entries, and the entries that record balances.</content>
internal sealed partial class ShardReads
{
    /// <summary>Builds the receipt of an entry: a proof, in the tlog-proof format, that a signed checkpoint includes the entry.</summary>
    /// <param name="isOneOfMany">
    /// True if the caller needs many receipts. The method then avoids a call to a remote signing key, and uses the checkpoint of a later
    /// block instead.
    /// </param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public async ValueTask<string> ReceiptAsync(ulong entry, bool isOneOfMany, CancellationToken cancellationToken)
    {
        var block = await _blocks.OfEntryAsync(entry, cancellationToken);
        return (await ProveAsync([(block, entry)], isOneOfMany, cancellationToken))[0];
    }

    /// <summary>Builds the receipts of a list's first entries, as many as fit on a page. Each tile is read once.</summary>
    public async ValueTask<string[]> ReceiptsAsync(IEnumerable<ulong> entries, CancellationToken cancellationToken)
    {
        var page = new List<(ReadBlock Block, ulong Entry)>();
        long room = PageRoom;
        await foreach (var entry in _blocks.ReadAheadAsync(entries, entry => entry, cancellationToken))
        {
            var block = await _blocks.OfEntryAsync(entry, cancellationToken);
            page.Add((block, entry));
            room -= block.BytesOf(entry).Length;
            if (room <= 0)
            {
                break;
            }
        }

        return await ProveAsync(page, isOneOfMany: true, cancellationToken);
    }

    private async ValueTask<string[]> ProveAsync(
        List<(ReadBlock Block, ulong Entry)> entries, bool isOneOfMany, CancellationToken cancellationToken)
    {
        // The checkpoints come first, because a tile that is read before one of them may lack its newest hashes.
        var signed = await Task.WhenAll(entries.Select(one => FindProvingRowAsync(one.Block, one.Entry, isOneOfMany, cancellationToken)));
        var ids = entries.SelectMany((one, i) => InclusionProof.TilesFor(one.Entry, EndOf(signed[i])));
        var tiles = await TilesAsync(ids, cancellationToken);
        var notes = signed.Select(row => row.Checkpoint).Distinct().ToDictionary(note => note, SignedNote.Parse);
        return [.. entries.Zip(signed, ReceiptOf)];

        string ReceiptOf((ReadBlock Block, ulong Entry) one, BlockRow row)
        {
            var path = InclusionProof.Build(one.Entry, EndOf(row), tiles);
            return new Receipt(one.Block.BytesOf(one.Entry), one.Entry, path, notes[row.Checkpoint]).ToString();
        }
    }

    private async Task<BlockRow> FindProvingRowAsync(ReadBlock block, ulong entry, bool isOneOfMany, CancellationToken cancellationToken)
    {
        // An entry from before a recovery with data loss is proved against a checkpoint from after the latest such recovery. The reason is
        // that each such recovery gives the log a new name (origin), and all proofs in one file must name the same log. A consortium ledger
        // never changes its origin.
        var isEarlier = _chain.Read(s => s.Signers.Members is null && s.Signers.TimelineOf(entry + 1) != s.Signers.Newest!.Timeline);
        var row = isEarlier ? await FirstOfPresentKeyAsync(cancellationToken) : block.Row;
        return await FindProvingRowAsync(row, isOneOfMany, cancellationToken);
    }

    /// <summary>
    /// Builds the Merkle consistency proof that the tree of <paramref name="size"/> entries extends the tree of <paramref name="oldSize"/>
    /// entries.
    /// </summary>
    public async ValueTask<IReadOnlyList<Hash256>> ProveGrowthAsync(ulong oldSize, ulong size, CancellationToken cancellationToken) =>
        ConsistencyProof.Build(oldSize, size, await TilesAsync(ConsistencyProof.TilesFor(oldSize, size), cancellationToken));

    /// <summary>Loads the tiles (fixed-size groups of Merkle tree hashes) that a proof is built from.</summary>
    public async ValueTask<Func<TileId, IReadOnlyList<Hash256>?>> TilesAsync(IEnumerable<TileId> ids, CancellationToken cancellationToken)
    {
        TileId[] distinct = [.. ids.Distinct()];
        var hashes = await Task.WhenAll(distinct.Select(tile => _chain.Index.TileAsync(Key, tile, cancellationToken).AsTask()));
        var tiles = distinct.Zip(hashes).ToDictionary();
        return tile => tiles[tile];
    }

    /// <summary>Returns the entries that record an account's balance and lie before a position, newest first.</summary>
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

    /// <summary>
    /// Returns the position of the newest entry that records an account's balance as of a date up to which the books are closed; null if
    /// there is none.
    /// </summary>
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
}
