using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>
/// Measures how long this silo has been unable to reach a majority of the acceptors, even if it leads no shard. Not thread-safe.
/// </summary>
internal sealed class QuorumProbe(IStoreAcceptors acceptors, TimeSpan timeout, TimeProvider time)
{
    // A check of its own, because the one behind /health/ready may have a cached result from before the fault.
    private readonly AcceptorCheck _check = new(acceptors, timeout, time);
    private Task<UnavailableException?> _problem = Task.FromResult<UnavailableException?>(null);
    private long _since;

    /// <summary>
    /// How long the reads have gone without a majority, counting a read that is still running; zero if the last read has reached one.
    /// </summary>
    public TimeSpan Wait => HasQuorum ? TimeSpan.Zero : time.GetElapsedTime(_since);

    private bool HasQuorum => _problem is { IsCompletedSuccessfully: true, Result: null };

    /// <summary>Starts a read of the acceptors, unless one is running. Each acceptor gets at most one read a second.</summary>
    public void Ask()
    {
        if (_problem.IsCompleted)
        {
            if (HasQuorum)
            {
                _since = time.GetTimestamp();
            }

            _problem = _check.FindProblemAsync(CancellationToken.None).AsTask();
        }
    }
}
