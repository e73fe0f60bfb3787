using System.Text.Json;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Reads and writes, by majority, the small rows that each acceptor stores in addition to its votes. Most serve sleeping ledgers
/// (docs/internals/sleeping.md, "Alarms"): alarms and timers say when to wake a ledger, a head gives its newest block, and a change row
/// says that it has grown. Notes are named records, such as a background task's progress.
/// </summary>
/// <remarks>
/// A write goes to all acceptors, and completes when a majority has it. A read returns the union of a majority's rows, so it sees every
/// completed write. The methods throw <see cref="NoQuorumException"/> if too few acceptors answer.
/// </remarks>
/// <param name="store">The acceptors.</param>
/// <param name="timeout">How long one acceptor may take to answer.</param>
/// <param name="time">The clock for the time-out.</param>
internal sealed class StoreAlarms(IStoreAcceptors store, TimeSpan timeout, TimeProvider time)
{
    public const int HeadsPerPage = 1_000;

    /// <summary>
    /// How many rows one request reads from an acceptor. It applies to timers (when to wake a ledger) and to change rows (which ledgers
    /// have grown).
    /// </summary>
    public const int RowsPerPage = 1_000;

    /// <summary>
    /// The timeout for listing the sleeping ledgers' wake-up rows (alarms) or newest blocks (heads). It is long because one listing may
    /// take many requests, each of several seconds.
    /// </summary>
    public static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(65);

    /// <summary>
    /// Called with a description of each damaged row that a read skips. If null, the descriptions stay in the acceptor's store for another
    /// reader to report.
    /// </summary>
    public Action<string>? OnDamage { get; init; }

    /// <summary>
    /// True once an acceptor has come across a damaged row during a request of this instance, so a listing may have been incomplete.
    /// </summary>
    public bool HasSkipped { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <inheritdoc cref="AcceptorSet.Requests"/>
    public WorkCount? Requests { get; init; }

    // The sets of acceptors of which a request needs a majority. In the binding stage of a change, ledgers switch to the next set one by
    // one. Their rows may then be in either set, so both sets count.
    private int[][] SetsInUse
    {
        get
        {
            var plan = store.Plan;
            return plan.Stage == ChangeStage.Binding ? [NumbersOf(plan.Acceptors), NumbersOf(plan.Next)] : [NumbersOf(plan.Acceptors)];
        }
    }

    public Task SetAsync(Alarm alarm, AcceptorSet set, CancellationToken cancellationToken) =>
        WriteAsync([[.. set.Numbers]], (rows, token) => rows.SetAsync(alarm, token), cancellationToken);

    public Task DeleteAsync(Alarm alarm, AcceptorSet set, CancellationToken cancellationToken) =>
        WriteAsync([[.. set.Numbers]], (rows, token) => rows.DeleteAsync(alarm, token), cancellationToken);

    /// <summary>
    /// Deletes a ledger's alarms (stored requests to wake it) that are older than <paramref name="alarm"/>, that is, those with a lower
    /// slot and ballot.
    /// </summary>
    /// <param name="alarm">The alarm that stays.</param>
    /// <param name="set">The acceptors.</param>
    /// <param name="beforeAtOnce">Awaited before deleting an alarm that is due immediately, as opposed to one with a due time.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task DeleteBelowAsync(Alarm alarm, AcceptorSet set, Func<Task> beforeAtOnce, CancellationToken cancellationToken) => WriteAsync(
        [[.. set.Numbers]],
        async (rows, token) =>
        {
            foreach (var lower in Below(alarm, await rows.ReadAsync(alarm.Ledger, token)))
            {
                if (lower.Due == default)
                {
                    await beforeAtOnce();
                }

                await rows.DeleteAsync(lower, token);
            }
        },
        cancellationToken);

    public Task SetTimerAsync(Alarm timer, AcceptorSet set, CancellationToken cancellationToken) =>
        WriteAsync([[.. set.Numbers]], (rows, token) => rows.SetTimerAsync(timer, token), cancellationToken);

    /// <summary>
    /// Deletes a ledger's outdated timers (stored requests to wake it for timed work): those for the time <paramref name="due"/> that have
    /// a lower slot and ballot than <paramref name="alarm"/>.
    /// </summary>
    public Task DeleteTimersBelowAsync(Alarm alarm, Timestamp due, AcceptorSet set, CancellationToken cancellationToken) => WriteAsync(
        [[.. set.Numbers]],
        (rows, token) => DeleteTimersAsync(rows, new TimeKey(due, alarm.Ledger), timers => Below(alarm, timers), token),
        cancellationToken);

