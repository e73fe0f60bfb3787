using System.Globalization;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Tables;

/// <summary>
/// Stores one acceptor's rows about sleeping ledgers, which are idle ledgers that no process has open (docs/reference/formats.md,
/// "Alarms"). An alarm wakes a ledger after a crash, and a timer wakes it for timed work. A change row records that a ledger got blocks.
/// Other rows have each ledger's last known head, and the progress of background tasks.
/// </summary>
/// <remarks>
/// The first write creates the table. If all acceptors lose their tables, the rows are rebuilt by the sweep, a background task that wakes
/// each ledger once. The sweep starts again by itself, because the record of its progress is lost too.
/// </remarks>
/// <param name="table">The table; acceptors may share one.</param>
/// <param name="serviceId">The store's service id.</param>
/// <param name="acceptor">The acceptor's number, from 1.</param>
internal sealed class TableAlarmStore(IStoreTable table, string serviceId, int acceptor) : IAlarmStore
{
    /// <summary>The name of the table.</summary>
    public const string TableName = "SynodAlarms";

    private const int DeletedAtOnce = 16;

    private readonly string _alarms = string.Create(CultureInfo.InvariantCulture, $"{serviceId}_alarm_{acceptor}");
    private readonly string _heads = string.Create(CultureInfo.InvariantCulture, $"{serviceId}_head_{acceptor}");
    private readonly string _notes = string.Create(CultureInfo.InvariantCulture, $"{serviceId}_note_{acceptor}");
    private readonly string _changes = string.Create(CultureInfo.InvariantCulture, $"{serviceId}_change_{acceptor}");

    // The prefix of the partition keys of timers, the rows that wake a ledger for timed work. Each timer has its own partition, so that the
    // table service can spread the load when many timers are due together, as on the first of a month.
    private readonly string _timers = string.Create(CultureInfo.InvariantCulture, $"{serviceId}_timer_{acceptor}_");
    private readonly AlarmDamage _damage = new();

