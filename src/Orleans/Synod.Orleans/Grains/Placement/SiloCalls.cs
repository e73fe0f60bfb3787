using System.Diagnostics.CodeAnalysis;

namespace Synod.Grains;

/// <summary>
/// Tracks this silo's calls to the shards on one target silo. It detects overdue calls, and can end all waits if the target fails.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "The source has no timer, and callers use its token after it is cancelled.")]
internal sealed class SiloCalls
{
    private readonly CancellationTokenSource _abandoned = new();
    private long _begun;
    private long _ended;
    private bool _hasFailed;
    private (long OneTickAgo, long TwoTicksAgo) _begunBefore;

    /// <summary>Waits for a call.</summary>
    /// <exception cref="OperationCanceledException">The calls were abandoned, and the caller should send again.</exception>
    public async Task<T> WaitAsync<T>(Task<T> call)
    {
        Interlocked.Increment(ref _begun);
        try
        {
            return await call.WaitAsync(_abandoned.Token).ConfigureAwait(false);
        }
        catch (OrleansException)
        {
            // Record the failure for the failure detector. Over a refused connection, calls fail at once, and so never become overdue.
            Volatile.Write(ref _hasFailed, true);
            throw;
        }
        finally
        {
            Interlocked.Increment(ref _ended);
        }
    }

    /// <summary>Cancels all current and future waits in <see cref="WaitAsync"/>. The waiting callers resume on other threads.</summary>
    public void Abandon() => _ = _abandoned.CancelAsync();

    /// <summary>Checks the calls to the target silo, once in each tick of the failure detector (<see cref="FailoverRule"/>).</summary>
    /// <returns>
    /// True if a call was not delivered since the last tick, or if one is overdue. A call is overdue if fewer calls have ended by now than
    /// had begun two ticks ago.
    /// </returns>
    public bool Tick()
    {
        var isOverdue = Volatile.Read(ref _ended) < _begunBefore.TwoTicksAgo;
        _begunBefore = (Volatile.Read(ref _begun), _begunBefore.OneTickAgo);
        return Interlocked.Exchange(ref _hasFailed, false) || isOverdue;
    }
}
