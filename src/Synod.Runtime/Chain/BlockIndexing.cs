using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// Signs a shard's blocks, and makes their records for its index. The records are appended in order; a block that failed is appended
/// again before any other.
/// </summary>
/// <param name="signer">The store's keys.</param>
/// <param name="decisionOf">Finds the members' signature of a block, in a consortium ledger; otherwise null.</param>
internal sealed class BlockIndexing(ShardKey shard, IShardIndex index, ICheckpointSigner signer, Func<ulong, byte[]?>? decisionOf)
{
    // Cached, since validating a key costs as much as signing with it.
    private volatile VerifierKey? _key;

    // The checkpoints that were last signed on demand, by height. Readers of a new block then share a signature, and get equal receipts.
    private Signed?[]? _recent;

    /// <summary>True if the index takes late checkpoints. Read replicas and members cannot sign a block again.</summary>
    public bool TakesLateCheckpoints => decisionOf is null && index is ILateCheckpoints;

    /// <summary>The records of a chosen block, which may have been appended before.</summary>
    /// <param name="draft">The block.</param>
    /// <param name="lookUp">The index's answer about the block's transactions; null if it was not asked.</param>
    /// <param name="next">The next block, if it is known to be chosen.</param>
    /// <param name="hasRow">True if the index has kept the block's row, and lost the rest. The row's checkpoint is used again.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">The key cannot sign now, or the kept row cannot be read.</exception>
    public async ValueTask<IndexedBlock> RecordsOfAsync(
        BlockDraft draft, IReadOnlyDictionary<TransactionId, TransactionPlace>? lookUp, ReadOnlyMemory<byte>? next, bool hasRow,
        CancellationToken cancellationToken)
    {
        var header = draft.Block.Header;

        // Read replicas and members cannot sign again, so they keep every checkpoint.
        var isOptional = decisionOf is null && KeptCheckpoints.IsOptional(draft);
        var isDeferred = isOptional && next is null && KeptCheckpoints.MayWait(draft) && CanSignLater(draft.Signers.Newest!);
        var isCoveredByNext = isOptional && next is { } bytes && KeptCheckpoints.KeepsSigner(bytes);
        var checkpoint = "";
        if (!isCoveredByNext && hasRow)
        {
            checkpoint = await FindCheckpointAsync(header, cancellationToken) ?? "";
        }

        if (!isCoveredByNext && !isDeferred && checkpoint.Length == 0)
        {
            checkpoint = await SignAsync(draft, cancellationToken);
        }

        var row = new BlockRow(header.Height, draft.BlockHash, draft.FirstIndex, draft.EntryCount, header.Timestamp, checkpoint);
        return IndexEntries.Of(row, draft, lookUp, (index as ISharedIndex)?.Erasures) with
        {
            IsUntrusted = decisionOf is not null,
            IsCheckpointOptional = isOptional,
            IsCheckpointDeferred = isDeferred,
            SignLater = isDeferred ? SigningOf(header, draft.Signers.Newest!) : null,
        };
    }

    /// <summary>Signs an appended block and stores its checkpoint, if that was deferred.</summary>
    /// <exception cref="StoreException">Whether it is stored is unknown.</exception>
    public async ValueTask KeepCheckpointAsync(BlockHeader header, ShardSigner named, CancellationToken cancellationToken)
    {
        if (!TakesLateCheckpoints || !CanSignLater(named) || await FindCheckpointAsync(header, cancellationToken) is not "")
        {
            return;
        }

        var checkpoint = await SignAsync(header, named, cancellationToken);
        if (checkpoint.Length > 0)
        {
            await ((ILateCheckpoints)index).KeepCheckpointAsync(shard, header.Height, checkpoint, cancellationToken);
        }
    }

