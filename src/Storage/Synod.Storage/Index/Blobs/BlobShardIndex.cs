using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Index;

/// <summary>
/// The index of all shards of a store, with its home in blobs (docs/internals/index-in-blobs.md). The local disk is a bounded cache, and
/// nothing on it outlasts the process. Any number of processes may hold the same shard.
/// </summary>
public sealed partial class BlobShardIndex : ISharedIndex, IAsyncDisposable
{
    // Appending this many entries costs less than a hand-over to another thread.
    private const int FewEntries = 16;

    private readonly IPageDisk _disk;
    private readonly BlobIndexOptions _options;
    private readonly string? _draft;
    private readonly BlobSeals _seals;
    private readonly BlobRequests _requests;
    private readonly SharedParts _parts;
    private readonly Meter _meter = new(ShardTracing.Name);
    private readonly Lock _lock = new();

    // Both are changed under _lock.
    private readonly ConcurrentDictionary<ShardKey, BlobShard> _shards = new();
    private readonly HashSet<ShardKey> _deleted = [];
    private volatile bool _isDisposed;

    /// <param name="blobs">The home.</param>
    /// <param name="disk">The cache's disk, which the index takes over.</param>
    /// <param name="options">Its identity and sizes.</param>
    /// <param name="draft">The generation of a rebuild; null for the index in use.</param>
    internal BlobShardIndex(IIndexBlobs blobs, IPageDisk disk, BlobIndexOptions options, string? draft = null)
    {
        _disk = disk;
        _options = options;
        _draft = draft;
        _seals = new BlobSeals(options);
        _requests = new BlobRequests(blobs, _seals.Root, options.Time, _meter);
        var cache = new PageCache(disk, options.CacheBytes);
        _parts = new SharedParts(
            cache, new SemaphoreSlim(1), new BackPressure(cache, _requests, options), new UploadTurns(options.MaxUploads));
        AddGauges();
        _ = options.RunAsync(TickAsync);
    }

    /// <summary>The address of the store's blobs, for an operator.</summary>
    public string Location => $"{_requests.Location}/{_seals.Root}";

    /// <inheritdoc/>
    public DiskSpace? Disk => _disk.Space;

    /// <inheritdoc/>
    public bool HasCostlySnapshots => true;

    /// <inheritdoc/>
    public bool OpensAnywhere => true;

    /// <inheritdoc/>
    public RebuildErasures? Erasures { get; internal set; }

    /// <inheritdoc/>
    public void SetRole(ShardKey shard, bool isStandby) => Hold(shard).IsStandby = isStandby;

    /// <inheritdoc/>
    public SharedShard StateOf(ShardKey shard) => _shards.TryGetValue(shard, out var held)
        ? new SharedShard(held.Manifest.Generation, held.Manifest.Snapshot?.Height ?? 0, held.LacksBlocks)
        : default;

    /// <inheritdoc/>
    public TimeSpan TimeSinceWait(ShardKey shard) => _shards.TryGetValue(shard, out var held) ? held.TimeSinceWait : TimeSpan.MaxValue;

