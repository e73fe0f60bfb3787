namespace Synod.Engine.Ports;

/// <summary>
/// Records that a shard has run out of memory. A block may then be only half applied to its state or its index, so neither is used again
/// (docs/internals/out-of-memory.md). Any thread may use it.
/// </summary>
internal sealed class MemoryShortage(LedgerName ledger)
{
    private static readonly TimeSpan LoopPause = TimeSpan.FromMilliseconds(100);

    private Exception? _cause;

    /// <summary>The first out-of-memory failure that was recorded; null if there is none.</summary>
    public Exception? Cause => Volatile.Read(ref _cause);

    /// <summary>
    /// A callback that wakes the shard's loop when the first failure is recorded. It may be called while the locks of the chain and the
    /// index are held.
    /// </summary>
    public Action? Wake { get; set; }

    /// <summary>
    /// True if the exception is an <see cref="OutOfMemoryException"/> or wraps one, as the exception of a parallel loop does.
    /// </summary>
    /// <remarks>A failed type initializer does not count: .NET never runs it again, so only a restart of the process helps.</remarks>
    public static bool HasCaused(Exception? failure) => failure switch
    {
        null or TypeInitializationException => false,
        OutOfMemoryException => true,
        _ => HasCaused(failure.InnerException),
    };

    /// <summary>
    /// Runs a background loop, and restarts it whenever it runs out of memory. Catching exceptions inside the loop's body is not enough,
    /// since even the wait between two iterations allocates.
    /// </summary>
    /// <param name="loop">The loop. It must be safe to restart after a failure at any point.</param>
    /// <param name="time">Times the pause before the next start.</param>
    public static async Task OutlastAsync(Func<Task> loop, TimeProvider time)
    {
        var hasFailed = false;
        while (true)
        {
            try
            {
                if (hasFailed)
                {
                    await Task.Delay(LoopPause, time);
                }

                await loop();
                return;
            }
            catch (Exception e) when (HasCaused(e))
            {
                hasFailed = true;
            }
        }
    }

    /// <summary>Records an out-of-memory failure, unless one is recorded already. Recording it allocates nothing.</summary>
    public void Note(Exception cause)
    {
        if (Interlocked.CompareExchange(ref _cause, cause, null) is null)
        {
            Wake?.Invoke();
        }
    }

    /// <exception cref="UnavailableException">The shard has run out of memory.</exception>
    public void ThrowIfNoted()
    {
        if (Cause is not null)
        {
            throw NewRefusal();
        }
    }

    /// <summary>Creates the exception that callers get after the shard has run out of memory. Clients retry after it.</summary>
    public UnavailableException NewRefusal() => new(
        UnavailableReason.Starting, $"The ledger '{ledger}' ran out of memory in this process, and opens again as soon as there is room.",
        Cause);
}
