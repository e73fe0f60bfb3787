using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Serves a shard's reads, concurrently with the loop that writes its blocks. A read combines three sources: the in-memory state between
/// two blocks, the index, and the blocks stored on the acceptors. A block is queued for the index before it reaches the state, and reads
/// wait for that queue. So they find every block of the state in the index, which may be ahead of it.
/// </summary>
internal sealed partial class ShardReads
{
    /// <summary>The most accounts or entries that one request looks at; the next page goes on from there.</summary>
    public const int MaxLookedAt = 10_000;

    private readonly ShardChain _chain;
    private readonly ChosenBlocks _blocks;
    private readonly EarlierTransactions _earlier;
    private readonly ILeadership _leadership;
    private readonly TimeProvider _time;

    public ShardReads(
        ShardKey key, ShardChain chain, ChosenBlocks blocks, EarlierTransactions earlier, ILeadership leadership, ShardPauses pauses,
        TimeProvider time)
    {
        Key = key;
        _chain = chain;
        _blocks = blocks;
        _earlier = earlier;
        _leadership = leadership;
        _time = time;
        Sums = new AccountSums(this, leadership, pauses);
    }

    /// <summary>Which shard.</summary>
    public ShardKey Key { get; }

    /// <inheritdoc cref="ShardOptions.EntriesPerSearch"/>
    public required ulong EntriesPerSearch { get; init; }

    /// <summary>The ledger's calendar; null if this version does not know its time zone.</summary>
    public required LedgerCalendar? Calendar { get; init; }

    /// <summary>The sums of the shard's accounts.</summary>
    public AccountSums Sums { get; }

    /// <summary>The chain's index.</summary>
    public TrailingIndex Index => _chain.Index;

    /// <summary>The chain's blocks.</summary>
    public ChosenBlocks Blocks => _blocks;

    /// <inheritdoc cref="EarlierTransactions"/>
    public EarlierTransactions Earlier => _earlier;

    /// <summary>How many bytes this shard may contribute to a page that is merged from all shards (see <see cref="PageSize"/>).</summary>
    public int PageRoom => PageSize.OfShard(_chain.Read(s => s.Shards));

    /// <summary>Starts the time limit for reading one page.</summary>
    public PageBudget BeginPage() => new(_time);

    /// <summary>Runs a function on the shard's state at a moment when no block is being applied, and returns its result.</summary>
    /// <exception cref="UnavailableException">The shard has run out of memory.</exception>
    public T Read<T>(Func<ShardState, T> read) => _chain.Read(read);

    /// <inheritdoc cref="ShardChain.ChangeMarks"/>
    public void ChangeMarks(Action<PreparedLegs> change) => _chain.ChangeMarks(change);

    /// <inheritdoc cref="ShardChain.Observe"/>
    public T Observe<T>(Func<ShardState, T> read) => _chain.Observe(read);

    /// <summary>Where a transaction's entries are; null if it has none here.</summary>
    public async ValueTask<TransactionPlace?> PlaceOfAsync(TransactionId id, CancellationToken cancellationToken) =>
        (await PlacesOfAsync([id], cancellationToken)).GetValueOrDefault(id);

    /// <summary>Finds where the entries of several transactions are in the chain, with one index lookup.</summary>
    public ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> PlacesOfAsync(
        IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken) =>
        _chain.Index.FindTransactionsAsync(Key, ids, cancellationToken);

    /// <summary>Returns, for each cross-shard transaction, the number of its last aborted attempt; 0 for none.</summary>
    public async ValueTask<int[]> LastAbortsAsync(IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken)
    {
        var aborts = await _earlier.LastAbortsAsync(ids, cancellationToken);
        return aborts.Count == 0 ? new int[ids.Count] : [.. ids.Select(id => aborts.GetValueOrDefault(id).Attempt)];
    }

