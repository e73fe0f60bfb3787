using Orleans.Storage;
using Synod.Hosting;

namespace Synod.Orleans;

/// <summary>A store that is plugged into a silo, and whose slots may be grains. It is disposed after its silo has stopped.</summary>
public abstract class SiloStore : Store
{
    /// <summary>False for a scratch store, whose silo must not show in the gauges of the process.</summary>
    protected internal virtual bool HasGauges => true;

    /// <summary>
    /// Creates a grain storage over the votes of each acceptor, by their numbers: then its slots are grains. A shard writes the votes of an
    /// acceptor without one itself. By default there are none.
    /// </summary>
    /// <param name="services">The silo's services.</param>
    public virtual IReadOnlyDictionary<int, IGrainStorage> CreateSlotStorages(IServiceProvider services) =>
        new Dictionary<int, IGrainStorage>();

    /// <summary>Creates the grain storage of an acceptor that was added after the silo's start; null, the default, for none.</summary>
    /// <param name="acceptor">The acceptor's number.</param>
    /// <param name="services">The silo's services.</param>
    public virtual IGrainStorage? CreateLateSlotStorage(int acceptor, IServiceProvider services) => null;

    /// <summary>Has a listener told of the votes of an acceptor in this process. By default there is no such acceptor.</summary>
    public virtual void ListenToVotes(VoteListener listener)
    {
    }
}

/// <summary>Opens the store of a silo, or creates it.</summary>
/// <param name="options">The silo's options.</param>
/// <param name="siloPort">The silo's port, which distinguishes it from other silos on this machine.</param>
/// <param name="cancellationToken">Cancelled when the host stops.</param>
public delegate Task<SiloStore> SiloStoreOpener(SynodSiloOptions options, int siloPort, CancellationToken cancellationToken);
