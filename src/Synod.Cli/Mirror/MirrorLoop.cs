using Synod.Client;

namespace Synod.Cli;

/// <summary>
/// Runs a mirror: it polls for the ledgers that have changed, and gives each a turn to be copied. The polls and the turns run beside each
/// other, and only the loop touches its fields.
/// </summary>
/// <param name="problems">Null for a named ledger, whose failure ends the mirror. With a pattern, the other ledgers go on.</param>
internal sealed class MirrorLoop(
    CommandSession session, ILedgerWatch watch, LedgerCopier copier, MirrorDatabase database, MirrorProblems? problems) : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(session.Cancel);
    private readonly MirrorBacklog _backlog = new();
    private readonly List<Task<Turn>> _turns = [];

    // A name is never used again, so it stays here: a list of heads that is older than the tombstone cannot bring the ledger back.
    private readonly HashSet<LedgerName> _purged = [];

    // Null unless the mirror follows its ledgers.
    private Task<Poll>? _poll;
    private string? _pollFailure;

    // When the last successful poll began.
    private DateTimeOffset _polledAt = DateTimeOffset.UnixEpoch;

    // Counts the changes of the problems, for which the metrics are written at once.
    private int _problemChanges;

    private TimeProvider Clock => session.Host.Clock;

    /// <summary>Gives one turn to each ledger that differs from the tables now.</summary>
    /// <param name="follows">True to poll meanwhile, so that a slow ledger holds up no other. <see cref="FollowAsync"/> needs it.</param>
    /// <param name="bar">Counts the blocks of those turns.</param>
    public async Task CatchUpAsync(bool follows, ProgressBar bar)
    {
        var start = Clock.GetUtcNow();
        var changes = await watch.PollAsync(_stop.Token);
        changes = changes with { Due = [.. changes.Due, .. problems?.Messages.Keys ?? []] };
        var waiting = Queue(changes, start);
        _poll = follows ? PollAsync() : null;
        while (waiting.Count > 0)
        {
            if (await StepAsync(bar) is { } ledger)
            {
                waiting.Remove(ledger);
            }
        }

        await database.ScrubAsync(_stop.Token);
    }

    /// <summary>Keeps the tables and the metrics up to date, until it is interrupted.</summary>
    public async Task FollowAsync(MirrorMetrics metrics)
    {
        var unseen = new ProgressBar();
        while (true)
        {
            var problemChanges = _problemChanges;
            await StepAsync(unseen);
            if (metrics.IsDue || _problemChanges != problemChanges)
            {
                Write(metrics);
            }
        }
    }

    /// <summary>Writes when the mirror, and each ledger that fails, was last up to date.</summary>
    public void Write(MirrorMetrics metrics) => metrics.Write(_backlog.OldestWait ?? _polledAt, _backlog.Failed);

    /// <summary>Ends the poll and the turns, which must not outlive the database.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Task[] running = [.. _turns, _poll ?? Task.CompletedTask];
        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    /// <summary>Begins the turns that may run, and handles the next end of a turn or of the poll.</summary>
    /// <returns>The ledger whose turn has ended; null if the poll has.</returns>
    private async Task<LedgerName?> StepAsync(ProgressBar bar)
    {
        while (_backlog.TryBeginTurn(out var ledger))
        {
            var isPurged = _purged.Contains(ledger);
            _turns.Add(Task.Run(() => TakeTurnAsync(ledger, isPurged, bar), _stop.Token));
        }

        Task[] running = _poll is null ? [.. _turns] : [_poll, .. _turns];
        if (await Task.WhenAny(running) is Task<Turn> ended)
        {
            _turns.Remove(ended);
            return await EndTurnAsync(await ended);
        }

        EndPoll(await _poll!);
        await database.ScrubAsync(_stop.Token);
        _poll = PollAsync();
        return null;
    }

    /// <returns>The ledgers that need a turn.</returns>
    private HashSet<LedgerName> Queue(LedgerChanges changes, DateTimeOffset polledAt)
    {
        HashSet<LedgerName> ledgers = [.. changes.Due, .. changes.Purged.Where(ledger => !_purged.Contains(ledger))];
        _purged.UnionWith(changes.Purged);
        foreach (var ledger in ledgers)
        {
            _backlog.Add(ledger, _polledAt);
        }

        _polledAt = polledAt;
        return ledgers;
    }

    private async Task<Poll> PollAsync()
    {
        await Task.Delay(Pause, Clock, _stop.Token);
        var start = Clock.GetUtcNow();
        try
        {
            return new Poll(start, await watch.PollAsync(_stop.Token), Failure: null);
        }
        catch (SynodException exception) when (exception is not SynodProblemException { Status: 401 or 403 })
        {
            return new Poll(start, Changes: null, exception.Message);
        }
    }

    private void EndPoll(Poll poll)
    {
        if (poll.Failure is not null && _pollFailure is null)
        {
            session.Output.Note($"The heads of the ledgers cannot be read: {poll.Failure} Retrying; press Ctrl+C to stop.");
        }

        _pollFailure = poll.Failure;
        if (poll.Changes is { } changes)
        {
            Queue(changes, poll.Start);
            _backlog.NotePoll();
        }
    }

    private async Task<Turn> TakeTurnAsync(LedgerName ledger, bool isPurged, ProgressBar bar)
    {
        try
        {
            if (isPurged || !await TryCopyAsync(ledger, bar))
            {
                return new Turn(ledger) { WasDeleted = await copier.DeleteAsync(ledger, _stop.Token) };
            }

            return new Turn(ledger);
        }
        catch (Exception exception) when (problems is not null && MirrorProblems.MessageOf(ledger, exception) is { } message)
        {
            return new Turn(ledger) { Failure = message };
        }
    }

    /// <returns>False if a ledger of a pattern was purged.</returns>
    private async Task<bool> TryCopyAsync(LedgerName ledger, ProgressBar bar)
    {
        try
        {
            await copier.CopyAsync(ledger, bar, _stop.Token);
            return true;
        }
        catch (SynodProblemException exception) when (problems is not null && exception.Problem.Code == ProblemCodes.LedgerDeleted)
        {
            return false;
        }
    }

    private async Task<LedgerName> EndTurnAsync(Turn turn)
    {
        _backlog.EndTurn(turn.Ledger, hasFailed: turn.Failure is not null);
        if (turn.WasDeleted)
        {
            session.Output.Note($"{turn.Ledger} was purged, so the mirror has deleted its rows.");
        }

        if (problems is not null && await problems.NoteAsync(turn.Ledger, turn.Failure))
        {
            _problemChanges++;
        }

        return turn.Ledger;
    }

    /// <summary>The outcome of a poll: its changes, or why it has failed.</summary>
    private sealed record Poll(DateTimeOffset Start, LedgerChanges? Changes, string? Failure);

    /// <summary>The outcome of a ledger's turn.</summary>
    private sealed record Turn(LedgerName Ledger)
    {
        /// <summary>Why it has failed; null if it has succeeded.</summary>
        public string? Failure { get; init; }

        /// <summary>True if it has deleted the rows of a purged ledger.</summary>
        public bool WasDeleted { get; init; }
    }
}
