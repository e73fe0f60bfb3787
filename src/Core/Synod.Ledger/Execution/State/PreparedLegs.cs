using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// A shard's prepared legs as readers see them. The legs of transactions that are known to be pending are <i>marked</i>, and only added up
/// (docs/internals/cross-shard.md, "Legs of pending transactions").
/// </summary>
/// <remarks>Marks may change while the next block is executed, but not while one is committed, or by two threads at once.</remarks>
/// <param name="state">The shard's state.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PreparedLegs(ShardState state)
{
    private HoldBook Book => state.HoldBook;

    /// <summary>An account's unmarked legs, and the summary of the others; null if it has no legs at all.</summary>
    /// <param name="id">The account.</param>
    /// <param name="maxPending">The list ends before it would have more than this many legs of pending transactions.</param>
    public (IReadOnlyList<Hold> Holds, LegSummary? Summary) Of(AccountId id, int maxPending)
    {
        var place = Book.Count == 0 ? -1 : state.PlaceOf(id);
        if (Book.Of(place).FirstOrDefault() is not { } newest)
        {
            return ([], null);
        }

        var pending = 0;
        Hold[] holds = [.. Book.UnmarkedOf(place).TakeWhile(hold => !hold.IsPending || ++pending <= maxPending)];
        var cursors = CursorsOf([place]);
        var marked = Array.ConvertAll(cursors, cursor => Book.MarkedOf(place, cursor.Home));
        return (holds, new LegSummary(Book.HeldOf(place) - LegSummary.Sum(id, holds, null))
        {
            Marked = marked.Aggregate(default(Held), (sum, home) => sum + home.Sum),
            MarkedCount = marked.Sum(home => home.Count),
            Newest = newest.Position,
            HasMore = pending > maxPending,
            Cursors = cursors.Length == 0 ? null : new ValueList<HomeCursor>(cursors),
        });
    }

    /// <summary>Lists unmarked legs, with the cursors of the marked ones.</summary>
    /// <param name="accounts">Only the legs of these accounts; null for all.</param>
    /// <param name="before">Only the legs that were prepared before this position.</param>
    /// <param name="limit">At most this many.</param>
    public OpenLegs List(IReadOnlyList<AccountId>? accounts, ulong before, int limit)
    {
        var places = accounts?.Select(state.PlaceOf).ToArray();
        var unmarked = places?.SelectMany(Book.UnmarkedOf).DistinctBy(hold => hold.Position) ?? Book.Unmarked;
        var lists = places?.Select(Book.Of) ?? [Book.NewestFirst];
        var wanted = unmarked.Where(hold => hold.Position < before);
        return new OpenLegs(
            wanted.Take(limit).ToArray(), places is null ? Book.Cursors.ToArray() : CursorsOf(places), wanted.Skip(limit).Any(),
            lists.Max(legs => legs.FirstOrDefault(hold => hold.Position < before)?.Position));
    }

    /// <summary>Finds the legs, marked or not, of some transactions that one shard decides, with that shard's cursor.</summary>
    public OpenLegs Find(int home, IEnumerable<TransactionId> ids)
    {
        var holds = ids.Select(id => state.TryGetHold(id, out var hold) ? hold : null).OfType<Hold>().Where(hold => hold.Home == home);
        return new OpenLegs(holds.ToArray(), Book.Cursors.Where(cursor => cursor.Home == home).ToArray(), HasMore: false, Newest: null);
    }

    /// <inheritdoc cref="HoldBook.Mark"/>
    public void Mark(Hold hold, ulong asOf)
    {
        ArgumentNullException.ThrowIfNull(hold);
        Book.Mark(hold, asOf);
    }

    /// <inheritdoc cref="HoldBook.Advance"/>
    public void Advance(HomeCursor from, ulong through, IEnumerable<TransactionId> changed)
    {
        ArgumentNullException.ThrowIfNull(changed);
        Book.Advance(from, through, changed);
    }

    /// <inheritdoc cref="HoldBook.UnmarkAll"/>
    public void UnmarkAll(HomeCursor lost) => Book.UnmarkAll(lost);

    private HomeCursor[] CursorsOf(int[] places) =>
        [.. Book.Cursors.Where(cursor => Array.Exists(places, place => Book.MarkedOf(place, cursor.Home).Count > 0))];
}
