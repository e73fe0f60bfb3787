using System.Diagnostics;

namespace Synod.Storage.Postgres;

/// <summary>One schema as one process uses it. Every request passes the guard (docs/internals/postgres.md).</summary>
/// <remarks>Every failure is a <see cref="StoreException"/>.</remarks>
internal sealed class GuardedDatabase : IAsyncDisposable
{
    private const int BeatsPerCheck = 10;

    private static readonly TimeSpan BeatPeriod = TimeSpan.FromSeconds(1);

    // Services poll their acceptors far more often, so the beats end only for a database that has left the plan.
    private static readonly TimeSpan UnusedAfter = TimeSpan.FromMinutes(10);

    private readonly ConnectionPool _pool;
    private readonly WriterRow _row;
    private readonly VoteGroups _groups;
    private readonly CommitNotes _notes;
    private readonly FailoverAdvice? _advice;
    private readonly RestartWatch? _restarts;
    private readonly StartRetries _start;
    private readonly string _schemaName;
    private readonly bool _readsClosed;
    private readonly bool _isRemembered;
    private readonly PeriodicTimer _beats = new(BeatPeriod);

    // The eighth connection is that of the groups.
    private readonly SemaphoreSlim _turns = new(7);
    private long _usedAt;
    private volatile string? _loss;
    private volatile bool _hasEnded;

    // The notes that it was last compared with; null until its first check.
    private volatile CommitNote[]? _compared;
    private volatile Task _comparing = Task.CompletedTask;

    /// <param name="isLossless">See <see cref="VoteGroups"/>.</param>
    /// <param name="readsClosed">True for an audit or a backup, whose reads the guard only comments on.</param>
    /// <param name="memory">Null for a command, whose commits no later process looks for.</param>
    /// <param name="start">Is told of outages.</param>
    public GuardedDatabase(
        PostgresUrl url, ConnectionPool pool, CommitNotes notes, bool? isLossless, bool readsClosed, CommitMemory? memory,
        StartRetries start)
    {
        Url = url;
        _pool = pool;
        _notes = notes;
        _readsClosed = readsClosed;
        _isRemembered = memory is not null;
        _start = start;
        Address = url.ToString();
        _schemaName = url.Schema ?? PostgresUrl.DefaultSchema;
        Schema = PostgresSchema.Quote(_schemaName);
        var remembered = memory?.Recall(Address) ?? [];
        _row = new WriterRow(Schema, Guid.NewGuid(), remembered) { Address = Address };

        // If this process is killed, the clean stop of its predecessor must no longer pass for the last one.
        _groups = new VoteGroups(pool, Schema, _row, isLossless) { OnFirstCommit = memory is null ? null : memory.Save };
        _restarts = memory is null ? null : new RestartWatch(
            this, memory.Name,
            born => remembered.Any(one => one.Born == born) || notes.Known.Any(one => one.Noted.Born == born && one.Keeper != Address));
        _advice = isLossless is null ? new FailoverAdvice(pool, Schema) : null;

        // The beats must not join the trace of the request that happened to come first.
        using var flow = ExecutionContext.SuppressFlow();
        _ = Task.Run(BeatAlwaysAsync);
    }

    public PostgresUrl Url { get; }

    public string Address { get; }

    /// <summary>The quoted name of the schema.</summary>
    public string Schema { get; }

    /// <summary>An id of this process in the table <c>writer</c>.</summary>
    public Guid Writer => _row.Known.Writer;

    public bool HasCommitted => _groups.Known > 0;

    /// <summary>The newest commit of this process; null until it has made one in a schema that has a store.</summary>
    public RememberedCommit? LastCommit
    {
        get
        {
            // Before the commit is read, which changes until then.
            var isLast = _hasEnded;
            return _groups.Born is not 0 and var born && HasCommitted ? new(Address, born, _row.Known, isLast) : null;
        }
    }

    /// <summary>True if the process uses it, and its last group has committed.</summary>
    public bool IsServing => IsUsed && _groups.Failure is null;

