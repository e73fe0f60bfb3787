namespace Synod.Runtime;

/// <summary>
/// Prepares the next block while one is decided. Execution reads the state, so it must begin before the present block becomes part of the
/// state, or not at all.
/// </summary>
internal sealed class Speculation
{
    private const int Open = 0;
    private const int Begun = 1;
    private const int TooLate = 2;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _executed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _phase;

    /// <summary>The result of the lookup; null if there was none.</summary>
    public LookAhead? Found { get; set; }

    /// <summary>The next block, with the commands that had arrived executed; null if it was not prepared.</summary>
    public PendingBlock? Prepared { get; set; }

    /// <summary>Completes when it is too late to begin the execution.</summary>
    public Task Ended => _ended.StayOnScheduler();

    /// <summary>Completes when an execution that was begun does not read the state any more.</summary>
    public Task Executed => _executed.StayOnScheduler();

    /// <summary>True if the execution may begin. The caller must then end it.</summary>
    public bool TryBegin() => Interlocked.CompareExchange(ref _phase, Begun, Open) == Open;

    /// <summary>True if the execution has not begun, and now never will.</summary>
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