    /// <inheritdoc/>
    public async ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken) =>
        (await OpenAsync(shard, cancellationToken)).Height;

    /// <inheritdoc/>
    public async ValueTask AppendAsync(ShardKey shard, IndexedBlock block, CancellationToken cancellationToken)
    {
        var held = await OpenAsync(shard, cancellationToken);
        if (_parts.Room.NeedsRoom)
        {
            await held.WaitAsync(AwaitRoomAsync(cancellationToken));
        }

        if (block.Row.EntryCount <= FewEntries && _options.IsOnPool)
        {
            await held.AppendAsync(block, cancellationToken);
        }
        else
        {
            await _options.RunAsync(() => held.AppendAsync(block, cancellationToken).AsTask());
        }

        if (_options.Segments.Memtables.IsExceeded)
        {
            await _options.RunAsync(_options.Segments.Memtables.FlushAsync);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindTransactionsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        var held = await OpenAsync(shard, cancellationToken);
        var keys = KeysOf(ids);
        var lookUp = held.Filter(keys, out var unsure);
        if (unsure.Count == 0)
        {
            return lookUp;
        }

        var places = Pick(await _options.RunAsync(() => held.FindAsync(keys, unsure, cancellationToken)), facts => facts.Place);
        if (places.Count == 0)
        {
            return lookUp;
        }

        keys.Dispose();
        return places;
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<KeyValuePair<TransactionId, ShardKey>>> FindHoldersAsync(
        IReadOnlyList<ShardKey> shards, IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken)
    {
        using var keys = KeysOf(ids);
        var found = await Task.WhenAll(shards.Select(shard => FindAsync(shard, keys, cancellationToken)));
        return [.. shards.Zip(found).SelectMany(
            one => one.Second.Where(known => known.Facts.Creation is not null), (one, known) => KeyValuePair.Create(known.Id, one.First))
            .Distinct()];
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<TransactionId, ulong>> FindAbortsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        using var keys = KeysOf(ids);
        return Pick(await FindAsync(shard, keys, cancellationToken), facts => facts.Aborted)
            .ToDictionary(abort => abort.Key, abort => abort.Value!.Value)!;
    }

    /// <inheritdoc/>
    public ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong before, int limit, CancellationToken cancellationToken) =>
        FindEntriesAsync(shard, term, 0, before, limit, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong from, ulong before, int limit, CancellationToken cancellationToken) =>
        RunAsync(shard, held => held.FindEntriesAsync(term, from, before, limit, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask EraseTermsAsync(ShardKey shard, IReadOnlyList<TermFact> terms, CancellationToken cancellationToken)
    {
        return terms.Count == 0 ? default : ChangeAsync(shard, held => held.EraseTermsAsync(terms), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask EraseOtherTermsAsync(ShardKey shard, IReadOnlyList<KeptTerms> kept, CancellationToken cancellationToken) =>
        ChangeAsync(shard, held => held.EraseOtherTermsAsync(kept), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<StatementLine>> StatementAsync(
        ShardKey shard, AccountRef account, ulong before, int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        return RunAsync(shard, held => held.StatementAsync(account.Place, before, limit, cancellationToken), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<IReadOnlyList<StatementLine>>> StatementsAsync(
        ShardKey shard, IReadOnlyList<StatementQuery> queries, CancellationToken cancellationToken) =>
        RunAsync(shard, held => held.StatementsAsync(queries, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<PastCorrections> CorrectionsAsync(
        ShardKey shard, AccountRef account, DatedPlace before, ulong size, int limit, CancellationToken cancellationToken) => RunAsync(
        shard,
        held => held.CorrectionsAsync(
            () => held.Corrections(account.Place, before, size, limit), [CorrectionRecord.At(account.Place, before)], cancellationToken),
        cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, DatedPlace before, ulong size, CancellationToken cancellationToken) =>
        RunAsync(shard, held => held.SumCorrectionsAsync(accounts, before, size, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsByDateAsync(
        ShardKey shard, AccountRef account, IReadOnlyList<DatedPlace> dates, ulong size, CancellationToken cancellationToken) =>
        RunAsync(shard, held => held.SumCorrectionsByDateAsync(account.Place, dates, size, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ulong> StatementEndAsync(
        ShardKey shard, AccountRef account, ulong from, int lines, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(lines);
        return RunAsync(
            shard, held => held.ReadAsync(() => held.EndOfPage(account.Place, from, lines), cancellationToken), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Totals>> TotalsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, ulong before, CancellationToken cancellationToken) =>
        RunAsync(shard, held => held.TotalsAsync(accounts, before, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<BlockRow?> BlockAsync(ShardKey shard, ulong height, CancellationToken cancellationToken) =>
        RunAsync(shard, held => held.BlockAsync(height, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<BlockRow>> BlocksAsync(ShardKey shard, ulong first, int limit, CancellationToken cancellationToken) =>
        RunAsync<IReadOnlyList<BlockRow>>(
            shard, async held => await held.RowsAsync(rows => rows.From(first, limit), cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockOfEntryAsync(ShardKey shard, ulong index, CancellationToken cancellationToken) =>
        await LastAsync(shard, row => row.FirstIndex <= index, cancellationToken) is { } row
        && index - row.FirstIndex < (ulong)row.EntryCount ? row : null;

    /// <inheritdoc/>
    public ValueTask<BlockRow?> BlockAtAsync(ShardKey shard, Timestamp time, CancellationToken cancellationToken) =>
        LastAsync(shard, row => row.Timestamp <= time, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken) =>
        RunAsync(shard, held => held.ReadAsync(() => held.Tile(tile), cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Stream?> SnapshotAsync(ShardKey shard, CancellationToken cancellationToken) =>
        RunAsync(shard, held => held.SnapshotAsync(), cancellationToken);

    /// <inheritdoc/>
    public ValueTask SaveSnapshotAsync(ShardKey shard, ulong height, Action<Stream> write, CancellationToken cancellationToken)
    {
        return ChangeAsync(shard, held => held.SaveSnapshotAsync(height, write), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask CloseAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        if (_shards.TryRemove(shard, out var held))
        {
            await _options.RunAsync(() => held.DisposeAsync().AsTask());
        }
    }

    /// <inheritdoc/>
    public async ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _deleted.Add(shard);
        }

        await CloseAsync(shard, cancellationToken);
        await _options.RunAsync(BlobsOf(shard).DeleteAllAsync);
    }

    /// <summary>Closes all shards, and deletes the cache. Blocks after their snapshots are appended again from the chain.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        await Task.WhenAll(_shards.Keys.Select(shard => CloseAsync(shard, CancellationToken.None).AsTask()));
        _requests.Dispose();
        _meter.Dispose();
        _disk.Dispose();
    }

    internal ShardBlobs BlobsOf(ShardKey shard) => new(shard, _requests, _seals, _options);

    /// <summary>A shard, opened by the first call.</summary>
    internal async ValueTask<BlobShard> OpenAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var held = Hold(shard);
        await held.Opened;
        return held;
    }

    // An id that was asked for twice has the same facts both times.
    private static Dictionary<TransactionId, T> Pick<T>((TransactionId Id, FoundFacts Facts)[] found, Func<FoundFacts, T?> pick)
    {
        var picked = new Dictionary<TransactionId, T>();
        foreach (var (id, facts) in found)
        {
            if (pick(facts) is { } value)
            {
                picked[id] = value;
            }
        }

        return picked;
    }

    private BlobShard Hold(ShardKey shard)
    {
        if (_shards.TryGetValue(shard, out var held))
        {
            return held;
        }

        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return _deleted.Contains(shard) ? throw UnavailableException.Deleted(shard.Ledger)
                : _shards.GetOrAdd(shard, key => new BlobShard(BlobsOf(key), _parts, _draft));
        }
    }

    private OrderedKeys KeysOf(IReadOnlyCollection<TransactionId> ids) =>
        OrderedKeys.Of(_seals.HashKey, Items.Of(ids as IReadOnlyList<TransactionId> ?? [.. ids]));

    private async Task<(TransactionId Id, FoundFacts Facts)[]> FindAsync(
        ShardKey shard, OrderedKeys keys, CancellationToken cancellationToken)
    {
        var held = await OpenAsync(shard, cancellationToken);
        held.Filter(keys, out var unsure);
        return unsure.Count == 0 ? [] : await _options.RunAsync(() => held.FindAsync(keys, unsure, cancellationToken));
    }

    private ValueTask<BlockRow?> LastAsync(ShardKey shard, Predicate<BlockRow> passes, CancellationToken cancellationToken) =>
        RunAsync(shard, held => held.RowsAsync(rows => rows.Last(passes), cancellationToken), cancellationToken);

    private async ValueTask<T> RunAsync<T>(ShardKey shard, Func<BlobShard, Task<T>> read, CancellationToken cancellationToken)
    {
        var held = await OpenAsync(shard, cancellationToken);
        return await _options.RunAsync(() => read(held));
    }

    private async ValueTask ChangeAsync(ShardKey shard, Func<BlobShard, Task> change, CancellationToken cancellationToken)
    {
        var held = await OpenAsync(shard, cancellationToken);
        await _options.RunAsync(() => change(held));
    }
}
