namespace Synod.Engine.Ports;

/// <summary>
/// Stores the progress of the scrub, the weekly verification of stored votes, across restarts (docs/operate/repair.md). If the progress is
/// lost, the scrub starts over.
/// </summary>
public interface ICheckNotes
{
    /// <summary>
    /// Reads how far the weekly verification of votes has come in each shard. The result is empty if no progress is stored, or if it cannot
    /// be read.
    /// </summary>
    ValueTask<IReadOnlyDictionary<ShardKey, CheckNote>> ReadAsync();

    /// <summary>Replaces the stored progress of all shards.</summary>
    /// <exception cref="StoreException">They may or may not have been replaced.</exception>
    ValueTask WriteAsync(IReadOnlyDictionary<ShardKey, CheckNote> notes);
}

/// <summary>The progress of a shard's newest scrub, which is the weekly verification of its stored votes.</summary>
/// <param name="Began">When the scrub began.</param>
/// <param name="Last">The last slot that was known to be decided when the scrub began.</param>
/// <param name="Checked">The slot up to which the scrub has read the records.</param>
/// <param name="Whole">By acceptor number: the slot up to which the acceptor was found to have every vote, since the scrub began.</param>
public sealed record CheckNote(DateTimeOffset Began, ulong Last, ulong Checked, IReadOnlyDictionary<int, ulong> Whole);
