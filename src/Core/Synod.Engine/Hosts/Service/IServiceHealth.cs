using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>The readiness, status and role of a process. All members work in every state, also while it refuses requests.</summary>
public interface IServiceHealth
{
    /// <summary>
    /// Null while this service responds and at least one ledger, if any exists, accepts writes. Otherwise the reason: not ready yet,
    /// replaced by another process (fenced), shutting down, or a wrong clock.
    /// </summary>
    UnavailableException? Unavailable { get; }

    /// <summary>
    /// The largest difference between the ledger time of a shard in this process and this machine's clock. It is negative if that shard's
    /// time is behind the clock.
    /// </summary>
    TimeSpan AheadOfClock { get; }

    /// <summary>Warnings about this process's storage, for operators, in whole sentences.</summary>
    IReadOnlyList<string> Warnings { get; }

    /// <summary>
    /// The health warnings of this process's background tasks that are failing now. <see cref="Warnings"/> includes their texts.
    /// </summary>
    IReadOnlyList<Trouble> Troubles { get; }

    /// <summary>
    /// Whether this process is a service or a read replica, with its origin and signing key. Any caller may see it. Null until the process
    /// has read the list of ledgers.
    /// </summary>
    ServiceRole? Role { get; }

    /// <summary>The latest responses of the registered read replicas, which <see cref="Fencing"/> polls.</summary>
    IReadOnlyList<ReplicaReport> ReplicaReports { get; }

    /// <summary>
    /// For a read replica, true if it has a source for every ledger that it copies. Null if this process is not a read replica.
    /// </summary>
    bool? IsFollowing { get; }

    /// <summary>
    /// Probes the acceptors, and then returns <see cref="Unavailable"/>. Without the probe, an idle service would not notice that the
    /// acceptors are gone, or that another process has taken over.
    /// </summary>
    ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Like <see cref="CheckAsync"/>, but a silo also reports reduced redundancy: a demoted silo (one that may lead no shard), a silent
    /// acceptor, missing votes, or a standby that lags behind its shard. No silo should be stopped while it reports one of these.
    /// </summary>
    ValueTask<UnavailableException?> CheckWholeAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Like <see cref="CheckAsync"/>, but a node also fails while it has no acceptor, or has not fetched the votes that it missed. A newly
    /// started silo fails until the shards' standbys have caught up.
    /// </summary>
    ValueTask<UnavailableException?> CheckVotingAsync(CancellationToken cancellationToken);

    /// <summary>The status of the service, for operators.</summary>
    ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken);
}