    public Task RaiseHeadAsync(SleepingHead head, AcceptorSet set, CancellationToken cancellationToken) =>
        WriteAsync([[.. set.Numbers]], (rows, token) => rows.RaiseHeadAsync(head, token), cancellationToken);

    public Task AddChangeAsync(ChangeRow change, AcceptorSet set, CancellationToken cancellationToken) =>
        WriteAsync([[.. set.Numbers]], (rows, token) => rows.AddChangeAsync(change, token), cancellationToken);

    /// <summary>
    /// Deletes up to one page of the change rows, which record that a ledger has grown, that were written before the given time.
    /// </summary>
    /// <returns>The largest number of rows that any one acceptor deleted.</returns>
    public async Task<int> DeleteChangesAsync(Timestamp before, CancellationToken cancellationToken) =>
        (await AskAsync(
            store.AlarmsOf, SetsInUse, [], (rows, token) => rows.DeleteChangesAsync(before, RowsPerPage, token), cancellationToken)).Max();

    /// <summary>
    /// Stores the head (newest block's height and hash) of a restored ledger that has no leader yet. If it has timed work, this also
    /// stores the timer that wakes it.
    /// </summary>
    public Task RestoreAsync(SleepingHead head, CancellationToken cancellationToken) => WriteAsync(
        SetsInUse,
        async (rows, token) =>
        {
            // Delete old rows first. The table may be left over from the lost store, in which the ledger's chain was longer.
            await DropAsync(rows, head.Ledger, token);
            await rows.RaiseHeadAsync(head, token);
            if (head.Due != Timestamp.Max)
            {
                // Give this wake-up row a slot and ballot below those of any future leader's row, so that the first leader's clean-up
                // deletes it.
                await rows.SetTimerAsync(new Alarm(head.Ledger, new Slot(head.Height), Ballot.None, head.Due), token);
            }
        },
        cancellationToken);

    /// <summary>
    /// Deletes the rows of a deleted ledger: the record of its newest block (head), and its requests to be woken. Those are all its alarms,
    /// and its timers for the due time that the head records.
    /// </summary>
    public Task DropAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        WriteAsync(SetsInUse, (rows, token) => DropAsync(rows, ledger, token), cancellationToken);

    /// <summary>
    /// Deletes a deleted ledger's timers (stored requests to wake it) for one due time. The key gives the ledger and the time.
    /// </summary>
    public Task DropTimersAsync(TimeKey key, CancellationToken cancellationToken) =>
        WriteAsync(SetsInUse, (rows, token) => DeleteTimersAsync(rows, key, timers => timers, token), cancellationToken);

    /// <summary>True if the key's ledger has a timer, a stored request to wake it, for the key's due time.</summary>
    public async Task<bool> HasTimerAsync(TimeKey key, CancellationToken cancellationToken) =>
        (await ReadAsync((rows, token) => rows.ReadTimersAsync(key, token), cancellationToken)).Any(timers => timers.Count > 0);

    /// <summary>
    /// Reads one page of the timers (stored requests to wake a ledger) that sort after <paramref name="after"/> and are due by
    /// <paramref name="until"/>.
    /// </summary>
    public async Task<RowPage<Alarm>> ReadDueTimersAsync(TimeKey after, Timestamp until, CancellationToken cancellationToken) => Merge(
        await ReadAsync((rows, token) => rows.ReadDueTimersAsync(after, until, RowsPerPage, token), cancellationToken), timer => timer.Key);

    /// <summary>Reads the next page of the change rows, each of which records that a ledger may have got new blocks.</summary>
    public async Task<RowPage<ChangeRow>> ReadChangesAsync(TimeKey after, CancellationToken cancellationToken) =>
        Merge(await ReadAsync((rows, token) => rows.ReadChangesAsync(after, RowsPerPage, token), cancellationToken), row => row.Key);

    /// <summary>
    /// Finds the ledgers that must be woken by <paramref name="until"/>, and returns the earliest alarm (stored request to wake it) of
    /// each, ordered by due time.
    /// </summary>
    public async Task<Alarm[]> ReadDueAsync(Timestamp until, CancellationToken cancellationToken)
    {
        var answers = await ReadAsync((rows, token) => rows.ReadDueAsync(until, token), cancellationToken);
        return [.. answers.SelectMany(alarms => alarms)
            .OrderBy(alarm => alarm.Due).ThenBy(alarm => alarm.Ledger.Value, StringComparer.Ordinal).DistinctBy(alarm => alarm.Ledger)];
    }

