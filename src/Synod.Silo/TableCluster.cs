using Synod.Grains;
using Synod.Orleans;
using Synod.Orleans.AzureTables;

namespace Synod.Silo;

/// <summary>Silos that share Azure tables.</summary>
/// <param name="connectionOfMembers">The account with the list of silos.</param>
internal sealed class TableCluster(TablesSiloStore store, string connectionOfMembers) : IClusterKind
{
    public SiloStore Store => store;

    public string ServiceId => store.Tables.ServiceId;

    public string? NodeId => null;

    public static async Task<IClusterKind> OpenAsync(SiloOptions options, CancellationToken cancellationToken)
    {
        var opened = await TablesSiloStore.OpenAsync(
            new TablesLocation(options.Stores, options.Key)
            {
                ServiceId = options.ServiceId,
                OwnsIndex = options.HasExclusiveIndex,
                IndexBlobs = options.IndexBlobs,
                IndexCacheMib = options.IndexCacheMib,
            },
            new SynodSiloOptions { Data = options.Data, Acceptors = options.Acceptors, Origin = options.Origin }, options.SiloPort,
            cancellationToken);
        return new TableCluster(opened, options.Cluster ?? opened.Tables.Home);
    }

    public string Describe() =>
        $"Data in {store.Place}, {StartReport.Count(store.Tables.Acceptors.Count, "acceptor")}, origin {store.Origin}, "
        + $"index in {store.IndexPath}";

    public void UseMembership(ISiloBuilder silo, TimeSpan probeTimeout, TimeProvider clock)
    {
        silo.UseAzureStorageClustering(members =>
        {
            members.TableServiceClient = TableServices.Connect(connectionOfMembers);
            members.TableName = "SynodMembers";
        });
        silo.ReadShardsBeforeReplacing();
        LivenessPeriod.AddTo(silo.Services);
    }

    public Task<bool> ServesWithAsync(int others, CancellationToken cancellationToken) => Task.FromResult(others > 0);
}
