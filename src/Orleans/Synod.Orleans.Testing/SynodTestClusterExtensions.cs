using Synod.Orleans.Testing;

namespace Orleans.TestingHost;

/// <summary>Puts the ledger into a test cluster.</summary>
/// <remarks>
/// Each cluster gets an empty store in memory with three acceptors, which all its silos share, also those that are started later. A silo
/// that is killed loses nothing that was acknowledged. If the silos' own configuration calls <c>AddSynodLedger</c>, the store in memory
/// replaces the one that it names. Silos and client get an <c>ISynodClient</c>. Reminders are in memory too, and outlive every silo.
/// </remarks>
public static class SynodTestClusterExtensions
{
    /// <summary>Gives every silo the ledger, with votes in memory.</summary>
    public static TestClusterBuilder AddSynodLedger(this TestClusterBuilder builder) =>
        builder.AddSynodLedger(slotGrains: true);

    /// <summary>Gives every silo the ledger, with votes in memory.</summary>
    /// <param name="builder">The cluster.</param>
    /// <param name="slotGrains">True, as by default, to send every promise and vote through the grain of its slot.</param>
    public static TestClusterBuilder AddSynodLedger(this TestClusterBuilder builder, bool slotGrains)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.ConfigureHostConfiguration(configuration => configuration.Add(new ClusterStore(slotGrains)))
            .AddSiloBuilderConfigurator<ClusterStore.Configurator>().AddClientBuilderConfigurator<ClusterStore.ClientConfigurator>();
    }

    /// <summary>Gives every silo the ledger, with votes in memory.</summary>
    public static InProcessTestClusterBuilder AddSynodLedger(this InProcessTestClusterBuilder builder) =>
        builder.AddSynodLedger(slotGrains: true);

    /// <summary>Gives every silo the ledger, with votes in memory.</summary>
    /// <param name="builder">The cluster.</param>
    /// <param name="slotGrains">True, as by default, to send every promise and vote through the grain of its slot.</param>
    public static InProcessTestClusterBuilder AddSynodLedger(this InProcessTestClusterBuilder builder, bool slotGrains)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var store = new ClusterStore(slotGrains);
        return builder.ConfigureSilo((_, silo) => store.AddTo(silo)).ConfigureClient(ClusterStore.AddTo);
    }
}
