using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Index;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Storage.Tables.Tests;

/// <summary>Accounts in memory, whose connections are their addresses.</summary>
internal sealed class MemoryBackend(MemoryAccount[] accounts) : ITableBackend
{
    public bool IsEmulated { get; init; }

    public StartRetries Start { get; } = new(onWait: null);

    public bool IsEmulator(string connection) => IsEmulated;

    public ITableService Connect(string connection) => accounts.Single(account => account.Address == ToStored(connection));

    // A secret may follow the address, after a semicolon.
    public string ToStored(string connection) => connection.Split(';')[0];

    public IIndexBlobs ConnectIndex(string connection) => throw new NotSupportedException();

    public RemoteSigning ConnectVault(Uri key) => throw new NotSupportedException();
}

/// <summary>A table service in memory, which can refuse requests, hang, or lose its data.</summary>
internal sealed class MemoryAccount(string name) : ITableService, IVoteTable
{
    private ConcurrentDictionary<(string Table, string Partition, string Row), TableRow> _rows = [];
    private ConcurrentDictionary<int, MemorySlotStore> _votes = [];

    public bool Refuses { get; set; }

    public bool Hangs { get; set; }

    /// <summary>True to fail range reads of votes as for a missing table.</summary>
    public bool IsEmptied { get; set; }

    public bool HasVoteTable { get; set; }

    /// <summary>Hears of each request: "read" or "write" with its table and partition, and the rows that it has touched.</summary>
    public Action<string, int> OnRequest { get; init; } = (_, _) => { };

    public string Address { get; } = name;

    public string Name { get; set; } = name;

    /// <summary>Runs before each write of a row or a vote, and may fail it.</summary>
    public Action BeforeWrite { get; set; } = () => { };

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public string Where => Address;

    public IVoteTable Votes => this;

    /// <summary>The lowest format in its acceptors' rows.</summary>
    public long Format => _rows.Values.Select(row => row["Format"]).OfType<long>().Min();

    /// <summary>Becomes another address of an account.</summary>
    public void LeadTo(MemoryAccount other) => (_rows, _votes, Name, HasVoteTable) = (other._rows, other._votes, other.Name, true);

    public void LoseRows() => _rows.Clear();

    public IStoreTable Table(string name) => new Rows(this, name);

    public async ValueTask CreateIfMissingAsync(CancellationToken cancellationToken) =>
        await AnswerAsync(() => HasVoteTable = true, cancellationToken);

    public ValueTask<bool> ExistsAsync(CancellationToken cancellationToken) => AnswerAsync(() => HasVoteTable, cancellationToken);

    public ValueTask<bool> HasVotesAsync(CancellationToken cancellationToken) => AnswerAsync(() => !_votes.IsEmpty, cancellationToken);

    public ISlotStore Of(string serviceId, int acceptor) => new Slots(this, _votes.GetOrAdd(acceptor, _ => new MemorySlotStore()));

    private async Task ReachAsync(CancellationToken cancellationToken)
    {
        if (Hangs)
        {
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }

        if (Refuses)
        {
            throw new StoreException($"'{Address}' cannot be reached.");
        }
    }

    private async ValueTask<T> AnswerAsync<T>(Func<T> answer, CancellationToken cancellationToken)
    {
        await ReachAsync(cancellationToken);
        lock (_rows)
        {
            return answer();
        }
    }

    private sealed class Slots(MemoryAccount account, MemorySlotStore votes) : ISlotStore
    {
        public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken)
        {
            account.OnRequest($"read votes {shard}", 1);
            return account.AnswerAsync(() => votes.Find(shard, slot), cancellationToken);
        }

        public async ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
            ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
        {
            await account.ReachAsync(cancellationToken);
            var range = await votes.ReadRangeAsync(shard, first, limit, cancellationToken);
            account.OnRequest($"read votes {shard}", range.Count);
            return account.IsEmptied ? throw new MissingTableException("The table does not exist.") : range;
        }

