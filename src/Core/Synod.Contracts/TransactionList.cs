using System.Numerics;

namespace Synod.Runtime;

/// <summary>The status of a transaction.</summary>
public enum TransactionStatus
{
    /// <summary>The transaction has moved its amounts.</summary>
    Posted,

    /// <summary>The transaction reserves its amounts until it is posted, is voided or expires.</summary>
    Pending,

    /// <summary>The transaction was pending, and a client voided it.</summary>
    Voided,

    /// <summary>The transaction was pending, and its timeout passed.</summary>
    Expired,
}

/// <summary>A filter for transactions. A transaction must match all conditions that are set.</summary>
public sealed record TransactionFilter
{
    /// <summary>The maximum number of <see cref="Ids"/> in a request.</summary>
    public const int MaxIds = 100;

    /// <summary>The maximum length of <see cref="Search"/>, in characters.</summary>
    public const int MaxSearch = 256;

    private readonly SearchText _search = new("");

    /// <summary>Only the transactions with these ids; null for any. An unknown id finds nothing.</summary>
    public ValueList<TransactionId>? Ids { get; init; }

    /// <summary>
    /// Only transactions that contain this text in their id, their reference or a value of their newest metadata, ignoring case and
    /// accents; empty for any.
    /// </summary>
    public string Search
    {
        get;
        init
        {
            field = value;
            _search = new SearchText(value);
        }
    } = "";

    /// <summary>Only transactions with this reference, which the client gave them; empty for any.</summary>
    public Reference Reference { get; init; }

    /// <summary>Only captures and refunds whose original transaction has this reference; empty for any transaction.</summary>
    public Reference OriginalReference { get; init; }

    /// <summary>Only transactions whose newest metadata includes all of these key-value pairs.</summary>
    public Metadata Metadata { get; init; } = Metadata.None;

    /// <summary>Only transactions that one of these authors created; null for any.</summary>
    public ValueList<AuthorId>? Authors { get; init; }

    /// <summary>Only transactions whose newest metadata has none of these keys. Erased metadata counts as having no keys.</summary>
    public ValueList<string> Without { get; init; } = new([]);

    /// <summary>Only transactions with this status; null for any.</summary>
    public TransactionStatus? Status { get; init; }

    /// <summary>True for transactions that have <see cref="TransactionView.Reversals"/>, false for the others; null for any.</summary>
    public bool? Reversed { get; init; }

    /// <summary>
    /// Only transactions that debit or credit this account; null for any. The conditions on the account, the asset and the minimum and
    /// maximum amount must all hold for the same transfer.
    /// </summary>
    public AccountId? Account { get; init; }

    /// <summary>Only transactions with a transfer of this asset; null for any.</summary>
    public Asset? Asset { get; init; }

    /// <summary>The minimum amount that the transfer has posted, or else reserved; null for any.</summary>
    public Amount? MinAmount { get; init; }

    /// <summary>The maximum amount that the transfer has posted, or else reserved; null for any.</summary>
    public Amount? MaxAmount { get; init; }

    /// <summary>
    /// Only transactions that move exactly this total in <see cref="Asset"/>, which must be set; null for any. The total is the sum of the
    /// net debits of the accounts that lose money, so money that only passes through an account counts once.
    /// </summary>
    public Amount? Sum { get; init; }

    /// <summary>
    /// Only transactions effective in this range, the newest date first; null for all, in the order of recording. Only posted transactions
    /// have an effective date. If a pending transaction was captured in parts, only its captures have one.
    /// </summary>
    public DateRange? Dates { get; init; }

    /// <summary>
    /// The <see cref="TransactionList.Heights"/> of the previous page, so that all pages show the same moment; null to read the current
    /// state.
    /// </summary>
    public ValueList<ulong>? Heights { get; init; }

    /// <summary>
    /// Only the captures of this pending transaction. Between silos it is sent as a field of the query and not of the filter, so that an
    /// older silo refuses the query instead of ignoring the condition.
    /// </summary>
    internal TransactionId? PartOf { get; init; }

    /// <summary>
    /// True to filter by the amounts that were finally posted (<see cref="TransactionView.PostedOrReserved"/>) instead of the original
    /// amounts. Like <see cref="PartOf"/>, it is sent between silos as a field of the query.
    /// </summary>
    internal bool PostedAmounts { get; init; }

    /// <summary>Checks the conditions that can be decided from the entry that created a transaction. True if they all match.</summary>
    /// <param name="entry">The entry that created the transaction.</param>
    /// <param name="assets">The asset of each of its transfers; null if the filter has no asset.</param>
    internal bool Fits(TransactionEntry entry, ValueList<Asset>? assets) =>
        (Reference == default || entry.Reference == Reference)
        && Ids?.Contains(entry.Id) != false
        && (PartOf is null || entry.Additions?.Capture?.Reservation == PartOf)
        && ((PostedAmounts && entry is TransactionReserved) || Fits(entry.Transfers, assets));

    /// <summary>
    /// True if the status, posted amounts, reversals and metadata of a transaction match. The caller must have filled in the view's assets.
    /// </summary>
    internal bool Fits(TransactionView view) =>
        (Status is null || view.Status == Status)
        && (!PostedAmounts || Fits(view.PostedOrReserved(), view.Assets))
        && (Reversed is null || Reversed == view.Reversals.Count > 0)
        && Metadata.Pairs.All(pair => view.Metadata?.Pairs.Contains(pair) == true)
        && !Without.Any(key => view.Metadata?.Has(key) == true)
        && (Search.Length == 0 || HasText(view.Creation, view.Metadata));

    /// <summary>True if a transaction's id, its reference or a value of its metadata contains <see cref="Search"/>.</summary>
    internal bool HasText(TransactionEntry entry, Metadata? metadata) =>
        _search.IsIn(entry.Id.Value) || _search.IsIn(entry.Reference.Value)
        || metadata?.Pairs.Any(pair => _search.IsIn(pair.Value)) == true;

    // Adds up the net debits of the accounts that lose money, so money that only passes through an account counts once.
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

    private bool Fits(TransferList transfers, ValueList<Asset>? assets) =>
        ((Account is null && Asset is null && MinAmount is null && MaxAmount is null)
            || Enumerable.Range(0, transfers.Count).Any(i => Fits(transfers[i], assets?[i])))
        && (Sum is not { } sum || SumOf(transfers.Where((_, i) => assets?[i] == Asset)) == sum.Value);

    // A partial capture lists the transfers that it leaves out with the amount 0. Those transfers never match.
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
    /// <summary>For each shard, the height of the block as of which the transactions are shown.</summary>
    public ValueList<ulong>? Heights { get; init; }

    /// <summary>Merges one page from each of a ledger's shards into one page, newest first.</summary>
    /// <param name="isByDate">True if the pages are sorted by effective date, and false if by time of recording.</param>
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
/// An entry's position in a list that spans all shards of a ledger. Places sort newest first. Places with the same time sort by shard
/// number, and within a shard the later entry comes first.
/// </summary>
/// <param name="Time">The time of the entry's block, or the effective date in a list that is sorted by date.</param>
/// <param name="Shard">The number of the shard.</param>
/// <param name="Index">The entry's position in the shard's tree.</param>
public readonly record struct ChainPlace(Timestamp Time, int Shard, ulong Index) : IComparable<ChainPlace>
{
    internal static ChainPlace Of(EntryPlace entry) => new(entry.Timestamp, entry.Shard, entry.Index);

    /// <summary>
    /// Returns a posted transaction's place in a list sorted by effective date, which is the place of the entry that posted it.
    /// </summary>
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
