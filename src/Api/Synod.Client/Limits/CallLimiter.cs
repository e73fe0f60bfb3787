namespace Synod.Client;

/// <summary>
/// Limits the calls in flight, and queues the others (docs/internals/orleans.md, "Back-pressure"). Clients and silos both use it.
/// </summary>
/// <remarks>
/// <para>A free place goes to the ledger with the fewest calls in flight, so a flood on one ledger hardly delays the others.</para>
/// <para>
/// A ledger's queue is first in, first out until its oldest call has waited for <see cref="Congestion"/>, and then last in, first out.
/// In a lasting overload, the oldest call is always about to give up. Serving it would spend the capacity on calls that time out.
/// </para>
/// </remarks>
internal sealed class CallLimiter(CallLimits limits, TimeProvider clock)
{
    /// <summary>The memory of a waiting call without its request's content: its tasks, its timer and its message.</summary>
    public const int BytesPerCall = 2 << 10;

    /// <summary>After this wait of its oldest call, a queue serves the newest first.</summary>
    public static readonly TimeSpan Congestion = TimeSpan.FromSeconds(1);

    // A ledger with fewer waiting calls is not the cause of a full queue.
    private const int FewWaiting = 64;

    // Timers refuse much longer times.
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(24);

    private static readonly Comparer<Lane> FewestInFlightFirst =
        Comparer<Lane>.Create((one, other) => (one.InFlight, one.Turn).CompareTo((other.InFlight, other.Turn)));

    private readonly Lock _lock = new();

    // All guarded by _lock. A lane is ready if it has a waiting call, and is below its own limit. While any is, no place is free.
    private readonly Dictionary<string, Lane> _lanes = [];
    private readonly SortedSet<Lane> _ready = new(FewestInFlightFirst);
    private int _inFlight;
    private int _waiting;
    private long _waitingBytes;
    private long _turns;
    private long _admissions;

    public CallLimits Limits => limits;

    /// <summary>How many calls wait for a place.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>Takes a place if one is free. The caller must then <see cref="Leave"/>.</summary>
    /// <param name="ledger">The call's ledger; empty for none.</param>
    public bool TryEnter(string ledger)
    {
        lock (_lock)
        {
            if (_inFlight == limits.Calls)
            {
                return false;
            }

            var lane = LaneOf(ledger);
            if (lane.InFlight == limits.CallsOfLedger)
            {
                return false;
            }

            lane.InFlight++;
            _inFlight++;
            return true;
        }
    }

