using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <content>The health and the facts of a service that has nothing to report. Each host overrides those that it has.</content>
public abstract partial class LedgerService : IServiceHealth, IServiceFacts
{
    /// <inheritdoc/>
    public abstract UnavailableException? Unavailable { get; }

    /// <inheritdoc/>
    public virtual TimeSpan AheadOfClock => TimeSpan.Zero;

    /// <inheritdoc/>
    public virtual IReadOnlyList<string> Warnings => [];

    /// <inheritdoc/>
    public virtual IReadOnlyList<Trouble> Troubles => [];

    /// <inheritdoc/>
    public virtual ServiceRole? Role => null;

    /// <inheritdoc/>
    public virtual IReadOnlyList<ReplicaReport> ReplicaReports => [];

    /// <inheritdoc/>
    public virtual bool? IsFollowing => null;

    /// <inheritdoc/>
    public virtual Timeline TimelineOf(LedgerName ledger) => Timeline.First;

    /// <inheritdoc/>
    public bool MaySpanShards(LedgerName ledger) => FindOpen(ledger) is not { Shards.Count: 1 };

    /// <inheritdoc/>
    public virtual string? SiloAlias => null;

    /// <inheritdoc/>
    public virtual string? FindLeaderAlias(LedgerName ledger) => null;

    /// <inheritdoc/>
    public virtual ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) => new(Unavailable);

    /// <inheritdoc/>
    public virtual ValueTask<UnavailableException?> CheckWholeAsync(CancellationToken cancellationToken) => CheckAsync(cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask<UnavailableException?> CheckVotingAsync(CancellationToken cancellationToken) => CheckAsync(cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) => new(new ServiceStatus(Unavailable));
}
