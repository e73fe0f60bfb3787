using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// A shard's lookups on disk, so that memory does not grow with history: the places of transactions, statement lines and blocks, the tiles
/// of its Merkle tree, its checkpoints and its snapshots. All of it is derived from the chain: it may be lost, and is then written again.
/// </summary>
/// <remarks>
/// Blocks are appended in order. Appending a block that is there already changes nothing, so two processes may append the same chosen
/// block; appending across a gap is an error of the caller. Reads may run while an append runs, and see the index before or after it.
/// After an <see cref="OutOfMemoryException"/> of a write, the caller closes the shard. An index that may be left with half a change fails
/// all calls for that shard with <see cref="InsufficientMemoryException"/> until then.
/// </remarks>
public interface IShardIndex
{
    /// <summary>The disk that it is on; null for none.</summary>
    DiskSpace? Disk => null;

    /// <summary>The trouble with its work in the background, for operators.</summary>
    IReadOnlyList<string> Warnings => [];

    /// <summary>Says whether it may split its runs; null for an index that has none.</summary>
    IndexSplits? Splits => null;

    /// <summary>True if a snapshot costs so much that a shard that stops should save one only after many new blocks.</summary>
    bool HasCostlySnapshots => false;

    /// <summary>True if any process opens a shard quickly, however long its chain is, and whatever its own disk holds.</summary>
    bool OpensAnywhere => false;

    /// <summary>
    /// The height of the last block up to which the index is whole; 0 for none. It may have rows of blocks after it, if the
    /// process that appended them ended before the rest was durable: they are appended again.
    /// </summary>
    ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>Appends a chosen block atomically.</summary>
    /// <exception cref="StoreException">The block may or may not have been appended; append it again.</exception>
    ValueTask AppendAsync(ShardKey shard, IndexedBlock block, CancellationToken cancellationToken);

    /// <summary>Appends consecutive chosen blocks, faster than one by one. Readers see each block wholly or not at all.</summary>
    /// <exception cref="StoreException">Some of the blocks may have been appended; append them again.</exception>
    async ValueTask AppendManyAsync(ShardKey shard, IReadOnlyList<IndexedBlock> blocks, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(blocks);
        foreach (var block in blocks)
        {
            await AppendAsync(shard, block, cancellationToken);
        }
    }

