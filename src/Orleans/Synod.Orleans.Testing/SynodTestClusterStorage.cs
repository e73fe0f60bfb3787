using Synod.Orleans;
using Synod.Orleans.Testing;

namespace Orleans.TestingHost;

/// <summary>Gives a test cluster the grain storage that <c>SynodHost</c> has, in memory.</summary>
public static class SynodTestClusterStorage
{
    /// <summary>
    /// Adds the default grain storage. It stores and refuses the same states as that of <c>SynodHost</c> and
    /// <c>AddSynodTableStorageAsDefault</c>. All silos share it, and it outlives each of them.
    /// </summary>
    public static TestClusterBuilder AddSynodGrainStorage(this TestClusterBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.ConfigureHostConfiguration(configuration => configuration.Add(new ClusterStates()))
            .AddSiloBuilderConfigurator<ClusterStates.Configurator>();
    }

    /// <inheritdoc cref="AddSynodGrainStorage(TestClusterBuilder)"/>
    public static InProcessTestClusterBuilder AddSynodGrainStorage(this InProcessTestClusterBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var rows = new MemoryStateRows();
        return builder.ConfigureSilo((_, silo) => rows.AddTo(silo));
    }
}
