using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Lets readers pause a shard briefly. A sum of balances over several shards needs a moment in which none of them changes, which a busy
/// ledger may never have. So its reader requests a pause, during which the shard begins no block (docs/internals/cross-shard.md, "Sums").
/// </summary>
/// <remarks>Pauses only help a reader to find all shards unchanged. Safety never depends on them, so they are not stored.</remarks>
internal sealed class ShardPauses(TimeProvider time)
{
    /// <summary>A pause number that means "no pause". Real pauses are numbered from 1.</summary>
    public const ulong None = 0;

    // Timers round down to milliseconds, and would otherwise fire just before the pause is over.
    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly List<Pause> _pauses = [];
    private ulong _last;
    private TaskCompletionSource? _waiter;
    private bool _isWoken;

    /// <summary>True while a pause lasts.</summary>
    public bool IsPaused
    {
        get
        {
            lock (_lock)
            {
                _pauses.RemoveAll(IsOver);
                return _pauses.Count > 0;
            }
        }
    }

    /// <summary>Begins a pause, and returns its number.</summary>
    /// <param name="length">The time after which the pause ends by itself, in case the reader fails and never ends it.</param>
    public ulong Begin(TimeSpan length)
    {
        lock (_lock)
        {
            _last++;
            _pauses.Add(new Pause(_last, time.GetTimestamp(), length));
            return _last;
        }
    }

    /// <summary>Ends a pause, if it still lasts.</summary>
    public void End(ulong number)
    {
        lock (_lock)
        {
            if (_pauses.RemoveAll(pause => pause.Number == number) > 0)
            {
                Wake();
            }
        }
    }

    /// <summary>Ends the current <see cref="WaitAsync"/>, or else the next one.</summary>
    public void Wake()
    {
        lock (_lock)
        {
            _isWoken = true;
            _waiter?.TrySetResult();
        }
    }

    /// <summary>Waits until a pause ends or <see cref="Wake"/> is called. Only the loop calls it.</summary>
    public async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        try
        {
            await NextWakeAsync(cancellationToken);
        }
        catch (TimeoutException)
        {
            // A pause has expired. The caller checks whether another one is still active.
        }

        lock (_lock)
        {
            _waiter = null;
            _isWoken = false;
        }
    }

    private Task NextWakeAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_isWoken || _pauses.Count == 0)
            {
                return Task.CompletedTask;
            }

            var left = _pauses.Min(Left);
            if (left <= TimeSpan.Zero)
            {
                return Task.CompletedTask;
            }

            _waiter = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _waiter.StayOnScheduler().WaitAsync(left + TimerResolution, time, cancellationToken);
        }
    }

    private bool IsOver(Pause pause) => Left(pause) <= TimeSpan.Zero;

    private TimeSpan Left(Pause pause) => pause.Length - time.GetElapsedTime(pause.Start);

    private readonly record struct Pause(ulong Number, long Start, TimeSpan Length);
}
