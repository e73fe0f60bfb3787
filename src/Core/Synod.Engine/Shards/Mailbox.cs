using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// The work queue of a shard's main loop. It holds submissions (the commands of one call) in the order of their arrival, and reads that
/// wait for a confirmation of leadership. Many callers add to it; only the loop takes from it.
/// </summary>
/// <param name="maxCommands">The number of unanswered commands above which new submissions are refused as overload.</param>
/// <param name="onAnswered">Is called after answered submissions were removed.</param>
internal sealed class Mailbox(int maxCommands, Action onAnswered)
{
    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly LinkedList<WaitingCommands> _submissions = new();
    private List<Confirmation> _confirmations = [];
    private bool _isSignalled;
    private TaskCompletionSource? _signal;
    private TaskCompletionSource? _more;
    private TaskCompletionSource? _urgent;
    private int _commands;
    private UnavailableException? _closed;

    /// <summary>Adds a submission. Returns the exception to answer with if it is refused, and otherwise null.</summary>
    public UnavailableException? TryAdd(WaitingCommands submission)
    {
        lock (_lock)
        {
            if (_closed is not null)
            {
                return _closed;
            }

            if (_commands > 0 && _commands + submission.Count > maxCommands && !submission.PassesFullQueue)
            {
                return new UnavailableException(
                    UnavailableReason.Overloaded, $"Too many commands are waiting: a shard queues at most {maxCommands}.");
            }

            _submissions.AddLast(submission);
            _commands += submission.Count;
            Signal(isUrgent: !submission.SubmitOptions.IsRider);
            _more?.TrySetResult();
            _more = null;
            return null;
        }
    }

    /// <summary>
    /// Waits for the results of one caller's commands. If the caller gives up, those that the loop has not yet taken for a block are
    /// dropped.
    /// </summary>
    /// <remarks>The memory budget stops counting a caller's commands when its wait ends, so they must not stay queued after that.</remarks>
    public async ValueTask<IReadOnlyList<CommandResult>> AwaitResultsAsync(
        WaitingCommands submission, SubmitDeadline deadline, CancellationToken cancellationToken)
    {
        try
        {
            return await submission.Done.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException e) when (submission.MayBeDropped)
        {
            var unread = new CommandResult.Failed(e);
            submission.GiveUp(notTaken: unread, taken: unread);
            deadline.Forget(submission);
            lock (_lock)
            {
                if (_submissions.Remove(submission))
                {
                    _commands -= submission.Count;
                }
            }

            throw;
        }
    }

    /// <summary>Completes once leadership was confirmed after this call.</summary>
    /// <param name="time">
    /// The time that the reader needs the chain to have reached. If the newest block is older, a new block must be written first.
    /// </param>
    public Task AddConfirmation(Timestamp time)
    {
        lock (_lock)
        {
            if (_closed is not null)
            {
                return Task.FromException(_closed);
            }

            var confirmation = new Confirmation(NewSignal(), time);
            _confirmations.Add(confirmation);
            Signal(isUrgent: true);
            return confirmation.Done.StayOnScheduler();
        }
    }

    /// <summary>Waits until there is work, or the time limit is reached.</summary>
    public ValueTask WaitAsync(TimeSpan limit, TimeoutQueue timeouts, CancellationToken cancellationToken)
    {
        TaskCompletionSource signal;
        lock (_lock)
        {
            if (_isSignalled)
            {
                return default;
            }

            signal = NewSignal();
            _signal = signal;
        }

        return WaitForAsync(signal, limit, timeouts, cancellationToken);
    }

    /// <summary>
    /// True if only riders are queued, and the mailbox is open. Riders are commands that no client waits for, so they can wait to share a
    /// block with other work.
    /// </summary>
    public bool HasOnlyRiders
    {
        get
        {
            lock (_lock)
            {
                return _submissions.First is { Value.SubmitOptions.IsRider: true } && _confirmations.Count == 0 && _closed is null
                    && _submissions.All(submission => submission.SubmitOptions.IsRider);
            }
        }
    }

    /// <summary>Waits until there is work other than riders (commands that no client waits for), or the time limit is reached.</summary>
    public ValueTask WaitForUrgentAsync(TimeSpan limit, TimeoutQueue timeouts, CancellationToken cancellationToken)
    {
        TaskCompletionSource signal;
        lock (_lock)
        {
            if (!HasOnlyRiders)
            {
                return default;
            }

            signal = NewSignal();
            _urgent = signal;
        }

        return WaitForAsync(signal, limit, timeouts, cancellationToken);
    }

    /// <summary>Ends the loop's wait, although there is no work.</summary>
    public void Wake()
    {
        lock (_lock)
        {
            Signal(isUrgent: true);
        }
    }

    /// <summary>True if there are commands that can be taken.</summary>
    public bool HasMore
    {
        get
        {
            lock (_lock)
            {
                return _submissions.Any(submission => submission.Left > 0);
            }
        }
    }

    /// <summary>Completes when there are commands that can be taken.</summary>
    public Task MoreAsync()
    {
        lock (_lock)
        {
            if (HasMore)
            {
                return Task.CompletedTask;
            }

            _more ??= NewSignal();
            return _more.StayOnScheduler();
        }
    }

