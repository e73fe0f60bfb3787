namespace Synod.Storage.Tables;

/// <content>
/// Implements <c>synod acceptors rename</c>, which records new addresses for acceptors that have moved with all their votes.
/// </content>
internal abstract partial class TableAcceptors
{
    /// <summary>
    /// Writes new addresses of acceptors to the store's list of acceptors (the plan), unless it already has them. This is allowed during a
    /// change of acceptors, because that change may be stalled by the very acceptor that has moved.
    /// </summary>
    /// <param name="typed">The acceptors' numbers and new connections.</param>
    /// <param name="cancellationToken">Cancels the call. The plan may be written all the same.</param>
    /// <inheritdoc cref="StoreAcceptors.RequestChangeAsync" path="/exception"/>
    public async Task RenameAsync(IEnumerable<AcceptorPlace> typed, CancellationToken cancellationToken)
    {
        AcceptorPlace[] renamed =
            [.. typed.Select(place => place with { At = ConnectTyped(place.At).Backend.ToStored(place.At) }).Except(Plan.All)];
        if (renamed.Length == 0)
        {
            return;
        }

        RequireOneUserEach(renamed);
        await Task.WhenAll(renamed.Select(place => RequireMovedAsync(place, cancellationToken)));

        // Use the new addresses at once: recording them in the store may need a majority, and too few acceptors may be left at the old
        // addresses.
        await ExpectAsync(renamed, cancellationToken);
        await RefreshAsync(cancellationToken);
        var next = WithAddresses(Plan, renamed);
        if (!await TryWritePlanAsync(next, cancellationToken))
        {
            throw Overtaken();
        }

        await AdoptAsync(next);
    }

    /// <summary>
    /// Makes this process contact the given acceptors at their new addresses, before those addresses are recorded in the store.
    /// </summary>
    protected virtual Task ExpectAsync(IReadOnlyList<AcceptorPlace> renamed, CancellationToken cancellationToken) => Task.CompletedTask;

    // AcceptorPlan.Rename cannot be used here. It treats acceptors with equal addresses as one node. Here, however, all of
    // the store's original acceptors have the same, empty address.
    private static AcceptorPlan WithAddresses(AcceptorPlan plan, AcceptorPlace[] renamed)
    {
        var moves = renamed.ToLookup(place => plan.Find(place.Number)?.At ?? throw Overtaken(), place => place.At);
        return plan with
        {
            Revision = plan.Revision + 1,
            Acceptors = [.. plan.Acceptors.Select(Rename)],
            Next = [.. plan.Next.Select(Rename)],
            NotedRetired = plan.NotedRetired?.Select(MoveAlong).ToArray(),
        };

        AcceptorPlace Rename(AcceptorPlace place) => renamed.FirstOrDefault(one => one.Number == place.Number, place);

        AcceptorPlace MoveAlong(AcceptorPlace place) =>
            place.At.Length == 0 ? place : place with { At = moves[place.At].FirstOrDefault(place.At) };
    }

    private async Task RequireMovedAsync(AcceptorPlace place, CancellationToken cancellationToken)
    {
        var number = place.Number;
        var tables = Search.Connect(place.At);
        var before = Plan.Find(number)
            ?? throw new AcceptorChangeException($"The store has no acceptor {number}. It has {AcceptorPlan.NumbersOf(Plan.All)}.");
        var planned = before.At.Length > 0 ? Search.Connect(before.At) : null;
        if (planned is null && Row.Mode == StoreMode.Home)
        {
            throw Refuse("The store does not record its address, so give the new one as --store.");
        }

        if (await tables.FindLossAsync(Row, number, cancellationToken) is { } loss)
        {
            throw Refuse(loss.Why);
        }

        if (await TryReadRowAsync(tables, number, cancellationToken) is not { HasJoined: true } row
            || !tables.IsOriginal(row with { Account = row.Account ?? planned?.Name }))
        {
            throw Refuse($"'{tables}' has only a copy of its tables, or has missed the change that added it. Replace the acceptor.");
        }

        // Rewrite the row unchanged, to give it a new version. Any other address that then shows the new version leads to the same service.
        // One that shows a different version leads to a separate copy.
        await tables.ChangeRowAsync(number, stored => stored, cancellationToken);
        var version = (await TryReadRowAsync(tables, number, cancellationToken))?.Version;
        var holders = Search.Rows.Where(one => one.Row.Acceptor == number).Select(one => one.Service);
        foreach (var other in holders.Append(planned).OfType<StoreTables>().Except([tables]))
        {
            if (await TryReadRowAsync(other, number, cancellationToken) is { HasJoined: true } found && found.Version != version)
            {
                throw Refuse($"'{other}' still has it, so one of the two is a copy. To move its votes, run 'synod acceptors replace'.");
            }
        }

        // Refuse if the database at the old address rejects the password, since it may still be running, unseen by the check above. That is
        // common, because the stored addresses have no passwords. The exception is a store with all acceptors in one database, which never
        // votes together with another database.
        var isAlone = Plan.All.All(one => Search.HolderOf(Row, one.Number) == tables);
        if (!isAlone && (planned is null ? Search.Services : [planned]).FirstOrDefault(one => one.RefusesPassword) is { } running)
        {
            throw Refuse($"'{running}' runs and may still have it, but refuses this command's password. Give that password, or stop it.");
        }

        AcceptorChangeException Refuse(string why) => new($"Acceptor {number} cannot get the address '{tables}'. {why}");
    }

    // Null if the service does not answer, or does not have the acceptor.
    private async Task<StoreRow?> TryReadRowAsync(StoreTables tables, int number, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTimeout);
        try
        {
            return (await tables.ReadRowsAsync(limit.Token)).FirstOrDefault(row => row.Acceptor == number && row.IsOfStore(Row));
        }
        catch (Exception error) when (error is StoreException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
