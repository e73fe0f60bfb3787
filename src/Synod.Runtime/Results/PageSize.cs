namespace Synod.Runtime;

/// <summary>The sizes of the items of lists, by their <see cref="Footprint"/>. A page ends with the item that fills it.</summary>
internal static class PageSize
{
    /// <summary>The size of a full page. It has room for 1,000 transactions with a few transfers and 1 KiB of metadata each.</summary>
    public const int Max = 2 << 20;

    /// <summary>The size of an account without metadata, and of a grant.</summary>
    public const int OfRow = 128;

    private const int MinOfShard = 64 << 10;

    /// <summary>One shard's part of a page. The parts of all shards are in memory together.</summary>
    public static int OfShard(int shards) => Math.Max(MinOfShard, Max / shards);

    public static long Of(TransactionView view) =>
        Footprint.Of(view.Creation) + Footprint.Of(view.Resolution) + Footprint.Of(view.Metadata) + (OfRow * view.Reversals.Count);

    public static long Of(LedgerEvent happened) => Footprint.Of(happened.Entry) + Footprint.Of(happened.Metadata)
        + (happened.Entry is TransactionEntry ? 0 : Footprint.Of(happened.Creation)) + (OfRow * (happened.Balances?.Count ?? 0));

    public static long Of(StatementEntry line) =>
        Math.Max(Footprint.Of(line.Entry), OfRow * (line.OtherSide.Count + (line.DroppedAccounts?.Count ?? 0)));

    // Each transfer makes two lines, and both repeat the metadata.
    public static long Of(JournalEntry entry) => Footprint.Of(entry.Transfers) + (2 * entry.Transfers.Count * Footprint.Of(entry.Metadata));

    public static long Of(ListedAccount account) => OfRow + Footprint.Of(account.Metadata) + (OfRow * (account.DebitLimits?.Count ?? 0));
}
