namespace Synod.Engine.Hosts;

/// <summary>
/// A request to the service other than commands: its arguments, its checks and its execution. It runs in the process that has received
/// it, and never travels between silos.
/// </summary>
public abstract record Operation<T>(string Kind) : ServiceRequest<T>(Kind)
{
    /// <summary>Executes the operation. The service has checked that it is available, and translates the failures of stores.</summary>
    internal abstract ValueTask<T> ExecuteAsync(LedgerService service, CancellationToken cancellationToken);

    /// <inheritdoc/>
    protected internal sealed override ValueTask<T> SendAsync(ILedgerService ledgers, CancellationToken cancellationToken) =>
        ledgers.RunAsync(this, cancellationToken);
}

/// <summary>An operation on one ledger.</summary>
public abstract record LedgerOperation<T>(string Kind, LedgerName Ledger) : Operation<T>(Kind)
{
    /// <inheritdoc/>
    public sealed override LedgerName? About => Ledger;
}

/// <summary>An operation that changes one ledger.</summary>
public abstract record LedgerWrite<T>(string Kind, LedgerName Ledger) : LedgerOperation<T>(Kind, Ledger)
{
    /// <inheritdoc/>
    public sealed override bool IsWrite => true;
}
