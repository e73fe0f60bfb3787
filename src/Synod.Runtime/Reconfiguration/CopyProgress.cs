namespace Synod.Runtime;

/// <summary>The saved progress of one change of the acceptors. A restart repeats the slots since the last save.</summary>
internal sealed class CopyProgress
{
    /// <summary>After this many settled slots the note is saved: one flush beside the several that the slots took.</summary>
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

    /// <summary>How many slots of all chains are noted as settled.</summary>
    public ulong Settled { get; private set; }

    /// <summary>Reads the progress that an earlier process has saved.</summary>
    public static async ValueTask<CopyProgress> ReadAsync(ICopyNotes? notes, UInt128 store, AcceptorPlan plan)
    {
        var change = $"{store:x32} {plan.Set} {AcceptorPlan.NumbersOf(plan.Next)}";
        return new CopyProgress(notes, change, notes is null ? [] : new(await notes.ReadAsync(change)));
    }

    /// <summary>The last slot of a chain that is noted as settled; 0 for none.</summary>
    public ulong Of(ShardKey chain) => _settled.GetValueOrDefault(chain);

    /// <summary>Notes that all slots of a chain up to this one are settled.</summary>
    public async ValueTask NoteAsync(ShardKey chain, ulong settled)
    {
        // A mark that was not confirmed is withdrawn at once.
        var isWithdrawn = settled < Of(chain);
        _unsaved += isWithdrawn ? 0 : settled - Of(chain);
        Settled = Settled - Of(chain) + settled;
        _settled[chain] = settled;

        // The note lists every chain, so with a fixed interval its cost would grow with the square of their number.
        if ((isWithdrawn || _unsaved >= (ulong)Math.Max(Interval, _settled.Count)) && _notes is not null)
        {
            _unsaved = 0;
            try
            {
                await _notes.WriteAsync(_change, _settled);
            }
            catch (StoreException)
            {
                // The change may be the way off a full disk, so it goes on without the note.
            }
        }
    }
}
