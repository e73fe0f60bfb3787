namespace Synod.Runtime;

/// <summary>
/// Records that a chain has run out of memory. Its state or its index may then have half a block, so neither is used again
/// (docs/internals/out-of-memory.md). Any thread may use it.
/// </summary>
internal sealed class MemoryShortage(LedgerName ledger)
{
    private static readonly TimeSpan LoopPause = TimeSpan.FromMilliseconds(100);

    private Exception? _cause;

    /// <summary>The first failure; null while there is none.</summary>
    public Exception? Cause => Volatile.Read(ref _cause);

    /// <summary>Wakes the chain's loop after the first failure. It may be called under the locks of the chain and the index.</summary>
    public Action? Wake { get; set; }

    /// <summary>True for a full heap, also inside another exception, such as that of a parallel loop.</summary>
    /// <remarks>The runtime never repeats a type's initializer, so only a restart mends its failure.</remarks>
    public static bool HasCaused(Exception? failure) => failure switch
    {
        null or TypeInitializationException => false,
        OutOfMemoryException => true,
        _ => HasCaused(failure.InnerException),
    };

    /// <summary>
    /// Runs a loop, and starts it again after it has run out of memory. Even the wait between two rounds allocates, so a loop cannot
    /// survive a full heap by catching the failures of its rounds.
    /// </summary>
    /// <param name="loop">A loop that may begin again after any of its steps.</param>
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

    /// <summary>Notes a failure, unless one is noted already. The note itself needs no memory.</summary>
    public void Note(Exception cause)
    {
        if (Interlocked.CompareExchange(ref _cause, cause, null) is null)
        {
            Wake?.Invoke();
        }
    }

    /// <exception cref="UnavailableException">A failure is noted.</exception>
    public void ThrowIfNoted()
    {
        if (Cause is not null)
        {
            throw NewRefusal();
        }
    }

    /// <summary>The answer to a caller after a failure. Clients retry it.</summary>
    public UnavailableException NewRefusal() => new(
        UnavailableReason.Starting, $"The ledger '{ledger}' ran out of memory in this process, and opens again as soon as there is room.",
        Cause);
}
