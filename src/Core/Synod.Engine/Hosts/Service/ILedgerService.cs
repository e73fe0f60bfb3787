using Synod.Engine.Ledgers;

namespace Synod.Engine.Hosts;

/// <summary>
/// All ledgers of a server, a cluster or a read replica, as one process reaches them. A client's write must come through an
/// <see cref="OperationRunner"/>.
/// </summary>
/// <remarks>
/// A command's refusal by the ledger's rules is returned as a value. Exceptions are for failures that are not the client's fault:
/// <see cref="LedgerNotFoundException"/>, <see cref="UnavailableException"/> (nothing happened; try again later) and
/// <see cref="OutcomeUnknownException"/> (the command may have taken effect; repeat it with the same id to find out). A cancelled token
/// stops the wait, but not the submitted commands.
/// </remarks>
public interface ILedgerService
{
    /// <summary>The readiness, status and role of this process.</summary>
    IServiceHealth Health { get; }

    /// <summary>The facts that this process has in memory.</summary>
    IServiceFacts Facts { get; }

    /// <summary>
    /// Executes commands, and returns a result for each. Commands for the same shard run in the caller's order. There is no order between
    /// commands for different shards.
    /// </summary>
    /// <param name="batch">The options of a batch; null for commands that are not sent as a batch, which are always independent.</param>
    ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, BatchOptions? batch, CancellationToken cancellationToken);

    /// <summary>Runs an operation, which is anything other than commands.</summary>
    ValueTask<T> RunAsync<T>(Operation<T> operation, CancellationToken cancellationToken);
}

/// <summary>
/// The options of a batch, whose items open accounts, or submit, post, void or reverse transactions (docs/reference/api/batches.md). If the
/// batch is refused as a whole, every result is that refusal, with its <see cref="Refusal.Item"/>.
/// </summary>
/// <param name="IsAtomic">True if all items take effect, or none.</param>
/// <param name="IsPreview">True to change nothing: an accepted item is <see cref="CommandResult.Previewed"/>.</param>
public readonly record struct BatchOptions(bool IsAtomic, bool IsPreview)
{
    /// <summary>True if one shard decides all items at once. Otherwise they are independent of each other.</summary>
    public bool IsIndivisible => IsAtomic || IsPreview;
}

/// <summary>The shorthand for a <see cref="RunQuery{T}"/>.</summary>
public static class LedgerServiceExtensions
{
    /// <summary>Runs a query on a ledger.</summary>
    public static ValueTask<T> RunAsync<T>(
        this ILedgerService service, LedgerName ledger, ILedgerQuery<T> query, CancellationToken cancellationToken) =>
        service.RunAsync(new RunQuery<T>(ledger, query), cancellationToken);
}