    public ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken) =>
        PutAsync(new TableRow(_alarms, KeyOf(alarm)) { ["Due"] = alarm.Due.Microseconds }, cancellationToken);

    public ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken) =>
        WriteAsync(() => table.DeleteAsync(new TableRow(_alarms, KeyOf(alarm)), cancellationToken), cancellationToken);

    // The range selects all keys that start with "LEDGER_": the backquote is the next character after the underscore, and a ledger's name
    // contains neither.
    public ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) => ReadAsync(
        KeyRange.In(_alarms, after: ledger.Value + "_", before: ledger.Value + "`"), int.MaxValue, AlarmIn, cancellationToken);

    // Reading the whole partition of alarms (rows that say when to wake a ledger) is cheap. From store format 7 on, it has only the alarms
    // of open ledgers, and those left by older formats.
    public ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken) => ReadAsync(
        KeyRange.In(_alarms), int.MaxValue, row => AlarmIn(row) is var alarm && alarm.Due <= until ? alarm : null, cancellationToken);

    public async ValueTask<IReadOnlyList<Alarm>> ReadAmongAsync(IReadOnlyList<LedgerName> ledgers, CancellationToken cancellationToken)
    {
        var last = ledgers[^1].Value;
        var range = KeyRange.In(_alarms, after: ledgers[0].Value, before: last);
        List<Alarm> alarms = [.. ledgers.Count > 1 ? await ReadAsync(range, int.MaxValue, AlarmIn, cancellationToken) : []];

        // The range above misses the last ledger, and can miss any ledger whose name is a prefix of the last one's. The underscore sorts
        // after the digits, so the key "t1_..." is beyond a range that ends at "t19". Read those ledgers one by one.
        foreach (var ledger in ledgers.Where(ledger => last.StartsWith(ledger.Value, StringComparison.Ordinal)))
        {
            alarms.AddRange(await ReadAsync(ledger, cancellationToken));
        }

        return alarms;
    }

    public ValueTask SetTimerAsync(Alarm timer, CancellationToken cancellationToken) => PutAsync(RowOf(timer), cancellationToken);

    public ValueTask DeleteTimerAsync(Alarm timer, CancellationToken cancellationToken) =>
        WriteAsync(() => table.DeleteAsync(RowOf(timer), cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadTimersAsync(TimeKey key, CancellationToken cancellationToken) =>
        ReadAsync(KeyRange.In(PartitionOf(key)), int.MaxValue, TimerIn, cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadDueTimersAsync(
        TimeKey after, Timestamp until, int limit, CancellationToken cancellationToken) => ReadAsync(
        KeyRange.Partitions(after: PartitionOf(after), before: _timers + Pad(until.Microseconds + 1)), limit, TimerIn, cancellationToken);

    public ValueTask AddChangeAsync(ChangeRow change, CancellationToken cancellationToken) =>
        PutAsync(RowOf(_changes, KeyOf(change), change.Head), cancellationToken);

    // A key is "TIME!LEDGER!...". The dollar sign sorts after "!" and before every character of a ledger's name, so the range starts right
    // after all rows of the given time and ledger.
    public ValueTask<IReadOnlyList<ChangeRow>> ReadChangesAsync(TimeKey after, int limit, CancellationToken cancellationToken) => ReadAsync(
        KeyRange.In(_changes, after: $"{Pad(after.Time.Microseconds)}!{after.Ledger}$"), limit, ChangeIn, cancellationToken);

    public async ValueTask<int> DeleteChangesAsync(Timestamp before, int limit, CancellationToken cancellationToken)
    {
        var old = await ReadAsync(KeyRange.In(_changes, before: Pad(before.Microseconds)), limit, row => row, cancellationToken);
        foreach (var some in old.Chunk(DeletedAtOnce))
        {
            await Task.WhenAll(some.Select(row => table.DeleteAsync(row, cancellationToken).AsTask()));
        }

        return old.Count;
    }

    public ValueTask RaiseHeadAsync(SleepingHead head, CancellationToken cancellationToken) => WriteAsync(
        async () =>
        {
            var row = RowOf(_heads, head.Ledger.Value, head);
            while (await table.GetAsync(row.PartitionKey, row.RowKey, cancellationToken) is var found
                && (found is null || Replaces(head, TryParse(found, HeadIn)))
                && await table.WriteAsync(row, found?.Version, cancellationToken) is null)
            {
                // The conditional write lost to another leader's write. Read the row again, and compare again.
            }
        },
        cancellationToken);

    public async ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        await ReadAsync(KeyRange.Row(_heads, ledger.Value), 1, HeadIn, cancellationToken) is [var head] ? head : null;

    public ValueTask<IReadOnlyList<SleepingHead>> ReadHeadsAsync(LedgerName? after, int limit, CancellationToken cancellationToken) =>
        ReadAsync(KeyRange.In(_heads, after: after?.Value ?? "-"), limit, HeadIn, cancellationToken);

    public ValueTask DeleteHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        WriteAsync(() => table.DeleteAsync(new TableRow(_heads, ledger.Value), cancellationToken), cancellationToken);

    public async ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) =>
        await ReadAsync(KeyRange.Row(_notes, name), 1, NoteIn, cancellationToken) is [var note] ? note : null;

    public ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(
        string after, string before, int limit, CancellationToken cancellationToken) =>
        ReadAsync(KeyRange.In(_notes, after, before), limit, NoteIn, cancellationToken);

    public ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken) =>
        WriteAsync(() => table.DeleteAsync(new TableRow(_notes, name), cancellationToken), cancellationToken);

    public ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken) =>
        PutAsync(new TableRow(_notes, note.Name) { ["Revision"] = note.Revision, ["Text"] = note.Text }, cancellationToken);

    public IReadOnlyList<string> TakeDamage() => _damage.Take();

    public long CountDamage() => _damage.Count;

    private static bool Replaces(SleepingHead head, SleepingHead? stored) =>
        stored is null || (stored.Height <= head.Height && stored != head);

    private static string Pad(long number) => number.ToString("D20", CultureInfo.InvariantCulture);

    private static string KeyOf(Alarm alarm) => $"{alarm.Ledger}_{PrepareOf(alarm)}";

    // "!" sorts before every character of a ledger's name, so rows with the same time are sorted by ledger name.
    private static string KeyOf(ChangeRow change) =>
        $"{Pad(change.At.Microseconds)}!{change.Head.Ledger}!{Pad(long.MaxValue - checked((long)change.Head.Height))}";

    private static string PrepareOf(Alarm alarm) =>
        string.Create(CultureInfo.InvariantCulture, $"{alarm.Slot.Number}_{alarm.Ballot.Round}_{alarm.Ballot.Proposer}");

    private static TableRow RowOf(string partition, string key, SleepingHead head)
    {
        var row = new TableRow(partition, key)
        {
            ["Height"] = checked((long)head.Height),
            ["Time"] = head.Time.Microseconds,
            ["Due"] = head.Due.Microseconds,
        };
        if (head.Hash is { } hash)
        {
            row["Hash"] = hash.ToString();
        }

        return row;
    }

    private static StoreNote NoteIn(TableRow row) => new(row.RowKey, NumberIn(row, "Revision"), row["Text"] as string ?? "");

    private static Alarm AlarmIn(TableRow row) => ParseAlarm(row.RowKey, TimeIn(row, "Due"));

    private static Alarm ParseAlarm(string key, Timestamp due)
    {
        if (key.Split('_') is not [var ledger, var slot, var round, var proposer])
        {
            throw new FormatException("The key does not have four parts.");
        }

        var ballot = new Ballot(
            uint.Parse(round, CultureInfo.InvariantCulture),
            new ProposerId(UInt128.Parse(proposer, NumberStyles.HexNumber, CultureInfo.InvariantCulture)));
        var alarm = new Alarm(LedgerName.Parse(ledger), new Slot(ulong.Parse(slot, CultureInfo.InvariantCulture)), ballot, due);

        // Reject a key that parses but is not in canonical form, such as one with a leading zero. A leader deletes an alarm (a row that
        // wakes a ledger) by its canonical key, so this row would stay and wake its ledger at every poll.
        return KeyOf(alarm) == key ? alarm : throw new FormatException("The key has another spelling.");
    }

    private static SleepingHead HeadIn(TableRow row) => HeadIn(row, row.RowKey);

    private static SleepingHead HeadIn(TableRow row, string ledger) =>
        new(LedgerName.Parse(ledger), (ulong)NumberIn(row, "Height"), TimeIn(row, "Time"))
        {
            Due = row.Has("Due") ? TimeIn(row, "Due") : default,
            Hash = row.Has("Hash") ? HashIn(row) : null,
        };

    private static Hash256 HashIn(TableRow row) =>
        Hash256.TryParse(row["Hash"] as string, out var hash) ? hash : throw new FormatException("Hash is not 64 hex digits.");

    private static ChangeRow ChangeIn(TableRow row) => row.RowKey.Split('!') is [var at, var ledger, _]
        ? new ChangeRow(ParseTime(at), HeadIn(row, ledger))
        : throw new FormatException("The key does not have three parts.");

    private static Timestamp ParseTime(string padded)
    {
        var time = new Timestamp(long.Parse(padded, NumberStyles.None, CultureInfo.InvariantCulture));
        return time <= Timestamp.Max && Pad(time.Microseconds) == padded ? time : throw new FormatException("The key has no time.");
    }

    private static Timestamp TimeIn(TableRow row, string property)
    {
        var time = new Timestamp(NumberIn(row, property));
        return time <= Timestamp.Max ? time : throw new FormatException($"{property} is not a time.");
    }

    private static long NumberIn(TableRow row, string property) =>
        row[property] is long number and >= 0 ? number : throw new FormatException($"{property} is missing, or is not a number.");

    private string PartitionOf(TimeKey key) => $"{_timers}{Pad(key.Time.Microseconds)}_{key.Ledger}";

    private TableRow RowOf(Alarm timer) => new(PartitionOf(timer.Key), PrepareOf(timer));

    private Alarm TimerIn(TableRow row) => row.PartitionKey[_timers.Length..].Split('_') is [var due, var ledger]
        ? ParseAlarm($"{ledger}_{row.RowKey}", ParseTime(due))
        : throw new FormatException("The partition key does not end with a time and a ledger.");

    private ValueTask PutAsync(TableRow row, CancellationToken cancellationToken) =>
        WriteAsync(() => table.PutAsync(row, cancellationToken), cancellationToken);

    private ValueTask WriteAsync(Func<ValueTask> write, CancellationToken cancellationToken) =>
        table.WriteOrCreateAsync(write, cancellationToken);

    private async ValueTask<IReadOnlyList<T>> ReadAsync<T>(
        KeyRange range, int limit, Func<TableRow, T?> parse, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return await table.QueryAsync(range, limit, row => TryParse(row, parse), cancellationToken);
        }
        catch (MissingTableException)
        {
            return [];
        }
    }

    private T? TryParse<T>(TableRow row, Func<TableRow, T?> parse)
        where T : class
    {
        try
        {
            return parse(row);
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            _damage.Add(
                $"The store {table.Where}: the row '{row.RowKey}' of the partition '{row.PartitionKey}' is damaged, and is skipped. "
                + "Delete it if this warning stays.");
            return null;
        }
    }
}
