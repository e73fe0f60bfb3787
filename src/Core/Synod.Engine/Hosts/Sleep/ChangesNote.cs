using System.Globalization;
using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>
/// A stored record that says since when the change rows, which list the ledgers that got blocks, are complete. Readers must not rely on the
/// rows for any earlier time (docs/reference/formats.md, "Alarms").
/// </summary>
/// <param name="Store">
/// The store's id in hex. After a restore, the table may still contain the record of another store, which is then ignored.
/// </param>
/// <param name="Set">The number of the acceptor set that has the change rows.</param>
/// <param name="From">
/// The time since which the rows are complete, in microseconds; 0 if the store has had change rows since its creation.
/// </param>
internal sealed record ChangesNote(string Store, int Set, long From)
{
    public const string Name = "changes";

    /// <summary>Creates a record for the store's current set of acceptors.</summary>
    public static ChangesNote For(IStoreAcceptors store, long from) => new(IdOf(store), store.Plan.Set, from);

    /// <summary>
    /// True if this record belongs to the store, and all leaders write their change rows (which list the ledgers that got blocks) to the
    /// set of acceptors that this record names.
    /// </summary>
    public bool IsFor(IStoreAcceptors store) =>
        Store == IdOf(store) && store.Plan is { Stage: not ChangeStage.Binding } plan && plan.Set == Set;

    /// <summary>
    /// True if this record belongs to the store, and names its current set of acceptors. Unlike <see cref="IsFor"/>, it stays true while
    /// that set is being replaced (<see cref="ChangeStage.Binding"/>), when some leaders already record their ledgers' changes on the new
    /// set.
    /// </summary>
    public bool IsForBaseOf(IStoreAcceptors store) => Store == IdOf(store) && store.Plan.Set == Set;

    /// <summary>Formats a store's id as stored records contain it: 32 hex digits.</summary>
    public static string IdOf(IStoreAcceptors store) => store.Store.ToString("x32", CultureInfo.InvariantCulture);
}
