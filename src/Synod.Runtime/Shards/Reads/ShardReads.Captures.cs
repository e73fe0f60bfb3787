using System.Runtime.CompilerServices;

namespace Synod.Runtime;

/// <content>The captures of a pending transaction, and its rest. Each capture names the one before it, so they need no index.</content>
internal sealed partial class ShardReads
{
    /// <summary>The entries of a transaction's captures, newest first.</summary>
    /// <param name="pending">The transaction.</param>
    /// <param name="before">Only entries before this position.</param>
    /// <param name="size">The size of the tree that is read.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public async IAsyncEnumerable<ulong> CapturesAsync(
        TransactionId pending, ulong before, ulong size, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await PlaceOfAsync(pending, cancellationToken) is not { } place)
        {
            yield break;
        }

        // A page's cursor is its last capture, so the next page does not begin with the newest again.
        var next = before < size && await EntryAtAsync(before, cancellationToken) is TransactionPosted { Additions.Capture: { } last }
            && last.Reservation == pending
                ? last.Previous
                : (await NewestChildrenAsync(place.Creation, cancellationToken))[0];
        while (next is { } index)
        {
            next = (await EntryAtAsync(index, cancellationToken)).Additions!.Capture!.Previous;
            if (index < before)
            {
                yield return index;
            }
        }
    }

    /// <summary>The positions of a transaction's newest capture and of its newest refund; null for none.</summary>
    public async ValueTask<ulong?[]> NewestChildrenAsync(ulong creation, CancellationToken cancellationToken)
    {
        if ((await _blocks.OfEntryAsync(creation, cancellationToken)).Entry(creation) is not TransactionEntry { Id: var id })
        {
            return [];
        }

        // Reads the state first and the index second, so that a reservation that ends between the two reads is not missed.
        var capture = _chain.Read(s => s.TryGetPending(id, out var open) ? open.LastCapture : null);
        var place = await PlaceOfAsync(id, cancellationToken);
        if (place?.Resolution is { } end)
        {
            // The last capture is itself the end of its reservation.
            var entry = (await _blocks.OfEntryAsync(end, cancellationToken)).Entry(end);
            capture = entry is TransactionEntry ? end : entry.Additions?.Capture?.Previous;
        }

        return [capture, place?.ReversedBy];
    }

    /// <summary>The amount that each transfer still reserved at a size of the tree, at which the transaction was pending.</summary>
    private async ValueTask<ValueList<Amount>> RemainingAsync(TransactionEntry pending, ulong size, CancellationToken cancellationToken)
    {
        if (_chain.Read(s => s.TryGetPending(pending.Id, out var found) ? found : null) is { } open)
        {
            // Adds back only the captures since that size, so the work does not grow with the older ones.
            Amount[] then = [.. open.Transfers.Select(transfer => transfer.Amount)];
            var next = open.LastCapture;
            while (next >= size)
            {
                var later = (TransactionEntry)await EntryAtAsync(next.Value, cancellationToken);
                then = [.. then.Zip(later.Transfers, (amount, transfer) => new Amount(amount.Value + transfer.Amount.Value))];
                next = later.Additions!.Capture!.Previous;
            }

            return new(then);
        }

        // It has ended since.
        Amount[] rest = [.. pending.Transfers.Select(transfer => transfer.Amount)];
        await foreach (var capture in CapturesAsync(pending.Id, size, size, cancellationToken))
        {
            var part = ((TransactionEntry)await EntryAtAsync(capture, cancellationToken)).Transfers;
            rest = [.. rest.Zip(part, (amount, transfer) => new Amount(amount.Value - transfer.Amount.Value))];
        }

        return new(rest);
    }

    private async ValueTask<Entry> EntryAtAsync(ulong index, CancellationToken cancellationToken) =>
        (await _blocks.OfEntryAsync(index, cancellationToken)).Entry(index);
}
