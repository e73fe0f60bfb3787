namespace Synod.Gateway;

/// <summary>Asks a ledger a question.</summary>
internal sealed record Ask<T>(LedgerName Name, ILedgerQuestion<T> Question) : LedgerRequest(Question.Kind, Name), IRunnable<T>
{
    public ValueTask<T> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken) =>
        ledgers.AskAsync(Name, Question, cancellationToken);
}

/// <summary>Any other read; without a name, of all ledgers.</summary>
internal sealed record PlainRead<T>(string Kind, LedgerName? Name, Func<ILedgerService, CancellationToken, ValueTask<T>> Run)
    : GatewayRequest(Kind), IRunnable<T>
{
    public override LedgerName? About => Name;

    public ValueTask<T> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken) => Run(ledgers, cancellationToken);
}
