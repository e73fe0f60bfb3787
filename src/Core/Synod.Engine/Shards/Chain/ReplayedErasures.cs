using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// The erasures that a chain has replayed, and whose search terms its local index may still have. A leader erases terms only from its own
/// index, so every other process that indexes the shard repeats that. Only the shard's loop may use this class.
/// </summary>
/// <remarks>
/// The votes usually lack the metadata by then, so the terms are found by a scan of the index. The erasures are collected, and share one
/// scan.
/// </remarks>
internal sealed class ReplayedErasures
{
    // For each transaction, the position of its newest erasure record.
    private readonly Dictionary<TransactionId, ulong> _pending = [];

    // The entries that were indexed when their metadata was erased already. They need no scan, so a rebuild normally makes none.
    private readonly HashSet<ulong> _withoutTerms = [];

    /// <summary>True if the index may have terms of erased metadata.</summary>
    public bool ArePending => _pending.Count > 0;

    /// <summary>Notes the erasures that a replayed block records.</summary>
    /// <param name="draft">The block.</param>
    /// <param name="isNewToIndex">True if the index gets the block's terms from this copy of it.</param>
    public void Note(BlockDraft draft, bool isNewToIndex)
    {
        if (isNewToIndex)
        {
            NoteMissingMetadata(draft);
        }

        if (draft.FindSetting(MetadataErased.SettingName) is not { } setting || setting.Position < draft.FirstIndex)
        {
            return;
        }

        foreach (var effect in draft.Effects)
        {
            if (!effect.IsPosting(out _) && MetadataErased.In(effect.Entry) is { Owner.Transaction: { } id } record
                && !record.Entries.All(_withoutTerms.Contains))
            {
                _pending[id] = effect.Index;
            }
        }
    }

    /// <summary>Erases the pending terms from the index.</summary>
    /// <exception cref="StoreException">The index cannot be written, or a block is damaged.</exception>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async ValueTask EraseAsync(ShardKey shard, TrailingIndex index, ChosenBlocks blocks, CancellationToken cancellationToken)
    {
        var kept = new List<KeptTerms>();
        foreach (var (id, place) in await index.FindTransactionsAsync(shard, [.. _pending.Keys], cancellationToken))
        {
            var creation = (TransactionEntry)(await blocks.OfEntryAsync(place.Creation, cancellationToken)).Entry(place.Creation);
            List<SearchTerm> terms = [.. IndexEntries.LastingTermsOf(creation)];

            // Metadata that was set after the erasure stays searchable.
            for (var version = place.Changed ?? place.Creation; version > _pending[id];)
            {
                var block = await blocks.OfEntryAsync(version, cancellationToken);
                terms.AddRange((block.MetadataOf(version) ?? Metadata.None).Pairs.Select(SearchTerm.Of));
                version = ((MetadataChanged)block.Entry(version)).Before;
            }

            kept.Add(new KeptTerms(id, place.Creation, terms));
        }

        await index.EraseOtherTermsAsync(shard, kept, cancellationToken);
    }

    /// <summary>Forgets all that was noted.</summary>
    public void Clear()
    {
        _pending.Clear();
        _withoutTerms.Clear();
    }

    private void NoteMissingMetadata(BlockDraft draft)
    {
        var attachments = draft.Block.Attachments;
        var passed = 0;
        for (var position = 0; position < draft.EntryCount; position++)
        {
            if (passed < attachments.Count && attachments[passed].Position == position)
            {
                passed++;
            }
            else if (!draft.Block.IsPosting(position) && draft.Effects[position] is var effect && !effect.IsPlainStep(out _)
                && MetadataCommitment.In(effect.Entry) is not null)
            {
                _withoutTerms.Add(effect.Index);
            }
        }
    }
}
