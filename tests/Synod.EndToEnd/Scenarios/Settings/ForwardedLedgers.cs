using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Scenarios;

/// <summary>Passes all calls on to another service.</summary>
internal class ForwardedLedgers(ILedgerService next) : ILedgerService
{
    public IServiceHealth Health => next.Health;

    public virtual IServiceFacts Facts => next.Facts;

    public virtual ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, BatchOptions? batch, CancellationToken cancellationToken) =>
        next.SubmitAsync(ledger, commands, batch, cancellationToken);

    public virtual ValueTask<T> RunAsync<T>(Operation<T> operation, CancellationToken cancellationToken) =>
        next.RunAsync(operation, cancellationToken);
}
