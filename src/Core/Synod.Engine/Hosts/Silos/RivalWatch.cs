using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>Warns of a process outside the cluster that adds blocks to the shards that this silo leads.</summary>
/// <remarks>
/// A block does not say which cluster made it, and the cluster's own silos also compete while a shard moves. So another leader's block
/// counts as evidence only if the placement was stable before the block was found, and stays stable for a while after. The wait is needed
/// because a silo that was frozen learns of its own demotion late.
/// </remarks>
internal sealed class RivalWatch(TimeProvider time, ILogger log)
{
    /// <summary>How long the placement must stay unchanged after another leader's block is found, before the warning is raised.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(15);

    /// <summary>How long the warning stays after the last block of another leader was found.</summary>
    public static readonly TimeSpan Shown = TimeSpan.FromMinutes(10);

    private readonly BackgroundFailures _failures = new(log);

    // Only the silo's periodic check uses these.
    private bool _wasCurrent;
    private (ShardKey Shard, long At)? _evidence;
    private long? _reportedAt;

    public IEnumerable<Trouble> Troubles => _failures.Troubles;

    /// <summary>
    /// Clears the evidence and the warning when the placement changes, since a move of shards may explain another leader's blocks.
    /// </summary>
    public void NoteMove()
    {
        _wasCurrent = false;
        _evidence = null;
        _reportedAt = null;
        _failures.Clear(this);
    }

    /// <summary>Records the result of one periodic check, and raises or clears the warning.</summary>
    /// <param name="isCurrent">
    /// True if the leaders have read all blocks that other silos made during the last move of shards between silos.
    /// </param>
    /// <param name="contested">The shards whose leaders here have found blocks of another leader since the last check.</param>
    public void Check(bool isCurrent, IReadOnlyList<ShardKey> contested)
    {
        if (_wasCurrent && contested is [var first, ..])
        {
            _evidence ??= (first, time.GetTimestamp());
        }

        _wasCurrent = isCurrent;
        if (_evidence is var (shard, at) && time.GetElapsedTime(at) >= Delay)
        {
            _evidence = null;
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
