namespace Synod.Runtime;

/// <summary>
/// Finds the shard of every command of a batch. An id is a name within the whole ledger and a shard sees only its own ids. So new ids are
/// claimed in the register, and then all shards are asked about them: once for the batch, all at the same time.
/// </summary>
/// <param name="shards">The ledger's shards, two or more, in the order of their numbers.</param>
/// <param name="layout">Where its accounts are.</param>
/// <param name="register">The ledger's register of ids.</param>
internal sealed class TransactionRouter(IReadOnlyList<IShard> shards, ShardLayout layout, IIdRegister register)
{
    // The estimate for the other shards' legs would not see the release.
    private static readonly Refusal ComputedSuccessor = new(
        RefusalCode.FormulasApart, "A replacement with accounts on several shards cannot have a total or a formula. Give its amounts.");

    // Null if one of them is behind the network.
    private readonly Shard[]? _local = shards.All(shard => shard is Shard) ? [.. shards.Cast<Shard>()] : null;
    private readonly ulong[] _anyHeights = new ulong[shards.Count];

    /// <summary>The shard that has the transaction; null if this process knows of none.</summary>
    public async ValueTask<IShard?> FindShardAsync(TransactionId id, CancellationToken cancellationToken)
    {
        var found = await FindHoldersAsync([id], _anyHeights, cancellationToken);
        return found.TryGetValue(id, out var shard) ? shards[shard] : null;
    }

    /// <summary>Routes each command and claims the new ids; the claim is null if there are none. If this throws, none is claimed.</summary>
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
        var holders = await LookAsync(ids, claimed, cancellationToken);
        var denied = claimed.Claim.Denied.ToHashSet();
        for (var row = 0; row < rows.Length; row++)
        {
            int? holder = holders.TryGetValue(ids[row], out var shard) ? shard : null;
            routes[rows[row]] = Judge(ids[row], routes[rows[row]].Shard, holder, denied.Contains(row));
        }

        return (routes, claimed);
    }

    /// <summary>
    /// Claims all ids of a batch for their shards. Returns null, and claims none, if an id is claimed for another shard or known there.
    /// </summary>
    public async ValueTask<ClaimedIds?> TryClaimAsync(RoutedBatch batch, CancellationToken cancellationToken)
    {
        var claimed = new ClaimedIds(register, await register.ClaimAsync(batch.ToClaim(), cancellationToken));
        if (claimed.Claim.Denied.Count == 0)
        {
            var holders = await LookAsync(batch.Ids(), claimed, cancellationToken);
            if (holders.All(holder => batch.ShardOf(holder.Key) == holder.Value))
            {
                batch.Known = holders;
                return claimed;
            }
        }

        await claimed.ReleaseUnusedAsync();
        return null;
    }

    /// <summary>Lets the transactions of a batch release their claimed ids one by one.</summary>
    public SharedClaim Share(RoutedBatch batch, ClaimedIds claimed) => new(register, batch, claimed);

    /// <summary>The answer to a command whose id is claimed, and may become free again.</summary>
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

    // Commands that name an earlier transaction get their routes later.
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

    /// <summary>Commands that name a transaction go to the shard that has it, or that it goes to in this batch.</summary>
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

    // One block must have both entries. If no shard has the reservation, the successor's home reports that.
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
            // "No such transaction" is a read too, and counts only after leadership is confirmed.
            await Task.WhenAll(shards.Select(s => s.ConfirmAsync(cancellationToken).AsTask()));
            foreach (var (id, shard) in await FindHoldersAsync(missing, _anyHeights, cancellationToken))
            {
                found[id] = shard;
            }
        }

        return found;
    }

    /// <summary>Finds the claimed ids that an earlier, ended claim has put into a chain. If this throws, the claim is released.</summary>
    private async ValueTask<Dictionary<TransactionId, int>> LookAsync(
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
        var known = await Task.WhenAll(shards.Select(s => s.KnownAmongAsync(ids, heights[s.Key.Number], cancellationToken).AsTask()));
        for (var shard = 0; shard < known.Length; shard++)
        {
            foreach (var id in known[shard])
            {
                holders.TryAdd(id, shard);
            }
        }

        return holders;
    }

    private static Route Judge(TransactionId id, int home, int? holder, bool isDenied)
    {
        if (holder is null)
        {
            // A claimed transaction may still fail, so it is no reason for a final refusal.
            return isDenied ? new Route(home, Answer: OnItsWay(id)) : new Route(home);
        }

        // If the home already has the id, the command is a repeat or a conflict there, and needs no claim.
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

    /// <summary>True if an account outside the home shard is credited, and debited by a later transfer.</summary>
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
/// <param name="Shard">The number of the shard, if there is no answer yet.</param>
/// <param name="IsKnown">True if the transaction already has an entry there: the command is a repeat, or a conflict.</param>
/// <param name="Answer">Its result, if that is already known; otherwise null.</param>
internal readonly record struct Route(int Shard = 0, bool IsKnown = false, CommandResult? Answer = null);
