using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Advances the shard's ledger time to the system clock of its host, however far ahead that clock is. Returns how far the time has jumped.
/// </summary>
[WireName("accept-clock")]
public sealed record AcceptClock : ShardOperation<TimeSpan>
{
    /// <summary>The one instance that callers need, since the operation has no arguments.</summary>
    public static AcceptClock Instance { get; } = new();

    internal override ValueTask<TimeSpan> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        shard.Life.ThrowIfUnavailable();
        var before = shard.Role.ReadClock();
        shard.Role.ReadClock(accepts: true);

        // Wake the loop, since it computed its wait for the next expiry from the time before the jump.
        shard.Mailbox.Wake();

        // Compute the jump from the first reading alone. The difference of two readings would include any pause of this thread.
        return new(before.State is ClockState.Waits or ClockState.WaitsForPerson ? -before.Ahead : TimeSpan.Zero);
    }
}
