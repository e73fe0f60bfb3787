using Synod.Grains;
using Synod.Orleans;
using Synod.Orleans.AzureTables;
using Synod.Orleans.Postgres;
using Synod.Storage.Postgres;
using Synod.Storage.Tables;

namespace Synod.Silo;

/// <summary>Silos that share a store on tables, of any backend. Only older stores on Azure can have a home.</summary>
/// <param name="indexPath">The directory of this silo's index.</param>
internal sealed class TableCluster(SiloStore store, SharedTables tables, string indexPath, SiloOptions options) : IClusterKind
{
    public SiloStore SiloStore => store;

    public string ServiceId => tables.ServiceId;

    public string? NodeId => null;

    public static async Task<IClusterKind> OpenAsync(SiloOptions options, Action<string> onWait, CancellationToken cancellationToken)
    {
        var ledger = new SynodSiloOptions
        {
            Data = options.Data,
            Acceptors = options.Acceptors,
            Origin = options.Origin,
            MaxFormat = options.MaxFormat,
            MustExist = options.MustExist,
            Create = options.Create,
            OnWait = onWait,
        };
        if (options.Stores.Any(PostgresUrl.IsOne))
        {
            var databases = await PostgresSiloStore.OpenAsync(
                new PostgresLocation(options.Stores, options.Key)
                {
                    ServiceId = options.ServiceId,
                    OwnsIndex = options.HasExclusiveIndex,
                    LosslessFailover = options.LosslessFailover,
                    IndexBlobs = options.IndexBlobs,
                    IndexCacheMib = options.IndexCacheMib,
                },
                ledger, options.SiloPort, KeyVaultKeys.Connect, cancellationToken);
            return new TableCluster(databases, databases.Tables, databases.IndexPath, options);
        }

        var opened = await TablesSiloStore.OpenAsync(
            new TablesLocation(options.Stores, options.Key)
            {
                ServiceId = options.ServiceId,
                OwnsIndex = options.HasExclusiveIndex,
                IndexBlobs = options.IndexBlobs,
                IndexCacheMib = options.IndexCacheMib,
            },
            ledger, options.SiloPort, cancellationToken);
        return new TableCluster(opened, opened.Tables, opened.IndexPath, options);
    }

    public string Describe() =>
        $"Data in {store.Store.Place}, {StartReport.Count(tables.Acceptors.Count, "acceptor")}, origin {tables.Origin}, "
        + $"index in {indexPath}";

    public void UseMembership(ISiloBuilder silo, TimeSpan probeTimeout, TimeProvider clock)
    {
        if (tables.Members is { } members)
        {
            UseDecidedList(silo, members, probeTimeout, clock);
        }
        else
        {
            var account = TableServices.Connect(options.Cluster ?? tables.Home!);
            silo.UseAzureStorageClustering(table =>
            {
                table.TableServiceClient = account;
                table.TableName = MemberRow.TableName;
            });
            RetryingMembership.AddTo(silo.Services, $"'{account.Uri.AbsoluteUri.TrimEnd('/')}', table {MemberRow.TableName}");
        }

        silo.ReadShardsBeforeReplacing();
        LivenessPeriod.AddTo(silo.Services);
        MembershipPoll.AddTo(silo.Services);
    }

    public Task<bool> ServesWithAsync(int others, CancellationToken cancellationToken) => Task.FromResult(others > 0);

    private void UseDecidedList(ISiloBuilder silo, StoreMembers members, TimeSpan probeTimeout, TimeProvider clock)
    {
        if (options.Cluster is { } further)
        {
            members.AlsoCopyTo(further);
        }

        CopiedMembership.AddTo(silo.Services, members, options.ClusterId, clock);
        DecidedMembership.Configure(silo, probeTimeout);
    }
}
