using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Benchmarks;

/// <summary>Accepts all transactions and does nothing, so that only the gateway is measured.</summary>
internal sealed class AcceptingLedger : ILedgerService
{
    private static readonly EntryPlace Place = new(0, 1, 0, new Timestamp(1));
    private SubmitTransaction? _last;

    public UnavailableException? Unavailable => null;

    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        _last = (SubmitTransaction)commands[^1];
        var results = new CommandResult[commands.Count];
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = new CommandResult.Done(Place with { Index = (ulong)i }, IsRepeat: false);
        }

        return new(results);
    }

    public ValueTask<LedgerCreation> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<IReadOnlyList<LedgerInfo>> ListLedgersAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<LedgerView?> FindLedgerAsync(LedgerName name, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask<CommandResult> CloseBooksAsync(LedgerName ledger, Timestamp before, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
