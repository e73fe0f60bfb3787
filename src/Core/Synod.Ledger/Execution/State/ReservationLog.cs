using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// The reservations across shards that a shard's newest blocks have captured in part or ended. Participants ask for these, instead of
/// asking about each open reservation. The log is only in memory, and begins at the snapshot from which the state was loaded.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ReservationLog
{
    // The log keeps one change for this many open reservations. A participant that falls further behind asks about all its legs again,
    // which therefore costs at most this many queries for each change.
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
    /// <param name="state">The state, with the reservations after the block and the tree before it.</param>
    /// <param name="touched">The reservations that the block made, reduced or ended.</param>
    internal void Append(ShardState state, IReadOnlyList<PendingDraft> touched)
    {
        for (var i = 0; i < touched.Count; i++)
        {
            if (touched[i] is { IsOpen: false } or { Reservation.LastCapture: not null } && HasParticipant(state, touched[i].Reservation))
            {
                _changes.Add((state.TreeSize, touched[i].Reservation));
            }
        }

        var kept = Math.Max(MinKept, state.PendingIds.Count / OpenPerChange);
        if (_changes.Count > 2 * kept)
        {
            Start = _changes[^(kept + 1)].Position + 1;
            _changes = _changes[^kept..];
        }
    }

    private static bool HasParticipant(ShardState state, Reservation reservation) => reservation.Transfers.Any(one =>
        state.Layout.ShardOf(one.Debit) != state.Key.Number || state.Layout.ShardOf(one.Credit) != state.Key.Number);
}
