using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Checkpoints. Only some are stored (<see cref="KeptCheckpoints"/>), and the others are signed on demand.</content>
internal sealed partial class ShardReads
{
    // Each block that is within this many blocks of the newest is sent to a read replica with a checkpoint. So a replica that keeps up
    // always has a checkpoint for its newest block.
    internal const ulong SignedForReplicas = 1_024;

    // Checkpoints are signed concurrently, because with a remote key each signature is a network round trip.
    private const int SignaturesAtOnce = 16;

    /// <summary>The checkpoint of the newest block.</summary>
    public async ValueTask<string> CheckpointAsync(CancellationToken cancellationToken)
    {
        _leadership.ThrowIfUnreadable();
        return (await SignedNewestAsync(cancellationToken)).Checkpoint;
    }

    /// <summary>
    /// Returns a block's checkpoint. If that is not stored and this process lacks the key to sign it, returns a later block's checkpoint
    /// instead.
    /// </summary>
    /// <exception cref="NotYetException">The shard has no such block.</exception>
    public async ValueTask<string> CheckpointAsync(ulong height, CancellationToken cancellationToken)
    {
        if (height > _chain.Read(s => s.Height) || await _chain.Index.BlockAsync(Key, height, cancellationToken) is not { } row)
        {
            throw new NotYetException($"Shard {Key.Number} has no block {height}.");
        }

        var signed = await SignAsync(row, cancellationToken) ?? await FindCoveringRowAsync(row, cancellationToken);
        return signed.Checkpoint;
    }

    /// <summary>
    /// Reads a page of blocks for a read replica, from height <paramref name="from"/> up to at most <paramref name="newest"/>. If any block
    /// of the page has a checkpoint, the page ends with such a block.
    /// </summary>
    public async ValueTask<List<SignedBlock>> ReadPageAsync(ulong from, ulong newest, CancellationToken cancellationToken)
    {
        var isOld = from < newest && newest - from >= SignedForReplicas;
        var old = isOld ? await _blocks.ReadUncachedAsync(from, BlockPage.MaxBlocks, cancellationToken) : [];
        var page = new List<SignedBlock>();
        var bytes = 0;
        for (var next = from; next <= newest && !BlockPage.IsFull(page.Count, bytes); next++)
        {
            page.Add(page.Count < old.Length ? old[page.Count] : await _blocks.SignedAsync(next, cancellationToken));
            bytes += page[^1].Bytes.Length;
        }

        var unsigned = Enumerable.Range(0, page.Count)
            .Where(i => page[i].Checkpoint.Length == 0 && (i == page.Count - 1 || newest - from - (ulong)i < SignedForReplicas));
        try
        {
            foreach (var some in unsigned.Chunk(SignaturesAtOnce))
            {
                var notes = await Task.WhenAll(some.Select(i => _chain.SignAsync(page[i].Bytes, cancellationToken).AsTask()));
                foreach (var (i, note) in some.Zip(notes))
                {
                    page[i] = page[i] with { Checkpoint = note };
                }
            }
        }
        catch (StoreException)
        {
            // A checkpoint could not be signed, because the key vault is unreachable or has disabled a former key. Ignore that: the stored
            // checkpoints are enough for a read replica.
        }

        var lastSigned = page.FindLastIndex(block => block.Checkpoint.Length > 0);
        return lastSigned >= 0 ? page[..(lastSigned + 1)] : page;
    }

    /// <summary>
    /// Returns the index row of a block whose signed checkpoint proves the given block's entries: the block itself if possible, or else a
    /// later one.
    /// </summary>
    private async ValueTask<BlockRow> FindProvingRowAsync(BlockRow row, bool isOneOfMany, CancellationToken cancellationToken)
    {
        try
        {
            var isWorthSigning = row.Checkpoint.Length > 0 || !isOneOfMany || KeyOf(row) is { IsRemote: false };
            if (isWorthSigning && await SignAsync(row, cancellationToken) is { } signed)
            {
                return signed;
            }
        }
        catch (StoreException e) when (e is not CorruptRecordException)
        {
            // Receipts must work while the key vault is down, so fall back to the checkpoint of a later block.
        }

        return await FindCoveringRowAsync(row, cancellationToken);
    }