    /// <summary>The number of unanswered commands, including those that the loop has already taken for a block.</summary>
    public int Waiting
    {
        get
        {
            lock (_lock)
            {
                return _commands;
            }
        }
    }

    /// <summary>Takes the reads that wait for confirmation. Later reads wait for the next confirmation.</summary>
    public List<Confirmation> TakeConfirmations()
    {
        lock (_lock)
        {
            var taken = _confirmations;
            _confirmations = [];
            return taken;
        }
    }

    /// <summary>
    /// Takes the reads that wait for a confirmation of leadership and that need the chain to have reached at most <paramref name="time"/>.
    /// Pass the newest block's timestamp to get the reads that can be confirmed without a new block.
    /// </summary>
    public List<Confirmation> TakeConfirmationsUpTo(Timestamp time)
    {
        lock (_lock)
        {
            var taken = _confirmations.FindAll(c => c.Time <= time);
            _confirmations.RemoveAll(c => c.Time <= time);
            return taken;
        }
    }

    /// <summary>Queues waiting reads again, after the loop has taken them and failed to confirm its leadership.</summary>
    public void PutBack(List<Confirmation> confirmations)
    {
        lock (_lock)
        {
            _confirmations.AddRange(confirmations);
            if (_confirmations.Count > 0)
            {
                Signal(isUrgent: true);
            }
        }
    }

    /// <summary>
    /// Takes up to <paramref name="limit"/> commands for the next block, in order. A submission stays in the mailbox until all its commands
    /// are answered. A submission that fits into one block is not split, since its caller gets no answer before all its commands have one.
    /// </summary>
    public List<TakenCommands> Take(int limit) => Next(limit, static (submission, max) => submission.Take(max));

    /// <summary>The commands that <see cref="Take"/> would take now.</summary>
    public List<TakenCommands> Peek(int limit) => Next(limit, static (submission, max) => submission.Peek(max));

    /// <summary>Removes the submissions whose commands are all answered.</summary>
    public void RemoveFinished()
    {
        lock (_lock)
        {
            for (var node = _submissions.First; node is not null;)
            {
                var next = node.Next;
                if (node.Value.IsFinished)
                {
                    _submissions.Remove(node);
                    _commands -= node.Value.Count;
                }

                node = next;
            }

            if (_submissions.Count == 0 && _confirmations.Count == 0 && _closed is null)
            {
                _isSignalled = false;
            }
        }

        onAnswered();
    }

    /// <summary>
    /// Fails all waiting commands and reads. Commands that the loop has not taken had no effect, and get <paramref name="notTaken"/>, as do
    /// the reads. Commands that it has taken may have had an effect, and get <paramref name="taken"/>.
    /// </summary>
    public void FailAll(UnavailableException notTaken, Exception taken)
    {
        List<Confirmation> confirmations;
        lock (_lock)
        {
            foreach (var submission in _submissions)
            {
                submission.GiveUp(new CommandResult.Failed(notTaken), new CommandResult.Failed(taken));
            }

            _submissions.Clear();
            _commands = 0;
            confirmations = _confirmations;
            _confirmations = [];
        }

        onAnswered();
        foreach (var confirmation in confirmations)
        {
            confirmation.Done.TrySetException(notTaken);
        }
    }

    /// <summary>Refuses further submissions. The queued ones stay.</summary>
    public void Close(UnavailableException why)
    {
        lock (_lock)
        {
            _closed = why;
            Signal(isUrgent: true);
        }
    }

    // A timeout is normal: the loop must then expire a pending transaction, or write the commands that it has delayed.
    private static async ValueTask WaitForAsync(
        TaskCompletionSource signal, TimeSpan limit, TimeoutQueue timeouts, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (limit == TimeSpan.Zero)
        {
            return;
        }

        using var timeout = timeouts.Start(limit, static signal => ((TaskCompletionSource)signal).TrySetResult(), signal);
        using var stop = cancellationToken.UnsafeRegister(
            static (signal, token) => ((TaskCompletionSource)signal!).TrySetCanceled(token), signal);
        await signal.Task;
    }

    private void Signal(bool isUrgent)
    {
        _isSignalled = true;
        _signal?.TrySetResult();
        _signal = null;
        if (isUrgent)
        {
            _urgent?.TrySetResult();
            _urgent = null;
        }
    }

    private List<TakenCommands> Next(int limit, Func<WaitingCommands, int, TakenCommands> next)
    {
        var commands = new List<TakenCommands>();
        lock (_lock)
        {
            for (var node = _submissions.First; node is not null && limit > 0; node = node.Next)
            {
                if (commands.Count > 0 && node.Value.Left > limit)
                {
                    break;
                }

                var piece = next(node.Value, limit);
                if (piece.Count > 0)
                {
                    commands.Add(piece);
                    limit -= piece.Count;
                }
            }
        }

        return commands;
    }

    // Asynchronous continuations: callers' code must not run under the lock or inside the loop.
    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>A read that waits until leadership is confirmed.</summary>
/// <param name="Done">Completes with the confirmation.</param>
/// <param name="Time">
/// The time that the read needs the chain to have reached. If the newest block is older, a new block must be written first.
/// </param>
internal readonly record struct Confirmation(TaskCompletionSource Done, Timestamp Time);
