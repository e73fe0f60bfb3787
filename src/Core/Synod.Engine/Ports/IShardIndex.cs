using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>
/// The on-disk index of the shards, which keeps memory from growing with history. It locates transactions, statement lines and blocks, and
/// stores Merkle tiles, checkpoints and snapshots. All of it is derived from the chain, so a lost index is rebuilt.
/// </summary>
/// <remarks>
/// Blocks are appended in order. Appending a block that is there already changes nothing, so two processes may append the same chosen
/// block; appending across a gap is an error of the caller. Reads may run while an append runs, and see the index before or after it. If a
/// write throws <see cref="OutOfMemoryException"/>, the caller closes the shard. If that write may be half applied, the index fails all
/// calls for the shard with <see cref="InsufficientMemoryException"/> until the shard is closed.
/// </remarks>
public interface IShardIndex
{
    /// <summary>The free space of the disk that holds the index; null if the index is not on a disk.</summary>
    DiskSpace? Disk => null;

    /// <summary>Warnings for operators about the index's background work.</summary>
    IReadOnlyList<string> Warnings => [];

    /// <summary>
    /// True if snapshots are expensive in this index. A stopping shard should then save one only if it has many blocks since the last
    /// snapshot.
    /// </summary>
    bool HasCostlySnapshots => false;

    /// <summary>
    /// True if every process can open a shard quickly, regardless of the chain's length and of what is on the process's local disk.
    /// </summary>
    bool OpensAnywhere => false;

