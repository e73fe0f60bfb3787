namespace Synod.Engine.Ports;

/// <summary>
/// A reading of one shard's clock, taken by the shard's leader. A silo needs that time to set the expiry of a command that it sends. To
/// save requests, the silo "borrows" one shard's reading for all other shards that the same process leads (docs/internals/orleans.md,
/// "Resent commands").
/// </summary>
/// <param name="Process">The <see cref="ProcessClock.Id"/> of the leader's process.</param>
/// <param name="Time">The shard's time.</param>
/// <param name="Steady">The monotonic clock of the leader's process, read just after the shard's time.</param>
public readonly record struct LeaderTime(Guid Process, Timestamp Time, TimeSpan Steady)
{
    /// <summary>
    /// The allowed difference between the clocks of two shards that one process leads. A sender that estimates one shard's time from a
    /// reading of another shard's clock subtracts this margin.
    /// </summary>
    internal static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// True if a sender was right to estimate this shard's time from <paramref name="borrowed"/>, a reading of another shard's clock. That
    /// requires that both readings come from the same process, and that the estimate is not ahead of this shard's real time.
    /// </summary>
    internal bool Confirms(LeaderTime borrowed) =>
        Process == borrowed.Process && Time.ToDateTimeOffset() - borrowed.Time.ToDateTimeOffset() >= Steady - borrowed.Steady - Tolerance;
}
