using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;

namespace Synod.Orleans.Testing;

/// <summary>The grain states that the silos of one <see cref="TestCluster"/> share.</summary>
/// <remarks>It is a source of configuration for the same reason as <see cref="ClusterStore"/>.</remarks>
internal sealed class ClusterStates : ConfigurationProvider, IConfigurationSource
{
    private readonly MemoryStateRows _rows = new();

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    /// <summary>Finds the states in the configuration of a silo.</summary>
    internal sealed class Configurator : IHostConfigurator
    {
        public void Configure(IHostBuilder hostBuilder)
        {
            var states = (hostBuilder.GetConfiguration() as IConfigurationRoot)?.Providers.OfType<ClusterStates>().FirstOrDefault()
                ?? throw new InvalidOperationException("Only silos that run in the test's process can keep grain state in its memory.");
            hostBuilder.UseOrleans(states._rows.AddTo);
        }
    }
}
