using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>
/// Tracks how far a change of the acceptors has copied each chain, and saves that periodically. After a restart, the slots since the last
/// save are copied again.
/// </summary>
internal sealed class CopyProgress
{
    /// <summary>
    /// The progress is saved after at least this many copied slots. A save adds one disk flush to the several that copying these slots
    /// took.
    /// </summary>
    public const int Interval = 8192;

    private readonly ICopyNotes? _notes;
    private readonly string _change;
    private readonly Dictionary<ShardKey, ulong> _settled;
    private ulong _unsaved;

    private CopyProgress(ICopyNotes? notes, string change, Dictionary<ShardKey, ulong> settled)
    {
        _notes = notes;
        _change = change;
        _settled = settled;
        Settled = settled.Values.Aggregate(0UL, (sum, slot) => sum + slot);
    }

    /// <summary>The total number of slots, over all chains, that are recorded as copied.</summary>
    public ulong Settled { get; private set; }

    /// <summary>Reads the progress that an earlier process has saved.</summary>
    public static async ValueTask<CopyProgress> ReadAsync(ICopyNotes? notes, UInt128 store, AcceptorPlan plan)
    {
        var change = $"{store:x32} {plan.Set} {AcceptorPlan.NumbersOf(plan.Next)}";
        return new CopyProgress(notes, change, notes is null ? [] : new(await notes.ReadAsync(change)));
    }

    /// <summary>Returns the slot up to which a chain is recorded as copied; 0 for none.</summary>
    public ulong Of(ShardKey chain) => _settled.GetValueOrDefault(chain);

    /// <summary>
    /// Records that a chain is copied up to the slot <paramref name="settled"/>, and saves the progress if a save is due.
    /// </summary>
    public async ValueTask NoteAsync(ShardKey chain, ulong settled)
    {
        // The progress moves back if the new acceptors did not confirm the position that an earlier process saved. Save the lower position
        // at once.
        var isWithdrawn = settled < Of(chain);
        _unsaved += isWithdrawn ? 0 : settled - Of(chain);
        Settled = Settled - Of(chain) + settled;
        _settled[chain] = settled;

        // Each save writes the positions of all chains. So the interval grows with the number of chains, or the total cost would be
        // quadratic.
        if ((isWithdrawn || _unsaved >= (ulong)Math.Max(Interval, _settled.Count)) && _notes is not null)
        {
            _unsaved = 0;
            try
            {
                await _notes.WriteAsync(_change, _settled);
            }
            catch (StoreException)
            {
                // Continue without saving. The purpose of the change may be to replace this full disk.
            }
        }
    }
}
