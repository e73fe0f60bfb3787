namespace Synod.Runtime;

/// <summary>Keeps the progress of the weekly check across restarts (docs/operate/repair.md). If it is lost, all is checked again.</summary>
public interface ICheckNotes
{
    /// <summary>Reads the notes; empty if there are none, or they cannot be read.</summary>
    ValueTask<IReadOnlyDictionary<ShardKey, CheckNote>> ReadAsync();

    /// <summary>Replaces the notes.</summary>
    /// <exception cref="StoreException">They may or may not have been replaced.</exception>
    ValueTask WriteAsync(IReadOnlyDictionary<ShardKey, CheckNote> notes);
}

/// <summary>The progress of a shard's newest check.</summary>
/// <param name="Began">When it began.</param>
/// <param name="Last">The last slot that was known to be decided then.</param>
/// <param name="Checked">The slot up to which it has read the records.</param>
/// <param name="Whole">For each acceptor's number, the slot up to which it was found without gaps since then.</param>
public sealed record CheckNote(DateTimeOffset Began, ulong Last, ulong Checked, IReadOnlyDictionary<int, ulong> Whole);
