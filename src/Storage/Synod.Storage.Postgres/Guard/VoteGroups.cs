using System.Diagnostics;

namespace Synod.Storage.Postgres;

/// <summary>A conditional write of a slot's record. The old version is 0 for an insert.</summary>
internal sealed record CastVote(int Acceptor, string Chain, long Slot, long Old, long New, byte[] Record);

/// <summary>
/// A process's numbered statements of votes to one database. One is under way at a time, and votes that arrive meanwhile form the next.
/// </summary>
/// <remarks>
/// A lone vote changes no thread: its caller sends it, and continues where the response arrives. If recent groups had several votes, a
/// group first lets the thread pool finish its queued work, which on a busy silo adds more votes.
/// </remarks>
/// <param name="schema">The quoted name of the schema.</param>
/// <param name="isLossless">The policy to declare; null to keep the stored one.</param>
internal sealed class VoteGroups(ConnectionPool pool, string schema, WriterRow row, bool? isLossless)
{
    private const int MaxVotes = 256;
    private const int MaxBytes = 4 << 20;

    // So many groups yield after one with several votes, and each at most so often.
    private const int YieldingGroups = 8;
    private const int MaxYields = 8;

    // For so long a failure also answers later requests. A dead server would otherwise cost a connection attempt for each vote.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(0.2);

    // As in verdict_1.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly Queue<Request> _waiting = [];
    private bool _isSending;
    private volatile bool _isClosed;
    private bool _hasEnded;

    // Written only by the group under way.
    private int _yieldingGroups;
    private long _born;
    private long _failedAt;
    private volatile RequestException? _failure;
    private volatile int _settledDoubts = -1;

    private int _doubts;

    /// <summary>See <see cref="RememberedCommit.Born"/>; 0 until it is known.</summary>
    public long Born => Volatile.Read(ref _born);

    /// <summary>The number of the last acknowledged group; 0 for none.</summary>
    public long Known => row.Known.Number;

    /// <summary>Why the last group failed; null if it did not.</summary>
    public RequestException? Failure => _failure;

    /// <summary>True if a group has committed since the last unknown outcome, so that its rows are on any synchronous replica.</summary>
    public bool IsSettled => _settledDoubts == Volatile.Read(ref _doubts);

    public bool HasOnlyAsyncReplicas { get; private set; }

    /// <summary>The scheduler to whose queued work a group yields.</summary>
    public TaskScheduler Scheduler { get; init; } = TaskScheduler.Default;

    /// <summary>Runs after the first group has committed, and before its callers learn that.</summary>
    public Action? OnFirstCommit { get; init; }

    public void Unsettle() => Interlocked.Increment(ref _doubts);

