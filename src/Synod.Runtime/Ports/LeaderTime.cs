namespace Synod.Runtime;

/// <summary>
/// A reading of one shard's time, which a sender may borrow for the other shards of that process (docs/internals/orleans.md, "Resent
/// commands").
/// </summary>
/// <param name="Process">The <see cref="ProcessClock.Id"/> of the leader's process.</param>
/// <param name="Time">The shard's time.</param>
/// <param name="Steady">The steady clock of that process, read after the time.</param>
public readonly record struct LeaderTime(Guid Process, Timestamp Time, TimeSpan Steady)
{
    /// <summary>How far a shard may be behind the one that was read. Senders subtract it.</summary>
    internal static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(100);

    /// <summary>True if an estimate from the borrowed reading is not ahead of this shard's time.</summary>
    internal bool Confirms(LeaderTime borrowed) =>
        Process == borrowed.Process && Time.ToDateTimeOffset() - borrowed.Time.ToDateTimeOffset() >= Steady - borrowed.Steady - Tolerance;
}
