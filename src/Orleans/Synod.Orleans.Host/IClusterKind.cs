using Synod.Orleans;

namespace Synod.Silo;

/// <summary>A silo's open store, and the parts of its cluster that depend on the kind of store.</summary>
internal interface IClusterKind
{
    SiloStore SiloStore { get; }

    Store Store => SiloStore.Store;

    /// <summary>The service id, which client apps name too.</summary>
    string ServiceId { get; }

    /// <summary>The id of this node's directory; null for a silo that is not a node.</summary>
    string? NodeId { get; }

    /// <summary>Where the data is, for the report of the start.</summary>
    string Describe();

    /// <summary>Configures the list of silos.</summary>
    void UseMembership(ISiloBuilder silo, TimeSpan probeTimeout, TimeProvider clock);

    /// <summary>True if the cluster serves without this silo, while so many others are active.</summary>
    Task<bool> ServesWithAsync(int others, CancellationToken cancellationToken);
}