        public async ValueTask<SlotWrite> WriteAsync(
            ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
        {
            await account.ReachAsync(cancellationToken);
            account.OnRequest($"write votes {shard}", 1);
            account.BeforeWrite();
            return await votes.WriteAsync(shard, slot, state, expected, cancellationToken);
        }
    }

    private sealed class Rows(MemoryAccount account, string table) : IStoreTable
    {
        public string Where => table;

        public ValueTask CreateIfMissingAsync(CancellationToken cancellationToken) => new(account.ReachAsync(cancellationToken));

        public ValueTask DropAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public async ValueTask DeleteAsync(TableRow row, CancellationToken cancellationToken)
        {
            account.OnRequest($"write {table} {row.PartitionKey}", 1);
            await account.AnswerAsync(() => account._rows.TryRemove((table, row.PartitionKey, row.RowKey), out _), cancellationToken);
        }

        public ValueTask<TableRow?> GetAsync(string partitionKey, string rowKey, CancellationToken cancellationToken)
        {
            account.OnRequest($"read {table} {partitionKey}", 1);
            return account.AnswerAsync(() => Find(partitionKey, rowKey), cancellationToken);
        }

        public ValueTask<string?> WriteAsync(TableRow row, string? version, CancellationToken cancellationToken) =>
            account.AnswerAsync(() => Find(row.PartitionKey, row.RowKey)?.Version == version ? Put(row) : null, cancellationToken);

        public async ValueTask PutAsync(TableRow row, CancellationToken cancellationToken) =>
            await account.AnswerAsync(() => Put(row), cancellationToken);

        public async ValueTask<IReadOnlyList<T>> QueryAsync<T>(
            KeyRange range, int limit, Func<TableRow, T?> parse, CancellationToken cancellationToken)
            where T : class => [.. (await FirstPageAsync(range, int.MaxValue, cancellationToken)).Select(parse).OfType<T>().Take(limit)];

        public async ValueTask<IReadOnlyList<TableRow>> FirstPageAsync(KeyRange range, int limit, CancellationToken cancellationToken)
        {
            await account.ReachAsync(cancellationToken);
            var rows = account._rows.Where(one => one.Key.Table == table).Select(one => one.Value)
                .Where(row => IsIn(range.PartitionKey, row.PartitionKey) && IsIn(range.RowKey, row.RowKey))
                .OrderBy(row => row.PartitionKey, StringComparer.Ordinal).ThenBy(row => row.RowKey, StringComparer.Ordinal);
            TableRow[] page = [.. rows.Take(limit).Select(Copy)];
            account.OnRequest($"read {table} {range.PartitionKey.Only ?? range.PartitionKey.After}", page.Length);
            return page;
        }

        private static bool IsIn(KeyBounds bounds, string key) => (bounds.Only ?? key) == key
            && string.CompareOrdinal(key, bounds.After) > 0 && (bounds.Before is null || string.CompareOrdinal(key, bounds.Before) < 0);

        private static TableRow Copy(TableRow row) => Stamp(row, row.Version, row.WrittenAt);

        private static TableRow Stamp(TableRow row, string? version, DateTimeOffset? time)
        {
            var copy = new TableRow(row.PartitionKey, row.RowKey) { Version = version, WrittenAt = time };
            foreach (var (key, value) in row.Values)
            {
                copy[key] = value;
            }

            return copy;
        }

        private TableRow? Find(string partitionKey, string rowKey) =>
            account._rows.TryGetValue((table, partitionKey, rowKey), out var row) ? Copy(row) : null;

        private string? Put(TableRow row)
        {
            account.OnRequest($"write {table} {row.PartitionKey}", 1);
            account.BeforeWrite();
            var stored = Stamp(row, Guid.NewGuid().ToString(), account.Clock.GetUtcNow());
            account._rows[(table, row.PartitionKey, row.RowKey)] = stored;
            return stored.Version;
        }
    }
}
