using System.Collections.Concurrent;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Storage.Memory;

/// <summary>A shard index in memory. It never fails and never waits: faults are added around it.</summary>
public sealed class MemoryShardIndex : IShardIndex, ILateCheckpoints
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<ShardKey, Rows> _shards = [];

    /// <inheritdoc/>
    public ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r => (ulong)r.Blocks.Count);

    /// <inheritdoc/>
    public ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        _shards.TryRemove(shard, out _);
        return default;
    }

    /// <inheritdoc/>
    public ValueTask AppendAsync(ShardKey shard, IndexedBlock block, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            var rows = Of(shard, cancellationToken);
            if (block.Row.Height == (ulong)rows.Blocks.Count + 1)
            {
                rows.Append(block);
            }
            else if (block.Row.Height > (ulong)rows.Blocks.Count)
            {
                throw new InvalidOperationException("A block was appended across a gap.");
            }
        }

        return default;
    }

    /// <inheritdoc/>
    public ValueTask KeepCheckpointAsync(ShardKey shard, ulong height, string checkpoint, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            var blocks = Of(shard, cancellationToken).Blocks;
            if (blocks.ElementAtOrDefault((int)height - 1) is { Checkpoint: "" } row)
            {
                blocks[(int)height - 1] = row with { Checkpoint = checkpoint };
            }
        }

        return default;
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindTransactionsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r => (IReadOnlyDictionary<TransactionId, TransactionPlace>)ids
            .Where(r.Transactions.ContainsKey).Distinct().ToDictionary(id => id, id => r.Transactions[id]));

    /// <inheritdoc/>
    public ValueTask<IReadOnlyDictionary<TransactionId, ulong>> FindAbortsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r => (IReadOnlyDictionary<TransactionId, ulong>)ids
            .Where(r.Aborts.ContainsKey).Distinct().ToDictionary(id => id, id => r.Aborts[id]));

    /// <inheritdoc/>
    public ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong before, int limit, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r =>
            new FoundEntries(Newest(r.Terms.GetValueOrDefault(term), index => index < before, limit), From: 0));

    /// <inheritdoc/>
    public ValueTask EraseTermsAsync(ShardKey shard, IReadOnlyList<TermFact> terms, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            foreach (var fact in terms)
            {
                Of(shard, cancellationToken).Terms.GetValueOrDefault(fact.Term)?.RemoveAll(index => index == fact.Index);
            }
        }

        return default;
    }

    /// <inheritdoc/>
    public ValueTask EraseOtherTermsAsync(ShardKey shard, IReadOnlyList<KeptTerms> kept, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            foreach (var (term, entries) in Of(shard, cancellationToken).Terms)
            {
                entries.RemoveAll(index => kept.Any(one => one.Creation == index && !one.Terms.Contains(term)));
            }
        }

        return default;
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<StatementLine>> StatementAsync(
        ShardKey shard, AccountRef account, ulong before, int limit, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r =>
            (IReadOnlyList<StatementLine>)Newest(r.Lines.GetValueOrDefault(account.Id), l => l.Index < before, limit));

    /// <inheritdoc/>
    public ValueTask<PastCorrections> CorrectionsAsync(
        ShardKey shard, AccountRef account, DatedPlace before, ulong size, int limit, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r =>
        {
            var all = (r.Corrections.GetValueOrDefault(account.Place) ?? [])
                .Where(c => c.At.Index < size && c.At.IsBefore(before)).ToArray();
            return new PastCorrections(Sum(all, c => c.Debits), Sum(all, c => c.Credits), [.. all
                .Where(c => !c.IsTakenBack).OrderByDescending(c => c.At.Time).ThenByDescending(c => c.At.Index).Take(limit)]);
        });

    /// <inheritdoc/>
    public ValueTask<BlockRow?> BlockAsync(ShardKey shard, ulong height, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r => height >= 1 && height <= (ulong)r.Blocks.Count ? r.Blocks[(int)height - 1] : null);

    /// <inheritdoc/>
    public ValueTask<BlockRow?> BlockOfEntryAsync(ShardKey shard, ulong index, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r =>
            Newest(r.Blocks, b => b.FirstIndex <= index, 1).SingleOrDefault(b => index < b.FirstIndex + (ulong)b.EntryCount));

    /// <inheritdoc/>
    public ValueTask<BlockRow?> BlockAtAsync(ShardKey shard, Timestamp time, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r => Newest(r.Blocks, b => b.Timestamp <= time, 1).SingleOrDefault());

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r => (IReadOnlyList<Hash256>?)r.Tiles.GetValueOrDefault(tile)?.ToArray());

    /// <inheritdoc/>
    public ValueTask<Stream?> SnapshotAsync(ShardKey shard, CancellationToken cancellationToken) =>
        Read(Of(shard, cancellationToken), r => r.Snapshot is { } snapshot ? (Stream)new MemoryStream(snapshot, writable: false) : null);

    /// <inheritdoc/>
    public ValueTask SaveSnapshotAsync(
        ShardKey shard, ulong height, Action<Stream> write, CancellationToken cancellationToken)
    {
        using var snapshot = new MemoryStream();
        write(snapshot);
        lock (_lock)
        {
            var rows = Of(shard, cancellationToken);
            if (height >= rows.SnapshotHeight)
            {
                rows.SnapshotHeight = height;
                rows.Snapshot = snapshot.ToArray();
            }

            return default;
        }
    }

    private static UInt128 Sum(Correction[] corrections, Func<Correction, Amount> amount) => corrections.Aggregate(
        UInt128.Zero, (sum, c) => unchecked(c.IsTakenBack ? sum - amount(c).Value : sum + amount(c).Value));

    // The condition must hold for a prefix of the list. Returns the last items of that prefix, newest first.
    private static T[] Newest<T>(List<T>? items, Func<T, bool> isEarly, int limit)
    {
        var end = 0;
        var late = items?.Count ?? 0;
        while (end < late)
        {
            var middle = end + ((late - end) / 2);
            (end, late) = isEarly(items![middle]) ? (middle + 1, late) : (end, middle);
        }

        return [.. Enumerable.Range(1, Math.Min(limit, end)).Select(back => items![end - back])];
    }

    private static List<T> ListOf<TKey, T>(Dictionary<TKey, List<T>> lists, TKey key)
        where TKey : notnull => lists.TryGetValue(key, out var list) ? list : lists[key] = [];

    private ValueTask<T> Read<T>(Rows rows, Func<Rows, T> read)
    {
        lock (_lock)
        {
            return new(read(rows));
        }
    }

    private Rows Of(ShardKey shard, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return _shards.GetOrAdd(shard, _ => new Rows());
    }

    private sealed class Rows
    {
        public List<BlockRow> Blocks { get; } = [];

        public Dictionary<TransactionId, TransactionPlace> Transactions { get; } = [];

        public Dictionary<TransactionId, ulong> Aborts { get; } = [];

        public Dictionary<AccountId, List<StatementLine>> Lines { get; } = [];

        public Dictionary<int, List<Correction>> Corrections { get; } = [];

        public Dictionary<TileId, List<Hash256>> Tiles { get; } = [];

        public Dictionary<SearchTerm, List<ulong>> Terms { get; } = [];

        public ulong SnapshotHeight { get; set; }

        public byte[]? Snapshot { get; set; }

        public void Append(IndexedBlock block)
        {
            foreach (var run in block.Tiles)
            {
                var tile = ListOf(Tiles, run.Tile);
                if (tile.Count != run.Offset)
                {
                    throw new ArgumentException($"{run.Tile} has {tile.Count} hashes, and is to go on at {run.Offset}.", nameof(block));
                }

                tile.AddRange(run.Hashes);
            }

            Blocks.Add(block.Row);
            foreach (var correction in block.Corrections)
            {
                ListOf(Corrections, correction.Place).Add(correction);
            }

            // A change of metadata gives terms to an earlier entry, which may have them already.
            foreach (var (term, index) in block.Terms)
            {
                if (ListOf(Terms, term) is var entries && entries.BinarySearch(index) is < 0 and var place)
                {
                    entries.Insert(~place, index);
                }
            }

            foreach (var (account, line) in block.AccountLines)
            {
                ListOf(Lines, account.Id).Add(line);
            }

            foreach (var fact in block.Transactions)
            {
                if (fact.Kind == TransactionFactKind.Aborted)
                {
                    Aborts[fact.Id] = fact.Index;
                    continue;
                }

                Transactions[fact.Id] = fact.Kind switch
                {
                    TransactionFactKind.Created => new TransactionPlace(fact.Index, null, null),
                    TransactionFactKind.Resolved => Transactions[fact.Id] with { Resolution = fact.Index },
                    TransactionFactKind.Changed => Transactions[fact.Id] with { Changed = fact.Index },
                    _ => Transactions[fact.Id] with { ReversedBy = fact.Index },
                };
            }
        }
    }
}
