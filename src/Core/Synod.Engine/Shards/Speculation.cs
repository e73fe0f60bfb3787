using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Coordinates the speculative execution of the next block while the acceptors vote on the current one. That execution reads the shard's
/// state, which committing the current block changes. So either the execution begins first and the commit waits for it, or the execution
/// never begins.
/// </summary>
internal sealed class Speculation
{
    private const int Open = 0;
    private const int Begun = 1;
    private const int TooLate = 2;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _executed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _phase;

    /// <summary>The result of looking up the next block's transactions in the index in advance; null if no lookup was made.</summary>
    public LookAhead? Found { get; set; }

    /// <summary>The next block, with the commands that had arrived so far already executed; null if none was executed in advance.</summary>
    public PendingBlock? Prepared { get; set; }

    /// <summary>Completes when it is too late to begin the execution.</summary>
    public Task Ended => _ended.StayOnScheduler();

    /// <summary>Completes when an execution that was begun does not read the state any more.</summary>
    public Task Executed => _executed.StayOnScheduler();

    /// <summary>
    /// Tries to begin the speculative execution. Returns false if it is too late. After true, the caller must call
    /// <see cref="EndExecution"/>.
    /// </summary>
    public bool TryBegin() => Interlocked.CompareExchange(ref _phase, Begun, Open) == Open;

    /// <summary>Tries to prevent the speculative execution. Returns true if it had not begun, and now never will.</summary>
    public bool TryEnd()
    {
        if (Interlocked.CompareExchange(ref _phase, TooLate, Open) != Open)
        {
            return false;
        }

        _ended.TrySetResult();
        return true;
    }

    /// <summary>Signals that the execution no longer reads the state.</summary>
    public void EndExecution() => _executed.TrySetResult();
}
