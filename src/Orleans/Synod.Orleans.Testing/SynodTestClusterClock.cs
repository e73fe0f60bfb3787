using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Orleans.Testing;

namespace Orleans.TestingHost;

/// <summary>Lets a test set the time of a cluster's ledgers, grains and reminders.</summary>
public static class SynodTestClusterClock
{
    /// <summary>
    /// Gives the ledgers, the grains and the reminders of all silos a clock of the test's own. Orleans' membership, call timeouts and
    /// activation collection stay on the system's clock, and so does the expiry of API keys.
    /// </summary>
    /// <remarks>
    /// The clock becomes each silo's <see cref="TimeProvider"/>, and drives grain timers. It may begin at any date, and must not go back.
    /// The next call after a step forward sees the new day's limits, and the reservations that have expired by then. A reminder fires once
    /// for a step that reaches any of its ticks.
    /// </remarks>
    /// <param name="builder">The cluster, or the host of a <c>WebApplicationFactory</c> whose application runs on <c>SynodHost</c>.</param>
    /// <param name="clock">The clock, such as a <c>FakeTimeProvider</c>.</param>
    public static TestClusterBuilder UseSynodClock(this TestClusterBuilder builder, TimeProvider clock)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(clock);
        var shared = new ClusterClock(clock);
        return builder.ConfigureHostConfiguration(configuration => configuration.Add(shared))
            .AddSiloBuilderConfigurator<ClusterClock.Configurator>();
    }

    /// <inheritdoc cref="UseSynodClock(TestClusterBuilder, TimeProvider)"/>
    public static InProcessTestClusterBuilder UseSynodClock(this InProcessTestClusterBuilder builder, TimeProvider clock)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(clock);
        var shared = new ClusterClock(clock);
        return builder.ConfigureSilo((_, silo) => shared.AddTo(silo));
    }

    /// <inheritdoc cref="UseSynodClock(TestClusterBuilder, TimeProvider)"/>
    public static IWebHostBuilder UseSynodClock(this IWebHostBuilder builder, TimeProvider clock)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(clock);
        return builder.ConfigureServices(services =>
        {
            if (!services.Any(service => service.ServiceType == typeof(ILocalSiloDetails)))
            {
                throw new InvalidOperationException(
                    "The application has no silo. For an embedded ledger, give the clock to SynodTestLedger, from Synod.Testing.");
            }

            services.AddOrleans(new ClusterClock(clock).AddTo);
        });
    }

    /// <summary>
    /// Waits until the grains have handled the reminders that are due on the test's clock. If a grain has thrown since the last wait, this
    /// throws its exception.
    /// </summary>
    /// <param name="cluster">A cluster that is deployed.</param>
    /// <exception cref="InvalidOperationException">The test has not called <c>UseSynodClock</c>.</exception>
    public static Task WaitForSynodRemindersAsync(this TestCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return WaitForRemindersAsync(cluster.GetActiveSilos().Cast<InProcessSiloHandle>().FirstOrDefault()?.ServiceProvider);
    }

    /// <inheritdoc cref="WaitForSynodRemindersAsync(TestCluster)"/>
    public static Task WaitForSynodRemindersAsync(this InProcessTestCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return WaitForRemindersAsync(cluster.GetActiveSilos().FirstOrDefault()?.ServiceProvider);
    }

    /// <inheritdoc cref="WaitForSynodRemindersAsync(TestCluster)"/>
    /// <param name="services">The services of a <c>WebApplicationFactory</c>.</param>
    public static Task WaitForSynodRemindersAsync(this IServiceProvider services)
    {
        ArgumentNullException.ThrowIfNull(services);
        return WaitForRemindersAsync(services);
    }

    private static Task WaitForRemindersAsync(IServiceProvider? silo)
    {
        if (silo?.GetService<ClockReminders>() is not { } reminders)
        {
            throw new InvalidOperationException("No active silo has the test's clock. Call UseSynodClock before the silos start.");
        }

        return reminders.WaitAsync(silo);
    }
}
