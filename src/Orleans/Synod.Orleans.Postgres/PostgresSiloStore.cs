using Synod.Hosting;
using Synod.Storage.Postgres;
using Synod.Storage.Sqlite;
using Synod.Storage.Tables;

namespace Synod.Orleans.Postgres;

/// <summary>A silo's store on PostgreSQL. Its shards write their votes themselves, as a server's do.</summary>
/// <remarks>A slot grain would add an activation to every vote, and no safety: that comes from the conditional write of the row.</remarks>
internal sealed class PostgresSiloStore : SiloStore
{
    private readonly PostgresBackend _backend;

    private PostgresSiloStore(TablesStore store, PostgresBackend backend)
        : base(store)
    {
        _backend = backend;
        Tables = store.Tables;
        IndexPath = store.IndexPath;
        HasSlotGrains = false;
    }

    public SharedTables Tables { get; }

    public string IndexPath { get; }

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
        await _backend.DisposeAsync();
    }
}
