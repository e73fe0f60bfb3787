namespace Synod.Runtime;

/// <summary>Times how long this silo has waited for a majority of the acceptors, also if it leads no shard. Not thread-safe.</summary>
internal sealed class QuorumProbe(IStoreAcceptors acceptors, TimeSpan timeout, TimeProvider time)
{
    // Not the check of /health/ready, whose cached answer may be older than the fault.
    private readonly AcceptorCheck _check = new(acceptors, timeout, time);
    private Task<UnavailableException?> _problem = Task.FromResult<UnavailableException?>(null);
    private long _since;

    /// <summary>The time since the first of the latest reads that got no majority; zero if the last one got it.</summary>
    public TimeSpan Wait => HasQuorum ? TimeSpan.Zero : time.GetElapsedTime(_since);

    private bool HasQuorum => _problem is { IsCompletedSuccessfully: true, Result: null };

    /// <summary>Starts a read, unless one is running. Each acceptor gets at most one a second.</summary>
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