    /// <summary>Waits for a place. The caller must then <see cref="Leave"/>.</summary>
    /// <returns>
    /// False if the queue is full, the call's patience is over, or the token is cancelled. It throws nothing, since a flood makes
    /// refusals the common case.
    /// </returns>
    public async Task<bool> WaitAsync(WaitingCall call, CancellationToken cancellationToken)
    {
        var maxBytes = limits.WaitingBytes();
        LinkedListNode<Waiter> place;
        lock (_lock)
        {
            if (TryEnter(call.Ledger))
            {
                return true;
            }

            if (call.Patience <= TimeSpan.Zero || !HasRoomFor(call, maxBytes))
            {
                return false;
            }

            place = Enqueue(call);
        }

        bool isAdmitted;
        try
        {
            var patience = call.Patience < LongestWait ? call.Patience : LongestWait;
            var firstWait = call.ReviewAfter is { } review && review < patience ? review : patience;
            var admission = place.Value.Admitted.Task.WaitAsync(firstWait, clock, cancellationToken);
            await admission.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (admission.IsFaulted && firstWait < patience)
            {
                if (TryDropHopeless(place, firstWait, patience - firstWait))
                {
                    return false;
                }

                admission = place.Value.Admitted.Task.WaitAsync(patience - firstWait, clock, cancellationToken);
                await admission.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            isAdmitted = admission.IsCompletedSuccessfully && !cancellationToken.IsCancellationRequested;
        }
        catch (OutOfMemoryException)
        {
            // The place would otherwise go to a call that never leaves it.
            isAdmitted = false;
        }

        if (!isAdmitted)
        {
            Withdraw(place);
        }

        return isAdmitted;
    }

    /// <summary>Gives a place back, or to a waiting call.</summary>
    public void Leave(string ledger)
    {
        lock (_lock)
        {
            var lane = _lanes[ledger];
            _ready.Remove(lane);
            lane.InFlight--;
            _inFlight--;
            Refile(lane);
            if (_ready.Min is { } next)
            {
                AdmitFrom(next);
            }
        }
    }

    private Lane LaneOf(string ledger)
    {
        if (!_lanes.TryGetValue(ledger, out var lane))
        {
            lane = new Lane(ledger) { Turn = ++_turns };
            _lanes.Add(ledger, lane);
        }

        return lane;
    }

    // The last eighth of the memory is kept for urgent calls, and for ledgers with few.
    private bool HasRoomFor(WaitingCall call, long maxBytes)
    {
        var mayUseAll = call.IsUrgent || !_lanes.TryGetValue(call.Ledger, out var lane) || lane.Waiting < FewWaiting;
        return _waitingBytes + call.Bytes <= (mayUseAll ? maxBytes : maxBytes / 8 * 7);
    }

    // A call stays if the queue is short, or would be empty in time at its pace so far.
    private bool TryDropHopeless(LinkedListNode<Waiter> place, TimeSpan waited, TimeSpan left)
    {
        lock (_lock)
        {
            var expectedAdmissions = (_admissions - place.Value.EarlierAdmissions) * (left / waited);
            if (_waiting <= Math.Max(expectedAdmissions, limits.Calls))
            {
                return false;
            }

            Withdraw(place);
            return true;
        }
    }

    private LinkedListNode<Waiter> Enqueue(WaitingCall call)
    {
        var lane = LaneOf(call.Ledger);
        var queue = call.IsUrgent ? lane.Urgent : lane.Ordinary;
        var place = queue.AddLast(new Waiter(lane, call.Bytes, clock.GetTimestamp(), _admissions));
        _waiting++;
        _waitingBytes += call.Bytes;
        Refile(lane);
        return place;
    }

    private void AdmitFrom(Lane lane)
    {
        var queue = lane.Urgent.Count > 0 ? lane.Urgent : lane.Ordinary;
        var isCongested = clock.GetElapsedTime(queue.First!.Value.Since) > Congestion;
        var place = isCongested ? queue.Last! : queue.First;
        _ready.Remove(lane);
        Dequeue(place);
        lane.InFlight++;
        lane.Turn = ++_turns;
        _inFlight++;
        _admissions++;
        Refile(lane);
        place.Value.Admitted.SetResult();
    }

    private void Withdraw(LinkedListNode<Waiter> place)
    {
        var lane = place.Value.Lane;
        lock (_lock)
        {
            if (place.List is null)
            {
                // It got a place while it gave up.
                Leave(lane.Ledger);
                return;
            }

            _ready.Remove(lane);
            Dequeue(place);
            Refile(lane);
        }
    }

    private void Dequeue(LinkedListNode<Waiter> place)
    {
        place.List!.Remove(place);
        _waiting--;
        _waitingBytes -= place.Value.Bytes;
    }

    // Lists a lane as ready, or forgets an idle one. A lane must not be listed while its sort key changes.
    private void Refile(Lane lane)
    {
        if (lane.Waiting > 0 && lane.InFlight < limits.CallsOfLedger)
        {
            _ready.Add(lane);
        }
        else if (lane.Waiting == 0 && lane.InFlight == 0)
        {
            _lanes.Remove(lane.Ledger);
        }
    }

    /// <summary>The calls of one ledger.</summary>
    private sealed class Lane(string ledger)
    {
        public string Ledger => ledger;

        public int InFlight { get; set; }

        /// <summary>Orders lanes with equally many calls in flight: the one that was served last has the highest.</summary>
        public long Turn { get; set; }

        public LinkedList<Waiter> Urgent { get; } = new();

        public LinkedList<Waiter> Ordinary { get; } = new();

        public int Waiting => Urgent.Count + Ordinary.Count;
    }

    private sealed record Waiter(Lane Lane, long Bytes, long Since, long EarlierAdmissions)
    {
        // Asynchronous continuations: a caller's code must not run under the lock.
        public TaskCompletionSource Admitted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>A call that needs a place in a <see cref="CallLimiter"/>.</summary>
/// <param name="Ledger">Its ledger; empty for none.</param>
/// <param name="IsUrgent">True if it goes ahead of its ledger's other calls.</param>
/// <param name="ContentBytes">The memory of its request's content.</param>
/// <param name="Patience">How long it may wait.</param>
internal readonly record struct WaitingCall(string Ledger, bool IsUrgent, long ContentBytes, TimeSpan Patience)
{
    /// <summary>After this wait, it gives up early if the queue is too long to be served within its patience; null for never.</summary>
    public TimeSpan? ReviewAfter { get; init; }

    /// <summary>The memory that it holds while it waits.</summary>
    public long Bytes => CallLimiter.BytesPerCall + ContentBytes;
}
