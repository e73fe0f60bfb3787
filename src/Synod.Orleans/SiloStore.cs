using Orleans.Storage;

namespace Synod.Orleans;

/// <summary>An open store as one silo uses it: the votes that all silos share, and the index that is this silo's own.</summary>
/// <remarks>Each kind of store is a subclass. It is disposed after its silo has stopped.</remarks>
public abstract class SiloStore : IAsyncDisposable
{
    /// <summary>Names the votes. Silos with different ids refuse each other, so two sets of votes must never have the same one.</summary>
    public abstract string Id { get; }

    /// <summary>The prefix of the shards' origins (docs/formats.md, "Checkpoint").</summary>
    public abstract string Origin { get; }

    /// <summary>The acceptors: <see cref="StoreAcceptors.Fixed"/> for a store that cannot change them.</summary>
    public abstract StoreAcceptors Acceptors { get; }

    /// <summary>The index of this silo, which no other silo writes.</summary>
    public abstract IShardIndex Index { get; }

    /// <summary>Signs the checkpoints. All silos have the same key.</summary>
    public abstract ICheckpointSigner Signer { get; }

    /// <summary>The keys of callers; null for a store that cannot have any.</summary>
    public virtual IAccessStore? Keys => null;

    /// <summary>The store's declared format; null for a store that declares none.</summary>
    public virtual IStoreFormat? Format => null;

    /// <summary>Keeps the newest checkpoints beside the votes; null for a store that keeps none.</summary>
    public virtual ICheckpointLog? Checkpoints => null;

    /// <summary>The ports for mending the votes; null for a store that is not mended.</summary>
    public virtual MendingPorts? Mending => null;

    /// <summary>Warnings about the store, for operators. They are logged at the start, and read for each report of the status.</summary>
    public virtual IReadOnlyList<string> Warnings => [];

    /// <summary>Warnings that come and go while the silo runs. They are read for each report of its status.</summary>
    public virtual IReadOnlyList<string> PassingWarnings => [];

    /// <summary>
    /// Creates a grain storage over the votes of each acceptor, by their numbers: then its slots are grains. A shard writes the votes of an
    /// acceptor without one itself. By default there are none.
    /// </summary>
    /// <param name="services">The silo's services.</param>
    public virtual IReadOnlyDictionary<int, IGrainStorage> CreateSlotStorages(IServiceProvider services) =>
        new Dictionary<int, IGrainStorage>();

    /// <inheritdoc/>
    public abstract ValueTask DisposeAsync();
}

/// <summary>Opens the store of a silo, or creates it.</summary>
/// <param name="options">The silo's options.</param>
/// <param name="siloPort">The silo's port, which distinguishes it from other silos on this machine.</param>
/// <param name="cancellationToken">Cancelled when the host stops.</param>
public delegate Task<SiloStore> SiloStoreOpener(SynodSiloOptions options, int siloPort, CancellationToken cancellationToken);
