namespace Synod.Runtime;

/// <summary>How far a change of the acceptors is.</summary>
/// <param name="Change">The number of the base set, and those of the next set's acceptors.</param>
/// <param name="Copied">The slots that are settled.</param>
/// <param name="Total">The slots of all chains, as far as they are known.</param>
public sealed record CopyNote(string Change, ulong Copied, ulong Total)
{
    internal const string Name = "copy";
}

/// <summary>Keeps the progress of a change of the acceptors across restarts. If it is lost, all slots are copied again.</summary>
public interface ICopyNotes
{
    /// <summary>The last settled slot of each chain; empty if the note is missing, damaged, or of another change or origin.</summary>
    ValueTask<IReadOnlyDictionary<ShardKey, ulong>> ReadAsync(string change);

    /// <summary>Replaces the note.</summary>
    /// <exception cref="StoreException">It may or may not have been replaced.</exception>
    ValueTask WriteAsync(string change, IReadOnlyDictionary<ShardKey, ulong> settled);

    /// <summary>Deletes the note, if there is one and that is possible.</summary>
    void Delete();
}
