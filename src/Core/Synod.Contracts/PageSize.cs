namespace Synod.Runtime;

/// <summary>
/// Estimates the size of list items in bytes, from their <see cref="Footprint"/>, in order to limit the memory of a page. The item that
/// reaches the limit is the last one on its page.
/// </summary>
internal static class PageSize
{
    /// <summary>The size of a full page. It has room for 1,000 transactions with a few transfers and 1 KiB of metadata each.</summary>
    public const int Max = 2 << 20;

    /// <summary>The estimated size of a small item, such as a grant or an account without metadata.</summary>
    public const int OfRow = 128;

    private const int MinPerShard = 64 << 10;

    /// <summary>
    /// Returns how many bytes each shard may contribute to a page. The limit is divided, because the results of all shards are in memory at
    /// once.
    /// </summary>
    public static int OfShard(int shards) => Math.Max(MinPerShard, Max / shards);

    public static long Of(TransactionView view) =>
        Footprint.Of(view.Creation) + Footprint.Of(view.Resolution) + Footprint.Of(view.Metadata) + (OfRow * view.Reversals.Count);

    public static long Of(LedgerEvent happened) => Footprint.Of(happened.Entry) + Footprint.Of(happened.Metadata)
        + (happened.Entry is TransactionEntry ? 0 : Footprint.Of(happened.Creation)) + (OfRow * (happened.Balances?.Count ?? 0));

    public static long Of(StatementEntry line) =>
        Math.Max(Footprint.Of(line.Entry), OfRow * (line.OtherSide.Count + (line.DroppedAccounts?.Count ?? 0)));

    // The exported journal has a debit line and a credit line for each transfer, and both repeat the metadata.
    public static long Of(JournalEntry entry) => Footprint.Of(entry.Transfers) + (2 * entry.Transfers.Count * Footprint.Of(entry.Metadata));

    public static long Of(ListedAccount account) => OfRow + Footprint.Of(account.Metadata) + (OfRow * (account.DebitLimits?.Count ?? 0));
}
