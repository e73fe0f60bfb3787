namespace Synod.Runtime;

/// <summary>
/// A reading of one shard's ledger time. A silo needs that time to set the expiry of a command that it sends. To save requests, it reuses,
/// or borrows, one reading for all shards that the same process leads (docs/internals/orleans.md, "Resent commands").
/// </summary>
/// <param name="Process">The <see cref="ProcessClock.Id"/> of the leader's process.</param>
/// <param name="Time">The shard's time.</param>
/// <param name="Steady">The monotonic clock of the leader's process, read just after the shard's time.</param>
public readonly record struct LeaderTime(Guid Process, Timestamp Time, TimeSpan Steady)
{
    /// <summary>
    /// How far a shard's time may lag behind that of the shard whose reading is borrowed. Senders subtract this from their estimate.
    /// </summary>
    internal static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Checks a reading that a sender has borrowed from another shard against this current reading. It is true if both come from the same
    /// process, and the time that the sender estimates from the borrowed reading is not ahead of this shard's time.
    /// </summary>
    internal bool Confirms(LeaderTime borrowed) =>
        Process == borrowed.Process && Time.ToDateTimeOffset() - borrowed.Time.ToDateTimeOffset() >= Steady - borrowed.Steady - Tolerance;
}
