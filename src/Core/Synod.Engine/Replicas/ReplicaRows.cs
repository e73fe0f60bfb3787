using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Replicas;

/// <summary>
/// The bookkeeping rows of a read replica that closes idle ledgers (docs/reference/formats.md, "Read replicas"). They let it know a closed
/// ledger's newest block without opening the ledger. There is a head (the newest block's height, hash and time) for each ledger, a change
/// row that records when each head was stored, and one progress record, the <see cref="ReplicaNote"/>. All are derived data. Any method
/// may throw a <see cref="StoreException"/>.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphore is used.")]
internal sealed class ReplicaRows(ReplicaPorts ports)
{
    private const int RowsAtOnce = 1_000;

    private readonly IAlarmStore _rows = ports.Votes.Alarms ?? throw new ArgumentException("The votes have no alarms.", nameof(ports));
    private readonly SemaphoreSlim _writingNote = new(1);
    private readonly AlarmDamage _damage = new();
    private readonly Lock _lock = new();
    private volatile ReplicaNote? _note;
    private volatile SleepingHead? _newest;

    /// <summary>
    /// A reader of the stored heads (each ledger's newest block), from which this read replica answers its own clients' requests for
    /// ledgers' heads.
    /// </summary>
    public StoreAlarms Stored { get; } = new(StoreAcceptors.Fixed([ports.Votes]), StoreAlarms.ListTimeout, ports.Time);

    /// <summary>The replica's saved progress record; null if it has none, because it has never begun to close idle ledgers.</summary>
    public ReplicaNote? Note => _note;

    /// <summary>
    /// Among the stored heads (newest blocks) of all ledgers, the head whose block has the latest time; null if no head is stored.
    /// </summary>
    public SleepingHead? Newest => _newest;

    private Timestamp Now => Timestamp.From(ports.Time.GetUtcNow());

    /// <summary>
    /// Loads the progress record and <see cref="Newest"/>. The record names the ledger with the newest head (the latest block of all
    /// ledgers). If the record or that head is missing, this scans all stored heads to find the newest.
    /// </summary>
    public async Task LoadAsync()
    {
        _note = await NewReader().ReadNoteAsync<ReplicaNote>(ReplicaNote.Name, CancellationToken.None) is { Sources: not null } note
            ? note
            : null;
        if (LedgerName.TryParse(_note?.Newest, out var ledger) && await FindHeadAsync(ledger) is { } newest)
        {
            UpdateNewest(newest);
            return;
        }

        LedgerName? after = null;
        while (await _rows.ReadHeadsAsync(after, RowsAtOnce, CancellationToken.None) is [.., var last] page)
        {
            UpdateNewest(page.MaxBy(head => head.Time)!);
            after = last.Ledger;
        }
    }

