namespace Synod.Engine.Ports;

/// <summary>
/// Lets a local <see cref="IShardIndex"/> record how far it has got with removing the data of deleted ledgers, so that a restart does not
/// repeat that work. The record never overstates the progress: it is lost if the index is lost, or if a crash undoes one of the removals.
/// </summary>
public interface IDropNote
{
    /// <summary>
    /// Reads how far this index has got with removing deleted ledgers. The result is a position in the ledger list, the chain that records
    /// the creation and deletion of ledgers. It is 0 if no position is recorded for this origin (the chain's name in its checkpoints).
    /// </summary>
    /// <exception cref="StoreException">The index cannot be read.</exception>
    ValueTask<ulong> ReadDroppedAsync(string origin, CancellationToken cancellationToken);

    /// <summary>
    /// Records how far this index has got with removing deleted ledgers, as a position in the ledger list: the chain that records the
    /// creation and deletion of ledgers.
    /// </summary>
    /// <exception cref="StoreException">It may or may not have been written.</exception>
    ValueTask NoteDroppedAsync(string origin, ulong position, CancellationToken cancellationToken);
}
