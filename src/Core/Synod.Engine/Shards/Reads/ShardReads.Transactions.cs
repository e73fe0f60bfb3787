using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Transactions by id.</content>
internal sealed partial class ShardReads
{
    /// <inheritdoc cref="ShardChain.AccountsOf"/>
    public IReadOnlyList<ListedAccount> AccountsOf(IEnumerable<AccountId> ids) => _chain.AccountsOf(ids);

    /// <summary>
    /// Returns the asset of an account that exists on this shard; otherwise null, even if the chart of accounts defines an asset for that
    /// id.
    /// </summary>
    public Asset? AssetOf(AccountId id) => _chain.Read(s => s.TryGetAccount(id, out var account) ? account.Asset : (Asset?)null);

    /// <summary>Builds the view of a transaction by reading its entries.</summary>
    /// <param name="place">Where its entries are.</param>
    /// <param name="seen">The newest block when the reading began.</param>
    /// <param name="size">How many entries the tree had after that block.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public async ValueTask<TransactionView> ViewAsync(
        TransactionPlace place, Seen seen, ulong size, CancellationToken cancellationToken)
    {
        // The index may be ahead of the state that this read saw. If a newer block changed the transaction, report that block as the one
        // that was read.
        var newest = Math.Max(Math.Max(place.Creation, place.Changed ?? 0), Math.Max(place.Resolution ?? 0, place.ReversedBy ?? 0));
        if (newest >= size)
        {
            var row = (await _blocks.OfEntryAsync(newest, cancellationToken)).Row;
            seen = new Seen(Key.Number, row.Height, row.Hash);
            size = EndOf(row);
        }

        var known = await _earlier.LoadAsync(place, cancellationToken);
        foreach (var refund in await _earlier.LoadAsync(known.PendingRefunds, size, cancellationToken))
        {
            known = known.After(refund);
        }

        var creation = await _blocks.OfEntryAsync(place.Creation, cancellationToken);
        var version = place.Changed is { } changed ? await _blocks.OfEntryAsync(changed, cancellationToken) : creation;
        EntryPlace? resolvedIn = place.Resolution is { } resolution
            ? (await _blocks.OfEntryAsync(resolution, cancellationToken)).Place(Key.Number, resolution)
            : null;
        return new TransactionView(
            known.Creation, creation.Place(Key.Number, place.Creation), known.Resolution, resolvedIn, known.ReversedBy,
            known.NewestMetadata, version.AttachmentOf(place.Changed ?? place.Creation)?.Salt.ToArray(), seen)
        {
            Revision = known.Change?.Revision ?? 0,
            Reversals = await ReversalsAsync(place.ReversedBy, size, cancellationToken),
            Refunded = known.Refunded?.Refund,
            RefundedAmounts = known.RefundedAmounts,
            Remaining = known is { Creation: TransactionReserved, Resolution: null }
                ? await RemainingAsync(known.Creation, size, cancellationToken)
                : null,
            DroppedAccounts = place.Resolution is { } end
                ? await DroppedAccountsAsync(known.Creation, known.Resolution, end, cancellationToken)
                : null,
        };
    }

    /// <summary>
    /// If an entry voids a pending transaction in order to replace it, returns the accounts of the old transaction that the replacement
    /// does not use. Returns null for any other entry.
    /// </summary>
    /// <param name="creation">The entry that created the transaction.</param>
    /// <param name="entry">An entry about that transaction.</param>
    /// <param name="index">The position of that entry.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public async ValueTask<ValueList<AccountId>?> DroppedAccountsAsync(
        TransactionEntry creation, Entry? entry, ulong index, CancellationToken cancellationToken)
    {
        if (entry is not PendingVoided { ReplacedBy: not null })
        {
            return null;
        }

        // The replacement is always the next entry, in the same block.
        var successor = (TransactionEntry)await EntryAtAsync(index + 1, cancellationToken);
        return new([.. BlockAnswers.IdsOf(creation.Transfers).Except(BlockAnswers.IdsOf(successor.Transfers))]);
    }

    /// <summary>
    /// Returns the positions of a transaction's entries as they were when the tree had <paramref name="size"/> entries. Entries that later
    /// posted, voided, expired or refunded the transaction, or updated its metadata, are left out.
    /// </summary>
    public async ValueTask<TransactionPlace> AsItWasAsync(TransactionPlace place, ulong size, CancellationToken cancellationToken)
    {
        var reversedBy = place.ReversedBy;
        while (reversedBy >= size)
        {
            var reversal = (await _blocks.OfEntryAsync(reversedBy.Value, cancellationToken)).Entry(reversedBy.Value);
            reversedBy = reversal.Additions?.Refund?.Previous;
        }

        var changed = place.Changed;
        while (changed >= size)
        {
            var change = (MetadataChanged)(await _blocks.OfEntryAsync(changed.Value, cancellationToken)).Entry(changed.Value);
            changed = change.Revision > 1 ? change.Before : null;
        }

        return place with { Resolution = place.Resolution < size ? place.Resolution : null, ReversedBy = reversedBy, Changed = changed };
    }

    /// <summary>
    /// Reads a transaction's metadata from its last metadata update, or else from its creation; null if the metadata was erased.
    /// </summary>
    public async ValueTask<Metadata?> MetadataOfAsync(TransactionPlace place, CancellationToken cancellationToken) =>
        (await _blocks.OfEntryAsync(place.Changed ?? place.Creation, cancellationToken)).MetadataOf(place.Changed ?? place.Creation);

    /// <summary>
    /// Returns the positions of a transaction's metadata updates, newest first, followed by the position of its creation.
    /// </summary>
    public async ValueTask<IReadOnlyList<ulong>> VersionsOfAsync(TransactionPlace place, CancellationToken cancellationToken)
    {
        var index = place.Changed ?? place.Creation;
        List<ulong> versions = [index];
        while (index != place.Creation)
        {
            var change = (MetadataChanged)(await _blocks.OfEntryAsync(index, cancellationToken)).Entry(index);
            index = change.Before;
            versions.Add(index);
        }

        return versions;
    }

    // Collects a transaction's refunds by following the link from each to the previous one, and returns them oldest first. Pending refunds
    // that were voided or have expired are left out.
    private async ValueTask<IReadOnlyList<TransactionId>> ReversalsAsync(ulong? newest, ulong size, CancellationToken cancellationToken)
    {
        if (newest is null)
        {
            return [];
        }

        var reversals = new List<TransactionEntry>();
        while (newest is { } index)
        {
            reversals.Add((TransactionEntry)(await _blocks.OfEntryAsync(index, cancellationToken)).Entry(index));
            newest = reversals[^1].Additions?.Refund?.Previous;
        }

        var reserved = await _earlier.LoadAsync([.. reversals.OfType<TransactionReserved>().Select(r => r.Id)], size, cancellationToken);
        var released = reserved.Where(refund => refund.Resolution is PendingVoided or PendingExpired).Select(refund => refund.Creation.Id);
        return [.. reversals.Select(refund => refund.Id).Except(released).Reverse()];
    }

    /// <summary>
    /// Returns the asset of each transfer of a transaction. If it is a capture (a partial posting of a pending transaction) with accounts
    /// on other shards, the assets are taken from the pending transaction.
    /// </summary>
    public async ValueTask<ValueList<Asset>> AssetsOfAsync(TransactionEntry creation, CancellationToken cancellationToken)
    {
        if (creation.Agreement is { } agreement)
        {
            return agreement.Assets;
        }

        Asset?[] here = [.. creation.Transfers.Select(transfer => AssetOf(transfer.Debit) ?? AssetOf(transfer.Credit))];
        if (creation.Additions?.Capture is { Reservation: var reservation } && here.Contains(null))
        {
            var creations = await CreationsOfAsync([reservation], cancellationToken);
            return creations[reservation].Agreement!.Assets;
        }

        return new ValueList<Asset>([.. here.Select(asset => asset.GetValueOrDefault())]);
    }

    // Returns an entry's author. The authors of all entries in a block are stored in the block's last entry.
    public async ValueTask<AuthorId> AuthorOfAsync(BlockRow row, ulong entry, CancellationToken cancellationToken)
    {
        var last = EndOf(row) - 1;
        var block = await _blocks.OfEntryAsync(last, cancellationToken);
        return block.Entry(last) is AuthorsNamed named ? named.AuthorOf((int)(entry - row.FirstIndex)) : AuthorId.None;
    }
}
