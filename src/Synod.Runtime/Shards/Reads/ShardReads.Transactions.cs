namespace Synod.Runtime;

/// <content>Transactions by id.</content>
internal sealed partial class ShardReads
{
    /// <inheritdoc cref="IShard.FindTransactionAsync"/>
    public async ValueTask<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        await ReadyAsync(consistency, cancellationToken);
        var (seen, size) = _chain.Read(s => (SeenIn(s), s.TreeSize));
        if (await PlaceOfAsync(id, cancellationToken) is not { } place)
        {
            return null;
        }

        var view = await ViewAsync(place, seen, size, cancellationToken);
        var original = await new OriginalReferences(this).OfAsync(view.Creation, cancellationToken);
        return view with
        {
            Accounts = AccountsOf(BlockAnswers.IdsOf(view.Creation.Transfers)),
            Assets = await AssetsOfAsync(view.Creation, cancellationToken),
            OriginalReference = original,
        };
    }

    /// <summary>The current state of accounts. Unknown accounts are left out.</summary>
    public IReadOnlyList<ListedAccount> AccountsOf(IEnumerable<AccountId> ids) => _chain.Read(s =>
    {
        var accounts = new List<ListedAccount>(2);
        foreach (var id in ids)
        {
            if (s.TryGetAccount(id, out var account))
            {
                accounts.Add(new ListedAccount(Key.Number, account, s.HoldsOf([id])));
            }
        }

        return accounts;
    });

    /// <summary>The asset of an account of this shard; null for any other, whatever the chart says of it.</summary>
    public Asset? AssetOf(AccountId id) => _chain.Read(s => s.TryGetAccount(id, out var account) ? account.Asset : (Asset?)null);

    /// <summary>A transaction's state after the newest block.</summary>
    /// <param name="place">Where its entries are.</param>
    /// <param name="seen">The newest block when the reading began.</param>
    /// <param name="size">The size of the tree after it.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public async ValueTask<TransactionView> ViewAsync(
        TransactionPlace place, Seen seen, ulong size, CancellationToken cancellationToken)
    {
        // The index may have a newer block than this read has seen. If that block changed the transaction, the answer names it.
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

    /// <summary>The accounts of a replaced reservation that its successor does not name; null unless the entry replaces it.</summary>
    /// <param name="creation">The transaction's own entry.</param>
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

        // The successor is the next entry of the same block.
        var successor = (TransactionEntry)await EntryAtAsync(index + 1, cancellationToken);
        return new([.. BlockAnswers.IdsOf(creation.Transfers).Except(BlockAnswers.IdsOf(successor.Transfers))]);
    }

    /// <summary>The places of a transaction's entries at a given size of the tree.</summary>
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

    /// <summary>The metadata that the newest of a transaction's entries gave it; null if that was erased.</summary>
    public async ValueTask<Metadata?> MetadataOfAsync(TransactionPlace place, CancellationToken cancellationToken) =>
        (await _blocks.OfEntryAsync(place.Changed ?? place.Creation, cancellationToken)).MetadataOf(place.Changed ?? place.Creation);

    /// <summary>The positions of the entries that gave a transaction its metadata, newest first: the last is its own.</summary>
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

    // From the newest back: each names the one before it. A reserved refund that was voided or has expired undoes nothing.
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
    /// The asset of each transfer of a transaction. A part of a reservation has the reservation's assets, whose accounts may be on other
    /// shards.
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

    // The last entry of a block names the authors of the others.
    public async ValueTask<AuthorId> AuthorOfAsync(BlockRow row, ulong entry, CancellationToken cancellationToken)
    {
        var last = EndOf(row) - 1;
        var block = await _blocks.OfEntryAsync(last, cancellationToken);
        return block.Entry(last) is AuthorsNamed named ? named.AuthorOf((int)(entry - row.FirstIndex)) : AuthorId.None;
    }
}
