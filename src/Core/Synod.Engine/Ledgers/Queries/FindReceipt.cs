using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Builds a transaction's receipt (docs/reference/formats.md, "Receipt"); null if there is no such transaction. The receipt consists of
/// inclusion proofs in the tlog-proof format. A cross-shard transaction has a proof from each of its shards.
/// </summary>
/// <param name="Id">The transaction.</param>
/// <param name="Of">Which of the transaction's entries to prove.</param>
[WireName("find-receipt")]
public sealed record FindReceipt([Field(1)] TransactionId Id, [Field(2)] ReceiptOf Of = ReceiptOf.Latest)
    : ShardOperation<string?>, ILedgerQuery<string?>
{
    /// <inheritdoc/>
    public string Kind => "find-receipt";

    async ValueTask<string?> ILedgerQuery<string?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        // First try without confirming leadership. A receipt of metadata skips this shortcut, because it must include the newest version.
        if (Of != ReceiptOf.Metadata && await FindPartsAsync(ledger, cancellationToken) is { } found)
        {
            return found;
        }

        // A receipt is valid even from a stale leader. "Not found" counts only after leadership is confirmed.
        await ledger.ConfirmAsync(cancellationToken);
        return await FindPartsAsync(ledger, cancellationToken);
    }

    internal override async ValueTask<string?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        if (await shard.Reads.PlaceOfAsync(Id, cancellationToken) is not { } place)
        {
            return null;
        }

        var parts = new List<string>();
        foreach (var entry in Of == ReceiptOf.Metadata ? await shard.Reads.VersionsOfAsync(place, cancellationToken)
            : [Of == ReceiptOf.Creation ? place.Creation : place.Resolution ?? place.Creation])
        {
            parts.Add(await shard.Reads.ReceiptAsync(entry, isOneOfMany: false, cancellationToken));
        }

        return string.Concat(parts);
    }

    private async ValueTask<string?> FindPartsAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (await ledger.FindShardAsync(Id, cancellationToken) is not { } home
            || await home.RunAsync(this, cancellationToken) is not { } first)
        {
            return null;
        }

        if (ledger.Shards.Count == 1)
        {
            return first;
        }

        // Only the entry that created a pending transaction names the transaction's parts (legs) on other shards. So if this receipt is for
        // the entry that ended the transaction, the creating entry is needed too.
        var parts = new List<string> { first };
        var entry = EntryCodec.Decode(ReceiptBundle.Parse(first).Parts[^1].Entry);
        if (entry is ResolutionEntry && await home.RunAsync(new FindReceipt(Id, ReceiptOf.Creation), cancellationToken) is { } reservation)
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
/// The receipt of the entry that opened an account; null if there is no such account. It proves the account's asset. The receipt of a
/// single-shard transaction cannot do that, since its entry names no assets.
/// </summary>
/// <param name="Id">The account.</param>
public sealed record FindOpeningReceipt(AccountId Id) : ILedgerQuery<string?>
{
    /// <inheritdoc/>
    public string Kind => "find-opening-receipt";

    async ValueTask<string?> ILedgerQuery<string?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        await ledger.ShardOf(Id).RunAsync(new FindAccount(Id), cancellationToken) is { } view
            ? await FindEntryReceipt.OfChosenAsync(ledger.ShardOf(Id), view.Account.OpenedAt, cancellationToken)
            : null;
}

/// <summary>Builds the receipt of one entry, a tlog-proof; null if the shard's local state does not have that entry yet.</summary>
/// <param name="Position">The entry's position in the shard's tree.</param>
[WireName("find-entry-receipt")]
internal sealed record FindEntryReceipt([Field(1)] ulong Position) : ShardOperation<string?>
{
    /// <summary>
    /// Returns the receipt of an entry that is known to be committed, because another entry or a response of the shard refers to it.
    /// </summary>
    public static async Task<string> OfChosenAsync(IShard shard, ulong position, CancellationToken cancellationToken)
    {
        if (await shard.RunAsync(new FindEntryReceipt(position), cancellationToken) is { } found)
        {
            return found;
        }

        // The shard's local state may be stale. The entry is committed, so the shard must have it after confirming its leadership.
        await shard.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        return await shard.RunAsync(new FindEntryReceipt(position), cancellationToken) ?? throw new CorruptRecordException(
            $"{shard.Key} has no entry {position}, which was chosen.");
    }

    internal override async ValueTask<string?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        return Position < shard.Read(state => state.TreeSize)
            ? await shard.Reads.ReceiptAsync(Position, isOneOfMany: true, cancellationToken)
            : null;
    }
}

/// <summary>
/// Builds the receipts of the first of some entries. It stops when a page is full, and at an entry that the shard's local state lacks.
/// </summary>
/// <param name="Positions">The entries' positions in the shard's tree.</param>
[WireName("find-entry-receipts")]
internal sealed record FindEntryReceipts([Field(1)] ulong[] Positions) : ShardOperation<string[]>
{
    /// <summary>Returns at least one receipt, for entries that are known to be committed.</summary>
    public static async Task<IReadOnlyList<string>> OfChosenAsync(IShard shard, ulong[] positions, CancellationToken cancellationToken)
    {
        var receipts = await shard.RunAsync(new FindEntryReceipts(positions), cancellationToken);
        return receipts.Length > 0 ? receipts : [await FindEntryReceipt.OfChosenAsync(shard, positions[0], cancellationToken)];
    }

    internal override async ValueTask<string[]> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var size = shard.Read(state => state.TreeSize);
        return await shard.Reads.ReceiptsAsync(Positions.TakeWhile(position => position < size), cancellationToken);
    }
}
