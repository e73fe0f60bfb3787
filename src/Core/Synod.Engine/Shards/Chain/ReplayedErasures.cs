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
    // For each transaction, the entries that its erasure records list.
    private readonly Dictionary<TransactionId, HashSet<ulong>> _pending = [];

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
                _pending.TryAdd(id, []);
                _pending[id].UnionWith(record.Entries);
            }
        }
    }

    /// <summary>Erases the pending terms from the index. It skips a transaction that has an entry in a damaged block.</summary>
    /// <param name="onDamage">Called for each skipped transaction.</param>
    /// <exception cref="StoreException">The index cannot be written, or is damaged.</exception>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async ValueTask EraseAsync(
        ShardKey shard, TrailingIndex index, ChosenBlocks blocks, Action<CorruptRecordException> onDamage,
        CancellationToken cancellationToken)
    {
        var kept = new List<KeptTerms>();
        foreach (var (id, place) in await index.FindTransactionsAsync(shard, [.. _pending.Keys], cancellationToken))
        {
            try
            {
                kept.Add(new KeptTerms(id, place.Creation, await ReadLiveTermsAsync(place, _pending[id], blocks, cancellationToken)));
            }
            catch (CorruptRecordException e)
            {
                onDamage(e);
            }
        }

        await index.EraseOtherTermsAsync(shard, kept, cancellationToken);
    }

    /// <summary>Forgets all that was noted.</summary>
    public void Clear()
    {
        _pending.Clear();
        _withoutTerms.Clear();
    }

    // A version may be live although it is older than the record: after a restore, the leader records old erasures again.
    private static async ValueTask<List<SearchTerm>> ReadLiveTermsAsync(
        TransactionPlace place, HashSet<ulong> erased, ChosenBlocks blocks, CancellationToken cancellationToken)
    {
        var terms = new List<SearchTerm>();
        var version = place.Changed ?? place.Creation;
        while (true)
        {
            var block = await blocks.OfEntryAsync(version, cancellationToken);
            if (!erased.Contains(version) && block.MetadataOf(version) is { } metadata)
            {
                terms.AddRange(metadata.Pairs.Select(SearchTerm.Of));
            }

            if (block.Entry(version) is not MetadataChanged change)
            {
                return [.. terms, .. IndexEntries.LastingTermsOf((TransactionEntry)block.Entry(version))];
            }

            version = change.Before;
        }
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