    /// <summary>Returns the height and hash of the newest block in the given state.</summary>
    public Seen SeenIn(ShardState state) => new(Key.Number, state.Height, state.HeadHash);

    /// <summary>Waits until the tree has more than <paramref name="size"/> entries. Returns false if the wait times out.</summary>
    public async ValueTask<bool> GrowthAsync(ulong size, TimeSpan wait, CancellationToken cancellationToken)
    {
        _leadership.ThrowIfUnreadable();
        try
        {
            await _chain.GrowthAsync(size, wait, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return false;
        }

        // The wait also ends when the shard stops. Throw in that case, so that the caller asks the shard's next leader.
        _leadership.ThrowIfUnreadable();
        return true;
    }

    /// <summary>
    /// Call this before a read. It checks that the shard answers, and for a strong read waits until all chosen blocks are visible.
    /// </summary>
    /// <exception cref="UnavailableException">The shard does not answer, or cannot confirm its leadership now.</exception>
    public async ValueTask ReadyAsync(ReadConsistency consistency, CancellationToken cancellationToken)
    {
        _leadership.ThrowIfUnreadable();
        if (consistency == ReadConsistency.Strong)
        {
            await _leadership.ConfirmAsync(cancellationToken);
        }
    }

    /// <summary>Returns the block as of which a page of a list is read, and the number of entries up to the end of that block.</summary>
    /// <param name="height">The height that the list's first page used; null for the newest block.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    /// <exception cref="HistoryLostException">The chain has no block of that height.</exception>
    public async ValueTask<(Seen Seen, ulong Size)> ListedAsync(ulong? height, CancellationToken cancellationToken)
    {
        if (await IsBeyondAsync(state => height > state.Height, cancellationToken))
        {
            throw new HistoryLostException(
                $"The cursor is from another store, or from history that this store has lost: {Key} has no block {height}. "
                + "Start again with the first page.");
        }

        var (seen, size) = _chain.Read(s => (SeenIn(s), s.TreeSize));
        if (height < seen.Height && await _chain.Index.BlockAsync(Key, height.Value, cancellationToken) is { } row)
        {
            return (new Seen(Key.Number, row.Height, row.Hash), EndOf(row));
        }

        return (seen, size);
    }

    /// <summary>The size of the tree after a block.</summary>
    public static ulong EndOf(BlockRow block) => block.FirstIndex + (ulong)block.EntryCount;

    /// <summary>
    /// Returns the height of the block that contains an entry. For an entry that does not exist yet, returns the next block's height.
    /// </summary>
    public async ValueTask<ulong> HeightOfAsync(ulong entry, CancellationToken cancellationToken) =>
        (await _chain.Index.BlockOfEntryAsync(Key, entry, cancellationToken))?.Height ?? _chain.Read(s => s.Height) + 1;
}

/// <summary>The interface between readers and a shard's leader: whether the shard answers, and whether its state is current.</summary>
internal interface ILeadership
{
    /// <summary>The shard's role, which determines how it gets its blocks: for example as the leader, or as a read replica.</summary>
    IShardRole Role { get; }

    /// <summary>The store's signing keys.</summary>
    SigningKeys Keys { get; }

    /// <summary>Throws unless the shard answers reads.</summary>
    /// <exception cref="UnavailableException">The shard does not answer.</exception>
    void ThrowIfUnreadable();

    /// <summary>Confirms leadership, so that any read after this call sees every block that was committed before the call.</summary>
    /// <exception cref="UnavailableException">Leadership cannot be confirmed now.</exception>
    ValueTask ConfirmAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Ensures that the given height or time is in the past, so that no future block can fall at or before it. This must also hold under
    /// any later leader, whatever its clock says. So a time counts as past only once the chain has a block with that time or a later one.
    /// </summary>
    /// <exception cref="NotYetException">There is no such block, or the time is in the future.</exception>
    ValueTask ReachAsync(AsOf asOf, CancellationToken cancellationToken);
}
