namespace Synod.Engine.Hosts;

/// <summary>
/// Erases the metadata of an account or a transaction permanently (docs/operate/erasure.md); null if there is none of that id. Repeating it
/// completes an erasure that a failure interrupted.
/// </summary>
public sealed record EraseLedgerMetadata(LedgerName Ledger, MetadataOwner Owner) : LedgerWrite<MetadataErasure?>("erase-metadata", Ledger)
{
    /// <summary>False, since a read replica erases in the deleted ledgers that it keeps. It refuses the other erasures itself.</summary>
    public override bool IsRefusedByReplica => false;

    internal override async ValueTask<MetadataErasure?> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        await (await service.FindBooksAsync(Ledger, cancellationToken)).EraseMetadataAsync(Owner, cancellationToken);
}
