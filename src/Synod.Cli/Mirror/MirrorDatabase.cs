using System.Data;
using System.Data.Common;
using System.Runtime.ExceptionServices;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>
/// A database with the tables of a mirror. Its progress is in a table too, and changes in the same transaction as the rows: so a mirror
/// that was interrupted at any moment resumes exactly where it stopped.
/// </summary>
/// <remarks>
/// Several ledgers are copied at once, and take turns on the one connection. Every method throws <see cref="DbException"/> if the
/// database cannot be used.
/// </remarks>
internal abstract partial class MirrorDatabase(DbConnection connection, MirrorScope scope) : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1);

    // The failure that has closed the connection. Later calls throw it too, since the provider would only say "not open".
    private ExceptionDispatchInfo? _disconnection;

    // True at the start, since an earlier run may have ended before its scrub.
    private bool _needsScrub = true;

    /// <summary>The ledgers that it mirrors.</summary>
    protected MirrorScope Scope => scope;

    /// <summary>Reads the progress of each ledger in the tables.</summary>
    /// <exception cref="CliException">The table of the progress is not a mirror's.</exception>
    public async Task<ILookup<LedgerName, MirroredShard>> ReadProgressAsync(CancellationToken cancellationToken)
    {
        List<(LedgerName Ledger, MirroredShard Shard)> rows = [];
        await InTurnAsync(async () => rows = await ReadProgressAsync("", cancellationToken), cancellationToken);
        return rows.ToLookup(row => row.Ledger, row => row.Shard);
    }

    /// <summary>
    /// Reads the progress of a ledger. A ledger without any begins at its first block, and loses the rows that it has. So users have a
    /// ledger copied anew by deleting its progress.
    /// </summary>
    /// <param name="shards">How many shards the ledger has.</param>
    public async Task<IReadOnlyList<MirroredShard>> BeginAsync(MirroredLedger ledger, int shards, CancellationToken cancellationToken)
    {
        MirroredShard[] progress = [];
        await InTransactionAsync(
            async () =>
            {
                progress = [.. (await ReadProgressAsync(RowsOf(ledger.Name), cancellationToken)).Select(row => row.Shard)];
                if (progress.Length == 0)
                {
                    progress = [.. Enumerable.Range(0, shards).Select(number => new MirroredShard(number, 0, 0, Hash256.Zero))];
                    await DeleteRowsAsync(ledger.Name, cancellationToken);
                    await InsertAsync(MirrorSchema.Progress, ledger, progress, cancellationToken);
                }
            },
            cancellationToken);
        return progress;
    }

    /// <summary>Writes blocks: all of them or, if it is interrupted, none.</summary>
    /// <exception cref="CliException">Another mirror writes the same tables.</exception>
    public async Task WriteAsync(MirroredLedger ledger, MirrorBatch batch, CancellationToken cancellationToken)
    {
        await InTransactionAsync(() => WriteRowsAsync(ledger, batch, cancellationToken), cancellationToken);
        await ScrubAsync(cancellationToken);
    }

    /// <summary>Completes blocks that an older version wrote, in one transaction.</summary>
    /// <exception cref="CliException">Another mirror writes the same tables.</exception>
    public Task WriteAsync(MirroredLedger ledger, MissingRows rows, CancellationToken cancellationToken) => InTransactionAsync(
        async () =>
        {
            await MoveOnAsync(ledger.Name, rows.Before, rows.After, cancellationToken);
            await UpdateAsync(MirrorSchema.Authored, ledger, rows.Authors, MirrorSchema.NameAuthors, cancellationToken);
            await InsertAsync(ledger, rows.Grants, cancellationToken);
        },
        cancellationToken);

    /// <summary>Deletes all rows of a ledger.</summary>
    /// <returns>False if it had none.</returns>
    public async Task<bool> DeleteAsync(LedgerName ledger, CancellationToken cancellationToken)
    {
        var hadRows = false;
        await InTransactionAsync(async () => hadRows = await DeleteRowsAsync(ledger, cancellationToken), cancellationToken);
        await ScrubAsync(cancellationToken);
        return hadRows;
    }

    /// <summary>Records why a ledger of a pattern cannot be copied.</summary>
    /// <param name="problem">The problem; null if the ledger has none any longer.</param>
    public Task WriteProblemAsync(LedgerName ledger, MirrorProblem? problem, CancellationToken cancellationToken) => InTransactionAsync(
        async () =>
        {
            await ExecuteAsync($"delete from {MirrorSchema.Problems.Name} {RowsOf(ledger)}", cancellationToken);
            if (problem is not null)
            {
                // The table has no days, so the calendar does not matter.
                await InsertAsync(MirrorSchema.Problems, new MirroredLedger(ledger, LedgerCalendar.OfUtc), [problem], cancellationToken);
            }
        },
        cancellationToken);

    /// <summary>Reads the ledgers of a pattern that have a recorded problem.</summary>
    public async Task<IReadOnlyList<LedgerName>> ReadFailingAsync(CancellationToken cancellationToken)
    {
        List<LedgerName> ledgers = [];
        var sql = $"select {MirrorSchema.Ledger} from {MirrorSchema.Problems.Name}";
        await InTurnAsync(async () => ledgers = await QueryAsync(sql, LedgerOf, cancellationToken), cancellationToken);
        return ledgers;
    }

    /// <summary>Removes erased values from the database's files. If a reader prevents that, the next call tries again.</summary>
    public Task ScrubAsync(CancellationToken cancellationToken) =>
        InTurnAsync(async () => _needsScrub = _needsScrub && !await TryScrubAsync(cancellationToken), cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await connection.DisposeAsync();
        _turn.Dispose();
    }

    /// <summary>Adds rows of a ledger to a table.</summary>
    protected abstract Task InsertAsync<T>(
        MirrorTable<T> table, MirroredLedger ledger, IEnumerable<T> rows, CancellationToken cancellationToken);

    /// <summary>One attempt of <see cref="ScrubAsync"/>; false if another is needed.</summary>
    protected virtual Task<bool> TryScrubAsync(CancellationToken cancellationToken) => Task.FromResult(true);

    /// <summary>Executes statements.</summary>
    /// <returns>How many rows they have changed.</returns>
    protected async Task<int> ExecuteAsync(string sql, CancellationToken cancellationToken)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.CommandTimeout = 0;
        return await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>Reads one value.</summary>
    protected async Task<object?> ReadAsync(string sql, CancellationToken cancellationToken)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return await command.ExecuteScalarAsync(cancellationToken);
    }

    // A ledger's name has only letters, digits and dashes, so it is safe in a statement.
    private static string RowsOf(LedgerName ledger) => $"where {MirrorSchema.Ledger} = '{ledger}'";

    private static string[] ColumnsOf(DbDataReader row) => [.. Enumerable.Range(0, row.FieldCount).Select(row.GetName)];

    private static LedgerName LedgerOf(DbDataReader row) =>
        LedgerName.TryParse(row[MirrorSchema.Ledger] as string, out var ledger) ? ledger : throw NotAMirror();

    private static CliException NotAMirror() => CliException.Usage(
        $"The table {MirrorSchema.Progress.Name} exists, but does not belong to a mirror. Use another database or schema.");

    private async Task InTurnAsync(Func<Task> work, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            _disconnection?.Throw();
            await work();
        }
        catch (DbException exception) when (connection.State != ConnectionState.Open)
        {
            _disconnection ??= ExceptionDispatchInfo.Capture(exception);
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }

    private Task InTransactionAsync(Func<Task> work, CancellationToken cancellationToken) => InTurnAsync(
        async () =>
        {
            await using var transaction = await connection.BeginTransactionAsync(cancellationToken);
            await work();
            await transaction.CommitAsync(cancellationToken);
        },
        cancellationToken);

    private async Task<List<T>> QueryAsync<T>(string sql, Func<DbDataReader, T> read, CancellationToken cancellationToken)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var rows = new List<T>();
        while (await reader.ReadAsync(cancellationToken))
        {
            rows.Add(read(reader));
        }

        return rows;
    }

    private Task<List<(LedgerName Ledger, MirroredShard Shard)>> ReadProgressAsync(string filter, CancellationToken cancellationToken) =>
        QueryAsync($"select * from {MirrorSchema.Progress.Name} {filter} order by shard", ProgressOf, cancellationToken);

    // The table of an older version lacks some columns, and is read before its upgrade.
    private (LedgerName Ledger, MirroredShard Shard) ProgressOf(DbDataReader row)
    {
        var columns = ColumnsOf(row);
        if (ValueOf("shard") is not long number || ValueOf("height") is not long height || ValueOf("entries") is not long entries
            || !Hash256.TryParse(ValueOf("block") as string, out var block))
        {
            throw NotAMirror();
        }

        var shard = new MirroredShard((int)number, (ulong)height, (ulong)entries, block)
        {
            AuthorsHeight = (ulong)(ValueOf("authors_height") as long? ?? 0),
            GrantsHeight = (ulong)(ValueOf(MirrorSchema.GrantsHeight) as long? ?? 0),
        };
        return (ValueOf(MirrorSchema.Ledger) is null && scope.Ledger is { } named ? named : LedgerOf(row), shard);

        object? ValueOf(string column) => columns.Contains(column) ? row[column] : null;
    }

    private async Task WriteRowsAsync(MirroredLedger ledger, MirrorBatch batch, CancellationToken cancellationToken)
    {
        foreach (var (before, after) in batch.Shards)
        {
            await MoveOnAsync(ledger.Name, before, after, cancellationToken);
        }

        foreach (var erasure in batch.Erasures)
        {
            await ExecuteAsync(erasure.SqlFor(ledger.Name), cancellationToken);
            _needsScrub = true;
        }

        await InsertAsync(MirrorSchema.Accounts, ledger, batch.Accounts, cancellationToken);
        await InsertAsync(MirrorSchema.Transactions, ledger, batch.Transactions, cancellationToken);
        await InsertAsync(MirrorSchema.Transfers, ledger, batch.Transactions.SelectMany(t => t.Transfers), cancellationToken);
        await InsertAsync(ledger, batch.Grants, cancellationToken);
        await UpdateAsync(MirrorSchema.Changed, ledger, batch.Changes.Values, MirrorSchema.ChangeAccounts, cancellationToken);
        await UpdateAsync(MirrorSchema.Marked, ledger, batch.Marks.Values, MirrorSchema.MarkTransactions, cancellationToken);
        await UpdateAsync(MirrorSchema.Ended, ledger, batch.Ended, MirrorSchema.EndReservations, cancellationToken);
    }

    private async Task InsertAsync(MirroredLedger ledger, MirroredGrants grants, CancellationToken cancellationToken)
    {
        if (grants.Count > 0)
        {
            await InsertAsync(GrantSchema.Changes, ledger, grants.Changes, cancellationToken);
            await InsertAsync(GrantSchema.Expiries, ledger, grants.Expiries, cancellationToken);
        }
    }

    /// <summary>Changes rows by a statement over a temporary table.</summary>
    private async Task UpdateAsync<T>(
        MirrorTable<T> staging, MirroredLedger ledger, IReadOnlyCollection<T> rows, string update, CancellationToken cancellationToken)
    {
        if (rows.Count > 0)
        {
            await ExecuteAsync($"create temporary table {staging.Name} {staging.Definition(scope, TypeName)}", cancellationToken);
            await InsertAsync(staging, ledger, rows, cancellationToken);

            // Without statistics, the database takes the temporary table for a large one, and scans the mirror's table for each batch.
            await ExecuteAsync($"analyze {staging.Name}", cancellationToken);
            await ExecuteAsync($"{update} drop table {staging.Name};", cancellationToken);
        }
    }

    private async Task<bool> DeleteRowsAsync(LedgerName ledger, CancellationToken cancellationToken)
    {
        string[] tables =
        [
            MirrorSchema.Progress.Name, MirrorSchema.Accounts.Name, MirrorSchema.Transactions.Name, MirrorSchema.Transfers.Name,
            GrantSchema.Changes.Name, GrantSchema.Expiries.Name,
        ];
        var hadRows = false;
        foreach (var table in tables)
        {
            hadRows |= await ExecuteAsync($"delete from {table} {RowsOf(ledger)}", cancellationToken) > 0;
        }

        _needsScrub |= hadRows;
        return hadRows;
    }

    // Comes first, since it locks the row: a second mirror waits here, and then finds the row changed.
    private async Task MoveOnAsync(LedgerName ledger, MirroredShard before, MirroredShard after, CancellationToken cancellationToken)
    {
        var sql = $"""
            update {MirrorSchema.Progress.Name}
            set height = {after.Height}, entries = {after.Entries}, block = '{after.Block}', authors_height = {after.AuthorsHeight},
                grants_height = {after.GrantsHeight}
            {RowsOf(ledger)} and shard = {before.Number} and height = {before.Height} and block = '{before.Block}'
                and coalesce(grants_height, 0) = {before.GrantsHeight}
            """;
        if (await ExecuteAsync(sql, cancellationToken) != 1)
        {
            throw CliException.Usage("Another mirror is writing to the same tables. Stop one of them.", new DBConcurrencyException());
        }
    }
}
