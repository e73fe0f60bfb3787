using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// A transaction's receipt, one tlog-proof or, if it is on several shards, one for each (docs/reference/formats.md, "Receipt"); null if
/// there is no such transaction.
/// </summary>
/// <param name="Id">The transaction.</param>
/// <param name="Of">Which of its entries.</param>
public sealed record FindReceipt(TransactionId Id, ReceiptOf Of = ReceiptOf.Latest) : ShardQuestion<string?>, ILedgerQuestion<string?>
{
    /// <inheritdoc/>
    public string Kind => "find-receipt";

    async ValueTask<string?> ILedgerQuestion<string?>.AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        // A receipt of metadata ends with the newest version, which only a confirmed leader knows.
        if (Of != ReceiptOf.Metadata && await FindPartsAsync(ledger, cancellationToken) is { } found)
        {
            return found;
        }

        // A receipt is valid even from a stale leader. "Not found" counts only after leadership is confirmed.
        await ledger.ConfirmAsync(cancellationToken);
        return await FindPartsAsync(ledger, cancellationToken);
    }

    internal override async ValueTask<string?> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        if (await shard.PlaceOfAsync(Id, cancellationToken) is not { } place)
        {
            return null;
        }

        var parts = new List<string>();
        foreach (var entry in Of == ReceiptOf.Metadata ? await shard.VersionsOfAsync(place, cancellationToken)
            : [Of == ReceiptOf.Creation ? place.Creation : place.Resolution ?? place.Creation])
        {
            parts.Add(await shard.ReceiptAsync(entry, isOneOfMany: false, cancellationToken));
        }

        return string.Concat(parts);
    }

    private async ValueTask<string?> FindPartsAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (await ledger.FindShardAsync(Id, cancellationToken) is not { } home
            || await home.AskAsync(this, cancellationToken) is not { } first)
        {
            return null;
        }

        if (ledger.Shards.Count == 1)
        {
            return first;
        }

        // Only the reservation's own entry names the legs. The entry that ends it does not even say whether there are any.
        var parts = new List<string> { first };
        var entry = EntryCodec.Decode(ReceiptBundle.Parse(first).Parts[^1].Entry);
        if (entry is ResolutionEntry && await home.AskAsync(new FindReceipt(Id, ReceiptOf.Creation), cancellationToken) is { } reservation)
        {
            entry = EntryCodec.Decode(Receipt.Parse(reservation).Entry);
            parts.Add(reservation);
        }

        if (entry is not TransactionEntry { Agreement: { } agreement })
        {
            return first;
        }

        var legs = agreement.Votes.Select(
            vote => FindEntryReceipt.OfChosenAsync(ledger.Shards[vote.Shard], vote.Prepared.Position, cancellationToken));
        return string.Concat(parts.Concat(await Task.WhenAll(legs)));
    }
}

/// <summary>
/// The receipt of the entry that opened an account; null if there is no such account. It proves the account's asset, which the entry of a
/// transaction on one shard does not have.
/// </summary>
/// <param name="Id">The account.</param>
public sealed record FindOpeningReceipt(AccountId Id) : ILedgerQuestion<string?>
{
    /// <inheritdoc/>
    public string Kind => "find-opening-receipt";

    async ValueTask<string?> ILedgerQuestion<string?>.AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        await ledger.ShardOf(Id).AskAsync(new FindAccount(Id), cancellationToken) is { } view
            ? await FindEntryReceipt.OfChosenAsync(ledger.ShardOf(Id), view.Account.OpenedAt, cancellationToken)
            : null;
}

/// <summary>The receipt of an entry, a tlog-proof; null if there is none as far as the shard's process knows.</summary>
/// <param name="Position">The entry's position in the shard's tree.</param>
internal sealed record FindEntryReceipt(ulong Position) : ShardQuestion<string?>
{
    /// <summary>The receipt of an entry that another entry, or the shard's own answer, has named.</summary>
    public static async Task<string> OfChosenAsync(IShard shard, ulong position, CancellationToken cancellationToken)
    {
        if (await shard.AskAsync(new FindEntryReceipt(position), cancellationToken) is { } found)
        {
            return found;
        }

        // The entry was chosen before it was named, so the shard has it once leadership is confirmed.
        await shard.ConfirmAsync(cancellationToken);
        return await shard.AskAsync(new FindEntryReceipt(position), cancellationToken) ?? throw new CorruptRecordException(
            $"{shard.Key} has no entry {position}, which was chosen.");
    }

    internal override async ValueTask<string?> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        return Position < shard.Read(state => state.TreeSize)
            ? await shard.ReceiptAsync(Position, isOneOfMany: true, cancellationToken)
            : null;
    }
}
