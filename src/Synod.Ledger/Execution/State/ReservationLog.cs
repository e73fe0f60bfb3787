namespace Synod.Ledger;

/// <summary>
/// The reservations that a shard's newest blocks have captured in part or ended. Participants ask for these, instead of asking about each
/// open reservation. The log is only in memory, and begins at the snapshot from which the state was loaded.
/// </summary>
public sealed class ReservationLog
{
    // The log keeps one change for this many open reservations. A participant that falls further behind asks about all its legs again,
    // which therefore costs at most this many questions for each change.
    private const int OpenPerChange = 8;
    private const int MinKept = 256;

    // The position of a change is that of its block's first entry.
    private List<(ulong Position, Reservation Reservation)> _changes = [];

    internal ReservationLog()
    {
    }

    /// <summary>The size of the tree from which on the log has every change.</summary>
    public ulong Start { get; internal set; }

    /// <summary>Returns the changes from a size of the tree on. It returns whole blocks, until it has at least a number of them.</summary>
    /// <returns>The changed reservations, and the position at which the next page begins; null if there is none.</returns>
    public (IReadOnlyList<Reservation> Changed, ulong? Next) From(ulong size, int count)
    {
        var changed = new List<Reservation>();
        for (var i = _changes.FindLastIndex(change => change.Position < size) + 1; i < _changes.Count; i++)
        {
            if (changed.Count >= count && _changes[i].Position > _changes[i - 1].Position)
            {
                return (changed, _changes[i].Position);
            }

            changed.Add(_changes[i].Reservation);
        }

        return (changed, null);
    }

    /// <summary>Appends the changes of a block.</summary>
    /// <param name="position">The position of the block's first entry.</param>
    /// <param name="touched">The reservations that the block made, reduced or ended.</param>
    /// <param name="open">How many reservations are open after the block.</param>
    internal void Append(ulong position, IReadOnlyList<PendingDraft> touched, int open)
    {
        for (var i = 0; i < touched.Count; i++)
        {
            if (touched[i] is { IsOpen: false } or { Reservation.LastCapture: not null })
            {
                _changes.Add((position, touched[i].Reservation));
            }
        }

        var kept = Math.Max(MinKept, open / OpenPerChange);
        if (_changes.Count > 2 * kept)
        {
            Start = _changes[^(kept + 1)].Position + 1;
            _changes = _changes[^kept..];
        }
    }
}
