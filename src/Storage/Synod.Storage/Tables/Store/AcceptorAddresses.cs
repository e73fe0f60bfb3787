namespace Synod.Storage.Tables;

/// <summary>
/// Decides which table service to use for an acceptor when the address in the store's plan, its saved list of acceptors
/// (<see cref="AcceptorPlan"/>), differs from the connections given as <c>--store</c> (docs/operate/acceptors.md, "Change a database's
/// address").
/// </summary>
/// <remarks>
/// The plan cannot simply be trusted: a copy of a database contains the plan too, and that plan's addresses lead to the original databases.
/// Nor can <c>--store</c>, which may name an outdated copy.
/// </remarks>
/// <param name="store">The row that described the store when it was opened.</param>
/// <param name="isReading">True for an audit or a backup, which does not vote.</param>
internal sealed class AcceptorAddresses(StoreSearch search, StoreRow store, bool isReading)
{
    // True if all table services given as --store may be copies of the store's real ones: none matches the name or address recorded in its
    // rows. It is always false for a store with a primary account, whose rows do not record which service they were written for.
    private readonly bool _mayAllBeCopies = store.Mode == StoreMode.Majority && !search.Rows.Any(one =>
        one.Row.Account == one.Service.Name || one.Row.KnownAddresses.Contains((one.Row.Acceptor, one.Service.ToString())));

    /// <summary>
    /// The plan (the store's list of acceptors and their addresses) as it was when this process finished opening the store, or null until
    /// then. An address that enters the plan later takes precedence over the connections given as <c>--store</c>.
    /// </summary>
    public AcceptorPlan? AtOpening { get; set; }

    /// <summary>
    /// Returns the table service for an acceptor that has an address in the store's list of acceptors. <c>Refusal</c> says why that service
    /// must not be used, and is null if it can be used.
    /// </summary>
    public (StoreTables Tables, string? Refusal) Resolve(AcceptorPlace place)
    {
        var planned = search.Connect(place.At);
        if (search.Services.Contains(planned) || (AtOpening is { } plan && !plan.All.Concat(plan.Retired).Contains(place)))
        {
            return (planned, null);
        }

        if (search.HolderOf(store, place.Number) is { } given)
        {
            var isRetired = store.PlanOrFirst.RetiredNumbers.Contains(place.Number);
            var isAlone = store.PlanOrFirst.Newest.All(one => search.HolderOf(store, one.Number) == given);
            return (given, isReading || isRetired || isAlone ? null : DescribeMove(place));
        }

        return (planned, !_mayAllBeCopies ? null
            : $"It is at '{planned}', which --store does not name, and '{search.Rows[0].Service}' may be a copy. "
                + $"If that is the store's own {search.Words.Service}, give all of them as --store.");
    }

    /// <summary>
    /// Returns the table services of the acceptors that have an address in the store's list of acceptors, except those that
    /// <see cref="Resolve"/> refuses.
    /// </summary>
    public IEnumerable<StoreTables> UsableIn(AcceptorPlan plan) =>
        plan.All.Where(place => place.At.Length > 0).Select(Resolve).Where(one => one.Refusal is null).Select(one => one.Tables);

    /// <summary>Returns the reason why an acceptor's table service must not be used, or null if it can be used.</summary>
    public string? FindRefusal(AcceptorPlace place) => place.At.Length > 0 ? Resolve(place).Refusal : null;

    /// <summary>
    /// If the acceptor is in use at a different address than the store's list of acceptors records, returns a message that asks for
    /// <c>synod acceptors rename</c>; otherwise null. The acceptors must not be changed until that list has the right address.
    /// </summary>
    public string? FindUnrecordedMove(AcceptorPlace place) =>
        place.At.Length > 0 && Resolve(place) is (var used, null) && used != search.Connect(place.At) ? DescribeMove(place) : null;

    private string DescribeMove(AcceptorPlace place) =>
        $"The store has acceptor {place.Number} at '{search.Connect(place.At)}', but --store has it at "
        + $"'{search.HolderOf(store, place.Number)}'. If it has moved there with all its votes, run "
        + $"'synod acceptors rename {place.Number} --at CONNECTION --store CONNECTION'. Otherwise correct --store.";
}