    public ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger) => _rows.FindHeadAsync(ledger, CancellationToken.None);

    /// <summary>Returns descriptions of the damaged rows that reads have skipped since the last call.</summary>
    public string[] TakeDamage() => [.. _damage.Take(), .. _rows.TakeDamage()];

    /// <summary>
    /// Stores a ledger's head (its newest block), and a change row that tells readers when the ledger changed, unless the stored head is
    /// already as high. The ledger's blocks up to that head must be durable.
    /// </summary>
    public async Task StoreAsync(SleepingHead head)
    {
        if ((await FindHeadAsync(head.Ledger))?.Height >= head.Height)
        {
            return;
        }

        // Update the progress record before storing the ledger's head (newest block). After a crash, this method repeats its work only if
        // the head is missing, so the other order could leave the record outdated.
        UpdateNewest(head);
        if (_note?.Newest != _newest!.Ledger.Value)
        {
            await ChangeNoteAsync(note => note);
        }

        // Readers query the change rows (the records of which ledgers got blocks) by block times, which come from the source's clock. So
        // the row's time must not be earlier than its block's time, even if this replica's clock is behind.
        await _rows.AddChangeAsync(new ChangeRow(head.Time > Now ? head.Time : Now, head), CancellationToken.None);
        await _rows.RaiseHeadAsync(head, CancellationToken.None);
    }

    /// <summary>Deletes the stored head (the record of the newest block) of a deleted ledger.</summary>
    public async Task DropAsync(LedgerName ledger)
    {
        if (await FindHeadAsync(ledger) is not null)
        {
            await _rows.DeleteHeadAsync(ledger, CancellationToken.None);
        }
    }

    /// <summary>
    /// Returns the heads (newest blocks) that ledgers have stored since a time; null if the records of changes do not reach back so far, or
    /// one is damaged.
    /// </summary>
    public async Task<SleepingHead[]?> ReadChangedAsync(Timestamp since, CancellationToken cancellationToken) =>
        _note is not null && ports.Time.GetUtcNow() - since.ToDateTimeOffset() <= ChangedLedgers.MaxAge
            ? await ChangedLedgers.ReadHeadsAsync(NewReader(), since, cancellationToken)
            : null;

    /// <summary>
    /// Deletes one batch of the change rows (the records of which ledgers got blocks) that are so old that no reader can ask for them any
    /// more.
    /// </summary>
    /// <returns>True if more may be left.</returns>
    public async Task<bool> TrimAsync()
    {
        var before = Timestamp.From(ports.Time.GetUtcNow() - ChangedLedgers.MaxAge - ChangedLedgers.Overlap);
        return await _rows.DeleteChangesAsync(before, RowsAtOnce, CancellationToken.None) == RowsAtOnce;
    }

    /// <summary>
    /// Updates the progress record, or creates it. It also writes into the record which ledger has the <see cref="Newest"/> head.
    /// </summary>
    public async Task ChangeNoteAsync(Func<ReplicaNote, ReplicaNote> change)
    {
        await _writingNote.WaitAsync();
        try
        {
            var note = change(_note ?? new ReplicaNote(0, new Dictionary<string, SourcePosition>())) with
            {
                Newest = _newest?.Ledger.Value,
            };
            if (note == _note)
            {
                return;
            }

            await _rows.WriteNoteAsync(new StoreNote(ReplicaNote.Name, 1, JsonSerializer.Serialize(note)), CancellationToken.None);
            _note = note;
        }
        finally
        {
            _writingNote.Release();
        }
    }

    private StoreAlarms NewReader() =>
        new(StoreAcceptors.Fixed([ports.Votes]), StoreAlarms.ListTimeout, ports.Time) { OnDamage = _damage.Add };

    private void UpdateNewest(SleepingHead head)
    {
        lock (_lock)
        {
            if (_newest is null || head.Time > _newest.Time || head.Ledger == _newest.Ledger)
            {
                _newest = head;
            }
        }
    }
}

/// <summary>
/// The progress record of a read replica that closes idle ledgers. It lets a restart continue without checking every ledger again.
/// </summary>
/// <param name="Ledgers">How many ledgers, counted in the order of their creation, have been fetched at least once.</param>
/// <param name="Sources">For each source, by its address: how far the replica has processed that source's list of changed ledgers.</param>
internal sealed record ReplicaNote(int Ledgers, IReadOnlyDictionary<string, SourcePosition> Sources)
{
    public const string Name = "follower";

    /// <summary>The ledger with the latest block, among those whose newest block is recorded; null for none.</summary>
    public string? Newest { get; init; }

    /// <summary>
    /// A position in the chain of the ledger list. This replica has destroyed its data of every ledger whose deletion is recorded at or
    /// before this position.
    /// </summary>
    public ulong Purged { get; init; }
}

/// <summary>
/// How far a read replica has processed one source's list of changed ledgers. The times are microseconds of that source's clock.
/// </summary>
/// <param name="Time">The replica has all blocks that the source had at this time.</param>
/// <param name="ComparedAt">When the last weekly comparison of all ledgers' newest blocks with the source's began.</param>
/// <param name="Origin">
/// The origin (log name) of the ledger list at that time. It changes when the source recovers with data loss, which the replica can thus
/// detect.
/// </param>
internal sealed record SourcePosition(long Time, long ComparedAt, string Origin);