    /// <summary>True once the store has sent it a request. An address that only a copy's plan names gets none.</summary>
    public bool WasAsked => Volatile.Read(ref _usedAt) != 0;

    /// <summary>True once this process has asked it to store a vote.</summary>
    public bool HasVoted { get; private set; }

    /// <inheritdoc cref="ITableService.RefusesPassword"/>
    public bool RefusesPassword => _groups.Failure is { } failure && PostgresErrors.IsOfPassword(failure);

    /// <summary>The address of a database whose note shows that this one was set back, which closes it; null for none.</summary>
    public string? LacksCommitNotedIn { get; set; }

    /// <inheritdoc cref="ITableService.LostCommits"/>
    public string? LostCommits => Setback is { } setback ? Describe(setback.Message) : null;

    /// <inheritdoc cref="RestartWatch.Warning"/>
    public string? RestartWarning => IsUsed && _restarts?.Warning is { } warning ? Describe(warning) : null;

    /// <summary>Null unless the database serves only through connections that it would not grant again.</summary>
    public string? ConnectionWarning => IsServing && _pool.Refusal is { } refusal
        ? Describe($"it refuses new connections, and is out of reach once the open ones end: {refusal}")
        : null;

    private RequestException? Setback => LacksCommitNotedIn is { } keeper ? Verdicts.ExplainNoteIn(keeper) : null;

    // Another database has answered since the check. The two must not form a majority before this one is compared with its notes.
    private bool HasNewNotes => _compared is { } compared && compared != _notes.Known && LacksCommitNotedIn is null;

    private bool IsUsed =>
        _groups.Known > 0 && LacksCommitNotedIn is null && Stopwatch.GetElapsedTime(Volatile.Read(ref _usedAt)) < UnusedAfter;

    /// <inheritdoc cref="ITableService.Warning"/>
    public string? Warning => _groups switch
    {
        _ when _readsClosed => _loss is { } loss ? Describe($"{loss} Restore a backup of it only with --after-loss.") : null,
        { Failure: { } failure } =>
            Describe(_pool.Dispute is { } dispute ? $"{failure.Message} Also, {dispute}" : failure.Message),
        _ when LostCommits is { } lost => lost,
        { HasOnlyAsyncReplicas: true } => Describe("all its replicas are asynchronous, so a failover would lose payments."),
        _ => _advice?.Warning is { } advice ? Describe(advice) : null,
    };

    /// <summary>Returns false after a conflict.</summary>
    public Task<bool> CastAsync(CastVote vote, CancellationToken cancellationToken)
    {
        HasVoted = true;
        return ReportAsync(HasNewNotes || LacksCommitNotedIn is not null
            ? CompareAndCastAsync(vote, cancellationToken)
            : _groups.CommitAsync(vote, cancellationToken));
    }

    /// <summary>Returns the rows of all statements.</summary>
    public Task<List<object[]>> ReadAsync(Statement[] statements, CancellationToken cancellationToken) => ReportAsync(_readsClosed
        ? ReadAnywayAsync(statements, cancellationToken)
        : RunAsync(statements, Timeouts.Database, isAside: false, cancellationToken));

    /// <summary>Returns the rows of all statements, once they are durable.</summary>
    public Task<List<object[]>> WriteAsync(Statement[] statements, TimeSpan patience, CancellationToken cancellationToken) =>
        ReportAsync(RunAsync(statements, patience, isAside: false, cancellationToken));

    /// <summary>Runs a statement of the guard itself, which does not count as a use of the database.</summary>
    /// <exception cref="RequestException">It has failed.</exception>
    public Task<List<object[]>> RunAsideAsync(Statement statement) =>
        RunAsync([statement], Timeouts.Database, isAside: true, CancellationToken.None);

    /// <summary>Reads rows that are true in a closed database too.</summary>
    /// <exception cref="RequestException">It has failed.</exception>
    public Task<List<object[]>> ReadUnguardedAsync(Statement statement) => _pool.SendAsync(Timeouts.Database, statement);