    /// <summary>
    /// Returns the height up to which all blocks are completely indexed; 0 if none is. After a crash the index may also have some rows of
    /// later blocks. The caller appends those blocks again.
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
    /// Looks up the entries of the transactions in <paramref name="ids"/>, which may contain duplicates. Unknown ids are omitted. If the
    /// caller then appends a block that creates these transactions, it may pass the result in <see cref="IndexedBlock.LookUp"/>, so that
    /// the append reuses the lookup's work. If it does not, and the result is disposable, it may dispose of the result, which stays
    /// readable afterwards.
    /// </summary>
    ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindTransactionsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken);

    /// <summary>
    /// Finds which of several shards holds each of the transactions in <paramref name="ids"/>, in one lookup. Unknown ids are omitted.
    /// </summary>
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
    /// Finds, for each transaction in <paramref name="ids"/>, the tree position of the newest entry that aborted an attempt to execute it.
    /// Transactions without such an entry are omitted. <see cref="FindTransactionsAsync"/> may or may not find an aborted transaction.
    /// </summary>
    ValueTask<IReadOnlyDictionary<TransactionId, ulong>> FindAbortsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken);

    /// <summary>
    /// Finds the newest entries that have a search term. An entry is returned once, even if the term was added to it several times.
    /// </summary>
    /// <param name="before">Only entries before this tree position are returned. It must not be beyond the end of the tree.</param>
    /// <param name="limit">The maximum number of results.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong before, int limit, CancellationToken cancellationToken) =>
        new(new FoundEntries([], before));

    /// <summary>
    /// Finds the newest entries that have a search term, but only from tree position <paramref name="from"/> on. The cost grows with the
    /// size of the range that is searched.
    /// </summary>
    async ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong from, ulong before, int limit, CancellationToken cancellationToken)
    {
        var found = await FindEntriesAsync(shard, term, before, limit, cancellationToken);
        return found with { Entries = [.. found.Entries.TakeWhile(entry => entry >= from)] };
    }

    /// <summary>Permanently erases search terms, so that the index's files no longer show that the entries had them.</summary>
    /// <exception cref="StoreException">Some of the data may remain.</exception>
    ValueTask EraseTermsAsync(ShardKey shard, IReadOnlyList<TermFact> terms, CancellationToken cancellationToken) => default;

    /// <summary>
    /// Permanently erases search terms whose texts are no longer known: all terms of some transactions, except the listed ones. It scans
    /// the index once for all of them, which may take long.
    /// </summary>
    /// <exception cref="StoreException">Some of the terms may remain.</exception>
    ValueTask EraseOtherTermsAsync(ShardKey shard, IReadOnlyList<KeptTerms> kept, CancellationToken cancellationToken) => default;

    /// <summary>
    /// Deletes a shard from a shared index that the store had before this one, since erasures do not change that index. It is part of
    /// <see cref="DropAsync"/> too.
    /// </summary>
    /// <exception cref="StoreException">Some of the data may remain.</exception>
    ValueTask DeleteUnusedCopyAsync(ShardKey shard, CancellationToken cancellationToken) => default;

    /// <summary>
    /// Reads up to <paramref name="limit"/> lines of an account's statement, newest first. Only entries before tree position
    /// <paramref name="before"/> are included.
    /// </summary>
    ValueTask<IReadOnlyList<StatementLine>> StatementAsync(
        ShardKey shard, AccountRef account, ulong before, int limit, CancellationToken cancellationToken);

    /// <summary>Runs several reads of <see cref="StatementAsync"/> in one call. The results are in the order of the queries.</summary>
    async ValueTask<IReadOnlyList<IReadOnlyList<StatementLine>>> StatementsAsync(
        ShardKey shard, IReadOnlyList<StatementQuery> queries, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(queries);
        var pages = new List<IReadOnlyList<StatementLine>>(queries.Count);
        foreach (var (account, before, limit) in queries)
        {
            pages.Add(await StatementAsync(shard, account, before, limit, cancellationToken));
        }

        return pages;
    }

    /// <summary>
    /// Sums and lists an account's corrections before a given date and position. A <see cref="Correction"/> moves a posting's amounts from
    /// its time of recording to its effective date, so the sums are needed for totals by effective date (docs/reference/formats.md,
    /// "Additions").
    /// </summary>
    /// <param name="before">Only corrections that sort before this date and position are included.</param>
    /// <param name="size">Only corrections made by entries before this position in the tree.</param>
    /// <param name="limit">How many to list at most; 0 if only their sums are asked for.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    ValueTask<PastCorrections> CorrectionsAsync(
        ShardKey shard, AccountRef account, DatedPlace before, ulong size, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Sums each account's corrections, which move postings' amounts from their time of recording to their effective date. The sums are in
    /// the order of <paramref name="accounts"/>, which must have no duplicates.
    /// </summary>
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
    /// Sums one account's corrections before each of several dates, as <see cref="CorrectionsAsync"/> does for one. The sums are in the
    /// order of <paramref name="dates"/>, which must have no duplicates, and begin with the oldest.
    /// </summary>
    async ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsByDateAsync(
        ShardKey shard, AccountRef account, IReadOnlyList<DatedPlace> dates, ulong size, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(dates);
        var sums = new List<PastCorrections>(dates.Count);
        foreach (var before in dates)
        {
            sums.Add(await CorrectionsAsync(shard, account, before, size, limit: 0, cancellationToken));
        }

        return sums;
    }

    /// <summary>
    /// Finds where a page of an account's statement ends. The page has <paramref name="lines"/> lines, and begins with the account's first
    /// line at or after tree position <paramref name="from"/>. Returns the position just after the entry of the page's last line. If the
    /// account has fewer lines, returns some position after all of them.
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

    /// <summary>
    /// Returns each account's totals as they were just before tree position <paramref name="before"/>, in the order of
    /// <paramref name="accounts"/>.
    /// </summary>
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

    /// <summary>Reads the row of the block at a height; null if the block is not in the index.</summary>
    ValueTask<BlockRow?> BlockAsync(ShardKey shard, ulong height, CancellationToken cancellationToken);

    /// <summary>
    /// Prefetches the rows of consecutive blocks from a height on. The result may be shorter than the limit, or empty: the caller then
    /// reads the remaining rows with <see cref="BlockAsync"/>.
    /// </summary>
    ValueTask<IReadOnlyList<BlockRow>> BlocksAsync(ShardKey shard, ulong first, int limit, CancellationToken cancellationToken) => new([]);

    /// <summary>The row of the block that holds the entry at a position of the tree; null if there is none.</summary>
    ValueTask<BlockRow?> BlockOfEntryAsync(ShardKey shard, ulong index, CancellationToken cancellationToken);

    /// <summary>The row of the newest block whose timestamp is not after <paramref name="time"/>; null if there is none.</summary>
    ValueTask<BlockRow?> BlockAtAsync(ShardKey shard, Timestamp time, CancellationToken cancellationToken);

    /// <summary>
    /// Reads a tile, a group of up to 256 hashes of the Merkle tree; null if the index has none of them. The result may include hashes that
    /// were added after the caller's version of the tree. That is harmless, since hashes never change.
    /// </summary>
    ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken);

    /// <summary>
    /// The newest snapshot (docs/reference/formats.md, "Snapshot"), as a stream to be read once from its beginning; null for none. The
    /// caller disposes of it. The stream reports a failure of the store as <see cref="IOException"/>.
    /// </summary>
    ValueTask<Stream?> SnapshotAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>Saves a snapshot, replacing earlier ones, unless there is a newer one.</summary>
    /// <param name="height">The newest block in the snapshot.</param>
    /// <param name="write">Writes the snapshot's bytes. It runs at most once, before the call ends, and possibly on another thread.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="StoreException">It may or may not have been kept.</exception>
    ValueTask SaveSnapshotAsync(ShardKey shard, ulong height, Action<Stream> write, CancellationToken cancellationToken);

    /// <summary>
    /// Frees the memory and the disk space that a shard takes while it is in use. Blocks after its snapshot may be lost, as in a crash. The
    /// next call for the shard opens it again. The caller ensures that no other call for the shard is running.
    /// </summary>
    /// <exception cref="StoreException">The shard is closed, and some of its data could not be written or deleted.</exception>
    ValueTask CloseAsync(ShardKey shard, CancellationToken cancellationToken) => default;

    /// <summary>
    /// Destroys the rows and snapshots of a deleted shard. The call is idempotent, and the index must tolerate reads of the shard that
    /// arrive after it.
    /// </summary>
    /// <exception cref="StoreException">Some of the data may remain.</exception>
    ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken);
}

