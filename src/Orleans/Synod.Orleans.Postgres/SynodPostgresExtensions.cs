using Npgsql;
using Synod.Orleans;
using Synod.Orleans.Postgres;
using Synod.Storage.Postgres;

namespace Orleans.Hosting;

/// <summary>Puts the votes of a silo's ledger into PostgreSQL.</summary>
public static class SynodPostgresExtensions
{
    /// <summary>
    /// Keeps the votes and the index in a database that silos on any number of machines share. <see cref="SynodSiloOptions.Data"/> is then
    /// this silo's own directory. Keep it across restarts: without it, the silo may not notice an emptied or restored database.
    /// </summary>
    /// <param name="connection">A <c>postgres://</c> URL, or a connection string of Npgsql.</param>
    /// <param name="signingKey">The PEM file of the signing key, the same key on all silos; made for a new store.</param>
    /// <exception cref="ArgumentException">The connection or the key's path is empty.</exception>
    public static void UsePostgres(this SynodSiloOptions options, string connection, string signingKey)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(connection);
        options.UsePostgres(new PostgresLocation([connection], signingKey));
    }

    /// <summary>The same in the schema <c>synod</c>, through the application's data source.</summary>
    public static void UsePostgres(this SynodSiloOptions options, NpgsqlDataSource dataSource, string signingKey) =>
        options.UsePostgres(new PostgresLocation(dataSource, PostgresUrl.DefaultSchema, signingKey));

    /// <summary>Keeps the votes in PostgreSQL; with one connection for each acceptor, on as many servers.</summary>
    public static void UsePostgres(this SynodSiloOptions options, PostgresLocation location)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(location);
        ArgumentException.ThrowIfNullOrWhiteSpace(location.SigningKey);
        options.UseStore(async (own, port, stop) => await PostgresSiloStore.OpenAsync(location, own, port, vaults: null, stop));
    }
}
