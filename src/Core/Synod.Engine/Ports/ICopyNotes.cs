namespace Synod.Engine.Ports;

/// <summary>The progress of copying blocks to new acceptors during a change of the acceptors.</summary>
/// <param name="Change">
/// Identifies the change: the sequence number of the current set, followed by the numbers of the next set's acceptors.
/// </param>
/// <param name="Copied">The number of slots that a majority of the next set has received.</param>
/// <param name="Total">The number of slots in all chains, as far as it is known.</param>
public sealed record CopyNote(string Change, ulong Copied, ulong Total)
{
    internal const string Name = "copy";
}

/// <summary>Keeps the progress of a change of the acceptors across restarts. If it is lost, all slots are copied again.</summary>
public interface ICopyNotes
{
    /// <summary>
    /// Reads, for each chain, the slot up to which the blocks were copied to the next set of acceptors. The result is empty if the saved
    /// progress is missing or damaged, or belongs to another change of the acceptors, or to chains with another origin (the name in their
    /// checkpoints).
    /// </summary>
    ValueTask<IReadOnlyDictionary<ShardKey, ulong>> ReadAsync(string change);

    /// <summary>Replaces the saved progress.</summary>
    /// <exception cref="StoreException">It may or may not have been replaced.</exception>
    ValueTask WriteAsync(string change, IReadOnlyDictionary<ShardKey, ulong> settled);

    /// <summary>Deletes the saved progress, if there is any. A failure to delete it is ignored.</summary>
    void Delete();
}
