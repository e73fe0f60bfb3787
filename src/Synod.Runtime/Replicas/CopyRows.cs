using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Synod.Runtime;

/// <summary>
/// The rows that a read replica keeps beside its votes while it closes idle copies (docs/reference/formats.md, "Read replicas"): a head for
/// each copy, change rows, and its positions. All are derived. Any method may throw a <see cref="StoreException"/>.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphore is used.")]
internal sealed class CopyRows(FollowerPorts ports)
{
    private const int RowsAtOnce = 1_000;

    private readonly IAlarmStore _rows = ports.Votes.Alarms ?? throw new ArgumentException("The votes have no alarms.", nameof(ports));
    private readonly SemaphoreSlim _noting = new(1);
    private readonly AlarmDamage _damage = new();
    private readonly Lock _lock = new();
    private volatile FollowerNote? _note;
    private volatile SleepingHead? _newest;

    /// <summary>The same rows, for the read replica's own list of heads.</summary>
    public StoreAlarms Stored { get; } = new(StoreAcceptors.Fixed([ports.Votes]), StoreAlarms.ListTimeout, ports.Time);

    /// <summary>The positions; null if no copy was ever closed.</summary>
    public FollowerNote? Note => _note;

    /// <summary>The stored head with the newest block; null for none.</summary>
    public SleepingHead? Newest => _newest;

    private Timestamp Now => Timestamp.From(ports.Time.GetUtcNow());

    /// <summary>Reads the note, and the head that it names. Without that head, it looks through all for the newest.</summary>
    public async Task LoadAsync()
    {
        _note = await NewReader().ReadNoteAsync<FollowerNote>(FollowerNote.Name, CancellationToken.None) is { Sources: not null } note
            ? note
            : null;
        if (LedgerName.TryParse(_note?.Newest, out var ledger) && await FindHeadAsync(ledger) is { } newest)
        {
            NoteNewest(newest);
            return;
        }

        LedgerName? after = null;
        while (await _rows.ReadHeadsAsync(after, RowsAtOnce, CancellationToken.None) is [.., var last] page)
        {
            NoteNewest(page.MaxBy(head => head.Time)!);
            after = last.Ledger;
        }
    }

    public ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger) => _rows.FindHeadAsync(ledger, CancellationToken.None);

    /// <summary>The damaged rows that any read has skipped since the last call.</summary>
    public string[] TakeDamage() => [.. _damage.Take(), .. _rows.TakeDamage()];

    /// <summary>Stores the head of a copy whose blocks are durable.</summary>
    public async Task StoreAsync(SleepingHead head)
    {
        if ((await FindHeadAsync(head.Ledger))?.Height >= head.Height)
        {
            return;
        }

        // The note comes first: after a crash, only a head that is missing is stored again.
        NoteNewest(head);
        if (_note?.Newest != _newest!.Ledger.Value)
        {
            await ChangeNoteAsync(note => note);
        }

        // A reader of the change rows asks by the times of blocks, which are from the source's clock.
        await _rows.AddChangeAsync(new ChangeRow(head.Time > Now ? head.Time : Now, head), CancellationToken.None);
        await _rows.RaiseHeadAsync(head, CancellationToken.None);
    }

    /// <summary>Deletes the head of a deleted ledger.</summary>
    public async Task DropAsync(LedgerName ledger)
    {
        if (await FindHeadAsync(ledger) is not null)
        {
            await _rows.DeleteHeadAsync(ledger, CancellationToken.None);
        }
    }

    /// <summary>The heads that were stored since a time; null if the change rows do not reach back so far, or one is damaged.</summary>
    public async Task<SleepingHead[]?> ReadChangedAsync(Timestamp since, CancellationToken cancellationToken) =>
        _note is not null && ports.Time.GetUtcNow() - since.ToDateTimeOffset() <= ChangedLedgers.MaxAge
            ? await ChangedLedgers.ReadHeadsAsync(NewReader(), since, cancellationToken)
            : null;

    /// <summary>Deletes some change rows that no reader may ask for.</summary>
    /// <returns>True if more may be left.</returns>
    public async Task<bool> TrimAsync()
    {
        var before = Timestamp.From(ports.Time.GetUtcNow() - ChangedLedgers.MaxAge - ChangedLedgers.Overlap);
        return await _rows.DeleteChangesAsync(before, RowsAtOnce, CancellationToken.None) == RowsAtOnce;
    }

    /// <summary>Changes the note, or writes the first one. It also names the <see cref="Newest"/> head there.</summary>
    public async Task ChangeNoteAsync(Func<FollowerNote, FollowerNote> change)
    {
        await _noting.WaitAsync();
        try
        {
            var note = change(_note ?? new FollowerNote(0, new Dictionary<string, SourcePosition>())) with
            {
                Newest = _newest?.Ledger.Value,
            };
            if (note == _note)
            {
                return;
            }

            await _rows.WriteNoteAsync(new StoreNote(FollowerNote.Name, 1, JsonSerializer.Serialize(note)), CancellationToken.None);
            _note = note;
        }
        finally
        {
            _noting.Release();
        }
    }

    private StoreAlarms NewReader() =>
        new(StoreAcceptors.Fixed([ports.Votes]), StoreAlarms.ListTimeout, ports.Time) { OnDamage = _damage.Add };

    private void NoteNewest(SleepingHead head)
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

/// <summary>How far a read replica that closes idle copies has got.</summary>
/// <param name="Ledgers">This many ledgers, by age, were fetched at least once.</param>
/// <param name="Sources">The position in each source's changes, by its address.</param>
internal sealed record FollowerNote(int Ledgers, IReadOnlyDictionary<string, SourcePosition> Sources)
{
    public const string Name = "follower";

    /// <summary>The ledger whose stored head has the newest block; null for none.</summary>
    public string? Newest { get; init; }

    /// <summary>The copies of all ledgers whose tombstones are up to this position of the directory's tree are purged.</summary>
    public ulong Purged { get; init; }
}

/// <summary>A read replica's position in the changes of one source. The times are microseconds of that source's clock.</summary>
/// <param name="Time">The copy has all that the source had then.</param>
/// <param name="ComparedAt">When the last weekly comparison of all heads began.</param>
/// <param name="Origin">The directory's origin then, which names the timeline.</param>
internal sealed record SourcePosition(long Time, long ComparedAt, string Origin);
