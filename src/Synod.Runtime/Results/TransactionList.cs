using System.Numerics;

namespace Synod.Runtime;

/// <summary>The status of a transaction.</summary>
public enum TransactionStatus
{
    /// <summary>It moved its amounts.</summary>
    Posted,

    /// <summary>It reserves its amounts.</summary>
    Pending,

    /// <summary>Its reservation was released by a client.</summary>
    Voided,

    /// <summary>Its reservation was released by its timeout.</summary>
    Expired,
}

/// <summary>A filter for transactions. A transaction must match all conditions that are set.</summary>
public sealed record TransactionFilter
{
    /// <summary>The most <see cref="Ids"/> of a request.</summary>
    public const int MaxIds = 100;

    /// <summary>The most characters of a <see cref="Search"/>.</summary>
    public const int MaxSearch = 256;

    /// <summary>Only the transactions with these ids; null for any. An unknown id finds nothing.</summary>
    public ValueList<TransactionId>? Ids { get; init; }

    /// <summary>A text that the id, the reference or a value of the newest metadata contains, in any case; empty for any.</summary>
    public string Search { get; init; } = "";

    /// <summary>The client's own reference; empty for any.</summary>
    public Reference Reference { get; init; }

    /// <summary>Only captures and refunds whose first transaction has this reference; empty for any transaction.</summary>
    public Reference OriginalReference { get; init; }

    /// <summary>Pairs that the newest metadata has, maybe among others.</summary>
    public Metadata Metadata { get; init; } = Metadata.None;

    /// <summary>The allowed authors of the entry that created it; null for any.</summary>
    public ValueList<AuthorId>? Authors { get; init; }

    /// <summary>Keys that the newest metadata lacks. Erased metadata lacks all.</summary>
    public ValueList<string> Without { get; init; } = new([]);

    /// <summary>Its status; null for any.</summary>
    public TransactionStatus? Status { get; init; }

    /// <summary>True for transactions that have <see cref="TransactionView.Reversals"/>, false for the others; null for any.</summary>
    public bool? Reversed { get; init; }

    /// <summary>
    /// An account that it debits or credits; null for any. A single transfer must match the account, the asset and the amounts.
    /// </summary>
    public AccountId? Account { get; init; }

    /// <summary>The transfer's asset; null for any.</summary>
    public Asset? Asset { get; init; }

    /// <summary>The minimum amount that the transfer moves, or originally reserved; null for any.</summary>
    public Amount? MinAmount { get; init; }

    /// <summary>The maximum amount that the transfer moves, or originally reserved; null for any.</summary>
    public Amount? MaxAmount { get; init; }

    /// <summary>Its total in the <see cref="Asset"/>, which must be set: its accounts' net debits above zero. Null for any.</summary>
    public Amount? Sum { get; init; }

    /// <summary>
    /// Only transactions effective in this range, the newest date first; null for all, in the order of recording. Only posted transactions
    /// have a date. For a reservation that was posted in parts, only the parts have one.
    /// </summary>
    public DateRange? Dates { get; init; }

    /// <summary>The <see cref="TransactionList.Heights"/> of the page before, so that all pages are of one moment; null for now.</summary>
    public ValueList<ulong>? Heights { get; init; }

    /// <summary>
    /// Only the captures of this pending transaction. It travels beside the filter, so that an older silo refuses the query instead of
    /// ignoring the condition.
    /// </summary>
    internal TransactionId? PartOf { get; init; }

    /// <summary>True to match <see cref="TransactionView.PostedOrReserved"/>. It travels beside the filter too.</summary>
    internal bool PostedAmounts { get; init; }

    /// <summary>The search term by which the index can find the transactions; null for none.</summary>
    internal SearchTerm? Term =>
        Reference != default ? SearchTerm.Of(Reference)
        : Metadata.IsEmpty ? null
        : SearchTerm.Of(Metadata.Pairs[0]);

    /// <summary>True if a transaction matches, as far as its first entry shows.</summary>
    /// <param name="entry">The entry that made it.</param>
    /// <param name="assets">The asset of each of its transfers; null if the filter has no asset.</param>
    internal bool Fits(TransactionEntry entry, ValueList<Asset>? assets) =>
        (Reference == default || entry.Reference == Reference)
        && Ids?.Contains(entry.Id) != false
        && (PartOf is null || entry.Additions?.Capture?.Reservation == PartOf)
        && ((PostedAmounts && entry is TransactionReserved) || Fits(entry.Transfers, assets));

    /// <summary>True if the status, posted amounts, reversals and metadata of a transaction match. The view needs its assets.</summary>
    internal bool Fits(TransactionView view) =>
        (Status is null || view.Status == Status)
        && (!PostedAmounts || Fits(view.PostedOrReserved(), view.Assets))
        && (Reversed is null || Reversed == view.Reversals.Count > 0)
        && Metadata.Pairs.All(pair => view.Metadata?.Pairs.Contains(pair) == true)
        && !Without.Any(key => view.Metadata?.Has(key) == true)
        && (Search.Length == 0 || HasSearch(view.Creation.Id.Value) || HasSearch(view.Creation.Reference.Value)
            || view.Metadata?.Pairs.Any(pair => HasSearch(pair.Value)) == true);

