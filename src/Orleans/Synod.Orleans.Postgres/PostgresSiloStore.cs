using Synod.Hosting;
using Synod.Storage.Postgres;
using Synod.Storage.Sqlite;
using Synod.Storage.Tables;

namespace Synod.Orleans.Postgres;

/// <summary>A store on PostgreSQL whose slots are grains.</summary>
/// <remarks>Orleans' own PostgreSQL storage has no unique key, so two first writes of a slot could both succeed.</remarks>
internal sealed class PostgresSiloStore(TablesStore store, PostgresBackend backend) : SiloStore(store)
{
    public SharedTables Tables { get; } = store.Tables;

    public string IndexPath { get; } = store.IndexPath;

    public static async Task<PostgresSiloStore> OpenAsync(
        PostgresLocation location, SynodSiloOptions options, int siloPort, Func<Uri, RemoteSigning>? vaults,
        CancellationToken cancellationToken)
    {
        var backend = new PostgresBackend
        {
            DataSource = location.DataSource,
            LosslessFailover = location.LosslessFailover,
            Vaults = vaults,
            Start = new StartRetries(options.ReportWait),
        };
        try
        {
            var store = await TablesStore.OpenAsync(
                backend, location.Connections, options.Acceptors, options.Origin, location.ServiceId, location.SigningKey,
                id => options.Data ?? IndexDirectory.Scratch(id, $"-{siloPort}"), location.OwnsIndex,
                new IndexSettings(location.IndexBlobs, location.IndexCacheMib), options.MaxFormat,
                new CreationRules(options.Data, options.MustExist, options.Create), cancellationToken);
            return new PostgresSiloStore(store, backend);
        }
        catch
        {
            await backend.DisposeAsync();
            throw;
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await backend.DisposeAsync();
    }
}
