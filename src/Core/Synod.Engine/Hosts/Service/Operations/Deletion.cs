namespace Synod.Engine.Hosts;

/// <summary>Seals a ledger against new commands, and starts the grace period of its deletion.</summary>
public sealed record DeleteLedger(LedgerName Ledger) : LedgerWrite<DeletionStatus>("delete-ledger", Ledger)
{
    internal override ValueTask<DeletionStatus> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Deletions.DeleteAsync(Ledger, cancellationToken);
}

/// <summary>Makes a sealed ledger accept commands again.</summary>
public sealed record UndeleteLedger(LedgerName Ledger) : LedgerWrite<DeletionStatus>("undelete-ledger", Ledger)
{
    internal override ValueTask<DeletionStatus> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Deletions.UndeleteAsync(Ledger, cancellationToken);
}

/// <summary>Permanently deletes a sealed ledger. With <c>Force</c>, its open scheduled transactions are dropped.</summary>
public sealed record PurgeLedger(LedgerName Ledger, bool Force) : LedgerWrite<DeletionStatus>("purge-ledger", Ledger)
{
    internal override ValueTask<DeletionStatus> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Deletions.PurgeAsync(Ledger, Force, cancellationToken);
}

/// <summary>Reads the status of a ledger's deletion.</summary>
public sealed record FindDeletion(LedgerName Ledger) : LedgerOperation<DeletionStatus>("find-deletion", Ledger)
{
    internal override ValueTask<DeletionStatus> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Deletions.FindAsync(Ledger, cancellationToken);
}
