using System.Runtime.CompilerServices;

namespace Synod.Engine.Shards;

/// <content>
/// Reads the captures of a pending transaction, which each post a part of it, and the amounts that remain. Each capture links to the
/// previous one, so captures need no index.
/// </content>
internal sealed partial class ShardReads
{
    /// <summary>Returns the positions of a pending transaction's captures (the transactions that post parts of it), newest first.</summary>
    /// <param name="pending">The transaction.</param>
    /// <param name="after">
    /// The position of an entry. If that is one of the captures, the walk continues from it. Otherwise, or if null, it begins with the
    /// newest capture.
    /// </param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public async IAsyncEnumerable<ulong> CapturesAsync(
        TransactionId pending, ulong? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await PlaceOfAsync(pending, cancellationToken) is not { } place)
        {
            yield break;
        }

        var next = after is { } entry && await EntryAtAsync(entry, cancellationToken) is TransactionPosted { Additions.Capture: { } last }
            && last.Reservation == pending
                ? last.Previous
                : (await NewestChildrenAsync(place.Creation, cancellationToken))[0];
        while (next is { } index)
        {
            yield return index;
            next = (await EntryAtAsync(index, cancellationToken)).Additions!.Capture!.Previous;
        }
    }

    /// <summary>
    /// Returns two positions: that of a transaction's newest capture (partial posting), and that of its newest refund, each null if there
    /// is none. The array is empty if the entry at <paramref name="creation"/> is not a transaction.
    /// </summary>
    public async ValueTask<ulong?[]> NewestChildrenAsync(ulong creation, CancellationToken cancellationToken)
    {
        if ((await _blocks.OfEntryAsync(creation, cancellationToken)).Entry(creation) is not TransactionEntry { Id: var id })
        {
            return [];
        }

        // Read the state first and the index second, so that a pending transaction that ends between the two reads is not missed.
        var capture = _chain.Read(s => s.TryGetPending(id, out var open) ? open.LastCapture : null);
        var place = await PlaceOfAsync(id, cancellationToken);
        if (place?.Resolution is { } end)
        {
            // Find the newest capture (partial posting). If the entry that ended the pending transaction is a capture, it is the newest
            // one. Otherwise that entry links to the newest.
            var entry = (await _blocks.OfEntryAsync(end, cancellationToken)).Entry(end);
            capture = entry is TransactionEntry ? end : entry.Additions?.Capture?.Previous;
        }

        return [capture, place?.ReversedBy];
    }

    /// <summary>
    /// Returns the amount of each transfer of a pending transaction that was not yet captured (posted) when the tree had
    /// <paramref name="size"/> entries. The transaction must have been pending then.
    /// </summary>
    private async ValueTask<ValueList<Amount>> RemainingAsync(TransactionEntry pending, ulong size, CancellationToken cancellationToken)
    {
        if (_chain.Read(s => s.TryGetPending(pending.Id, out var found) ? found : null) is { } open)
        {
            // The transaction is still pending. Start from what remains now and add back the later captures, so that the work does not grow
            // with the number of older captures.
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

        // The transaction has ended since. Start from its original amounts, and subtract the captures up to that size.
        Amount[] rest = [.. pending.Transfers.Select(transfer => transfer.Amount)];
        await foreach (var capture in CapturesAsync(pending.Id, after: null, cancellationToken).Where(capture => capture < size))
        {
            var part = ((TransactionEntry)await EntryAtAsync(capture, cancellationToken)).Transfers;
            rest = [.. rest.Zip(part, (amount, transfer) => new Amount(amount.Value - transfer.Amount.Value))];
        }

        return new(rest);
    }

    private async ValueTask<Entry> EntryAtAsync(ulong index, CancellationToken cancellationToken) =>
        (await _blocks.OfEntryAsync(index, cancellationToken)).Entry(index);
}
