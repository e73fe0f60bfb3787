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

    /// <summary>The votes of each acceptor, in the order of their numbers; null for one that is lost.</summary>
    public abstract IReadOnlyList<ISlotStore?> Votes { get; }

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

    /// <summary>Warnings about the store, for operators.</summary>
    public virtual IReadOnlyList<string> Warnings => [];

    /// <summary>Warnings that come and go while the silo runs. They are read for each report of its status.</summary>
    public virtual IReadOnlyList<string> PassingWarnings => [];

    /// <summary>
    /// Creates a grain storage over each acceptor's <see cref="Votes"/>, null for one that is lost: then slots are grains. By default
    /// there are none, and a shard writes its votes itself.
    /// </summary>
    /// <param name="services">The silo's services.</param>
    public virtual IReadOnlyList<IGrainStorage?>? CreateSlotStorages(IServiceProvider services) => null;

    /// <inheritdoc/>
    public abstract ValueTask DisposeAsync();
}

/// <summary>Opens the store of a silo, or creates it.</summary>
/// <param name="options">The silo's options.</param>
/// <param name="siloPort">The silo's port, which distinguishes it from other silos on this machine.</param>
/// <param name="cancellationToken">Cancelled when the host stops.</param>
public delegate Task<SiloStore> SiloStoreOpener(SynodSiloOptions options, int siloPort, CancellationToken cancellationToken);