    // Money that only passes through an account counts once.
    private static BigInteger SumOf(IEnumerable<Transfer> transfers)
    {
        var debits = new Dictionary<AccountId, BigInteger>();
        foreach (var (debit, credit, amount) in transfers)
        {
            debits[debit] = debits.GetValueOrDefault(debit) + amount.Value;
            debits[credit] = debits.GetValueOrDefault(credit) - amount.Value;
        }

        return debits.Values.Where(net => net.Sign > 0).Aggregate(BigInteger.Zero, BigInteger.Add);
    }

    private bool HasSearch(string text) => text.Contains(Search, StringComparison.OrdinalIgnoreCase);

    private bool Fits(TransferList transfers, ValueList<Asset>? assets) =>
        ((Account is null && Asset is null && MinAmount is null && MaxAmount is null)
            || Enumerable.Range(0, transfers.Count).Any(i => Fits(transfers[i], assets?[i])))
        && (Sum is not { } sum || SumOf(transfers.Where((_, i) => assets?[i] == Asset)) == sum.Value);

    // A part of a reservation lists the transfers that it leaves out with the amount 0.
    private bool Fits(Transfer transfer, Asset? asset) =>
        !transfer.Amount.IsZero
        && (Account is null || transfer.Debit == Account || transfer.Credit == Account)
        && !(transfer.Amount < MinAmount)
        && !(transfer.Amount > MaxAmount)
        && (Asset is null || asset == Asset);
}

/// <summary>A page of a list of transactions.</summary>
/// <param name="Transactions">The transactions.</param>
/// <param name="Next">The place after which the next page begins; null at the end.</param>
public sealed record TransactionList(IReadOnlyList<TransactionView> Transactions, ChainPlace? Next)
{
    /// <summary>For each shard, the block after which the transactions are shown.</summary>
    public ValueList<ulong>? Heights { get; init; }

    /// <summary>Joins the pages of a ledger's shards.</summary>
    /// <param name="isByDate">True if they are in the order of dates.</param>
    /// <param name="limit">The maximum number of transactions.</param>
    internal static TransactionList Merge(IReadOnlyList<TransactionList> pages, bool isByDate, int limit)
    {
        var sorted = pages.Select(page => new SortedPage<TransactionView, ChainPlace>(page.Transactions, page.Next)).ToArray();
        var merged = SortedPage<TransactionView, ChainPlace>.Merge(
            sorted, view => isByDate ? ChainPlace.DatedOf(view) : ChainPlace.Of(view.CreatedIn), Comparer<ChainPlace>.Default, limit,
            PageSize.Of);
        return new TransactionList(merged.Items, merged.Next) { Heights = ListedBlocks.Of([.. pages.Select(page => page.Heights)]) };
    }
}

/// <summary>
/// A place in a ledger's chains, for lists that begin with the newest entry. Places of one time are in the order of their shards.
/// </summary>
/// <param name="Time">The block's time, or in a list by dates the date.</param>
/// <param name="Shard">The number of the shard.</param>
/// <param name="Index">The entry's position in the shard's tree.</param>
public readonly record struct ChainPlace(Timestamp Time, int Shard, ulong Index) : IComparable<ChainPlace>
{
    internal static ChainPlace Of(EntryPlace entry) => new(entry.Timestamp, entry.Shard, entry.Index);

    /// <summary>The place of a posted transaction in a list by dates: that of the entry that posted it.</summary>
    internal static ChainPlace DatedOf(TransactionView view) => view is { Resolution: { } end, ResolvedIn: { } place }
        ? new(end.EffectiveAt, place.Shard, place.Index)
        : new(view.Creation.EffectiveAt, view.CreatedIn.Shard, view.CreatedIn.Index);

    /// <inheritdoc/>
    public int CompareTo(ChainPlace other) =>
        Time != other.Time ? other.Time.CompareTo(Time)
        : Shard != other.Shard ? Shard.CompareTo(other.Shard)
        : other.Index.CompareTo(Index);

    /// <summary>True if the left place comes first in a list.</summary>
    public static bool operator <(ChainPlace left, ChainPlace right) => left.CompareTo(right) < 0;

    /// <summary>True if the right place comes first in a list.</summary>
    public static bool operator >(ChainPlace left, ChainPlace right) => left.CompareTo(right) > 0;

    /// <summary>True unless the right place comes first in a list.</summary>
    public static bool operator <=(ChainPlace left, ChainPlace right) => left.CompareTo(right) <= 0;

    /// <summary>True unless the left place comes first in a list.</summary>
    public static bool operator >=(ChainPlace left, ChainPlace right) => left.CompareTo(right) >= 0;
}
