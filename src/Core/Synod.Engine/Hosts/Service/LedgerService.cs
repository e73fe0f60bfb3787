using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>
/// The base of the implementations of <see cref="ILedgerService"/>. It finds and opens ledgers for commands and for each
/// <see cref="Operation{T}"/>, and translates failures into the service's exceptions. It looks ledgers up in the ledger list, which is
/// itself a ledger named <c>synod</c>.
/// </summary>
public abstract partial class LedgerService : ILedgerService
{
    /// <inheritdoc/>
    public IServiceHealth Health => this;

    /// <inheritdoc/>
    public IServiceFacts Facts => this;

    /// <inheritdoc/>
    public Webhooks Webhooks => field ??= new Webhooks(
        (name, cancellationToken) =>
        {
            ThrowIfUnavailable();
            return FindBooksAsync(name, cancellationToken);
        },
        cancellationToken =>
        {
            ThrowIfUnavailable();
            return LedgerList.RunAsync(ListAllLedgers.Instance, cancellationToken);
        },
        () => LedHere,
        SendsEventsOf,
        Signer);

    /// <summary>The shard whose chain lists the ledgers.</summary>
    protected internal abstract IShard LedgerList { get; }

    /// <summary>Checks and raises the store format; null for a service that never raises it.</summary>
    protected internal virtual FormatGate? Format => null;

    /// <summary>The signer of checkpoints.</summary>
    protected abstract ICheckpointSigner Signer { get; }

    /// <summary>The shards that this process leads, in any order.</summary>
    protected virtual IEnumerable<Shard> LedHere => [];

    /// <summary>The ledger list, presented as a ledger of one shard.</summary>
    protected abstract LedgerShards LedgerListShards { get; }

    private protected static RefusedException NoMember => new(new Refusal(
        RefusalCode.LedgerConflict,
        "This service cannot be a member of a consortium: start a server on a data directory with --member-port."));

    /// <inheritdoc/>
    public virtual async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, BatchOptions? batch, CancellationToken cancellationToken)
    {
        try
        {
            ThrowIfUnavailable();
            if (batch is null && ledger != LedgerName.Directory && FindOpen(ledger) is { } open && !AmbiguityGuard.Concerns(commands))
            {
                return await open.SubmitAsync(commands, cancellationToken);
            }

            return await FindAndSubmitAsync(ledger, commands, batch.GetValueOrDefault(), cancellationToken);
        }
        catch (Exception e) when (ServiceAnswer.Translate(e) is { } unavailable)
        {
            throw unavailable;
        }
    }

    /// <inheritdoc/>
    public virtual async ValueTask<T> RunAsync<T>(Operation<T> operation, CancellationToken cancellationToken)
    {
        try
        {
            ThrowIfUnavailable();
            return await operation.ExecuteAsync(this, cancellationToken);
        }
        catch (Exception e) when (ServiceAnswer.Translate(e) is { } unavailable)
        {
            throw unavailable;
        }
    }

    /// <summary>Finds a ledger, and opens it if need be.</summary>
    internal async ValueTask<LedgerShards> FindAsync(LedgerName name, CancellationToken cancellationToken) =>
        await TryFindAsync(name, cancellationToken) ?? throw new LedgerNotFoundException(name.Value);

    /// <summary>Like <see cref="FindAsync"/>, but treats the ledger list as not found, because it has no accounts.</summary>
    internal ValueTask<LedgerShards> FindBooksAsync(LedgerName name, CancellationToken cancellationToken) =>
        name == LedgerName.Directory ? throw new LedgerNotFoundException(name.Value) : FindAsync(name, cancellationToken);

    /// <summary>Like <see cref="FindAsync"/>, but returns null if no ledger has ever had that name.</summary>
    internal async ValueTask<LedgerShards?> TryFindAsync(LedgerName name, CancellationToken cancellationToken)
    {
        if (name == LedgerName.Directory)
        {
            return LedgerListShards;
        }

        ThrowIfDeleted(name);
        if ((FindForDelivery(name) ?? FindOpen(name)) is { } ledger)
        {
            return ledger;
        }

        // The cached ledger list is safe to use even if it is out of date. A name is never reused, a ledger's layout never changes, and the
        // shards themselves refuse requests if the ledger has since been sealed or deleted.
        if (FindInCopy(name) is { State: LedgerState.Open } copied)
        {
            return await OpenAsync(copied);
        }

        // Another process may have created it, so "no such ledger" counts only after leadership is confirmed.
        await LedgerList.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        return await LedgerList.RunAsync(new FindLedger(name), cancellationToken) is not { } info ? null
            : info.IsDeleted ? throw new LedgerNotFoundException(name.Value, isDeleted: true)
            : await OpenAsync(info);
    }

    /// <summary>Returns a ledger's record, if it exists, without opening it. It may be stale, so read only what never changes.</summary>
    internal async ValueTask<IReadOnlyList<LedgerInfo>> ListNamedAsync(LedgerName name, CancellationToken cancellationToken) =>
        (FindOpen(name)?.Info ?? FindInCopy(name)) is { } known
            ? [known]
            : await RunAsync(new SearchLedgers(ListLedgers.Named(name)), cancellationToken);

    /// <summary>Executes a <see cref="JoinConsortium"/>. Only a single server can.</summary>
    internal virtual ValueTask<LedgerCreation> JoinConsortiumAsync(Membership membership, CancellationToken cancellationToken) =>
        throw NoMember;

    /// <summary>Returns a ledger that this process has already opened. Null does not mean that the ledger does not exist.</summary>
    protected abstract LedgerShards? FindOpen(LedgerName name);

    /// <summary>
    /// Looks a ledger up in this process's cached ledger list, which may be out of date. Null means that the caller must ask the ledger
    /// list's leader.
    /// </summary>
    protected virtual LedgerInfo? FindInCopy(LedgerName name) => null;

    /// <summary>Opens a ledger that the ledger list has; completes when its shards answer.</summary>
    protected internal abstract Task<LedgerShards> OpenAsync(LedgerInfo info);

    /// <summary>The status of every shard whose leader answers.</summary>
    protected virtual Task<LedShard[]> ListLedAsync() => Task.FromResult<LedShard[]>([]);

    /// <summary>True if this process leads a shard. It always does, unless the shards are spread over several processes.</summary>
    protected virtual bool Leads(ShardKey shard) => true;

    /// <summary>
    /// Throws if the service as a whole cannot serve requests. The default, for a service without shards of its own, never throws.
    /// </summary>
    /// <exception cref="UnavailableException">It is starting, or shutting down.</exception>
    protected virtual void ThrowIfUnavailable()
    {
    }

    private async ValueTask<IReadOnlyList<CommandResult>> FindAndSubmitAsync(
        LedgerName name, IReadOnlyList<Command> commands, BatchOptions batch, CancellationToken cancellationToken)
    {
        var ledger = await FindBooksAsync(name, cancellationToken);
        return AmbiguityGuard.Concerns(commands)
            ? await AmbiguityGuard.SubmitAsync(ledger, commands, batch.IsAtomic, batch.IsPreview, cancellationToken)
            : await ledger.SubmitBatchAsync(commands, batch.IsAtomic, batch.IsPreview, cancellationToken);
    }
}
