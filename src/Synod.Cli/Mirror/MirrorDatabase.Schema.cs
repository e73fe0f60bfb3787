using System.Globalization;

namespace Synod.Cli;

/// <content>Creates the tables and views, and upgrades those of an older version. Nothing else uses the connection meanwhile.</content>
internal abstract partial class MirrorDatabase
{
    /// <summary>An expression for the month of <c>effective_day</c>, as a text such as 2026-11.</summary>
    protected abstract string EffectiveMonth { get; }

    /// <summary>Connects, and creates the tables if there are none. <see cref="UpgradeAsync"/> must follow before any write.</summary>
    /// <exception cref="CliException">The tables are for a pattern and the mirror is not, or the other way round.</exception>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        await ConnectAsync(cancellationToken);
        if (!await HasAsync(MirrorSchema.Progress.Name, cancellationToken))
        {
            await InTransactionAsync(() => CreateTablesAsync(cancellationToken), cancellationToken);
            return;
        }

        // The keys of the two kinds differ. Only the mirror of a pattern has the table of problems.
        if (await HasAsync(MirrorSchema.Problems.Name, cancellationToken) != scope.IsPattern)
        {
            throw CliException.Usage(scope.IsPattern
                ? $"The tables mirror a single ledger. Mirror '{scope}' to another database."
                : $"The tables mirror several ledgers. Give --ledger their pattern, or mirror '{scope}' to another database.");
        }
    }

    /// <summary>False if the tables are of a version that did not record which ledger they mirror.</summary>
    public async Task<bool> NamesLedgersAsync(CancellationToken cancellationToken) =>
        (await ColumnsOfAsync(MirrorSchema.Progress.Name, cancellationToken)).Contains(MirrorSchema.Ledger);

    /// <summary>Adds the tables, columns and views that are missing, in one transaction.</summary>
    public Task UpgradeAsync(CancellationToken cancellationToken) => InTransactionAsync(
        async () =>
        {
            if (!(await ColumnsOfAsync(MirrorSchema.Progress.Name, cancellationToken)).Contains(MirrorSchema.GrantsHeight))
            {
                await CreateGrantTablesAsync(cancellationToken);
            }

            await AddMissingAsync(MirrorSchema.Progress, cancellationToken);
            await AddMissingAsync(MirrorSchema.Accounts, cancellationToken);
            await AddMissingAsync(MirrorSchema.Transfers, cancellationToken);
            await AddMissingAsync(GrantSchema.Changes, cancellationToken);
            await AddMissingAsync(GrantSchema.Expiries, cancellationToken);
            var added = await AddMissingAsync(MirrorSchema.Transactions, cancellationToken);
            foreach (var view in MirrorSchema.Views.Append(GrantSchema.View).Concat(CreditSchema.Views(EffectiveMonth)))
            {
                if (await NeedsCreationAsync(view, added, cancellationToken) && await CanCreateAsync(view, cancellationToken))
                {
                    await CreateAsync(view, cancellationToken);
                }
            }
        },
        cancellationToken);

    /// <summary>Gives days to the rows that an older version wrote without them.</summary>
    public async Task FillDaysAsync(LedgerCalendar calendar, CancellationToken cancellationToken)
    {
        var day = await EffectiveDayAsync(calendar, cancellationToken);
        await ExecuteAsync(
            $"update transactions set effective_day = {day} where effective_day is null and effective_at is not null", cancellationToken);
    }

    /// <summary>Creates the indexes for readers, unless they are there. Ledgers may be copied meanwhile.</summary>
    public Task CreateIndexesAsync(CancellationToken cancellationToken) => InTurnAsync(
        () => ExecuteAsync($"{MirrorSchema.IndexesOf(scope)}\n{GrantSchema.IndexesOf(scope)}", cancellationToken), cancellationToken);

    /// <summary>A query that counts the tables, views and indexes with a name: 0 or 1.</summary>
    protected abstract string Find(string name);

    /// <summary>A query for a text that contains the comment of a view, if it has one.</summary>
    protected abstract string FindComment(string view);

    /// <summary>Connects.</summary>
    protected abstract Task ConnectAsync(CancellationToken cancellationToken);

    /// <summary>The database's name of a type.</summary>
    protected abstract string TypeName(ColumnType type);

    /// <summary>An expression with which the database computes the day of <c>effective_at</c>.</summary>
    protected abstract Task<string> EffectiveDayAsync(LedgerCalendar calendar, CancellationToken cancellationToken);

    /// <summary>Creates or replaces a view.</summary>
    protected abstract Task CreateAsync(MirrorView view, CancellationToken cancellationToken);

    /// <summary>Creates a table.</summary>
    protected virtual Task CreateAsync<T>(MirrorTable<T> table, CancellationToken cancellationToken) =>
        ExecuteAsync($"create table {table.Name} {table.Definition(scope, TypeName)}", cancellationToken);

    /// <summary>Adds a column to a table.</summary>
    protected virtual Task AddAsync<T>(MirrorTable<T> table, MirrorColumn<T> column, CancellationToken cancellationToken)
    {
        // A table without the ledger mirrors a single one. A default gives all rows its name, and rewrites none.
        var fill = column.Type == ColumnType.Ledger ? $" default '{scope}'" : "";
        return ExecuteAsync(
            $"alter table {table.Name} add column {column.Name} {TypeName(column.Type)}{fill} /* {column.Comment} */", cancellationToken);
    }

    private async Task<bool> HasAsync(string name, CancellationToken cancellationToken) =>
        Convert.ToInt64(await ReadAsync(Find(name), cancellationToken), CultureInfo.InvariantCulture) > 0;

    private async Task CreateTablesAsync(CancellationToken cancellationToken)
    {
        await CreateAsync(MirrorSchema.Accounts, cancellationToken);
        await CreateAsync(MirrorSchema.Transactions, cancellationToken);
        await CreateAsync(MirrorSchema.Transfers, cancellationToken);
        await CreateAsync(MirrorSchema.Progress, cancellationToken);
        await CreateGrantTablesAsync(cancellationToken);
        await ExecuteAsync(MirrorSchema.FirstIndexOf(scope), cancellationToken);
        if (scope.IsPattern)
        {
            await CreateAsync(MirrorSchema.Problems, cancellationToken);
        }
    }

    private async Task CreateGrantTablesAsync(CancellationToken cancellationToken)
    {
        await CreateAsync(GrantSchema.Changes, cancellationToken);
        await CreateAsync(GrantSchema.Expiries, cancellationToken);
    }

    /// <summary>False if a view reads another that is missing, or that is the users' own and lacks the column of the ledger.</summary>
    private async Task<bool> CanCreateAsync(MirrorView view, CancellationToken cancellationToken) => view.Reads is not { } other
        || (await HasAsync(other, cancellationToken) && (await ColumnsOfAsync(other, cancellationToken)).Contains(MirrorSchema.Ledger));

    /// <summary>True if a view is missing or outdated. A view or table of the users' own that has its name stays.</summary>
    /// <param name="added">The columns that the table of transactions has just gained.</param>
    private async Task<bool> NeedsCreationAsync(MirrorView view, string[] added, CancellationToken cancellationToken)
    {
        if (!await HasAsync(view.Name, cancellationToken))
        {
            return true;
        }

        // The views of the versions without authors lack some columns, and have other comments.
        if (added.Contains("author") && MirrorSchema.Views.Contains(view))
        {
            return true;
        }

        return added.Contains(MirrorSchema.Ledger)
            && await ReadAsync(FindComment(view.Name), cancellationToken) is string text
            && text.Contains(view.Comment, StringComparison.Ordinal);
    }

    /// <returns>The names of the columns that the table lacked.</returns>
    private async Task<string[]> AddMissingAsync<T>(MirrorTable<T> table, CancellationToken cancellationToken)
    {
        var names = await ColumnsOfAsync(table.Name, cancellationToken);
        var missing = table.Columns.Where(column => !names.Contains(column.Name)).ToArray();
        foreach (var column in missing)
        {
            await AddAsync(table, column, cancellationToken);
        }

        return [.. missing.Select(column => column.Name)];
    }

    private async Task<string[]> ColumnsOfAsync(string table, CancellationToken cancellationToken)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = $"select * from {table} limit 0";
        await using var rows = await command.ExecuteReaderAsync(cancellationToken);
        return ColumnsOf(rows);
    }
}
