namespace Synod.Engine.Ports;

/// <summary>
/// Runs many timeouts on one timer. Nearly all timeouts of a shard are cancelled within milliseconds, so the timer is not reset for each:
/// it stays set, and is set again for the earliest timeout when it fires. This class is thread-safe.
/// </summary>
/// <remarks>
/// The timer may outlive its shard. A cancelled timeout therefore drops its reference to the caller's state.
/// </remarks>
internal sealed class TimeoutQueue(TimeProvider time)
{
    // Timers count whole milliseconds: a shorter delay would end at once, again and again.
    private static readonly TimeSpan MinDelay = TimeSpan.FromMilliseconds(1);

    // A timer may fire up to a tick of the system before its time. On Windows a tick is 16 ms.
    private static readonly TimeSpan TimerTolerance = TimeSpan.FromMilliseconds(20);

    private readonly long _origin = time.GetTimestamp();
    private readonly Lock _lock = new();

    // All guarded by _lock. The timeouts are sorted by their due time. The one that the timer is set for may have been cancelled since.
    private readonly LinkedList<Item> _pending = new();
    private Item? _setFor;
    private Item? _lastReached;
    private ITimer? _timer;

    private TimeSpan Now => time.GetElapsedTime(_origin);

    /// <summary>Calls <paramref name="expire"/> on the timer's thread after a delay, unless the result is disposed of before.</summary>
    /// <remarks>Disposing does not wait for a call that has begun, so the callback must tolerate being late.</remarks>
    /// <param name="delay">The delay, or <see cref="Timeout.InfiniteTimeSpan"/>.</param>
    /// <param name="expire">The callback. It runs outside the lock.</param>
    /// <param name="state">The callback's argument.</param>
    public IDisposable? Start(TimeSpan delay, Action<object> expire, object state)
    {
        if (delay == Timeout.InfiniteTimeSpan)
        {
            return null;
        }

        lock (_lock)
        {
            var now = Now;
            var item = new Item(this, now + delay, expire) { State = state };
            Insert(item);
            SetTimer(now);
            return item;
        }
    }

    private void Insert(Item item)
    {
        var before = _pending.Last;
        while (before is not null && before.Value.Due > item.Due)
        {
            before = before.Previous;
        }

        item.Node = before is null ? _pending.AddFirst(item) : _pending.AddAfter(before, item);
    }

    // Returns the item's state; null if it was removed before. The caller holds the lock.
    private static object? Remove(Item item)
    {
        var state = item.State;
        item.State = null;
        item.Node!.List?.Remove(item.Node);
        return state;
    }

    // Sets the timer for the earliest timeout, unless it will fire by then anyway. The caller holds the lock.
    private void SetTimer(TimeSpan now)
    {
        if (_pending.First?.Value is not { } first || (_timer is not null && _setFor?.Due <= first.Due))
        {
            return;
        }

        _setFor = first;
        var delay = first.Due - now > MinDelay ? first.Due - now : MinDelay;
        if (_timer is not null)
        {
            _timer.Change(delay, Timeout.InfiniteTimeSpan);
            return;
        }

        // The timer would otherwise keep the first caller's trace and request alive.
        using var flow = ExecutionContext.SuppressFlow();
        _timer = time.CreateTimer(static queue => ((TimeoutQueue)queue!).OnTimer(), this, delay, Timeout.InfiniteTimeSpan);
    }

    // It allocates nothing, since an exception on the timer's thread would end the process.
    private void OnTimer()
    {
        Item? reached;
        lock (_lock)
        {
            reached = _setFor;
            _setFor = null;
        }

        while (TakeDue(ref reached) is var (expire, state))
        {
            expire(state);
        }
    }

    // A callback that is early by the clock may belong to an earlier setting of the timer, so the first one only sets the timer again.
    // A second one in a row expires the timeout, because an application's test may stop the clock while timers still fire in real time.
    private (Action<object> Expire, object State)? TakeDue(ref Item? reached)
    {
        lock (_lock)
        {
            var now = Now;
            if (reached is not null && reached != _lastReached)
            {
                _lastReached = reached;
                if (reached.Due - now > TimerTolerance)
                {
                    reached = null;
                }
            }

            var first = _pending.First?.Value;
            var due = first?.Due <= now ? first : reached;
            var state = due is null ? null : Remove(due);
            SetTimer(now);
            return state is null ? null : (due!.Expire, state);
        }
    }

    private sealed class Item(TimeoutQueue queue, TimeSpan due, Action<object> expire) : IDisposable
    {
        public TimeSpan Due => due;

        public Action<object> Expire => expire;

        /// <summary>Null once the timeout has expired or was cancelled.</summary>
        public object? State { get; set; }

        public LinkedListNode<Item>? Node { get; set; }

        public void Dispose()
        {
            lock (queue._lock)
            {
                Remove(this);
            }
        }
    }
}
