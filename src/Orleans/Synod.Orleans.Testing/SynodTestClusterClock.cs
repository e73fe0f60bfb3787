using Synod.Orleans.Testing;

namespace Orleans.TestingHost;

/// <summary>Lets a test set the time of a cluster's ledgers.</summary>
public static class SynodTestClusterClock
{
    /// <summary>
    /// Gives the ledgers and the grains of all silos a clock of the test's own. Orleans' membership, call timeouts, activation collection
    /// and reminders stay on the system's clock, and so does the expiry of API keys.
    /// </summary>
    /// <remarks>
    /// The clock becomes each silo's <see cref="TimeProvider"/>, and drives grain timers. It may begin at any date, and must not go back.
    /// The next call after a step forward sees the new day's limits, and the reservations that have expired by then.
    /// </remarks>
    /// <param name="builder">The cluster.</param>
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
}
