using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;
using Synod.Embedded;

namespace Synod.Orleans.Testing;

/// <summary>A test's clock for the silos of one cluster.</summary>
/// <remarks>It is a source of configuration for the same reason as <see cref="ClusterStore"/>.</remarks>
internal sealed class ClusterClock(TimeProvider clock) : ConfigurationProvider, IConfigurationSource
{
    // All silos share it, so that their ledgers agree on the time.
    private readonly TimeProvider _ofLedgers = TestClock.Of(clock);
    private readonly ClockReminders _reminders = new(clock);

    public void AddTo(ISiloBuilder silo)
    {
        silo.Services.AddSingleton(clock).UseTimeProviderForBackgroundAreas(TimeProvider.System);
        silo.Services.PostConfigure<SynodSiloOptions>(options => options.Clock = _ofLedgers);
        silo.AddStartupTask(AcceptAsync, ServiceLifecycleStage.RuntimeInitialize);
        _reminders.AddTo(silo);
    }

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    // A silo that sees its first block after a large step would otherwise take that step for a wrong clock, and refuse writes.
    private static Task AcceptAsync(IServiceProvider silo, CancellationToken cancellationToken)
    {
        silo.GetService<ProcessClock>()?.Accept();
        return Task.CompletedTask;
    }

    /// <summary>Finds the clock in the configuration of a <see cref="TestCluster"/>'s silo.</summary>
    internal sealed class Configurator : IHostConfigurator
    {
        public void Configure(IHostBuilder hostBuilder)
        {
            var found = (hostBuilder.GetConfiguration() as IConfigurationRoot)?.Providers.OfType<ClusterClock>().LastOrDefault()
                ?? throw new InvalidOperationException("Only silos that run in the test's process can have the test's clock.");
            hostBuilder.UseOrleans(found.AddTo);
        }
    }
}