    /// <summary>
    /// The places of the known transactions among <paramref name="ids"/>, which may have duplicates. The caller may pass the result back
    /// with the block that creates the transactions (<see cref="IndexedBlock.LookUp"/>), so that the append reuses its work. Otherwise a
    /// disposable result may be disposed of, and stays readable.
    /// </summary>
    ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindTransactionsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken);

    /// <summary>Finds the shard of each of <paramref name="ids"/> among several shards, in one lookup.</summary>
    async ValueTask<IReadOnlyList<KeyValuePair<TransactionId, ShardKey>>> FindHoldersAsync(
        IReadOnlyList<ShardKey> shards, IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(shards);
        var holders = new List<KeyValuePair<TransactionId, ShardKey>>();
        foreach (var shard in shards)
        {
            var found = await FindTransactionsAsync(shard, ids, cancellationToken);
            holders.AddRange(found.Keys.Select(id => KeyValuePair.Create(id, shard)));
        }

        return holders;
    }

    /// <summary>
    /// The position in the tree of the newest <see cref="TransactionFactKind.Aborted"/> of each of <paramref name="ids"/> that has one.
    /// Such a transaction may or may not be known to <see cref="FindTransactionsAsync"/>.
    /// </summary>
    ValueTask<IReadOnlyDictionary<TransactionId, ulong>> FindAbortsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken);

    /// <summary>The newest entries that have a search term, each once, however often it was given the term.</summary>
    /// <param name="before">Only entries before this position, which is not after the end of the tree.</param>
    /// <param name="limit">The maximum number of results.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong before, int limit, CancellationToken cancellationToken) =>
        new(new FoundEntries([], before));

    /// <summary>The same among the entries from position <paramref name="from"/> on. The work grows with the range.</summary>
    async ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong from, ulong before, int limit, CancellationToken cancellationToken)
    {
        var found = await FindEntriesAsync(shard, term, before, limit, cancellationToken);
        return found with { Entries = [.. found.Entries.TakeWhile(entry => entry >= from)] };
    }

    /// <summary>Permanently erases search terms, so that the index's files no longer show that the entries had them.</summary>
    /// <exception cref="StoreException">Some may be left.</exception>
    ValueTask EraseTermsAsync(ShardKey shard, IReadOnlyList<TermFact> terms, CancellationToken cancellationToken) => default;

    /// <summary>
    /// An account's statement lines, newest first, at most <paramref name="limit"/>, only those of entries before
    /// position <paramref name="before"/>.
    /// </summary>
    ValueTask<IReadOnlyList<StatementLine>> StatementAsync(
        ShardKey shard, AccountRef account, ulong before, int limit, CancellationToken cancellationToken);

    /// <summary>The corrections of an account before a place in the order of dates (docs/reference/formats.md, "Additions").</summary>
    /// <param name="before">The place.</param>
    /// <param name="size">Only corrections made by entries before this position in the tree.</param>
    /// <param name="limit">How many to list at most; 0 if only their sums are asked for.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask<PastCorrections> CorrectionsAsync(
        ShardKey shard, AccountRef account, DatedPlace before, ulong size, int limit, CancellationToken cancellationToken);

    /// <summary>The sums of the corrections of several accounts, in the order of the accounts, which are all different.</summary>
    async ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, DatedPlace before, ulong size, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(accounts);
        var corrections = new PastCorrections[accounts.Count];
        for (var i = 0; i < corrections.Length; i++)
        {
            corrections[i] = await CorrectionsAsync(shard, accounts[i], before, size, limit: 0, cancellationToken);
        }

        return corrections;
    }

    /// <summary>
    /// Finds the end of a statement's page that has this many lines, and begins with the account's first line at or after position
    /// <paramref name="from"/>. Returns the position after the entry of the page's last line. If there are fewer lines, returns any
    /// position after all of them.
    /// </summary>
    async ValueTask<ulong> StatementEndAsync(
        ShardKey shard, AccountRef account, ulong from, int lines, CancellationToken cancellationToken)
    {
        const int PageSize = 1_000;
        var newer = new List<ulong>();
        var before = ulong.MaxValue;
        while (before > from && await StatementAsync(shard, account, before, PageSize, cancellationToken) is { Count: > 0 } page)
        {
            newer.AddRange(page.Select(line => line.Index).Where(index => index >= from));
            before = page[^1].Index;
        }

        return newer.Count > lines ? newer[^lines] + 1 : ulong.MaxValue;
    }

    /// <summary>The totals of several accounts after the entries before position <paramref name="before"/>, in their order.</summary>
    async ValueTask<IReadOnlyList<Totals>> TotalsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, ulong before, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(accounts);
        var totals = new Totals[accounts.Count];
        for (var i = 0; i < totals.Length; i++)
        {
            totals[i] = await StatementAsync(shard, accounts[i], before, 1, cancellationToken) is [var last] ? last.Totals : default;
        }

        return totals;
    }

    /// <summary>A block's row; null if it is not in the index.</summary>
    ValueTask<BlockRow?> BlockAsync(ShardKey shard, ulong height, CancellationToken cancellationToken);

    /// <summary>Prefetches the rows from a height on, without gaps. It may end anywhere: <see cref="BlockAsync"/> has the rest.</summary>
    ValueTask<IReadOnlyList<BlockRow>> BlocksAsync(ShardKey shard, ulong first, int limit, CancellationToken cancellationToken) => new([]);

    /// <summary>The row of the block that holds the entry at a position of the tree; null if there is none.</summary>
    ValueTask<BlockRow?> BlockOfEntryAsync(ShardKey shard, ulong index, CancellationToken cancellationToken);

    /// <summary>The row of the newest block whose timestamp is not after <paramref name="time"/>; null if there is none.</summary>
    ValueTask<BlockRow?> BlockAtAsync(ShardKey shard, Timestamp time, CancellationToken cancellationToken);

    /// <summary>
    /// The hashes of a tile, as many as the index has (1 to 256); null if it has none. It may include hashes of a larger tree than the
    /// caller's, which is harmless, since hashes never change.
    /// </summary>
    ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken);

    /// <summary>
    /// The newest snapshot (docs/reference/formats.md, "Snapshot"), as a stream to be read once from its beginning; null for none. The
    /// caller disposes of it. The stream reports a failure of the store as <see cref="IOException"/>.
    /// </summary>
    ValueTask<Stream?> SnapshotAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>Saves a snapshot, replacing earlier ones, unless there is a newer one.</summary>
    /// <param name="height">The newest block in the snapshot.</param>
    /// <param name="write">Writes its bytes. Runs once at most, before the call ends, and maybe on another thread.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">It may or may not have been kept.</exception>
    ValueTask SaveSnapshotAsync(ShardKey shard, ulong height, Action<Stream> write, CancellationToken cancellationToken);

    /// <summary>
    /// Frees the memory and the disk space that a shard takes while it is in use. Blocks after its snapshot may be lost, as in a crash. The
    /// next call for the shard opens it again. The caller ensures that no other call for the shard is running.
    /// </summary>
    /// <exception cref="StoreException">The shard is closed, and some of its data could not be written or deleted.</exception>
    ValueTask CloseAsync(ShardKey shard, CancellationToken cancellationToken) => default;

    /// <summary>Destroys the rows and snapshots of a deleted shard. The call may be repeated, and late reads may follow it.</summary>
    /// <exception cref="StoreException">Some may be left.</exception>
    ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken);
}

