using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>Warns of a process outside the cluster that adds blocks to the shards that this silo leads.</summary>
/// <remarks>
/// A block does not name its maker's cluster, and the cluster's own silos compete while a shard moves. So a block counts only if the
/// placement was stable before it was found, and stays so for a while: a silo that was frozen learns of its demotion late.
/// </remarks>
internal sealed class RivalWatch(TimeProvider time, ILogger log)
{
    /// <summary>How long the placement must stay as it is after a sign.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(15);

    /// <summary>How long the warning outlasts the last sign.</summary>
    public static readonly TimeSpan Shown = TimeSpan.FromMinutes(10);

    private readonly RoundFailures _failures = new(log);

    // Only the silo's periodic check uses these.
    private bool _wasCurrent;
    private (ShardKey Shard, long At)? _sign;
    private long? _reportedAt;

    public IEnumerable<Trouble> Troubles => _failures.Troubles;

    /// <summary>Forgets all signs, since a move of shards may explain them.</summary>
    public void NoteMove()
    {
        _wasCurrent = false;
        _sign = null;
        _reportedAt = null;
        _failures.Clear(this);
    }

    /// <summary>Takes the result of one check.</summary>
    /// <param name="isCurrent">True if the leaders have read all blocks that other silos made during the last move.</param>
    /// <param name="contested">The shards whose leaders have found another's blocks since the last check.</param>
    public void Check(bool isCurrent, IReadOnlyList<ShardKey> contested)
    {
        if (_wasCurrent && contested is [var first, ..])
        {
            _sign ??= (first, time.GetTimestamp());
        }

        _wasCurrent = isCurrent;
        if (_sign is var (shard, at) && time.GetElapsedTime(at) >= Delay)
        {
            _sign = null;
            _reportedAt = at;
            _failures.Report(this, new Trouble(
                BackgroundWork.Cluster,
                $"Another process also leads {shard}: one from another cluster on the same store, or a silo that is cut off from this one. "
                + "Balances stay right, but payments are slower and may need retries. Stop that process, or let it join this cluster."));
        }

        if (_reportedAt is { } reported && time.GetElapsedTime(reported) >= Shown)
        {
            _reportedAt = null;
            _failures.Clear(this);
        }
    }
}
