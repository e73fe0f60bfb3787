using Synod.Engine.Ledgers;

namespace Synod.Engine.Hosts;

/// <summary>Finds a ledger, opens it if need be, and runs a query on its shards.</summary>
public sealed record RunQuery<T>(LedgerName Ledger, ILedgerQuery<T> Query) : LedgerOperation<T>(Query.Kind, Ledger)
{
    /// <inheritdoc/>
    public override bool IsWrite => Query.IsWrite;

    internal override async ValueTask<T> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        await (await service.FindAsync(Ledger, cancellationToken)).RunAsync(Query, cancellationToken);
}
