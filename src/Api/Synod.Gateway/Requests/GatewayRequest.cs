using MediatR;

namespace Synod.Gateway;

/// <summary>The base of all requests that travel through the mediator.</summary>
/// <param name="Kind">The kind, for logs, traces and metrics: one word of a small set.</param>
internal abstract record GatewayRequest(string Kind)
{
    /// <summary>The ledger it is about; null for all of them.</summary>
    public virtual LedgerName? About => null;

    /// <summary>Adds the request's errors, regardless of how it arrived.</summary>
    public virtual void Check(InputErrors errors)
    {
    }
}

/// <summary>A request about one ledger.</summary>
internal abstract record LedgerRequest(string Kind, LedgerName Name) : GatewayRequest(Kind)
{
    public override LedgerName? About => Name;
}

/// <summary>A request that writes to a ledger.</summary>
internal abstract record LedgerCommand(string Kind, LedgerName Name) : LedgerRequest(Kind, Name)
{
    /// <summary>How many items count against the caller's rate.</summary>
    public virtual int Charged => 0;

    /// <summary>The bytes to reserve before it is submitted.</summary>
    public virtual long MemoryIn(ILedgerService ledgers) => 0;

    public override void Check(InputErrors errors)
    {
        if (Name == LedgerName.Directory)
        {
            errors.AddAt(
                "path.ledger",
                $"The ledger '{LedgerName.Directory}' is the service's list of ledgers, and is read-only. Use a ledger of your own.");
        }
    }
}

/// <summary>A request that can run on the ledgers.</summary>
internal interface IRunnable<T> : IRequest<T>
{
    ValueTask<T> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken);
}

/// <summary>The handler of all requests.</summary>
internal sealed class RunHandler<TRequest, T>(ILedgerService ledgers) : IRequestHandler<TRequest, T>
    where TRequest : IRunnable<T>
{
    public Task<T> Handle(TRequest request, CancellationToken cancellationToken) => request.RunAsync(ledgers, cancellationToken).AsTask();
}
