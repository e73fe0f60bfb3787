using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Estimates the peak memory that a request takes until it is answered. The benchmark <c>neighbours</c> tests these estimates.
/// </summary>
public static class MemoryCosts
{
    /// <summary>
    /// The most memory that one request may use at a time for its cross-shard transactions in progress, as estimated by
    /// <see cref="AcrossShards"/>.
    /// </summary>
    internal const long MaxAcrossShards = 32 << 20;

    /// <summary>
    /// The highest estimate, in bytes, for a request with a small body and a single capture, void or refund, even if it spans shards.
    /// </summary>
    internal const long OfSingleAction = (2 * PerEarlierTransaction) + (Copies * MemoryBudget.Uncounted);

    // The bytes for each item of a request: its objects, its result, and its part of the response, which may be a refusal.
    private const int PerItem = 1 << 10;

    // The size of a short item in a request body. It is used to estimate the number of items from the body's length.
    private const int ShortItem = 64;

    // How many times a request's bytes may be in memory at once: the parser's buffers grow by doubling, and the block holds the data again.
    private const int Copies = 4;

    // The bytes for one transfer that a response shows, with the balances of its accounts.
    private const int PerShownTransfer = 1 << 10;

    // The bytes for an existing transaction that a command refers to. Its real size is not known before it is loaded, so this allows for
    // 1,000 transfers.
    private const int PerEarlierTransaction = 256 << 10;

    // The extra bytes for each transfer in a ledger with several shards. Any transfer there may become a leg (one shard's part of a
    // cross-shard transaction), which has its own steps and tasks.
    private const int PerLeg = 2 << 10;

    /// <summary>The memory for parsing a body, whose items are not known yet.</summary>
    public static long OfBody(long length) => (Copies * length) + (PerItem * Math.Min(length / ShortItem, Block.MaxEntries));

    /// <summary>Estimates the memory for one shard's part of a page of query results, and for the message that carries it.</summary>
    public static long OfPage(int shards) => 2L * PageSize.OfShard(shards);

    /// <summary>The memory for executing and answering commands.</summary>
    /// <param name="commands">The commands, which may be malformed.</param>
    /// <param name="maySpanShards">False if the ledger has one shard.</param>
    /// <param name="areTogether">True for an atomic batch or a preview.</param>
    public static long Of(IReadOnlyList<Command> commands, bool maySpanShards, bool areTogether = false)
    {
        ArgumentNullException.ThrowIfNull(commands);
        var perTransfer = areTogether || commands.Count == 1 ? PerShownTransfer : 0L;
        var own = 0L;
        var earlier = 0L;
        var across = 0L;
        for (var i = 0; i < commands.Count; i++)
        {
            var transfers = Footprint.TransfersOf(commands, i);
            own += PerItem + (Copies * Footprint.Of(commands, i)) + (perTransfer * transfers.GetValueOrDefault());
            earlier += transfers is null || Replaces(commands, i) ? PerEarlierTransaction : 0;
            across += maySpanShards ? AcrossShards(commands, i) : 0;
        }

        return own + (areTogether ? earlier : Math.Min(earlier, EarlierTransactions.MaxBytes)) + Math.Min(across, MaxAcrossShards);
    }

    private static bool Replaces(IReadOnlyList<Command> commands, int index) => commands is TransactionBatch columns
        ? columns.PredecessorOf(index) is not null
        : commands[index] is SubmitTransaction { Replaces: not null };

    /// <summary>Estimates the extra memory that the command at <paramref name="index"/> takes if it spans shards.</summary>
    internal static long AcrossShards(IReadOnlyList<Command> commands, int index) => Footprint.TransfersOf(commands, index) switch
    {
        // The router loads no transaction for these, and the other shards are updated in portions (see ReservationFollower).
        null when commands[index] is PostPending or VoidPending or CapturePending => PerLeg,
        null => PerEarlierTransaction,
        0 => 0,
        int transfers => PerLeg * (1L + transfers),
    };
}