    /// <summary>
    /// Returns those of the given ledgers that have a stored request (alarm) to be woken immediately. A ledger has one while its leader is
    /// awake, and after its leader has crashed. The ledgers must be consecutive in the order of names.
    /// </summary>
    public async Task<IEnumerable<LedgerName>> FindArmedAsync(IReadOnlyList<LedgerName> ledgers, CancellationToken cancellationToken)
    {
        var answers = await ReadAsync((rows, token) => rows.ReadAmongAsync(ledgers, token), cancellationToken);
        return answers.SelectMany(alarms => alarms).Where(alarm => alarm.Due == default).Select(alarm => alarm.Ledger).Intersect(ledgers);
    }

    /// <summary>The due time of a ledger's earliest alarm, a stored request to wake it; null if it has none.</summary>
    public async Task<Timestamp?> FindDueAsync(LedgerName ledger, CancellationToken cancellationToken)
    {
        var answers = await ReadAsync((rows, token) => rows.ReadAsync(ledger, token), cancellationToken);
        return answers.SelectMany(alarms => alarms).MinBy(alarm => alarm.Due)?.Due;
    }

    /// <summary>
    /// True if a majority of the acceptors still has a matching alarm (stored request to wake the ledger). Finding the alarm on one
    /// acceptor would prove nothing, since that acceptor may have missed the alarm's deletion.
    /// </summary>
    public async Task<bool> IsUndeletedAsync(LedgerName ledger, Func<Alarm, bool> matches, CancellationToken cancellationToken)
    {
        try
        {
            // Treat an acceptor that lacks the wake-up row as failed, so that the read waits for the other acceptors. This one may just
            // have missed the write.
            await ReadAsync<bool>(
                async (rows, token) => (await rows.ReadAsync(ledger, token)).Any(matches) ? true : throw new StoreException("No alarm."),
                cancellationToken);
            return true;
        }
        catch (NoQuorumException)
        {
            return false;
        }
    }

    /// <summary>
    /// Returns the height and hash of a ledger's newest block when the ledger last fell asleep; null if it never has. The ledger may have
    /// woken and grown since.
    /// </summary>
    public async Task<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        (await ReadAsync((rows, token) => rows.FindHeadAsync(ledger, token), cancellationToken))
            .MaxBy(head => (head?.Height, head?.Due));

    /// <summary>
    /// Reads one page of the records of the sleeping ledgers' newest blocks, in the order of the ledgers' names. The result is empty after
    /// the last page.
    /// </summary>
    public async Task<SleepingHead[]> ReadHeadsAsync(LedgerName? after, CancellationToken cancellationToken)
    {
        var pages = await ReadAsync((rows, token) => rows.ReadHeadsAsync(after, HeadsPerPage, token), cancellationToken);

        // Cut the union to one page. Beyond that point an acceptor may have rows that were not read, so the union could be incomplete.
        return [.. pages.SelectMany(page => page).OrderBy(head => head.Ledger.Value, StringComparer.Ordinal)
            .ThenByDescending(head => (head.Height, head.Due)).DistinctBy(head => head.Ledger).Take(HeadsPerPage)];
    }

