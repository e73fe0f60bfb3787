using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>
/// Erases metadata (docs/operate/erasure.md). First an entry in the chain records the erasure. Then the metadata is removed from the
/// votes, the acceptors' stored copies of the blocks. If a crash interrupts an erasure, repeating the request completes it.
/// </summary>
[SuppressMessage(
    "Reliability", "CA1001", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
internal sealed class ShardEraser(LoadedShard shard, ShardParts parts)
{
    private readonly ShardPorts _ports = parts.Ports;
    private readonly ShardAcceptors _acceptors = parts.Acceptors;
    private readonly ShardChain _chain = parts.Chain;
    private readonly ChosenBlocks _blocks = parts.Blocks;
    private readonly ShardReads _reads = parts.Reads;

    // One erasure at a time: two in the same block would only delay each other.
    private readonly SemaphoreSlim _erasing = new(1);

    // Guarded by _erasing: the positions of the entries whose search terms this leader has erased from the index in blobs. A repeated
    // erasure need not scan the index for them.
    private readonly HashSet<ulong> _entriesWithErasedTerms = [];

    /// <summary>True while an erasure is running.</summary>
    public bool IsBusy => _erasing.CurrentCount == 0;

    /// <summary>Records the erasure of an account's or transaction's entries in the chain, and erases their metadata.</summary>
    public async Task<MetadataErasure> EraseAsync(MetadataOwner owner, IReadOnlyList<ulong> entries)
    {
        await _erasing.WaitAsync(CancellationToken.None);
        try
        {
            // Write the first record of the erasure separately. If this write fails, the erasure may have had no effect. After a later
            // failure, it has always begun.
            await RecordAsync(new MetadataErased(owner, entries.Chunk(MetadataErased.MaxEntries).First()).ToText());
            return await ServiceAnswer.AfterWriteAsync(
                "The erasure has begun. Repeat the request to complete it.", () => EraseAllAsync(owner, entries));
        }
        finally
        {
            _erasing.Release();
        }
    }

    private async ValueTask<MetadataErasure> EraseAllAsync(MetadataOwner owner, IReadOnlyList<ulong> entries)
    {
        var missing = new SortedSet<int>();
        var retired = new SortedSet<string>(StringComparer.Ordinal);
        var erased = new HashSet<ulong>();
        while (entries.Count > 0)
        {
            var left = await RecordAndEraseAsync(owner, entries);
            missing.UnionWith(left.Missing);
            retired.UnionWith(left.Retired.Values);
            erased.UnionWith(entries);

            // A concurrent change may have copied the erased pairs into a new entry. So look for new entries, and erase them too.
            var end = owner.Account is { } account ? await RaiseRevisionAsync(account) : ulong.MaxValue;
            var current = await PrepareAsync(owner, CancellationToken.None);
            entries = [.. current!.Where(entry => entry < end).Except(erased)];
        }

        try
        {
            await _chain.Index.DeleteUnusedCopyAsync(shard.Key, CancellationToken.None);
        }
        catch (StoreException) when (missing.Count + retired.Count > 0)
        {
            // That index is on an acceptor's server, and the response reports the erasure as incomplete.
        }

        return new MetadataErasure(erased.Count, [.. missing]) { RetiredAcceptors = retired.Count == 0 ? null : [.. retired] };
    }

    /// <summary>
    /// Raises an account's revision once no read returns its metadata. A change that is based on an earlier read is then refused.
    /// </summary>
    /// <returns>The position in the tree from which no entry can be such a change.</returns>
    private async ValueTask<ulong> RaiseRevisionAsync(AccountId account)
    {
        // A consortium's orders have no such command.
        if (shard.Role.Consortium is not null)
        {
            return _chain.Read(state => state.TreeSize);
        }

        var results = await shard.SubmitAsync([ErasedMetadata.RaiseRevisionOf(account)], default, CancellationToken.None);
        return results[0] switch
        {
            CommandResult.Done done => done.Place.Index,
            CommandResult.Failed { Why: var why } => throw why,

            // The ledger is sealed, so it refuses the clients' changes too.
            _ => _chain.Read(state => state.TreeSize),
        };
    }

    private async ValueTask<Unerased> RecordAndEraseAsync(MetadataOwner owner, IReadOnlyList<ulong> entries)
    {
        foreach (var some in entries.Chunk(MetadataErased.MaxEntries))
        {
            await RecordAsync(new MetadataErased(owner, some).ToText());
        }

        var left = _chain.Index.IsShared && owner.Transaction is { } id
            ? await EraseWithSharedIndexAsync(id, entries)
            : await EraseEntriesAsync(entries);
        await NoteMissedAsync(left);

        // Force a new block, so that responses from before the erasure become outdated. Such a response may still have the metadata, and
        // counts as current for as long as the block that it names is the newest.
        await shard.ConfirmByRoleAsync(new Timestamp(_chain.Read(s => s.HeadTimestamp).Microseconds + 1), CancellationToken.None);
        return left;
    }

    /// <returns>False if this store keeps no notes, so that only another erasure reaches the missed acceptors.</returns>
    private async ValueTask<bool> NoteMissedAsync(Unerased left)
    {
        var notes = new ErasureNotes(_acceptors.Store, _ports.Time);
        int[] missed = [.. left.Missing.Union(left.Retired.Keys)];
        foreach (var block in left.Blocks)
        {
            await notes.AddAsync(shard.Key, block.Height, block.Positions, missed, _ports.Entropy, CancellationToken.None);
        }

        return notes.AreKept;
    }

    /// <summary>
    /// Erases a transaction's metadata when the index is stored in blobs. The index's search terms for the transaction must be erased too,
    /// and are normally computed from the metadata. An interrupted erasure may have removed the metadata and left the terms. They are then
    /// found by scanning the index for the transaction's position.
    /// </summary>
    private async ValueTask<Unerased> EraseWithSharedIndexAsync(TransactionId id, IReadOnlyList<ulong> entries)
    {
        var hasLostTerms = false;
        foreach (var entry in entries.Where(entry => !_entriesWithErasedTerms.Contains(entry)))
        {
            hasLostTerms |= (await _blocks.OfEntryAsync(entry, CancellationToken.None)).MetadataOf(entry) is null;
        }

        var left = await EraseEntriesAsync(entries);
        if (hasLostTerms)
        {
            var creation = (await _reads.PlaceOfAsync(id, CancellationToken.None))!.Creation;
            var transaction = (TransactionEntry)(await _blocks.OfEntryAsync(creation, CancellationToken.None)).Entry(creation);
            await _chain.Index.EraseOtherTermsAsync(
                shard.Key, [new KeptTerms(id, creation, IndexEntries.LastingTermsOf(transaction))], CancellationToken.None);
        }

        _entriesWithErasedTerms.UnionWith(entries);
        return left;
    }

    /// <summary>Applies to this store an erasure that is recorded in a block from a read replica's source or from a consortium.</summary>
    /// <returns>False if an acceptor may still have some of the metadata, and the erasure does not complete by itself.</returns>
    public async ValueTask<bool> TryRepeatAsync(MetadataErased erased)
    {
        // Erase only entries that belong to the named account or transaction: a faulty consortium member could list the entries of others.
        var entries = new List<ulong>();
        foreach (var entry in erased.Entries.Where(entry => entry < _chain.State.TreeSize))
        {
            if (MetadataOwner.Of((await _blocks.OfEntryAsync(entry, CancellationToken.None)).Entry(entry)) == erased.Owner)
            {
                entries.Add(entry);
            }
        }

        var left = await EraseEntriesAsync(entries);
        var isNoted = await NoteMissedAsync(left);
        return isNoted || left.Missing.Count == 0;
    }

    /// <summary>Erases the metadata of entries from the index and the votes, without recording that in the chain.</summary>
    public async ValueTask<Unerased> EraseEntriesAsync(IReadOnlyList<ulong> entries)
    {
        // Erase the search terms from the index first. They are computed from the metadata, so that is possible only while the stored
        // blocks still have it.
        var terms = await TermsOfAsync(entries);
        await _chain.Index.EraseTermsAsync(shard.Key, terms, CancellationToken.None);
        var unerased = await EraseVotesAsync(await PositionsOfAsync(entries));

        // Erase the search terms again. Another process may have indexed the metadata anew before the votes were erased: a leader or
        // standby that replaces lost index blobs.
        if (_chain.Index.IsShared)
        {
            await _chain.Index.EraseTermsAsync(shard.Key, terms, CancellationToken.None);
        }

        return unerased;
    }

    private async ValueTask<Unerased> EraseVotesAsync(Dictionary<BlockRow, HashSet<int>> blocks)
    {
        ErasedBlock[] erased = [.. blocks.Select(block => new ErasedBlock(
            block.Key.Height, block.Key.Hash, _chain.Read(state => _acceptors.NamedIn(state, block.Key.FirstIndex)), block.Value))];
        try
        {
            var left = await VoteErasure.EraseEverywhereAsync(shard.Key, _acceptors, erased, () => ProposerIds.Draw(_ports.Entropy));
            foreach (var block in left.Missing.Count > 0 ? erased : [])
            {
                _blocks.Hide(block.Height, block.Positions);
            }

            return left;
        }
        finally
        {
            // Clear the block cache even after a failure, since some of the votes may have been erased.
            _blocks.Forget();
        }
    }

    /// <summary>
    /// Returns the positions of the entries to erase: those that were written with metadata, even if it is erased by now. Returns null if
    /// there is no such account or transaction. A year-end entry first gets a version with only its mark, which is not among them.
    /// </summary>
    public ValueTask<IReadOnlyList<ulong>?> PrepareAsync(MetadataOwner owner, CancellationToken cancellationToken) =>
        owner.Transaction is { } transaction
            ? PrepareAsync(transaction, cancellationToken)
            : EntriesOfAsync(owner.Account!.Value, cancellationToken);

    // The check of the mark and the result come from one list of versions, so a concurrent update cannot get the mark erased.
    private async ValueTask<IReadOnlyList<ulong>?> PrepareAsync(TransactionId id, CancellationToken cancellationToken)
    {
        while (await _reads.PlaceOfAsync(id, cancellationToken) is { } place)
        {
            var versions = await _reads.VersionsOfAsync(place, cancellationToken);
            var newest = await _reads.MetadataOfAsync(place, cancellationToken);
            if (YearEndMark.Isolate(id, newest, versions.Count - 1) is not { } change || !CanSubmit(change))
            {
                return await ErasableAmongAsync(versions, cancellationToken);
            }

            await KeepMarkAsync(change, cancellationToken);
        }

        return null;
    }

    // Where no new version will ever be possible, the mark is erased with the other pairs, since those must go.
    private bool CanSubmit(ChangeMetadata change) => shard.Role is not ReplicaRole && change.Revision < MetadataChanged.MaxRevision;

    private async ValueTask KeepMarkAsync(ChangeMetadata change, CancellationToken cancellationToken)
    {
        var results = await shard.SubmitAsync([change], default, cancellationToken);
        switch (results[0])
        {
            // The caller reads the newest version again.
            case CommandResult.Done or CommandResult.Refused { Why.Code: RefusalCode.MetadataChanged }:
                return;
            case CommandResult.Refused { Why.Code: RefusalCode.LedgerSealed }:
                throw new RefusedException(new Refusal(
                    RefusalCode.LedgerSealed,
                    $"The transaction '{change.Id}' is a year-end entry, and a sealed ledger cannot keep its mark through an erasure. "
                    + $"Run 'synod ledger undelete {shard.Key.Ledger}' first, or wait for the purge, which erases all metadata."));
            case CommandResult.Refused { Why: var refusal }:
                throw new RefusedException(refusal);
            case CommandResult.Failed { Why: var why }:
                throw why;
        }
    }

    private async ValueTask<IReadOnlyList<ulong>?> EntriesOfAsync(AccountId id, CancellationToken cancellationToken)
    {
        var account = _chain.Read(s => s.TryGetAccount(id, out var found) ? found : null);
        if (account is null)
        {
            return null;
        }

        // Follow the account's entries from its newest change back to the entry that opened it.
        var entries = new List<ulong>();
        var index = account.Change?.Index ?? account.OpenedAt;
        while (true)
        {
            var entry = (await _blocks.OfEntryAsync(index, cancellationToken)).Entry(index);
            if (MetadataCommitment.In(entry) is not null)
            {
                entries.Add(index);
            }

            if (entry is not AccountChanged change)
            {
                return entries;
            }

            index = change.Before;
        }
    }

    private async ValueTask<IReadOnlyList<ulong>> ErasableAmongAsync(IReadOnlyList<ulong> versions, CancellationToken cancellationToken)
    {
        var found = new List<ulong>();
        foreach (var entry in versions)
        {
            var block = await _blocks.OfEntryAsync(entry, cancellationToken);
            if (MetadataCommitment.In(block.Entry(entry)) is not null && !YearEndMark.Alone.Equals(block.MetadataOf(entry)))
            {
                found.Add(entry);
            }
        }

        return found;
    }

    private async ValueTask<IReadOnlyList<TermFact>> TermsOfAsync(IReadOnlyList<ulong> entries)
    {
        var terms = new List<TermFact>();
        foreach (var entry in entries)
        {
            var block = await _blocks.OfEntryAsync(entry, CancellationToken.None);
            terms.AddRange(IndexEntries.ErasableTermsOf(block.MetadataOf(entry) ?? Metadata.None, block.Entry(entry), entry));
        }

        return [.. terms.Distinct()];
    }

    private async ValueTask<Dictionary<BlockRow, HashSet<int>>> PositionsOfAsync(IReadOnlyList<ulong> entries)
    {
        var blocks = new Dictionary<BlockRow, HashSet<int>>();
        foreach (var entry in entries)
        {
            var row = (await _blocks.OfEntryAsync(entry, CancellationToken.None)).Row;
            if (!blocks.TryGetValue(row, out var positions))
            {
                positions = [];
                blocks.Add(row, positions);
            }

            positions.Add((int)(entry - row.FirstIndex));
        }

        return blocks;
    }

    private async ValueTask RecordAsync(string text)
    {
        while (true)
        {
            var current = _chain.Read(s => s.Settings.GetValueOrDefault(shard.Role.ErasureSetting));
            if (current?.Value == text)
            {
                return;
            }

            var change = new ChangeSetting(shard.Role.ErasureSetting, text, current?.Position);
            var results = await shard.SubmitAsync([change], default, CancellationToken.None);
            switch (results[0])
            {
                case CommandResult.Done:
                    return;
                case CommandResult.Failed { Why: var why }:
                    throw why;
            }

            // The change was refused because another erasure updated the configuration entry first. Read it again and retry.
        }
    }
}
