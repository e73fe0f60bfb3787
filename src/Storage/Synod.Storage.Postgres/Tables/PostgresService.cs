namespace Synod.Storage.Postgres;

/// <summary>One schema as a service of tables. It holds one store, so its keys need no service id.</summary>
internal sealed class PostgresService(GuardedDatabase database) : ITableService, IVoteTable
{
    public string Address => database.Address;

    public string Name => database.Address;

    public string? User => database.Url.Settings.Username;

    public string? Warning => database.Warning;

    public string? LostCommits => database.LostCommits;

    public bool RefusesPassword => database.RefusesPassword;

    public IVoteTable Votes => this;

    public string Where => $"'{Address}', table vote";

    public IStoreTable Table(string name) => new PostgresTable(database, name);

    // The guard refuses a copy.
    public bool IsOriginal(string recordedName) => true;

    public Task CheckCommitsAsync() => database.CheckCommitsAsync(Timeouts.SpareAccount);

    public async ValueTask CreateIfMissingAsync(CancellationToken cancellationToken) =>
        await database.CreateIfMissingAsync(cancellationToken);

    public async ValueTask<bool> ExistsAsync(CancellationToken cancellationToken) => await FindVoteAsync(cancellationToken) is not null;

    public async ValueTask<bool> HasVotesAsync(CancellationToken cancellationToken) => await FindVoteAsync(cancellationToken) is true;

    public ISlotStore Of(string serviceId, int acceptor) => new PostgresSlotStore(database, acceptor);

    // Null if the table is missing.
    private async Task<bool?> FindVoteAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await database.ReadAsync([new($"select 1 from {database.Schema}.vote limit 1")], cancellationToken) is [_];
        }
        catch (MissingTableException)
        {
            return null;
        }
    }
}