    /// <inheritdoc cref="ITableService.CheckCommitsAsync"/>
    public Task CheckCommitsAsync(TimeSpan patience)
    {
        return _compared is not null || _readsClosed ? Task.CompletedTask : ReportAsync(CheckAsync());

        async Task<bool> CheckAsync()
        {
            await _notes.CollectAsync(this, patience);
            await CompareAsync();
            if (_restarts is not null)
            {
                await _restarts.CheckAsync();
            }

            return true;
        }
    }

    /// <summary>Creates the whole schema, unless it exists or this process has used it before.</summary>
    public Task CreateIfMissingAsync(CancellationToken cancellationToken) => _groups.Known > 0
        ? Task.CompletedTask
        : ReportAsync(SendAsync(() => [PostgresSchema.CreateIfMissing(_schemaName)], Timeouts.IndexTransfer, cancellationToken));

    /// <summary>Accepts a new identity, clears the <see cref="LossNotes"/>, and waits for the end of the pause.</summary>
    /// <returns>False if the database needed no confirmation.</returns>
    public async Task<bool> ConfirmAsync(CancellationToken cancellationToken)
    {
        await ReportAsync(_pool.RequireUndisputedAsync());
        var confirm = new Statement($"select {Schema}.confirm_1('{Schema}.vote'::regclass)");
        var keyless = await ReportAsync(SendAsync(() => [PostgresSchema.FindKeyless(_schemaName)], Timeouts.Database, cancellationToken));
        if (keyless is [[string table], ..])
        {
            throw new StoreException(Describe($"its table '{table}' has no primary key. Finish loading the dump, or load it again."));
        }

        var before = (string)(await ReportAsync(SendAsync(() => [confirm], Timeouts.Database, cancellationToken)))[0][0];
        var wasClosed = Verdicts.NeedsConfirmation(before);
        if (wasClosed || Verdicts.LossIn(before) is null)
        {
            Statement[] clear = [WriterRow.Durable(Schema), LossNotes.Clear(Schema)];
            wasClosed |= await ReportAsync(SendAsync(() => clear, Timeouts.Database, cancellationToken)) is [_, _, ..];
        }

        await ReportAsync(_groups.CommitAsync(null, cancellationToken));
        await WriteAsync([RestartWatch.Vouch(Schema)], Timeouts.Database, cancellationToken);
        return wasClosed;
    }