    /// <summary>
    /// Reads a named JSON record. Returns null if it is missing or damaged, in which case a task that keeps its progress there starts over.
    /// </summary>
    public async Task<T?> ReadNoteAsync<T>(string name, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return await FindNoteAsync(name, cancellationToken) is { } note ? JsonSerializer.Deserialize<T>(note.Text) : null;
        }
        catch (JsonException)
        {
            OnDamage?.Invoke($"The note '{name}' beside the alarms is damaged.");
            return null;
        }
    }

    /// <summary>
    /// Writes a named JSON record with the next revision. If two processes write at once, either one's record may remain.
    /// </summary>
    public async Task WriteNoteAsync<T>(string name, T value, CancellationToken cancellationToken)
    {
        var before = await FindNoteAsync(name, cancellationToken);
        var note = new StoreNote(name, (before?.Revision ?? 0) + 1, JsonSerializer.Serialize(value));
        await PutNoteAsync(note, cancellationToken);
    }

    /// <summary>Writes a record with the revision that it already has, without reading the stored one first.</summary>
    public Task PutNoteAsync(StoreNote note, CancellationToken cancellationToken) =>
        WriteAsync(store.NotesOf, SetsInUse, (rows, token) => rows.WriteNoteAsync(note, token), cancellationToken);

    public Task DeleteNoteAsync(string name, CancellationToken cancellationToken) =>
        WriteAsync(store.NotesOf, SetsInUse, (rows, token) => rows.DeleteNoteAsync(name, token), cancellationToken);

    /// <summary>Reads a named record from a majority of the acceptors, and returns each version that they hold.</summary>
    public async Task<IEnumerable<StoreNote>> ReadCopiesOfNoteAsync(string name, CancellationToken cancellationToken) =>
        (await AskNotesAsync((rows, token) => rows.ReadNoteAsync(name, token), cancellationToken)).OfType<StoreNote>();

    /// <summary>
    /// Reads one page of the records whose names begin with <paramref name="group"/> and an underscore, in the order of their names. The
    /// result is empty after the last page.
    /// </summary>
    public async Task<StoreNote[]> ReadNotesAsync(string group, string? after, CancellationToken cancellationToken)
    {
        // The backquote is the character after the underscore in ASCII, so it is the upper bound for names with this prefix.
        var pages = await AskNotesAsync(
            (rows, token) => rows.ReadNotesAsync(after ?? group + "_", group + "`", RowsPerPage, token), cancellationToken);
        return [.. pages.SelectMany(page => page).DistinctBy(note => note.Name)
            .OrderBy(note => note.Name, StringComparer.Ordinal).Take(RowsPerPage)];
    }

    /// <summary>Copies a named record, if it exists, to a majority of another set of acceptors. A newer revision there is kept.</summary>
    public async Task CopyNoteAsync(string name, IEnumerable<AcceptorPlace> set, CancellationToken cancellationToken)
    {
        if (await FindNoteAsync(name, cancellationToken) is not { } note)
        {
            return;
        }

        await WriteAsync(
            store.NotesOf, [NumbersOf(set)],
            async (rows, token) =>
            {
                if (await rows.ReadNoteAsync(name, token) is not { } own || own.Revision < note.Revision)
                {
                    await rows.WriteNoteAsync(note, token);
                }
            },
            cancellationToken);
    }

    private static int[] NumbersOf(IEnumerable<AcceptorPlace> places) => [.. places.Select(place => place.Number)];

    private static IEnumerable<Alarm> Below(Alarm alarm, IEnumerable<Alarm> others) => others.Where(other => other.IsBelow(alarm));

    private static async ValueTask DropAsync(IAlarmStore rows, LedgerName ledger, CancellationToken token)
    {
        var head = await rows.FindHeadAsync(ledger, token);
        if (head is not null && head.Due != Timestamp.Max)
        {
            await DeleteTimersAsync(rows, new TimeKey(head.Due, ledger), timers => timers, token);
        }

        await rows.DeleteHeadAsync(ledger, token);
        foreach (var alarm in await rows.ReadAsync(ledger, token))
        {
            await rows.DeleteAsync(alarm, token);
        }
    }

    private static async ValueTask DeleteTimersAsync(
        IAlarmStore rows, TimeKey key, Func<IEnumerable<Alarm>, IEnumerable<Alarm>> choose, CancellationToken token)
    {
        foreach (var timer in choose(await rows.ReadTimersAsync(key, token)))
        {
            await rows.DeleteTimerAsync(timer, token);
        }
    }

    // Merges the acceptors' pages of rows into one. An acceptor whose page is full may have more rows after its last key, so the union is
    // complete only up to that key. The result therefore ends at the lowest such key.
    private static RowPage<T> Merge<T>(List<IReadOnlyList<T>> pages, Func<T, TimeKey> keyOf)
    {
        var rows = pages.SelectMany(page => page).Distinct().OrderBy(keyOf, TimeKey.Order);
        TimeKey[] ends = [.. pages.Where(page => page.Count == RowsPerPage).Select(page => keyOf(page[^1])).Order(TimeKey.Order)];
        return ends is [var end, ..]
            ? new RowPage<T>([.. rows.TakeWhile(row => TimeKey.Order.Compare(keyOf(row), end) <= 0)], end)
            : new RowPage<T>([.. rows], Next: null);
    }

    private void ReportDamage(INoteStore rows, long countBefore)
    {
        // Detect damaged rows by the counter, and not through TakeDamage: a concurrent reader may already have taken their descriptions.
        if (rows.CountDamage() != countBefore)
        {
            HasSkipped = true;
        }

        if (OnDamage is null)
        {
            return;
        }

        foreach (var description in rows.TakeDamage())
        {
            OnDamage(description);
        }
    }

    private async Task<StoreNote?> FindNoteAsync(string name, CancellationToken cancellationToken) =>
        (await ReadCopiesOfNoteAsync(name, cancellationToken)).MaxBy(note => note.Revision);

    private Task<List<T>> ReadAsync<T>(Func<IAlarmStore, CancellationToken, ValueTask<T>> read, CancellationToken cancellationToken) =>
        AskAsync(store.AlarmsOf, SetsInUse, [], read, cancellationToken);

    private Task<List<T>> AskNotesAsync<T>(Func<INoteStore, CancellationToken, ValueTask<T>> read, CancellationToken cancellationToken) =>
        AskAsync(store.NotesOf, SetsInUse, [], read, cancellationToken);

    private Task<List<bool>> WriteAsync(
        int[][] sets, Func<IAlarmStore, CancellationToken, ValueTask> write, CancellationToken cancellationToken) =>
        WriteAsync(store.AlarmsOf, sets, write, cancellationToken);

    private Task<List<bool>> WriteAsync<TRows>(
        Func<int, TRows?> open, int[][] sets, Func<TRows, CancellationToken, ValueTask> write, CancellationToken cancellationToken)
        where TRows : class, INoteStore => AskAsync(
        open, sets, NumbersOf(store.Plan.All),
        async (rows, token) =>
        {
            await write(rows, token);
            return true;
        },
        cancellationToken);

    /// <summary>
    /// Sends a request to the acceptors in <paramref name="sets"/> and in <paramref name="others"/>, and returns once a majority of each
    /// set has answered. The other acceptors are not waited for.
    /// </summary>
    private async Task<List<T>> AskAsync<TRows, T>(
        Func<int, TRows?> open, int[][] sets, int[] others, Func<TRows, CancellationToken, ValueTask<T>> ask,
        CancellationToken cancellationToken)
        where TRows : class, INoteStore
    {
        var asked = sets.SelectMany(set => set).Union(others);
        var pending = asked.Select(number => AskOneAsync(open, number, ask, cancellationToken)).ToList();
        var answered = new HashSet<int>();
        var answers = new List<T>();
        var failures = new List<Exception>();
        while (!sets.All(set => set.Count(answered.Contains) >= Quorum.Majority(set.Length)))
        {
            if (pending.Count == 0)
            {
                cancellationToken.ThrowIfCancellationRequested();
                throw new NoQuorumException(failures);
            }

            var done = await Task.WhenAny(pending);
            pending.Remove(done);
            var (number, answer, failure) = await done;
            if (failure is null)
            {
                answered.Add(number);
                answers.Add(answer!);
            }
            else
            {
                failures.Add(failure);
            }
        }

        return answers;
    }

    // Returns a failure instead of throwing it. A majority may answer without this task, and an exception would then go unobserved.
    private async Task<(int Number, T? Answer, Exception? Failure)> AskOneAsync<TRows, T>(
        Func<int, TRows?> open, int number, Func<TRows, CancellationToken, ValueTask<T>> ask, CancellationToken cancellationToken)
        where TRows : class, INoteStore
    {
        using var limit = new CancellationTokenSource(timeout, time);
        using var caller = cancellationToken.UnsafeRegister(static limit => ((CancellationTokenSource)limit!).Cancel(), limit);
        Requests?.Begin();
        try
        {
            var rows = open(number) ?? throw new StoreException($"Acceptor {number} is lost.");
            var damageBefore = rows.CountDamage();

            // A store that hangs on its disk ignores the token, so the wait is cancelled instead.
            var answer = await ask(rows, limit.Token).AsTask().WaitAsync(limit.Token);
            ReportDamage(rows, damageBefore);
            return (number, answer, null);
        }
        catch (OperationCanceledException e)
        {
            return (number, default, NoAnswer.From($"Acceptor {number}", timeout, e));
        }
        catch (Exception e) when (e is StoreException or NoQuorumException or ObjectDisposedException)
        {
            return (number, default, e);
        }
        finally
        {
            Requests?.End();
        }
    }
}

/// <summary>
/// One page of rows in the order of their keys: timers (when to wake a ledger) or change rows (which ledgers have grown).
/// </summary>
/// <param name="Rows">The rows.</param>
/// <param name="Next">The key after which the next page begins; null after the last page.</param>
internal sealed record RowPage<T>(IReadOnlyList<T> Rows, TimeKey? Next);
