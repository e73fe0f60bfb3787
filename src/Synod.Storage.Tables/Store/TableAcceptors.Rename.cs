namespace Synod.Storage.Tables;

/// <content>New addresses for acceptors that keep their votes.</content>
internal abstract partial class TableAcceptors
{
    /// <summary>Decides new addresses, unless the plan has them. It works during a change, which a moved acceptor may stall.</summary>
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

        // The old addresses may have no majority left to decide the plan.
        await ExpectAsync(renamed, cancellationToken);
        await RefreshAsync(cancellationToken);
        var next = WithAddresses(Plan, renamed);
        if (!await TryWritePlanAsync(next, cancellationToken))
        {
            throw Overtaken();
        }

        await AdoptAsync(next);
    }

    /// <summary>Makes this process ask some acceptors at addresses that are not decided yet.</summary>
    protected virtual Task ExpectAsync(IReadOnlyList<AcceptorPlace> renamed, CancellationToken cancellationToken) => Task.CompletedTask;

    // AcceptorPlan.Rename takes acceptors with equal addresses for one node, and a store's first acceptors all have an empty one.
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

        // Only another address of the same service shows the row's new version.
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

        // The plan has no passwords, so a live original often refuses this command. A lone database votes with no other.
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
