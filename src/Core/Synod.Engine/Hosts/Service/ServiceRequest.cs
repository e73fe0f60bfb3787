namespace Synod.Engine.Hosts;

/// <summary>
/// A client's request: an <see cref="Operation{T}"/> or <see cref="SubmitCommands"/>. The record is the same on every way into the service.
/// </summary>
/// <param name="Kind">The request's name in logs, traces and metrics: one word from a small, fixed set.</param>
public abstract record ServiceRequest(string Kind)
{
    /// <summary>The ledger that the request concerns; null for all ledgers.</summary>
    public virtual LedgerName? About => null;

    /// <summary>True if a client changes that ledger. The ledger list accepts no such request.</summary>
    public virtual bool IsWrite => false;

    /// <summary>True if a read replica refuses the request, even if it seems to change nothing: the replica's copy may be stale.</summary>
    public virtual bool IsRefusedByReplica => IsWrite;
}

/// <summary>A request, with the type of its result.</summary>
public abstract record ServiceRequest<T>(string Kind) : ServiceRequest(Kind)
{
    /// <summary>Hands the request to the service. Only the <see cref="OperationRunner"/> calls this.</summary>
    protected internal abstract ValueTask<T> SendAsync(ILedgerService ledgers, CancellationToken cancellationToken);
}
