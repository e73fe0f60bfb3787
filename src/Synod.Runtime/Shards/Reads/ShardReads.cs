namespace Synod.Runtime;

/// <summary>
/// Answers a shard's reads concurrently with its loop, from the state between two blocks, the index and the acceptors' blocks. The index is
/// written first, so it has every block of the state.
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

    /// <summary>The ledger's calendar; null if this machine does not know its time zone.</summary>
    public required LedgerCalendar? Calendar { get; init; }

    /// <summary>The sums of the shard's accounts.</summary>
    public AccountSums Sums { get; }

    /// <summary>The chain's index.</summary>
    public TrailingIndex Index => _chain.Index;

    /// <summary>The chain's blocks.</summary>
    public ChosenBlocks Blocks => _blocks;

    /// <summary>This shard's part of the <see cref="PageSize"/> of a list of all shards.</summary>
    public int PageRoom => PageSize.OfShard(_chain.Read(s => s.Shards));

    /// <summary>Starts the time of a page.</summary>
    public PageBudget BeginPage() => new(_time);

    /// <summary>Reads something of the state between two blocks.</summary>
    /// <exception cref="UnavailableException">The shard has run out of memory.</exception>
    public T Read<T>(Func<ShardState, T> read) => _chain.Read(read);

    /// <inheritdoc cref="ShardChain.Observe"/>
    public T Observe<T>(Func<ShardState, T> read) => _chain.Observe(read);

    /// <summary>Where a transaction's entries are; null if it has none here.</summary>
    public async ValueTask<TransactionPlace?> PlaceOfAsync(TransactionId id, CancellationToken cancellationToken) =>
        (await PlacesOfAsync([id], cancellationToken)).GetValueOrDefault(id);

    /// <summary>The places of several transactions' entries, in one lookup.</summary>
    public ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> PlacesOfAsync(
        IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken) =>
        _chain.Index.FindTransactionsAsync(Key, ids, cancellationToken);

    /// <summary>The last aborted attempt at each transaction; 0 for none.</summary>
    public async ValueTask<int[]> LastAbortsAsync(IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken)
    {
        var aborts = await _earlier.LastAbortsAsync(ids, cancellationToken);
        return aborts.Count == 0 ? new int[ids.Count] : [.. ids.Select(id => aborts.GetValueOrDefault(id).Attempt)];
    }

    /// <summary>Answers the commands of a decided block. The answer to a repeat is read from its earlier block.</summary>
    public ValueTask AnswerAsync(PendingBlock pending, CancellationToken cancellationToken) => pending.AnswerAsync(
        Key.Number, AccountsOf, async index =>
        {
            var block = await _blocks.OfEntryAsync(index, cancellationToken);
            return new CommandResult.Done(block.Place(Key.Number, index), IsRepeat: true) { Leaf = block.Leaf(index) };
        });

    /// <summary>The newest block of a state.</summary>
    public Seen SeenIn(ShardState state) => new(Key.Number, state.Height, state.HeadHash);

    /// <summary>Waits until the tree has more entries than <paramref name="size"/>; false if it has not in time.</summary>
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

        // The wait also ends with the shard, whose callers then ask its next leader.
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

    /// <inheritdoc cref="ILeadership.ThrowIfUnavailable"/>
    public void ThrowIfUnavailable() => _leadership.ThrowIfUnavailable();

    /// <summary>The newest block that counts for a list, and how many entries the tree has after it.</summary>
    /// <param name="height">Its height if the list began earlier; null for now.</param>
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

    /// <inheritdoc cref="ILeadership.MoveAsync"/>
    public ValueTask<(ulong Slot, Proofs.Hash256 Hash)> MoveAsync(int revision, int set, CancellationToken cancellationToken) =>
        _leadership.MoveAsync(revision, set, cancellationToken);

    /// <summary>The size of the tree after a block.</summary>
    public static ulong EndOf(BlockRow block) => block.FirstIndex + (ulong)block.EntryCount;

    /// <summary>The height of an entry's block; that of the next block for a future entry.</summary>
    public async ValueTask<ulong> HeightOfAsync(ulong entry, CancellationToken cancellationToken) =>
        (await _chain.Index.BlockOfEntryAsync(Key, entry, cancellationToken))?.Height ?? _chain.Read(s => s.Height) + 1;
}

/// <summary>The interface between readers and a shard's leader: whether the shard answers, and whether its state is current.</summary>
internal interface ILeadership
{
    /// <summary>How the shard gets its blocks.</summary>
    IShardRole Role { get; }

    /// <summary>The store's signing keys.</summary>
    SigningKeys Keys { get; }

    /// <summary>Throws unless the shard answers both reads and commands.</summary>
    /// <exception cref="UnavailableException">The shard does not answer, or is read-only.</exception>
    void ThrowIfUnavailable();

    /// <summary>Throws unless the shard answers reads.</summary>
    /// <exception cref="UnavailableException">The shard does not answer.</exception>
    void ThrowIfUnreadable();

    /// <summary>Ensures that any later read is no older than this call.</summary>
    /// <exception cref="UnavailableException">Leadership cannot be confirmed now.</exception>
    ValueTask ConfirmAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Ensures that the given height or time is past, so that no later block can fall at or before it. That must hold for every later
    /// leader, regardless of its clock. So only the chain can guarantee it: a time is past once a block has that time or a later one.
    /// </summary>
    /// <exception cref="NotYetException">There is no such block, or the time is in the future.</exception>
    ValueTask ReachAsync(AsOf asOf, CancellationToken cancellationToken);

    /// <summary>Names the next set of acceptors in the chain, if the plan of this revision or a later one is binding.</summary>
    /// <returns>The last block that a set before this one has decided; 0 if there is none.</returns>
    ValueTask<(ulong Slot, Proofs.Hash256 Hash)> MoveAsync(int revision, int set, CancellationToken cancellationToken);
}
