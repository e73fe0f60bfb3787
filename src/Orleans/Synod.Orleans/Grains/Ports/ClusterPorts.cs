using System.Collections.Concurrent;
using System.ComponentModel;
using Orleans.Storage;

namespace Synod.Grains;

/// <summary>The ports of a silo: those of every host, and those that only Synod's grains need.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterPorts : HostPorts
{
    private readonly ConcurrentDictionary<int, IGrainStorage> _slotStorages = [];

    /// <summary>Extends the ports of a host, whose acceptors must be a <see cref="StoreAcceptors"/>.</summary>
    public ClusterPorts(HostPorts host)
        : base(host)
    {
        Votes = (StoreAcceptors)host.Acceptors;
        ProcessTime = SiloTime;
    }

    /// <summary>Identifies the store. All silos of a cluster must have the same value, and a silo with another value is refused.</summary>
    public required string Store { get; init; }

    /// <summary>
    /// Creates the grain storage through which an acceptor's slot grains write their votes, once for each acceptor's number. Null if shards
    /// write the votes directly.
    /// </summary>
    public Func<int, IGrainStorage>? CreateSlotStorage { get; init; }

    /// <summary>
    /// True, the default, if all silos write their votes to the same storage. A wait for that storage then demotes no silo, since the next
    /// leader would wait as long. False for nodes, which each have their own disk.
    /// </summary>
    public bool HasSharedStorage { get; init; } = true;

    /// <summary>The store's record of its last backup; null for a store that keeps no such record.</summary>
    public IBackupNote? BackupNote { get; init; }

    /// <summary>The cluster's API keys and rate limits; null for a cluster without access control.</summary>
    public AccessControl? Access { get; init; }

    /// <summary>
    /// Registers a listener for the votes of the acceptor on this silo's node. Does nothing if the silo has no acceptor of its own.
    /// </summary>
    public Action<VoteListener> ListenToVotes { get; init; } = _ => { };

    /// <summary>The failover timeout: a silo that responds to no heartbeat for this long is demoted.</summary>
    public TimeSpan FailoverAfter { get; init; } = FailoverLimit.Default;

    /// <summary>False if the silo publishes no gauge metrics.</summary>
    public bool HasGauges { get; init; } = true;

    /// <summary>The real clock, which is the <see cref="HostPorts.ProcessTime"/> of every silo.</summary>
    internal static TimeProvider SiloTime => TimeProvider.System;

    /// <summary>The acceptors, with access to each one's store of votes.</summary>
    internal StoreAcceptors Votes { get; }

    internal bool HasSlotGrains => CreateSlotStorage is not null;

    /// <summary>The grain storage of an acceptor; null if its slots are not grains.</summary>
    internal IGrainStorage? SlotStorageOf(int acceptor) =>
        CreateSlotStorage is null ? null : _slotStorages.GetOrAdd(acceptor, CreateSlotStorage);
}
