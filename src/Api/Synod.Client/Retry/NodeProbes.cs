namespace Synod.Client;

/// <summary>The newest health probe of each node. Many threads may share it.</summary>
/// <remarks>
/// Slow calls share their probes. If each sent its own, a busy node would get more probes than calls, and miss some. The calls of those
/// probes would then leave the node with unknown outcomes, and be sent again.
/// </remarks>
internal sealed class NodeProbes
{
    // Shorter than the pause between two probes of one call.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(0.3);

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly Dictionary<Uri, Probe> _newest = [];

    /// <summary>Returns the probe that is under way or has just succeeded, or else starts one.</summary>
    public Task<Attempt> ShareAsync(Uri node, TimeProvider clock, Func<Task<Attempt>> send)
    {
        Probe? probe;
        lock (_lock)
        {
            if (!_newest.TryGetValue(node, out probe) || !probe.IsCurrent(clock))
            {
                probe = new Probe(new Lazy<Task<Attempt>>(send), clock.GetTimestamp());
                _newest[node] = probe;
            }
        }

        // Outside the lock, since this may run the application's HTTP handlers.
        return probe.Outcome.Value;
    }

    private sealed record Probe(Lazy<Task<Attempt>> Outcome, long SentAt)
    {
        public bool IsCurrent(TimeProvider clock)
        {
            if (!Outcome.IsValueCreated || !Outcome.Value.IsCompleted)
            {
                return true;
            }

            return Outcome.Value is { IsCompletedSuccessfully: true, Result.IsFaultOfNode: false }
                && clock.GetElapsedTime(SentAt) < Lifetime;
        }
    }
}
