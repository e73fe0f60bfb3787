using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Finds the shard for each command of a batch. A transaction id must be unique in the whole ledger, but a shard knows only its own ids. So
/// new ids are first reserved (claimed) in the <see cref="IIdRegister"/>, and then all shards are asked whether they already have them.
/// That takes one request to each shard for the whole batch, sent in parallel.
/// </summary>
/// <param name="shards">The ledger's shards, two or more, in the order of their numbers.</param>
/// <param name="layout">Maps each account of the ledger to its shard.</param>
/// <param name="register">The ledger's register of ids.</param>
internal sealed class TransactionRouter(IReadOnlyList<IShard> shards, ShardLayout layout, IIdRegister register)
{
    // A cross-shard transaction that replaces a pending one cannot have computed amounts. The other shards prepare their parts from an
    // estimate, and that estimate would not include the funds that the replaced transaction releases.
    private static readonly Refusal ComputedSuccessor = new(
        RefusalCode.FormulasApart, "A replacement with accounts on several shards cannot have a total or a formula. Give its amounts.");

    // The shards, if all of them are in this process; null if any is remote.
    private readonly Shard[]? _local = shards.All(shard => shard is Shard) ? [.. shards.Cast<Shard>()] : null;
    private readonly ulong[] _anyHeights = new ulong[shards.Count];

    /// <summary>The shard that has the transaction; null if this process knows of none.</summary>
    public async ValueTask<IShard?> FindShardAsync(TransactionId id, CancellationToken cancellationToken)
    {
        var found = await FindHoldersAsync([id], _anyHeights, cancellationToken);
        return found.TryGetValue(id, out var shard) ? shards[shard] : null;
    }

    /// <summary>Returns the number of the shard that has each transaction. Those that this process does not know are left out.</summary>
    public ValueTask<Dictionary<TransactionId, int>> FindHoldersAsync(
        IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken) => FindHoldersAsync(ids, _anyHeights, cancellationToken);

    /// <summary>
    /// Routes each command, and reserves (claims) the new transaction ids. The returned claim is null if there are no new ids. If this
    /// throws, no id stays claimed.
    /// </summary>
    public async ValueTask<(IReadOnlyList<Route> Routes, ClaimedIds? Claimed)> RouteAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var routes = commands.Select(RouteByAccounts).ToArray();
        await FollowReferencesAsync(commands, routes, cancellationToken);
        var rows = Enumerable.Range(0, commands.Count).Where(i => routes[i].Answer is null && NewId(commands[i]) is not null).ToArray();
        if (rows.Length == 0)
        {
            return (routes, null);
        }

        var ids = Array.ConvertAll(rows, i => NewId(commands[i])!.Value);
        var wanted = new IdsAndHomes(Array.ConvertAll(ids, IdsAndHomes.HashOf), Array.ConvertAll(rows, i => (byte)routes[i].Shard));
        var claimed = new ClaimedIds(register, await register.ClaimAsync(wanted, cancellationToken), rows);
        var holders = await FindExistingIdsAsync(ids, claimed, cancellationToken);
        var denied = claimed.Claim.Denied.ToHashSet();
        for (var row = 0; row < rows.Length; row++)
        {
            int? holder = holders.TryGetValue(ids[row], out var shard) ? shard : null;
            routes[rows[row]] = RouteNewId(ids[row], routes[rows[row]].Shard, holder, denied.Contains(row));
        }