/// <summary>The records that one chosen block adds to the index.</summary>
/// <param name="Row">The block itself.</param>
/// <param name="Transactions">New transactions, and new facts of known ones: a later item about the same id adds to it.</param>
/// <param name="Lines">The statement lines, in the order of their entries.</param>
/// <param name="Tiles">The Merkle hashes that the block completes, as runs to be written into tiles.</param>
public sealed record IndexedBlock(
    BlockRow Row,
    IReadOnlyList<TransactionFact> Transactions,
    IReadOnlyList<EntryLines> Lines,
    IReadOnlyList<TileRun> Tiles)
{
    /// <summary>The block's corrections of the past.</summary>
    public IReadOnlyList<Correction> Corrections { get; init; } = [];

    /// <summary>The result of <see cref="IShardIndex.FindTransactionsAsync"/> for the transactions; null if it was not called.</summary>
    public IReadOnlyDictionary<TransactionId, TransactionPlace>? LookUp { get; init; }

    /// <summary>The search terms of the block's transactions. Most transactions have none.</summary>
    public IReadOnlyList<TermFact> Terms { get; init; } = [];

    /// <summary>True if another party has made the block. The index then checks its ids even where that takes reads of its disk.</summary>
    public bool IsUntrusted { get; init; }

    /// <summary>True if the index may drop the block's checkpoint, provided that the next block's is optional too.</summary>
    public bool IsCheckpointOptional { get; init; }

    /// <summary>True if the block has no checkpoint although it is the newest: see <see cref="ILateCheckpoints"/>.</summary>
    public bool IsCheckpointDeferred { get; init; }

    /// <summary>
    /// Signs a deferred checkpoint, on any thread. An <see cref="ISharedIndex"/> calls it if the block ends a publication or its signer's
    /// blocks. It returns an empty text if the key is gone, and may throw <see cref="StoreException"/>.
    /// </summary>
    public Func<ValueTask<string>>? SignLater { get; init; }

    /// <summary>True for the first block of a signing key, or of a timeline.</summary>
    public bool BeginsSigner { get; init; }

    /// <summary>The statement lines one by one, each with its account.</summary>
    public IEnumerable<AccountLine> AccountLines => Lines.SelectMany(
        entry => entry.Accounts,
        (entry, account) => new AccountLine(new AccountRef(account.Id, account.Place), new StatementLine(entry.Index, account.Totals)));
}

