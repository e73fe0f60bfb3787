using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Clustering.AzureStorage;
using Orleans.Configuration;
using Orleans.Messaging;
using Synod.Grains;
using Synod.Storage.AzureTables;

namespace Synod.Orleans;

/// <summary>Registers how a client finds its silos, and how long it tries.</summary>
internal static class SiloDiscovery
{
    private const string MembersTable = "SynodMembers";

    public static void AddTo(IClientBuilder client, SynodClusterOptions options)
    {
        if (options.Store is not null)
        {
            UseTable(client, TableServices.Connect(options.Store));
        }
        else if (options.Stores.Count > 0)
        {
            UseTables(client, [.. options.Stores.Select(store => TableServices.Connect(store).GetTableClient(MembersTable))]);
        }
        else if (options.Databases.Count > 0)
        {
            var schema = options.DatabaseSchema;
            Use(client, services => new UnitedGateways(
                [.. options.Databases.Select(one => new DatabaseGateways(one, schema, Read<ClusterOptions>(services).ClusterId))],
                TimeProvider.System));
            AddLog(client, _ => $"the view {schema}.gateway");
        }
        else if (options.Gateways.Count > 0)
        {
            var gateways = new NamedGateways([.. options.Gateways.Select(gateway => NamedGateways.Parse(gateway)!)]);
            Use(client, _ => gateways);
            AddLog(client, _ => $"the gateways {string.Join(", ", options.Gateways)}");
        }
        else
        {
            client.UseSynodMachines(options.Machines, GatewayTls.ValidatorOf(options) is { } validate
                ? new SocketsHttpHandler { UseProxy = false, SslOptions = { RemoteCertificateValidationCallback = validate } }
                : null);
            AddLog(client, _ => $"the nodes {string.Join(", ", options.Machines.Select(machine => machine.Api.Authority))}");
        }

        if (!HasOwnRetries(client.Services))
        {
            client.Services.AddSingleton<IClientConnectionRetryFilter>(
                services => new StartRetries(options.StartTimeout, services.GetRequiredService<DiscoveryLog>(), TimeProvider.System));
        }
    }

    private static void UseTable(IClientBuilder client, TableServiceClient service)
    {
        // An app can change these options of Orleans afterwards, for example to use a credential of its own.
        client.Configure<AzureStorageGatewayOptions>(table =>
        {
            table.TableServiceClient = service;
            table.TableName = MembersTable;
        });
        Use(client, services => new TableGateways(TableOf(services), Read<ClusterOptions>(services).ClusterId));
        AddLog(client, services => $"the table {TableOf(services).Uri.GetLeftPart(UriPartial.Path)}");

        static TableClient TableOf(IServiceProvider services)
        {
            var table = Read<AzureStorageGatewayOptions>(services);
            return table.TableServiceClient!.GetTableClient(table.TableName);
        }
    }

    private static void UseTables(IClientBuilder client, TableClient[] tables)
    {
        Use(client, services => new UnitedGateways(
            [.. tables.Select(table => new TableGateways(table, Read<ClusterOptions>(services).ClusterId))], TimeProvider.System));
        AddLog(client, _ => $"the tables {string.Join(", ", tables.Select(table => table.Uri.GetLeftPart(UriPartial.Path)))}");
    }

    private static void Use(IClientBuilder client, Func<IServiceProvider, IGatewaySource> source)
    {
        client.Services.AddSingleton(
            services => new GatewayList(source(services), services.GetRequiredService<DiscoveryLog>(), TimeProvider.System));
        client.Services.AddSingleton<IGatewayListProvider>(services => services.GetRequiredService<GatewayList>());
        client.Services.AddSingleton<IClusterConnectionStatusObserver>(services => services.GetRequiredService<GatewayList>());

        // By default an app would keep a dead silo for a minute.
        client.Configure<GatewayOptions>(gateways => gateways.GatewayListRefreshPeriod = ReadyGateways.Period);
    }

    private static void AddLog(IClientBuilder client, Func<IServiceProvider, string> place) => client.Services.AddSingleton(
        services => new DiscoveryLog(place(services), services.GetRequiredService<ILogger<DiscoveryLog>>()));

    // Orleans registers its default filter by type, before the app's setup runs.
    private static bool HasOwnRetries(IServiceCollection services) => services.Any(service =>
        service.ServiceType == typeof(IClientConnectionRetryFilter) && !service.IsKeyedService
        && service.ImplementationType?.Assembly != typeof(IClientConnectionRetryFilter).Assembly);

    private static T Read<T>(IServiceProvider services)
        where T : class => services.GetRequiredService<IOptions<T>>().Value;
}
