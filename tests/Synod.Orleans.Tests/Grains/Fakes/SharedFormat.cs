using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>A declared format for the store of a test cluster, which is in memory and has none.</summary>
internal sealed class SharedFormat : IStoreFormat
{
    private volatile int _declared = StoreFormats.OldestWritten;

    public int FormatAtOpening => _declared;

    /// <summary>A cluster that begins with one silo.</summary>
    public static InProcessTestClusterBuilder NewCluster()
    {
        var format = new SharedFormat();
        return new InProcessTestClusterBuilder(1).AddSynodLedger().ConfigureSilo((_, silo) =>
        {
            var createPorts = silo.Services.Single(service => service.ServiceType == typeof(ClusterPorts)).ImplementationFactory!;
            silo.Services.AddSingleton(services => (ClusterPorts)createPorts(services) with { Format = format });
        });
    }

    public ValueTask<int> ReadAsync(CancellationToken cancellationToken) => new(_declared);

    public ValueTask RaiseAsync(int format, CancellationToken cancellationToken)
    {
        _declared = Math.Max(_declared, format);
        return default;
    }
}