        return (routes, claimed);
    }

    /// <summary>
    /// Reserves (claims) all transaction ids of a batch for their coordinator shards. Returns null, and releases the claim, if any id is
    /// already claimed for a different shard, or exists on a different shard.
    /// </summary>
    public async ValueTask<ClaimedIds?> TryClaimAsync(RoutedBatch batch, CancellationToken cancellationToken)
    {
        var claimed = new ClaimedIds(register, await register.ClaimAsync(batch.ToClaim(), cancellationToken));
        if (claimed.Claim.Denied.Count == 0)
        {
            var holders = await FindExistingIdsAsync(batch.Ids(), claimed, cancellationToken);
            if (holders.All(holder => batch.ShardOf(holder.Key) == holder.Value))
            {
                batch.Known = holders;
                return claimed;
            }
        }

        await claimed.ReleaseUnusedAsync();
        return null;
    }

    /// <summary>Wraps the reservation of a batch's ids, so that its transactions can release their ids at different times.</summary>
    public SharedClaim Share(RoutedBatch batch, ClaimedIds claimed) => new(register, batch, claimed);

    /// <summary>
    /// Returns the retryable failure for a command whose id another transaction in progress is using. That transaction may still fail and
    /// free the id, so this is not a final conflict.
    /// </summary>
    public static CommandResult.Failed OnItsWay(TransactionId id) => new(new UnavailableException(
        UnavailableReason.Overloaded, $"A transaction with the id '{id}' and other content is in progress."));

    /// <summary>The id of the transaction that a command creates; null if it creates none.</summary>
    public static TransactionId? NewId(Command command) => command switch
    {
        SubmitTransaction submit => submit.Id,
        ReverseTransaction reverse => reverse.Id,
        CapturePending capture => capture.Id,
        _ => null,
    };

    // Routes a command by its accounts. A command that refers to an earlier transaction is routed later, in FollowReferencesAsync.
    private Route RouteByAccounts(Command command) => command switch
    {
        OpenAccount open => new Route(ShardOf(open.Id)),
        ChangeAccount change => new Route(ShardOf(change.Id)),
        SubmitTransaction submit and ({ Formulas: not null } or { Bounds: not null })
            when submit.AccountsRead().DistinctBy(ShardOf).Count() > 1 =>
            new Route(Answer: new CommandResult.Refused(Formula.Apart)),
        SubmitTransaction { Formulas: { } formulas } submit when PassesOn(submit.Transfers, ShardOf(formulas[0].Of)) =>
            new Route(Answer: new CommandResult.Refused(Formula.PassedOn)),
        SubmitTransaction { Replaces: not null, Formulas: { } formulas } submit
            when Legs.ParticipantsOf(submit.Transfers, layout, ShardOf(formulas[0].Of)) is not [] =>
            new Route(Answer: new CommandResult.Refused(ComputedSuccessor)),
        SubmitTransaction submit => new Route(Legs.HomeOf(submit.Transfers, submit.Formulas, submit.Bounds, layout)),
        _ => default,
    };

    /// <summary>
    /// Routes each command that refers to a transaction to the shard that has that transaction. If this same batch creates the transaction,
    /// the command goes to the same shard as its creation.
    /// </summary>
    private async ValueTask FollowReferencesAsync(IReadOnlyList<Command> commands, Route[] routes, CancellationToken cancellationToken)
    {
        var named = commands.Select(ReferenceOf).OfType<TransactionId>().Distinct().ToArray();
        if (named.Length == 0)
        {
            return;
        }

        var holders = await FindNamedAsync(named, cancellationToken);
        for (var i = 0; i < commands.Count; i++)
        {
            if (commands[i] is SubmitTransaction submit && routes[i].Answer is null)
            {
                holders.TryAdd(submit.Id, routes[i].Shard);
            }
        }

        for (var i = 0; i < commands.Count; i++)
        {
            if (commands[i] is SubmitTransaction { Replaces: { } replaced })
            {
                routes[i] = RouteSuccessor(routes[i], replaced, holders);
            }
            else if (ReferenceOf(commands[i]) is { } id)
            {
                routes[i] = holders.TryGetValue(id, out var holder)
                    ? new Route(holder)
                    : new Route(Answer: new CommandResult.Refused(
                        new Refusal(RefusalCode.TransactionNotFound, $"There is no transaction '{id}'.")));
                if (routes[i].Answer is null && NewId(commands[i]) is { } made)
                {
                    holders.TryAdd(made, holder);
                }
            }
        }
    }

    // A replacement must go to the shard of the pending transaction that it replaces, because one block must end the old transaction and
    // create the new one. If no shard has the old transaction, the replacement's own shard reports that.
    private static Route RouteSuccessor(Route route, TransactionId replaced, Dictionary<TransactionId, int> holders)
    {
        if (route.Answer is not null || !holders.TryGetValue(replaced, out var home) || home == route.Shard)
        {
            return route;
        }

        return new Route(Answer: new CommandResult.Refused(new Refusal(
            RefusalCode.NotReplaceable,
            $"Shard {home} decides '{replaced}', and shard {route.Shard} would decide its replacement. "
            + "Debit the same account first, and keep any bounds or formulas on that shard.")));
    }

    private async ValueTask<Dictionary<TransactionId, int>> FindNamedAsync(
        IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken)
    {
        var found = await FindHoldersAsync(ids, _anyHeights, cancellationToken);
        var missing = ids.Where(id => !found.ContainsKey(id)).ToArray();
        if (missing.Length > 0)
        {
            // A deposed leader may not know the transaction. So confirm each shard's leadership, and look again, before reporting it
            // missing.
            await Task.WhenAll(shards.Select(s => s.RunAsync(ConfirmLeadership.Instance, cancellationToken).AsTask()));
            foreach (var (id, shard) in await FindHoldersAsync(missing, _anyHeights, cancellationToken))
            {
                found[id] = shard;
            }
        }

        return found;
    }

    /// <summary>
    /// Finds which of the reserved (claimed) ids already exist, and on which shard. The lookup covers each shard up to the height that the
    /// claim names, so it sees every id that was written under an earlier, released claim. If this throws, the claim is released.
    /// </summary>
    private async ValueTask<Dictionary<TransactionId, int>> FindExistingIdsAsync(
        IReadOnlyList<TransactionId> ids, ClaimedIds claimed, CancellationToken cancellationToken)
    {
        try
        {
            return await FindHoldersAsync(ids, claimed.Claim.Heights, cancellationToken);
        }
        catch
        {
            await claimed.ReleaseUnusedAsync();
            throw;
        }
    }

    private async ValueTask<Dictionary<TransactionId, int>> FindHoldersAsync(
        IReadOnlyList<TransactionId> ids, IReadOnlyList<ulong> heights, CancellationToken cancellationToken)
    {
        if (_local is not null)
        {
            return await Shard.FindHoldersAsync(_local, ids, heights, cancellationToken);
        }

        var holders = new Dictionary<TransactionId, int>();
        var known = await Task.WhenAll(
            shards.Select(s => s.RunAsync(new FindKnownIds(ids, heights[s.Key.Number]), cancellationToken).AsTask()));
        for (var shard = 0; shard < known.Length; shard++)
        {
            foreach (var id in known[shard])
            {
                holders.TryAdd(id, shard);
            }
        }

        return holders;
    }

    private static Route RouteNewId(TransactionId id, int home, int? holder, bool isDenied)
    {
        if (holder is null)
        {
            // If another transaction has reserved the id for another shard, that transaction may still fail. So the result is retryable,
            // and not a conflict.
            return isDenied ? new Route(home, Answer: OnItsWay(id)) : new Route(home);
        }

        // If the command's own shard already has the id, that shard treats the command as an idempotent retry or a conflict. It then does
        // not matter that the id could not be reserved.
        return holder == home
            ? new Route(home, IsKnown: true)
            : new Route(Answer: new CommandResult.Refused(new Refusal(
                RefusalCode.TransactionConflict, $"Transaction '{id}' exists with other content, on another shard.")));
    }

    /// <summary>The earlier transaction that a command acts on; null for none.</summary>
    public static TransactionId? ReferenceOf(Command command) => command switch
    {
        SubmitTransaction submit => submit.Replaces,
        ReverseTransaction reverse => reverse.Reverses,
        CapturePending capture => capture.Reservation,
        PostPending post => post.Id,
        VoidPending cancel => cancel.Id,
        ChangeMetadata change => change.Id,
        ChangeGrant change => change.Id,
        _ => null,
    };

    /// <summary>
    /// True if a transfer credits an account outside the coordinator shard, and a later transfer debits that same account.
    /// </summary>
    private bool PassesOn(IReadOnlyList<Transfer> transfers, int home)
    {
        var paid = new HashSet<AccountId>();
        foreach (var (debit, credit, _) in transfers)
        {
            if (paid.Contains(debit))
            {
                return true;
            }

            if (ShardOf(credit) != home)
            {
                paid.Add(credit);
            }
        }

        return false;
    }

    private int ShardOf(AccountId account) => layout.ShardOf(account);
}

/// <summary>The destination of a command.</summary>
/// <param name="Shard">The number of the shard that executes the command, unless the command already has an answer.</param>
/// <param name="IsKnown">True if that shard already has the transaction's id, so the command is an idempotent retry or a conflict.</param>
/// <param name="Answer">The command's result, if routing has already determined it; otherwise null.</param>
internal readonly record struct Route(int Shard = 0, bool IsKnown = false, CommandResult? Answer = null);
