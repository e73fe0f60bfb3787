using System.ComponentModel;
using Orleans.Storage;
using Synod.Grains;
using Synod.Hosting;

namespace Synod.Orleans;

/// <summary>A store, and how a silo votes in it. It is disposed after its silo has stopped, and disposes of the store.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class SiloStore(Store store) : IAsyncDisposable
{
    /// <summary>The votes, index and keys.</summary>
    public Store Store => store;

    /// <summary>True, the default, if every promise and vote goes through the grain of its slot. Otherwise shards write them.</summary>
    public bool HasSlotGrains { get; init; } = true;

    /// <inheritdoc cref="ClusterPorts.HasSharedStorage"/>
    public bool HasSharedStorage { get; init; } = true;

    /// <summary>Registers a listener for the votes of an acceptor in this process. By default there is no such acceptor.</summary>
    public Action<VoteListener> ListenToVotes { get; init; } = _ => { };

    /// <summary>False for a scratch store, whose silo must not show in the gauges of the process.</summary>
    internal bool HasGauges { get; init; } = true;

    /// <summary>Creates the grain storage of an acceptor's slots. By default it writes to the acceptor's own store of votes.</summary>
    /// <param name="acceptor">The acceptor's number.</param>
    /// <param name="services">The silo's services.</param>
    public virtual IGrainStorage CreateSlotStorage(int acceptor, IServiceProvider services) =>
        new VotesAsGrainStorage(store.Acceptors, acceptor);

    /// <inheritdoc/>
    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return store.DisposeAsync();
    }
}

/// <summary>Opens the store of a silo, or creates it.</summary>
/// <param name="options">The silo's options.</param>
/// <param name="siloPort">The silo's port, which distinguishes it from other silos on this machine.</param>
/// <param name="cancellationToken">Cancelled when the host stops.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public delegate Task<SiloStore> SiloStoreOpener(SynodSiloOptions options, int siloPort, CancellationToken cancellationToken);
