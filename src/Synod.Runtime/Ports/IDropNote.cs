namespace Synod.Runtime;

/// <summary>
/// Implemented by a local <see cref="IShardIndex"/> that records up to which point it has removed the data of deleted ledgers, so that a
/// restart does not repeat that work. The record is lost together with the index, and it never survives a crash that undoes one of the
/// removals.
/// </summary>
public interface IDropNote
{
    /// <summary>
    /// Reads the position in the ledger directory's Merkle tree up to which this index has removed all deleted ledgers; 0 if none is
    /// recorded for this origin.
    /// </summary>
    /// <exception cref="StoreException">The index cannot be read.</exception>
    ValueTask<ulong> ReadDroppedAsync(string origin, CancellationToken cancellationToken);

    /// <summary>
    /// Records the position in the ledger directory's Merkle tree up to which this index has removed all deleted ledgers.
    /// </summary>
    /// <exception cref="StoreException">It may or may not have been written.</exception>
    ValueTask NoteDroppedAsync(string origin, ulong position, CancellationToken cancellationToken);
}