    /// <summary>Commits a group with a vote, or with null any group.</summary>
    /// <returns>False if the vote has a conflict.</returns>
    /// <exception cref="RequestException">The guard refuses, or the outcome is unknown.</exception>
    public async Task<bool> CommitAsync(CastVote? vote, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return await Enqueue(vote, isLast: false, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (vote is not null)
        {
            Unsettle();
            throw;
        }
    }

    /// <summary>Commits a last group, and then sends <see cref="WriterRow.Close"/>.</summary>
    public async Task CloseAsync(bool isRemembered)
    {
        await Enqueue(null, isLast: true, CancellationToken.None).ConfigureAwait(false);
        await pool.SendAsync(Timeouts.Database, row.Close(isRemembered)).ConfigureAwait(false);
    }

    /// <summary>Fails all later groups, and one that is under way. The last acknowledged group then stays the last.</summary>
    public void End()
    {
        lock (_lock)
        {
            _isClosed = _hasEnded = true;
        }
    }

    private static RequestException Closed() => new(FailureKind.Lasting, "this process has closed it.");

    private Task<bool> Enqueue(CastVote? vote, bool isLast, CancellationToken cancellationToken)
    {
        Request request;
        lock (_lock)
        {
            if (_isClosed)
            {
                throw Closed();
            }

            _isClosed = isLast;
            var options = _isSending ? TaskCreationOptions.RunContinuationsAsynchronously : TaskCreationOptions.None;
            request = new Request(vote, new TaskCompletionSource<bool>(options), Stopwatch.GetTimestamp(), cancellationToken);
            if (_isSending)
            {
                _waiting.Enqueue(request);
                return request.Done.Task;
            }

            _isSending = true;
        }

        _ = RunAsync([request]);
        return request.Done.Task;
    }

    private async Task RunAsync(List<Request> group)
    {
        if (_yieldingGroups > 0)
        {
            _yieldingGroups--;
            await GatherAsync(group).ConfigureAwait(false);
        }

        if (group.Count(one => one.Vote is not null) > 1)
        {
            _yieldingGroups = YieldingGroups;
        }

        // Two groups in opposite orders would deadlock.
        Request[] sorted = [.. group.OrderBy(one => one.Vote is null).ThenBy(one => one.Vote?.Chain, StringComparer.Ordinal)
            .ThenBy(one => (one.Vote?.Acceptor, one.Vote?.Slot))];
        var written = await TrySendAsync([.. sorted.Select(one => one.Vote).OfType<CastVote>()], isBeat: sorted[^1].Vote is null)
            .ConfigureAwait(false);
        var failure = _failure;

        // Before the answers, since a caller may continue on this thread.
        List<Request> next = [];
        if (TryFill(next))
        {
            _ = RunAsync(next);
        }

        // Only the group's first caller can continue on this thread, where its shard may execute a whole block. So it comes last.
        foreach (var (i, request) in sorted.Index().OrderBy(one => ReferenceEquals(one.Item, group[0])))
        {
            if (failure is null)
            {
                request.Done.SetResult(i >= written.Length || written[i]);
            }
            else
            {
                request.Done.SetException(new RequestException(failure.Kind, failure.Message));
            }
        }
    }

    // Task.Yield would stay on the caller's scheduler. PreferFairness selects the end of the pool's global queue.
    private async Task GatherAsync(List<Request> group)
    {
        var hasGrown = true;
        for (var yields = 0; hasGrown && yields < MaxYields; yields++)
        {
            hasGrown = await Task.Factory
                .StartNew(() => TryFill(group), CancellationToken.None, TaskCreationOptions.PreferFairness, Scheduler)
                .ConfigureAwait(false);
        }
    }

    // Moves waiting requests into a group, and returns true if there were any. If the group stays empty, none is under way.
    private bool TryFill(List<Request> group)
    {
        var before = group.Count;
        var bytes = group.Sum(one => one.Vote?.Record.Length ?? 0);
        lock (_lock)
        {
            while (group.Count < MaxVotes && bytes < MaxBytes && _waiting.TryDequeue(out var request))
            {
                if (request.Stop.IsCancellationRequested)
                {
                    request.Done.SetCanceled(request.Stop);
                }
                else if (_failure is not null && Stopwatch.GetElapsedTime(request.Arrived) > Timeouts.Database)
                {
                    request.Done.SetException(PostgresErrors.Explain(new TimeoutException()));
                }
                else
                {
                    group.Add(request);
                    bytes += request.Vote?.Record.Length ?? 0;
                }
            }

            _isSending = group.Count > 0;
        }

        return group.Count > before;
    }

    // Sets _failure. Nothing is sent again after an error: each acceptor reads its slot.
    private async Task<bool[]> TrySendAsync(CastVote[] votes, bool isBeat)
    {
        if (_failure is { Kind: not FailureKind.NoSchema } && Stopwatch.GetElapsedTime(_failedAt) < RetryAfter)
        {
            return [];
        }

        var doubts = Volatile.Read(ref _doubts);
        try
        {
            var written = await SendAsync(votes, isBeat).ConfigureAwait(false);
            Acknowledge();
            _failure = null;
            _settledDoubts = doubts;
            return written;
        }
        catch (Exception error)
        {
            Unsettle();
            row.Abandon();
            _failure = PostgresErrors.Explain(error);
            _failedAt = Stopwatch.GetTimestamp();
            pool.Renew(_failure);
            return [];
        }
    }

    private void Acknowledge()
    {
        var isFirst = Known == 0;
        lock (_lock)
        {
            if (_hasEnded)
            {
                throw Closed();
            }

            row.Acknowledge();
        }

        if (isFirst)
        {
            OnFirstCommit?.Invoke();
        }
    }

    private async Task<bool[]> SendAsync(CastVote[] votes, bool isBeat)
    {
        // Other processes cannot mark the database while the commit that begins a pause waits for a standby, so that time must not count.
        if (_failure is { Kind: FailureKind.Outage or FailureKind.Unproven }
            && await pool.SendAsync(Timeouts.Database, row.IsFirstAfterPause()).ConfigureAwait(false) is [_, [true]])
        {
            await Task.Delay(Pause).ConfigureAwait(false);
        }

        while (true)
        {
            Statement[] born = _born == 0 ? [new(WriterRow.Born(schema))] : [];
            Statement[] group = [.. row.NextGroup(votes, isBeat, isLossless), .. born];
            var rows = await (Known == 0 ? SendFirstAsync(group) : pool.SendAsync(Timeouts.Database, group)).ConfigureAwait(false);
            var answer = rows[1];
            if (answer[0] is Verdicts.Open)
            {
                Volatile.Write(ref _born, rows is [_, _, [long read]] ? read : _born);
                if (isBeat)
                {
                    HasOnlyAsyncReplicas = (bool)answer[2];
                }

                return (bool[])answer[1];
            }

            await AnswerRefusalAsync((string)answer[0]).ConfigureAwait(false);
            await Task.Delay(RetryAfter).ConfigureAwait(false);
        }
    }

    // A first group reads the table of items, whose loss must not pass for a missing schema.
    private async Task<List<object[]>> SendFirstAsync(Statement[] group)
    {
        try
        {
            return await pool.SendAsync(Timeouts.Database, group).ConfigureAwait(false);
        }
        catch (RequestException error) when (error.Kind == FailureKind.NoSchema)
        {
            var tables = await pool.SendAsync(Timeouts.Database, PostgresSchema.FindVotesAndItems(schema)).ConfigureAwait(false);
            throw tables is [["vote"]] ? new RequestException(FailureKind.Lasting, error.Message) : error;
        }
    }

    // Returns only if the group is worth sending again.
    private async Task AnswerRefusalAsync(string verdict)
    {
        // A process that withdraws the policy must not use it, although the database still has it.
        var request = _isClosed || (verdict == Verdicts.Promoted && isLossless == false) ? [] : row.After(verdict);
        var rows = request is [] ? [] : await pool.SendAsync(Timeouts.Database, request).ConfigureAwait(false);
        var refusal = verdict switch
        {
            Verdicts.Paused when !_isClosed => null,
            Verdicts.Promoted when rows is not [] => ColdStart.Explain(rows),
            _ => Verdicts.Explain(verdict),
        };
        if (refusal is not null)
        {
            throw refusal;
        }
    }

    private sealed record Request(CastVote? Vote, TaskCompletionSource<bool> Done, long Arrived, CancellationToken Stop);
}
