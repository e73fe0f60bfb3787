namespace Synod.Runtime;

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