    public async ValueTask DisposeAsync()
    {
        _beats.Dispose();
        if (_groups is { Known: > 0, Failure: null } && LacksCommitNotedIn is null)
        {
            // A row that stays does no harm.
            await _groups.CloseAsync(_isRemembered).WaitAsync(Timeouts.SpareAccount).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _groups.End();
        _hasEnded = true;
        await _pool.DisposeAsync();
    }

    private string Describe(string problem) => $"The database '{Address}': {problem}";

    private async Task<T> ReportAsync<T>(Task<T> request)
    {
        Volatile.Write(ref _usedAt, Stopwatch.GetTimestamp());
        try
        {
            return await request.ConfigureAwait(false);
        }
        catch (RequestException error) when (error.Kind == FailureKind.NoSchema && _groups.Known == 0)
        {
            throw new MissingTableException(Describe($"it does not have Synod's tables in the schema {Schema}."));
        }
        catch (RequestException error)
        {
            if (error.Kind is FailureKind.Outage or FailureKind.Unproven)
            {
                _start.NoteOutage(hasLimit: error.Kind == FailureKind.Outage);
            }

            throw new StoreException(Describe(error.Message));
        }
    }

    private async Task CompareAsync()
    {
        var compared = await _notes.CompareAsync(this);
        _compared = Setback is { } setback ? throw setback : compared;
    }

    private async Task CompareNewNotesAsync(CancellationToken cancellationToken)
    {
        while (HasNewNotes)
        {
            // Requests share a comparison, so it must not run on the scheduler of one grain.
            var comparing = _comparing is { IsCompleted: false } running
                ? running
                : _comparing = Task.Run(CompareAsync, CancellationToken.None);
            await comparing.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> CompareAndCastAsync(CastVote vote, CancellationToken cancellationToken)
    {
        await CompareNewNotesAsync(cancellationToken).ConfigureAwait(false);
        return Setback is { } setback ? throw setback : await _groups.CommitAsync(vote, cancellationToken).ConfigureAwait(false);
    }

    private async Task<List<object[]>> RunAsync(
        Statement[] statements, TimeSpan patience, bool isAside, CancellationToken cancellationToken)
    {
        if (HasNewNotes && !isAside)
        {
            await CompareNewNotesAsync(cancellationToken).ConfigureAwait(false);
        }

        if (Setback is { } setback)
        {
            throw setback;
        }

        for (var isFirst = true; ; isFirst = false)
        {
            if (!_groups.IsSettled)
            {
                await _groups.CommitAsync(null, cancellationToken).ConfigureAwait(false);
            }

            var writer = _row.Known.Writer;
            try
            {
                var sent = SendAsync(() => [.. _row.Guard("require_1"), .. statements], patience, cancellationToken);
                return (await sent.ConfigureAwait(false))[2..];
            }
            catch (RequestException error) when (error.Kind == FailureKind.Refused && (isFirst || writer != _row.Known.Writer))
            {
                // Nothing has run. The next group records the cause, and either throws it or waits out the pause.
                // A slow request may also have named a row that has moved since.
            }
        }
    }

    private async Task<List<object[]>> ReadAnywayAsync(Statement[] statements, CancellationToken cancellationToken)
    {
        await _pool.RequireUndisputedAsync().ConfigureAwait(false);
        var isNoted = new Statement("select " + LossNotes.AreOpen(Schema));
        var rows = await SendAsync(() => [.. _row.Guard("verdict_1"), isNoted, .. statements], Timeouts.IndexTransfer, cancellationToken)
            .ConfigureAwait(false);
        var verdict = (string)rows[1][0];
        if (verdict == "version")
        {
            throw Verdicts.Explain(verdict);
        }

        var known = Verdicts.LossIn(rows[2] is [true] ? Verdicts.Noted : verdict);
        if (_loss is null && (known ?? await _pool.FindDoubtAsync().ConfigureAwait(false)) is { } loss)
        {
            _loss = loss;
        }

        return rows[3..];
    }

    // The statements are made after the wait, so that they name the current row.
    private async Task<List<object[]>> SendAsync(Func<Statement[]> statements, TimeSpan patience, CancellationToken cancellationToken)
    {
        if (!await _turns.WaitAsync(patience, cancellationToken).ConfigureAwait(false))
        {
            throw PostgresErrors.Explain(new TimeoutException());
        }

        return await UseTurnAsync(statements(), patience).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<List<object[]>> UseTurnAsync(Statement[] statements, TimeSpan patience)
    {
        try
        {
            return await _pool.SendAsync(patience, statements).ConfigureAwait(false);
        }
        catch (RequestException error)
        {
            _groups.Unsettle();

            // In a process that writes, the next group shows whether the host can still commit.
            if (_groups.Known == 0)
            {
                _pool.Renew(error);
            }

            throw;
        }
        finally
        {
            _turns.Release();
        }
    }

    private async Task BeatAlwaysAsync()
    {
        var committed = 0L;
        while (await _beats.WaitForNextTickAsync())
        {
            if (IsUsed)
            {
                // The status shows a failure.
                Task beat = _groups.CommitAsync(null, CancellationToken.None);
                await beat.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (beat.IsCompletedSuccessfully && committed++ % BeatsPerCheck == 0)
                {
                    // They must not delay the next beat.
                    _ = _advice?.CheckAsync();
                    _ = _restarts?.CheckAsync();
                }
            }
        }
    }
}