    /// <summary>
    /// Returns a block's index row with its checkpoint, and signs a checkpoint if none is stored. Returns null if none is stored and this
    /// process lacks the signing key.
    /// </summary>
    private async ValueTask<BlockRow?> SignAsync(BlockRow row, CancellationToken cancellationToken)
    {
        if (row.Checkpoint.Length > 0)
        {
            return row;
        }

        if (KeyOf(row) is null)
        {
            return null;
        }

        // The newest block's header is in memory, so signing it needs no read from the acceptors.
        var note = _chain.Read(s => s.HeadHash == row.Hash ? s.Head : null) is { } head
            ? await _chain.SignAsync(head, cancellationToken)
            : await _chain.SignAsync((await _blocks.WholeAsync(row, cancellationToken)).Bytes, cancellationToken);
        return note.Length > 0 ? row with { Checkpoint = note } : null;
    }

    /// <summary>
    /// Finds a later checkpoint that covers a block whose own checkpoint is not available. It tries three, in this order: the next stored
    /// checkpoint that is signed with the block's key, the first checkpoint of the current key, and the newest checkpoint. Earlier
    /// checkpoints are preferred, because a recovery with data loss is more likely to lose a later one.
    /// </summary>
    private async ValueTask<BlockRow> FindCoveringRowAsync(BlockRow row, CancellationToken cancellationToken)
    {
        var (signers, last) = _chain.Read(s => (s.Signers, s.Height));
        if (row.Height > last)
        {
            throw new UnavailableException(UnavailableReason.Starting, $"{Key} is catching up with block {row.Height}.");
        }

        if (signers.FirstOrDefault(signer => signer.Position >= EndOf(row)) is { } next)
        {
            last = (await _chain.Index.BlockOfEntryAsync(Key, next.Position, cancellationToken))!.Height - 1;
        }

        var kept = await _chain.Index.BlockAsync(Key, Math.Min(last, KeptCheckpoints.NextFrom(row.Height)), cancellationToken);
        if (signers.Members is null && kept is { Checkpoint.Length: > 0 })
        {
            return kept;
        }

        var first = await FirstOfPresentKeyAsync(cancellationToken);
        return first.Height > row.Height && first.Checkpoint.Length > 0 ? first : await SignedNewestAsync(cancellationToken);
    }

    private async ValueTask<BlockRow> FirstOfPresentKeyAsync(CancellationToken cancellationToken) =>
        await _chain.Index.BlockOfEntryAsync(Key, _chain.Read(s => s.Signers.Newest!.Position), cancellationToken)
            ?? throw new CorruptRecordException($"The index of {Key} lacks the block that names its key.");

    // Returns the newest block's row with its checkpoint, or throws if the block is unsigned. That happens in a read replica that is
    // catching up, and in a consortium ledger for block 1 or for the newest block of a restored store.
    private async ValueTask<BlockRow> SignedNewestAsync(CancellationToken cancellationToken)
    {
        var row = await _chain.Index.BlockAsync(Key, _chain.Read(s => s.Height), cancellationToken)
            ?? throw new CorruptRecordException($"The index of {Key} lacks its newest block.");
        if (await SignAsync(row, cancellationToken) is { } signed)
        {
            return signed;
        }

        if (_chain.Read(s => s.Signers.Members) is null)
        {
            throw new UnavailableException(
                UnavailableReason.Starting, $"This copy of {Key} is catching up: block {row.Height} is not signed.");
        }

        throw new UnavailableException(
            UnavailableReason.NoQuorum, $"This store has no signature of the members under block {row.Height} of {Key}, its newest one.");
    }

    // Returns the signer of a block's checkpoint; null if this process lacks the key. It is also null for a block that is in the index but
    // not yet applied to the state, since that block's key is not known yet.
    private ICheckpointSigner? KeyOf(BlockRow row)
    {
        var signer = _chain.Read(s => row.Height <= s.Height ? s.Signers.Of(EndOf(row)) : null);
        return signer is null ? null : _leadership.Keys.Find(signer.Key)?.Signer;
    }
}