    /// <summary>Signs a chosen block with the key that the chain names for it; empty without that key. Any thread may call it.</summary>
    /// <exception cref="StoreException">The key cannot sign now.</exception>
    public async ValueTask<string> SignAsync(BlockHeader header, ShardSigner named, CancellationToken cancellationToken)
    {
        if (signer.Keys.Find(named.Key)?.Signer is not { } itsSigner)
        {
            return "";
        }

        var recent = LazyInitializer.EnsureInitialized(ref _recent, static () => new Signed?[ILateCheckpoints.SignedEvery]);
        var at = header.Height % (ulong)recent.Length;
        if (recent[at] is not { } signed || signed.Height != header.Height)
        {
            var checkpoint = await SignAsync(header, named, itsSigner, cancellationToken);
            signed = new Signed(header.Height, checkpoint);
            recent[at] = signed;
        }

        return signed.Checkpoint;
    }

    /// <summary>Checks that the signer knows the chain's key, since receipts are verified with the keys that the chain names.</summary>
    /// <exception cref="CorruptRecordException">The signer does not know the key.</exception>
    public void CheckSigner(ReadOnlyMemory<byte> chainKey)
    {
        if (decisionOf is null && !chainKey.IsEmpty && signer.Keys.Find(chainKey) is null)
        {
            throw new CorruptRecordException(MemberList.FromKey(chainKey.Span) is not null
                ? $"{shard} belongs to a consortium ledger, which only a server can open."
                : $"{shard} is signed with another signing key. Put the right key back: receipts are verified with it.");
        }
    }

    /// <summary>The error for an index that belongs to another chain.</summary>
    public CorruptRecordException HasAnotherBlock(ulong height) => new(
        $"The index of {shard} has another block {height} than the acceptors. It is derived data: move it away, and it will be rebuilt.");

    // With a key in a vault every new block is signed, so that its receipts do not depend on the vault.
    private bool CanSignLater(ShardSigner named) =>
        index is ILateCheckpoints or ISharedIndex && signer.Keys.Find(named.Key)?.Signer is { IsRemote: false };

    // The index holds it until the next block, so it must not refer to the draft.
    private Func<ValueTask<string>> SigningOf(BlockHeader header, ShardSigner named) =>
        () => SignAsync(header, named, CancellationToken.None);

    private async ValueTask<string?> FindCheckpointAsync(BlockHeader header, CancellationToken cancellationToken)
    {
        var row = await index.BlockAsync(shard, header.Height, cancellationToken);
        if (row is not null && row.Hash != header.Hash())
        {
            throw HasAnotherBlock(header.Height);
        }

        return row?.Checkpoint;
    }

    // Empty if the block's key or decision is gone. A later block's checkpoint covers it.
    private async ValueTask<string> SignAsync(BlockDraft draft, CancellationToken cancellationToken)
    {
        CheckSigner(draft.SignerKey);
        var header = draft.Block.Header;
        var named = draft.Signers.Newest!;
        if (signer.Keys.Find(named.Key)?.Signer is { } itsSigner)
        {
            return await SignAsync(header, named, itsSigner, cancellationToken);
        }

        if (decisionOf?.Invoke(draft.Height) is not { } decision)
        {
            return "";
        }

        var (text, key) = Describe(header, named);
        return new SignedNote(text, [new NoteSignature(key.Name, key.KeyId, decision)]).ToString();
    }

    private async ValueTask<string> SignAsync(
        BlockHeader header, ShardSigner named, ICheckpointSigner itsSigner, CancellationToken cancellationToken)
    {
        var (text, key) = Describe(header, named);
        var signature = await itsSigner.SignAsync(System.Text.Encoding.UTF8.GetBytes(text), cancellationToken);
        return SignedNote.Compose(text, key, signature).ToString();
    }

    private (string Text, VerifierKey Key) Describe(BlockHeader header, ShardSigner named)
    {
        var key = _key;
        if (key?.Name != named.Origin || !key.PublicKey.Span.SequenceEqual(named.Key.Span))
        {
            key = VerifierKey.For(named.Origin, named.Key);
            _key = key;
        }

        return (new Checkpoint(key.Name, header.TreeSize, header.TreeRoot, header.Height, header.Hash()).ToText(), key);
    }

    private sealed record Signed(ulong Height, string Checkpoint);
}
