using System.Diagnostics;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Commands that one caller submitted together, and their results so far. The shard's loop takes them in order. The caller may give up at
/// any time, and then learns for each command whether it can still happen.
/// </summary>
internal sealed class WaitingCommands(IReadOnlyList<Command> commands, SubmitOptions submitOptions = default)
{
    private readonly Lock _lock = new();

    // Guarded by _lock until all commands are answered, and read-only afterwards.
    private readonly CommandResults _results = new(commands.Count);

    // Asynchronous continuations: the loop must not run a caller's code.
    private readonly TaskCompletionSource<IReadOnlyList<CommandResult>> _done =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Guarded by _lock.
    private int _taken;
    private int _answered;

    public int Count => commands.Count;

    public SubmitOptions SubmitOptions => submitOptions;

    /// <summary>The caller's trace activity; null if tracing is off.</summary>
    public Activity? Caller { get; } = ShardTracing.Caller;

    /// <summary>The author to record for these commands: the id of the caller that submitted them.</summary>
    public AuthorId Author { get; } = Authorship.Of(commands);

    /// <summary>How many commands the shard's loop has not taken yet.</summary>
    public int Left
    {
        get
        {
            lock (_lock)
            {
                return Count - _taken;
            }
        }
    }

    public Task<IReadOnlyList<CommandResult>> Done => _done.StayOnScheduler();

    public Command this[int index] => commands[index];

    /// <summary>The commands as a columnar batch of transactions; null if they were submitted in another form.</summary>
    public TransactionBatch? Transactions { get; } = commands as TransactionBatch;

    /// <summary>The commands as a columnar batch of cross-shard steps; null if they were submitted in another form.</summary>
    public StepBatch? Steps { get; } = commands as StepBatch;

    /// <summary>True if the commands are a columnar batch. The indexer then has to create a command object at each access.</summary>
    public bool AreColumns => Transactions is not null || Steps is not null;

    /// <summary>
    /// True if the shard's mailbox must accept these commands even when it is full (see <see cref="CommandPriority"/>). The load from their
    /// callers is limited elsewhere.
    /// </summary>
    public bool PassesFullQueue => CommandPriority.AreSteps(commands) || CommandPriority.EndReservations(commands);

    /// <inheritdoc cref="CommandPriority.MayBeDropped"/>
    public bool MayBeDropped => CommandPriority.MayBeDropped(commands);

    /// <summary>True if nothing is left to take and everything is answered.</summary>
    public bool IsFinished => _done.Task.IsCompleted;

    /// <summary>Returns the error that prevents executing these commands in this draft of a block; null if they may be executed.</summary>
    public UnavailableException? RefusalIn(BlockDraft draft)
    {
        // The ledger is deleted. This is reported as unavailable, and not as a refused command, because a caller that changes a
        // configuration entry would react to a refusal by reading the entry and trying again.
        if (draft.Stage.HasEnded)
        {
            return UnavailableException.Deleted(draft.Key.Ledger);
        }

        if (draft.Timestamp > submitOptions.NotAfter)
        {
            return new UnavailableException(
                UnavailableReason.TooLate, "The command waited too long in the queue, and was not executed. Try again.");
        }

        // Fencing: a register keeps transaction ids unique across shards, and each new register begins a higher "term". New ids must have
        // been registered in the current term. Commands that carry no term fail too, so that no new id bypasses the register.
        if (submitOptions.Term < TermSetting.TermIn(draft.FindSetting(TermSetting.Name)) && HasNewIds)
        {
            return new UnavailableException(
                UnavailableReason.TermOver, "Another process has taken over the ledger's register of ids. Try again.");
        }

        return null;
    }

    /// <summary>Takes the next commands for execution; none if none is left or the caller has given up.</summary>
    /// <param name="limit">The maximum number, at least 1.</param>
    public TakenCommands Take(int limit)
    {
        lock (_lock)
        {
            var next = Next(limit);
            _taken += next.Count;
            return next;
        }
    }

    /// <summary>The commands that <see cref="Take"/> would take now.</summary>
    /// <param name="limit">The maximum number, at least 1.</param>
    public TakenCommands Peek(int limit)
    {
        lock (_lock)
        {
            return Next(limit);
        }
    }

    /// <summary>Puts back the taken commands from this index on. They must be known not to have happened.</summary>
    public void PutBack(int index)
    {
        lock (_lock)
        {
            // After the caller gave up, its commands are answered already: putting them back would let them happen.
            if (!_done.Task.IsCompleted)
            {
                _taken = Math.Min(_taken, index);
            }
        }
    }

    /// <summary>Answers consecutive commands. Earlier answers are not changed.</summary>
    /// <param name="first">The index of the first command to answer.</param>
    /// <param name="results">The result of each.</param>
    public void Answer(int first, ReadOnlySpan<Answer> results)
    {
        lock (_lock)
        {
            var needsMoreBlocks = first + results.Length < Count;
            for (var i = 0; i < results.Length; i++)
            {
                if (_results.TryAnswer(first + i, needsMoreBlocks ? results[i].WithoutBlock() : results[i]))
                {
                    _answered++;
                }
            }

            CompleteIfAnswered();
        }
    }

    /// <summary>
    /// Gives every unanswered command a result, and prevents the loop from taking any more. Commands that the loop has not taken get
    /// <paramref name="notTaken"/>. Those already in a block in progress get <paramref name="taken"/>.
    /// </summary>
    public void GiveUp(CommandResult notTaken, CommandResult taken)
    {
        lock (_lock)
        {
            for (var i = 0; i < Count; i++)
            {
                if (_results.TryAnswer(i, new Answer(i < _taken ? taken : notTaken)))
                {
                    _answered++;
                }
            }

            _taken = Count;
            CompleteIfAnswered();
        }
    }

    private bool HasNewIds => commands switch
    {
        TransactionBatch => true,
        StepBatch steps => steps.Kind == StepKind.Decide,
        _ => commands.Any(command => command is SubmitTransaction or ReverseTransaction or CapturePending or DecideTransaction),
    };

    private TakenCommands Next(int limit) =>
        new(this, _taken, submitOptions.IsIndivisible ? Count - _taken : Math.Min(Count - _taken, limit));

    private void CompleteIfAnswered()
    {
        if (_answered == Count)
        {
            _done.TrySetResult(_results);
        }
    }
}

/// <summary>A range of one caller's commands that the shard's loop has taken for a block.</summary>
/// <param name="Source">The caller's submission.</param>
/// <param name="First">The index of the range's first command within the submission.</param>
/// <param name="Count">The number of commands in the range.</param>
internal readonly record struct TakenCommands(WaitingCommands Source, int First, int Count);