/// <summary>The records that one chosen block adds to the index.</summary>
/// <param name="Row">The block itself.</param>
/// <param name="Transactions">
/// What the block's entries did to transactions. Several items may have the same transaction id. A later one then supplements the earlier
/// ones.
/// </param>
/// <param name="Lines">The statement lines, in the order of their entries.</param>
/// <param name="Tiles">
/// The Merkle tree's new hashes, as runs of consecutive hashes. The index stores them in tiles, which are groups of up to 256 hashes.
/// </param>
public sealed record IndexedBlock(
    BlockRow Row,
    IReadOnlyList<TransactionFact> Transactions,
    IReadOnlyList<EntryLines> Lines,
    IReadOnlyList<TileRun> Tiles)
{
    /// <summary>
    /// The adjustments that move the amounts of the block's postings from their time of recording to their effective date, where the two
    /// differ.
    /// </summary>
    public IReadOnlyList<Correction> Corrections { get; init; } = [];

    /// <summary>
    /// The result of an earlier <see cref="IShardIndex.FindTransactionsAsync"/> for the block's transactions, which the append may reuse;
    /// null if there was no such lookup.
    /// </summary>
    public IReadOnlyDictionary<TransactionId, TransactionPlace>? LookUp { get; init; }

    /// <summary>The search terms of the block's transactions. Most transactions have none.</summary>
    public IReadOnlyList<TermFact> Terms { get; init; } = [];

    /// <summary>
    /// True if another party, such as a consortium member, has made the block. The index then checks the block's transaction ids even if
    /// that needs disk reads.
    /// </summary>
    public bool IsUntrusted { get; init; }

    /// <summary>
    /// True if the index may discard this block's checkpoint. The index may do so only if the next block has this flag too.
    /// </summary>
    public bool IsCheckpointOptional { get; init; }

    /// <summary>
    /// True if this block has no checkpoint yet, although it is the shard's newest block. The checkpoint is signed when it is needed: see
    /// <see cref="ILateCheckpoints"/>.
    /// </summary>
    public bool IsCheckpointDeferred { get; init; }

    /// <summary>
    /// A callback that signs the block's checkpoint, if signing was postponed. An <see cref="ISharedIndex"/> calls it for the last block
    /// that the index publishes, and for the last block before the signing key changes. The callback may run on any thread. It returns an
    /// empty string if the key is no longer available, and may throw <see cref="StoreException"/>.
    /// </summary>
    public Func<ValueTask<string>>? SignLater { get; init; }

    /// <summary>
    /// True if this is the first block under a new signing key, or the first block of a timeline (the history after a recovery with data
    /// loss).
    /// </summary>
    public bool BeginsSigner { get; init; }

    /// <summary>The statement lines one by one, each with its account.</summary>
    public IEnumerable<AccountLine> AccountLines => Lines.SelectMany(
        entry => entry.Accounts,
        (entry, account) => new AccountLine(new AccountRef(account.Id, account.Place), new StatementLine(entry.Index, account.Totals)));
}