/// <summary>A block, found by its height, an entry or a time.</summary>
/// <param name="Hash">The hash of its header: any acceptor's copy is checked against it.</param>
/// <param name="FirstIndex">The position in the tree of its first entry.</param>
/// <param name="EntryCount">How many entries it has.</param>
/// <param name="Checkpoint">The signed checkpoint of the tree after it, text; empty if none is stored.</param>
public sealed record BlockRow(
    ulong Height, Hash256 Hash, ulong FirstIndex, int EntryCount, Timestamp Timestamp, string Checkpoint);

/// <summary>Where a transaction's entries are in the shard's tree.</summary>
/// <param name="Creation">The entry that gave it its id.</param>
/// <param name="Resolution">The entry that ended its reservation; null for none.</param>
/// <param name="ReversedBy">The entry of the newest transaction that reverses it, or a part of it; null for none.</param>
public sealed record TransactionPlace(ulong Creation, ulong? Resolution, ulong? ReversedBy)
{
    /// <summary>The entry of the newest change of its metadata; null for none.</summary>
    public ulong? Changed { get; init; }
}

/// <summary>One fact of a block about a transaction.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Kind">The kind of fact.</param>
/// <param name="Index">The position of the fact's entry in the tree.</param>
public readonly record struct TransactionFact(TransactionId Id, TransactionFactKind Kind, ulong Index);

/// <summary>The kinds of facts: the fields of <see cref="TransactionPlace"/>, and aborts.</summary>
public enum TransactionFactKind
{
    /// <summary>The entry gave it its id.</summary>
    Created,

    /// <summary>The entry ended its reservation.</summary>
    Resolved,

    /// <summary>The entry's transaction reverses it, or a part of it. It may have several such facts: the newest counts.</summary>
    Reversed,

    /// <summary>
    /// The entry aborted an attempt at it. A transaction may have such facts before it has any other, and each replaces the previous one.
    /// </summary>
    Aborted,

    /// <summary>The entry changed its metadata. It may have several such facts: the newest counts.</summary>
    Changed,
}

/// <summary>One line of an account's statement.</summary>
/// <param name="Index">The position in the tree of the entry that made it.</param>
/// <param name="Totals">The account's totals after it.</param>
public readonly record struct StatementLine(ulong Index, Totals Totals);

/// <summary>The statement lines of one entry. The totals are not copied: they stay where the block's execution stored them.</summary>
/// <param name="Index">The position in the tree of the entry.</param>
/// <param name="Accounts">The accounts that it touched, each once, and their totals after it.</param>
public readonly record struct EntryLines(ulong Index, ArraySegment<AccountTotals> Accounts);

/// <summary>A statement line with its account.</summary>
public readonly record struct AccountLine(AccountRef Account, StatementLine Line);

/// <summary>
/// An account's id and its number, by which an index finds it without a search. Each identifies the account, and both are the same in every
/// replica, since the chain determines them.
/// </summary>
/// <param name="Place">Its number in the order in which the shard's accounts were opened, from 0.</param>
public readonly record struct AccountRef(AccountId Id, int Place);

/// <summary>A search term of an entry.</summary>
/// <param name="Index">The position in the tree of the entry that made the transaction, which may be in an earlier block.</param>
public readonly record struct TermFact(SearchTerm Term, ulong Index);

/// <summary>The entries that have a search term.</summary>
/// <param name="Entries">The positions of the entries, newest first.</param>
/// <param name="From">The index has no terms of entries before this position.</param>
public sealed record FoundEntries(IReadOnlyList<ulong> Entries, ulong From);

/// <summary>The room that is left for files.</summary>
/// <param name="Path">Where they are.</param>
/// <param name="FreeBytes">How much of the disk is free.</param>
public sealed record DiskSpace(string Path, long FreeBytes);
