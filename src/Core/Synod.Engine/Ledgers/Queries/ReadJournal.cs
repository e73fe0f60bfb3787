using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Reads a page of all postings in a range of effective dates, the oldest date first. Each transaction is read from the shard that decided
/// it, so it appears with all its transfers or not at all. A page may have fewer than <paramref name="Limit"/> transactions, or none, even
/// if more pages follow.
/// </summary>
/// <param name="After">The <see cref="JournalPage.Next"/> of the page before; null for the first.</param>
/// <param name="Limit">At most this many transactions, 1 to 1,000.</param>
/// <param name="Heights">The <see cref="JournalPage.Heights"/> of the page before, so that all pages are of one moment.</param>
[WireName("read-journal")]
public sealed record ReadJournal(
    [Field(1)] DateRange Dates, [Field(2)] ChainPlace? After, [Field(3)] int Limit, [Field(4)] IReadOnlyList<ulong>? Heights = null)
    : ShardOperation<JournalPage>, ILedgerQuery<JournalPage>
{
    /// <inheritdoc/>
    public string Kind => "read-journal";

    /// <inheritdoc/>
    public override bool ReadsHistory => true;

    async ValueTask<JournalPage> ILedgerQuery<JournalPage>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Limit);
        ledger.RequireOnePerShard(Heights?.Count);

        // Copy the heights into an array, because not every list type can be serialized for another silo.
        return JournalPage.Merge(await ledger.RunOnEachAsync(this with { Heights = Heights?.ToArray() }, cancellationToken), Limit);
    }

    internal override ValueTask<JournalPage> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.Reads.ReadJournalAsync(Dates, After, Limit, Heights?[shard.Key.Number], cancellationToken);
}
