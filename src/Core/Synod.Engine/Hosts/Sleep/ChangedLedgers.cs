using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// The ledgers that may have got a new block since a given time (docs/internals/sleeping.md, "Change rows"). It never includes the ledger
/// list, ledgers of several shards or consortium ledgers. It may include deleted ledgers.
/// </summary>
/// <param name="Awake">
/// The ledgers that have a leader, or whose leader ended without falling asleep. The newest blocks that they recorded at their last sleep
/// may be outdated, so the caller must read their chains.
/// </param>
/// <param name="Heads">The head (newest block) of each ledger that has changed, sorted by name. It may include awake ledgers.</param>
public sealed record ChangedLedgers(IReadOnlySet<LedgerName> Awake, IReadOnlyList<SleepingHead> Heads)
{
    /// <summary>
    /// The default allowance for the difference between a reader's clock and the leaders' clocks. Readers look this much further back.
    /// </summary>
    public static readonly TimeSpan Overlap = ChangeRow.Overlap;

    /// <summary>How far into the past a reader may ask for changes.</summary>
    public static readonly TimeSpan MaxAge = ChangeRow.MaxAge;

    /// <summary>Finds each ledger with a block that was chosen after a time, and before this call.</summary>
    /// <param name="store">The acceptors. They are only read.</param>
    /// <param name="since">
    /// The time by the reader's clock just before its last complete read, after which there must have been no recovery with data loss.
    /// </param>
    /// <param name="overlap">By how much the clocks may differ.</param>
    /// <param name="time">The reader's clock.</param>
    /// <param name="onDamage">Gets a description of each damaged row.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>
    /// Null if the change rows (the records of which ledgers got blocks) do not go back to <paramref name="since"/>, or one of them is
    /// damaged. The caller must then check every ledger.
    /// </returns>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="StoreException">The plan of the acceptors cannot be read.</exception>
    public static async Task<ChangedLedgers?> ReadAsync(
        IStoreAcceptors store, Timestamp since, TimeSpan overlap, TimeProvider time, Action<string> onDamage,
        CancellationToken cancellationToken)
    {
        if (!store.KeepsAlarms)
        {
            return null;
        }

        // Read the alarms (which mark ledgers as awake) first, and the change rows (which record that a ledger got blocks) second. A leader
        // deletes its alarm only after a majority has its change row, so this order cannot miss both.
        var rows = new StoreAlarms(store, StoreAlarms.ListTimeout, time) { OnDamage = onDamage };
        var armed = await rows.ReadDueAsync(default, cancellationToken);
        return await ReadAfterAsync(store, rows, since, overlap, bindingSet: null, time, cancellationToken) is { } heads
            ? new ChangedLedgers(armed.Select(alarm => alarm.Ledger).ToHashSet(), heads)
            : null;
    }

    /// <summary>
    /// Returns the newest blocks (<see cref="Heads"/>) of the changed ledgers like <see cref="ReadAsync"/>, but not which ledgers are
    /// awake. It is for a caller that has already asked the leaders about those. Null if the records of changes do not go back far enough,
    /// or one is damaged.
    /// </summary>
    /// <remarks>
    /// It also works during a change of the acceptors that reached <see cref="ChangeStage.Binding"/> before the call, because each read
    /// then asks both the old and the new acceptors.
    /// </remarks>
    internal static Task<SleepingHead[]?> ReadAsleepAsync(
        IStoreAcceptors store, Timestamp since, TimeSpan overlap, TimeProvider time, Action<string> onDamage,
        CancellationToken cancellationToken)
    {
        var plan = store.Plan;
        var rows = new StoreAlarms(store, StoreAlarms.ListTimeout, time) { OnDamage = onDamage };
        return ReadAfterAsync(store, rows, since, overlap, plan.Stage == ChangeStage.Binding ? plan.Set : null, time, cancellationToken);
    }

    private static async Task<SleepingHead[]?> ReadAfterAsync(
        IStoreAcceptors store, StoreAlarms rows, Timestamp since, TimeSpan overlap, int? bindingSet, TimeProvider time,
        CancellationToken stop)
    {
        // A time in the future means that a clock was set back.
        var age = time.GetUtcNow() - since.ToDateTimeOffset();
        if (!store.KeepsAlarms || age > MaxAge || age < -overlap)
        {
            return null;
        }

        var from = Timestamp.From(since.ToDateTimeOffset() - overlap);
        var note = await rows.ReadNoteAsync<ChangesNote>(ChangesNote.Name, stop);
        if (note is null || from.Microseconds < note.From)
        {
            return null;
        }

        var heads = await ReadHeadsAsync(rows, from, stop);

        // Checked last, since a change of the acceptors may have begun during the reads.
        if (!await StoreHome.TryReadAsync(store, store.RefreshAsync, time, stop))
        {
            return null;
        }

        var isCovered = bindingSet == note.Set ? note.IsForBaseOf(store) : note.IsFor(store);
        return isCovered ? heads : null;
    }

    /// <summary>
    /// Returns the newest block of each ledger that the change rows (the records of which ledgers got blocks) list from a time on; null if
    /// a damaged row was skipped.
    /// </summary>
    internal static async Task<SleepingHead[]?> ReadHeadsAsync(StoreAlarms rows, Timestamp from, CancellationToken cancellationToken)
    {
        var heads = new SortedDictionary<string, SleepingHead>(StringComparer.Ordinal);
        TimeKey? next = new TimeKey(from);
        while (next is { } after)
        {
            var page = await rows.ReadChangesAsync(after, cancellationToken);
            foreach (var head in page.Rows.Select(row => row.Head))
            {
                if (!heads.TryGetValue(head.Ledger.Value, out var known) || known.Height < head.Height)
                {
                    heads[head.Ledger.Value] = head;
                }
            }

            next = page.Next;
        }

        return rows.HasSkipped ? null : [.. heads.Values];
    }
}
