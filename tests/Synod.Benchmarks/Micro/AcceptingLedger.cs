using Synod.Engine.Hosts;
using Synod.Gateway;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Benchmarks;

/// <summary>Accepts all transactions and does nothing, so that only the gateway is measured.</summary>
internal sealed class AcceptingLedger : ILedgerService
{
    private static readonly EntryPlace Place = new(0, 1, 0, new Timestamp(1));

    // Ledgers that are not open have nothing to report.
    private readonly StartingLedgers _closed = new();
    private SubmitTransaction? _last;

    public IServiceHealth Health => _closed;

    public IServiceFacts Facts => _closed;

    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, BatchOptions? batch, CancellationToken cancellationToken)
    {
        _last = (SubmitTransaction)commands[^1];
        var results = new CommandResult[commands.Count];
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = new CommandResult.Done(Place with { Index = (ulong)i }, IsRepeat: false);
        }

        return new(results);
    }

    public ValueTask<T> RunAsync<T>(Operation<T> operation, CancellationToken cancellationToken) => throw new NotSupportedException();
}
