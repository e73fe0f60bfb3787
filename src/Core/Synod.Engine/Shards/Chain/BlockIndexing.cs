using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Signs the checkpoints of a shard's blocks, and builds the records that the shard's index stores for each block. The records must be
/// appended in block order. If an append fails, it is repeated before any later block is appended.
/// </summary>
/// <param name="signer">Holds the store's signing keys.</param>
/// <param name="decisionOf">
/// In a consortium ledger, returns the members' signature of the block at a height. Null for other ledgers.
/// </param>
internal sealed class BlockIndexing(ShardKey shard, IShardIndex index, ICheckpointSigner signer, Func<ulong, byte[]?>? decisionOf)
{
    // The verifier key that was used last. It is cached, because validating a key costs as much as signing with it.
    private volatile VerifierKey? _key;

    // A small cache of the checkpoints that were last signed on demand, indexed by height modulo its length. With it, the readers of a new
    // block share one signature, and get identical receipts.
    private Signed?[]? _recent;

    /// <summary>
    /// True if a block's checkpoint can be added to the index after the block itself. The index must support that, and the process must be
    /// able to sign the block later. Read replicas and consortium members cannot sign later.
    /// </summary>
    public bool TakesLateCheckpoints => decisionOf is null && index is ILateCheckpoints;

    /// <summary>
    /// Builds the index records of a chosen block, and signs its checkpoint unless that can be omitted or deferred. The block may have been
    /// appended to the index before.
    /// </summary>
    /// <param name="draft">The block.</param>
    /// <param name="lookUp">The result of looking up the block's transaction ids in the index; null if they were not looked up.</param>
    /// <param name="next">The next block, if it is known to be chosen.</param>
    /// <param name="hasRow">
    /// True if the index still has the block's <see cref="BlockRow"/>, but has lost the block's other records. The checkpoint in that row
    /// is then reused.
    /// </param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">The key cannot sign now, or the block's existing row cannot be read.</exception>
    public async ValueTask<IndexedBlock> RecordsOfAsync(
        BlockDraft draft, IReadOnlyDictionary<TransactionId, TransactionPlace>? lookUp, ReadOnlyMemory<byte>? next, bool hasRow,
        CancellationToken cancellationToken)
    {
        var header = draft.Block.Header;

        // Read replicas and consortium members cannot sign a block later, so they store every checkpoint.
        var isOptional = decisionOf is null && KeptCheckpoints.IsOptional(draft);
        var isDeferred = next is null && MayDeferSigning(draft);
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

    /// <summary>True if the newest block need not be signed until a reader asks for its checkpoint.</summary>
    public bool MayDeferSigning(BlockDraft draft) =>
        decisionOf is null && KeptCheckpoints.IsOptional(draft) && KeptCheckpoints.MayWait(draft) && CanSignLater(draft.Signers.Newest!);

    /// <summary>Signs and stores the checkpoint of a block that was appended to the index without one.</summary>
    /// <exception cref="StoreException">The checkpoint may or may not have been stored.</exception>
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

    /// <summary>
    /// Returns the checkpoint of a chosen block, signed with the key that the chain names for that block. Returns an empty string if this
    /// process cannot sign with that key. Any thread may call it.
    /// </summary>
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

    /// <summary>
    /// Checks that this process's signer knows the public key that the chain names. Receipts are verified with that key, so signatures by
    /// any other key would be useless.
    /// </summary>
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

    /// <summary>Creates the error for an index that has a different block at this height, and so belongs to another chain.</summary>
    public CorruptRecordException HasAnotherBlock(ulong height) => new(
        $"The index of {shard} has another block {height} than the acceptors. It is derived data: move it away, and it will be rebuilt.");

    // Only a local key allows deferred signing. If the key is in a vault, every new block is signed at once, so that its receipts stay
    // available while the vault is down.
    private bool CanSignLater(ShardSigner named) =>
        index is ILateCheckpoints or ISharedIndex && signer.Keys.Find(named.Key)?.Signer is { IsRemote: false };

    // The index keeps the returned delegate until the next block. It is created in a method of its own, so that it does not capture the
    // block's draft and keep that in memory.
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

    // Returns an empty string if the block's signing key, or its consortium signature, is no longer available. The checkpoint of a later
    // block then proves this block.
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