/// <summary>The index's record of one block. It can be looked up by height, by the position of an entry, or by time.</summary>
/// <param name="Hash">The hash of the block's header. A block that is read from any acceptor is verified against this hash.</param>
/// <param name="FirstIndex">The position in the tree of its first entry.</param>
/// <param name="EntryCount">How many entries it has.</param>
/// <param name="Checkpoint">The signed checkpoint of the tree that ends with this block, as text; empty if none is stored.</param>
public sealed record BlockRow(
    ulong Height, Hash256 Hash, ulong FirstIndex, int EntryCount, Timestamp Timestamp, string Checkpoint);

/// <summary>Where a transaction's entries are in the shard's tree.</summary>
/// <param name="Creation">The position of the entry that created the transaction.</param>
/// <param name="Resolution">The position of the entry that ended the transaction's pending state; null if there is none.</param>
/// <param name="ReversedBy">The position of the newest transaction that reverses this one fully or partly; null if there is none.</param>
public sealed record TransactionPlace(ulong Creation, ulong? Resolution, ulong? ReversedBy)
{
    /// <summary>The position of the newest entry that updated the transaction's metadata; null if there is none.</summary>
    public ulong? Changed { get; init; }
}

/// <summary>Records what one entry did to a transaction, such as creating or reversing it.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Kind">The kind of fact.</param>
/// <param name="Index">The position of the fact's entry in the tree.</param>
public readonly record struct TransactionFact(TransactionId Id, TransactionFactKind Kind, ulong Index);

/// <summary>
/// What an entry can do to a transaction. Each kind but <see cref="Aborted"/> sets a field of <see cref="TransactionPlace"/>.
/// </summary>
public enum TransactionFactKind
{
    /// <summary>The entry created the transaction.</summary>
    Created,

    /// <summary>The entry ended the transaction's pending state: it was posted, was voided or expired.</summary>
    Resolved,

    /// <summary>
    /// The entry reverses the transaction fully or partly. If there are several such entries, the index reports the newest.
    /// </summary>
    Reversed,

    /// <summary>
    /// The entry aborted an attempt to execute the transaction. This can happen before the transaction has any other fact. Each abort
    /// replaces the previous one in the index.
    /// </summary>
    Aborted,

    /// <summary>The entry updated the transaction's metadata. If there are several such entries, the index reports the newest.</summary>
    Changed,
}

/// <summary>One line of an account's statement.</summary>
/// <param name="Index">The tree position of the entry that caused this line.</param>
/// <param name="Totals">The account's totals after that entry.</param>
public readonly record struct StatementLine(ulong Index, Totals Totals);

/// <summary>
/// The lines that one entry adds to the statements of its accounts. The accounts' totals are not copied: they stay in the array that the
/// block's execution filled.
/// </summary>
/// <param name="Index">The position in the tree of the entry.</param>
/// <param name="Accounts">Each account that the entry touched, once, with its totals after the entry.</param>
public readonly record struct EntryLines(ulong Index, ArraySegment<AccountTotals> Accounts);

/// <summary>A query for the newest lines of an account's statement before a position.</summary>
/// <param name="Account">The account.</param>
/// <param name="Before">Only lines of entries before this tree position.</param>
/// <param name="Limit">The maximum number of lines, at least 1.</param>
public readonly record struct StatementQuery(AccountRef Account, ulong Before, int Limit);

/// <summary>A statement line with its account.</summary>
public readonly record struct AccountLine(AccountRef Account, StatementLine Line);

/// <summary>
/// Identifies an account both by its id and by its number. The number lets an index find the account without a search. The chain determines
/// both, so they are the same in every replica.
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

/// <summary>The free space on the disk that holds some files.</summary>
/// <param name="Path">The path of the files.</param>
/// <param name="FreeBytes">How much of the disk is free.</param>
public sealed record DiskSpace(string Path, long FreeBytes);
