using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;

namespace Synod.Hosting;

/// <summary>An open store as a server, an embedded ledger or a silo uses it: shared votes, and an index. Each kind is a subclass.</summary>
public abstract class Store : IAsyncDisposable
{
    /// <summary>The line that a host logs for a store that <see cref="IsNew"/>.</summary>
    public const string CreationNotice = "Created a new store";

    private StoreMonitor? _monitor;

    /// <summary>Names the votes. Silos with different ids refuse each other, so two sets of votes must never have the same one.</summary>
    public abstract string Id { get; }

    /// <summary>Where the votes are, for an operator.</summary>
    public virtual string Place => Id;

    /// <summary>True if this process created the store when it opened it.</summary>
    public virtual bool IsNew { get; init; }

    /// <summary>The prefix of the shards' origins (docs/reference/formats.md, "Checkpoint").</summary>
    public abstract string Origin { get; }

    /// <summary>The acceptors: <see cref="StoreAcceptors.Fixed"/> for a store that cannot change them.</summary>
    public abstract StoreAcceptors Acceptors { get; }

    /// <summary>The index as this process uses it.</summary>
    public abstract IShardIndex Index { get; }

    /// <summary>Signs the checkpoints. All processes have the same key.</summary>
    public abstract ICheckpointSigner Signer { get; }

    /// <summary>The keys of callers; null for a store that cannot have any.</summary>
    public virtual IAccessStore? Keys => null;

    /// <summary>The store's declared format; null for a store that declares none.</summary>
    public virtual IStoreFormat? Format => null;

    /// <summary>Keeps the newest checkpoints beside the votes; null for a store that keeps none.</summary>
    public virtual ICheckpointLog? Checkpoints => null;

    /// <summary>The ports for repairing the votes; null for a store that is not repaired.</summary>
    public virtual RepairPorts? Mending => null;

    /// <summary>Warnings about the store, for operators. They are logged at the start, and read for each report of the status.</summary>
    public virtual IReadOnlyList<string> Warnings => [];

    /// <summary>Warnings that come and go while the store is open. They are read for each report of the status.</summary>
    public virtual IReadOnlyList<string> PassingWarnings => [];

    /// <summary>Warnings about the index and lost commits. The monitor reads them every few seconds, and logs new ones.</summary>
    public virtual IReadOnlyList<string> IndexWarnings => Index.Warnings;

    /// <summary>The note of the last backup; null for a store that keeps none.</summary>
    public virtual IBackupNote? BackupNote => null;

    /// <summary>The processes that take turns to lead its ledgers; null for a store that only silos serve.</summary>
    public virtual IStoreProcesses? Processes => null;

    /// <summary>Completes, with a message, when an upgrade of the store requires this process to end; null if none can.</summary>
    public virtual Task<string>? Upgraded => null;

    /// <summary>The warnings for the status: the store's own, and those of its monitor.</summary>
    public IReadOnlyList<string> AllWarnings => [.. Warnings.Concat(PassingWarnings).Union(_monitor?.Warnings ?? [])];

    /// <summary>The directories of the acceptors on this machine's disks.</summary>
    protected virtual IEnumerable<string> AcceptorDirectories => [];

    /// <summary>Runs a later step of the process's start. A store whose opening waits out an outage repeats the step likewise.</summary>
    public virtual Task RunStartStepAsync(Func<Task> run, CancellationToken cancellationToken) => run();

    /// <summary>Starts to monitor the disks and the backup. The caller disposes of the monitor.</summary>
    public StoreMonitor StartMonitor(WarningThresholds thresholds, ILoggerFactory logs) => _monitor = new StoreMonitor(
        () => DiskUsage.Measure(Index, AcceptorDirectories), BackupNote, thresholds, TimeProvider.System,
        logs.CreateLogger<StoreMonitor>(), () => IndexWarnings);

    /// <summary>Creates the ports through which a server or a silo uses this store.</summary>
    public HostPorts CreatePorts(TimeProvider time, IWitnesses? witnesses) =>
        new(Acceptors, Index, Signer, new CryptographicEntropy(), time, Origin)
        {
            Checkpoints = Checkpoints,
            ReplicaProbe = new HttpReplicaProbe(),
            Format = Format,
            Mending = Mending,
            Warnings = () => AllWarnings,
            Witnesses = witnesses,
        };

    /// <summary>Creates the ledgers of a process that leads all shards, and stands by when it is deposed. They are not started.</summary>
    public LocalLedgers CreateLedgers(
        TimeProvider time, ILoggerFactory logs, ShardOptions? options = null, IMemberships? memberships = null,
        IWitnesses? witnesses = null) => new(
        CreatePorts(time, witnesses) with { Memberships = memberships },
        (options ?? new ShardOptions()) with { WhenDeposed = WhenDeposed.StandBy },
        logs);

    /// <summary>As <see cref="CreateLedgers"/>, and starts the monitor. The result closes the monitor and the store.</summary>
    public OpenLedgers OpenLedgers(
        ShardOptions options, WarningThresholds thresholds, TimeProvider time, ILoggerFactory logs, IMemberships? memberships,
        IWitnesses? witnesses)
    {
        var ledgers = CreateLedgers(time, logs, options, memberships, witnesses);
        var monitor = StartMonitor(thresholds, logs);
        return new OpenLedgers(ledgers, Processes!, () =>
        {
            monitor.Dispose();
            return DisposeAsync();
        });
    }

    /// <summary>Waits for running operations, then closes the store.</summary>
    public abstract ValueTask DisposeAsync();
}
