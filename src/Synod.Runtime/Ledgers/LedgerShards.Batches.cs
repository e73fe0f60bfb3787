namespace Synod.Runtime;

/// <content>Atomic batches and previews. One shard decides all of their items, so they are sent, and sent again, as a whole.</content>
public sealed partial class LedgerShards
{
    /// <summary>Executes a batch: see <see cref="ILedgerService.SubmitBatchAsync"/>.</summary>
    public async ValueTask<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken)
    {
        var switches = new Validity { IsAtomic = atomic, IsPreview = preview };
        if (!switches.IsIndivisible)
        {
            return await SubmitAsync(commands, cancellationToken);
        }

        Command[] items = [.. commands];
        ArgumentOutOfRangeException.ThrowIfGreaterThan(items.Length, BatchSyntax.MaxItemsTogether, nameof(commands));
        if (BatchSyntax.Problem(items) is { } problem)
        {
            throw new ArgumentException(problem, nameof(commands));
        }

        if (shards is [var only])
        {
            return WithoutUnknownPreviews(await only.SubmitAsync(items, switches, cancellationToken), switches);
        }

        var start = time.GetTimestamp();
        for (var losses = 1; ; losses++)
        {
            var (routes, ids) = await _router.RouteAsync(items, cancellationToken);
            var results = await RunTogetherAsync(items, routes, ids, switches).WaitAsync(cancellationToken);
            if (!results.Any(CommandSender.IsTermOver) || time.GetElapsedTime(start) >= options.SubmitTimeout)
            {
                return results;
            }

            await Task.Delay(IdRegister.PauseAfter(losses, options), time, cancellationToken);
        }
    }

    // Without the caller's token: the claims must be settled even if the caller gives up.
    private async Task<CommandResult[]> RunTogetherAsync(Command[] items, IReadOnlyList<Route> routes, ClaimedIds? ids, Validity switches)
    {
        CommandResult[] results;
        try
        {
            results = WithoutUnknownPreviews(await DecideAsync(items, routes, switches with { Term = ids?.Claim.Term ?? 0 }), switches);
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // Only queries throw, and none follows an accepted batch.
            results = ForAll(items, ServiceAnswer.NotExecuted(e));
        }

        await (ids?.ReleaseAsync(results) ?? Task.CompletedTask);
        return results;
    }

    private async Task<CommandResult[]> DecideAsync(Command[] items, IReadOnlyList<Route> routes, Validity validity)
    {
        var results = routes.Select(route => route.Answer!).ToArray();
        var mayCross = !validity.IsAtomic && items.Length == 1;
        if (!mayCross && FindApart(items, routes) is >= 0 and var apart)
        {
            return ForAll(items, Apart(apart));
        }

        if (validity.IsAtomic && Array.FindIndex(results, result => result is not null) is >= 0 and var lost)
        {
            return ForAll(items, results[lost] is CommandResult.Refused { Why: var why } ? RefusedAt(lost, why) : results[lost]);
        }

        int[] routed = [.. Enumerable.Range(0, items.Length).Where(item => routes[item].Answer is null)];
        if (routed is [])
        {
            return results;
        }

        var home = shards[routes[routed[0]].Shard];
        if (mayCross && await RunAcrossAsync(home, items[0], validity) is { } across)
        {
            return [across];
        }

        foreach (var (item, result) in routed.Zip(await InsistAsync(home, Array.ConvertAll(routed, item => items[item]), validity)))
        {
            // Only the home knows the accounts of a reversal.
            if (result is CommandResult.Refused { Why: ({ Item: not null } or { Code: RefusalCode.CrossShard }) and var refusal })
            {
                var faulty = refusal.Item is { } sent ? routed[sent] : item;
                return ForAll(items, refusal.Code == RefusalCode.CrossShard ? Apart(faulty) : RefusedAt(faulty, refusal));
            }

            Follow(home, items[item], result);
            results[item] = result;
        }

        return results;
    }

    /// <summary>Sends the items to their home until no refusal depends on a hold.</summary>
    private async Task<IReadOnlyList<CommandResult>> InsistAsync(IShard home, Command[] items, Validity validity)
    {
        var contention = _across.NewContention();
        while (true)
        {
            var results = await home.SubmitAsync(items, validity, CancellationToken.None);
            Refusal? doubted = null;
            foreach (var (item, result) in results.Index().DistinctBy(pair => pair.Item))
            {
                if (result is CommandResult.Refused { Why: var why }
                    && await MayChangeAsync(home, items[why.Item ?? item], why, contention))
                {
                    doubted = why;
                }
            }

            if (doubted is null || contention.IsOver)
            {
                return doubted is null ? results : ForAll(items, Contention.GivenUp(doubted));
            }

            var reserved = contention.ReservedOn(home);
            items = Array.ConvertAll(items, item => item is SubmitTransaction submit ? submit with { Reserved = reserved } : item);
        }
    }

    /// <summary>Settles the holds that may have caused a refusal, or waits for them. Returns false if the refusal is final.</summary>
    private async Task<bool> MayChangeAsync(IShard home, Command item, Refusal why, Contention contention)
    {
        if (why.Code == RefusalCode.Undecided)
        {
            // Its id belongs to a leg with other content, which may still be released.
            await _across.Resolver.ResolveAsync(home, TransactionRouter.NewId(item)!.Value);
            await contention.PauseAsync(CancellationToken.None);
            return true;
        }

        var blockers = await contention.FindBlockersAsync(home, why, CancellationToken.None);
        if (blockers is { Count: > 0 })
        {
            await contention.WaitAsync(home, why, CancellationToken.None);
        }

        return blockers is not null || why.Code == RefusalCode.Unsettled;
    }

    // The first item with another home, or an account elsewhere; -1 for none. An item whose claim was denied counts too, since another item
    // of this batch may have its id.
    private int FindApart(Command[] items, IReadOnlyList<Route> routes)
    {
        int[] placed = [.. Enumerable.Range(0, items.Length).Where(item => routes[item].Answer is not CommandResult.Refused)];
        return placed.FirstOrDefault(
            item => routes[item].Shard != routes[placed[0]].Shard
                || (items[item] is SubmitTransaction submit
                    && Legs.ParticipantsOf(submit.Transfers, info.Layout, routes[item].Shard) is not []),
            -1);
    }

    private static CommandResult.Refused Apart(int item) => RefusedAt(item, new Refusal(
        RefusalCode.BatchApart,
        $"An atomic batch or a preview must stay on one shard, and item {item} is on another. "
        + "To span shards, use one transaction with several transfers."));

    private static CommandResult.Refused RefusedAt(int item, Refusal why) => new(why with { Item = item });

    private static CommandResult[] ForAll(Command[] items, CommandResult result) => [.. Enumerable.Repeat(result, items.Length)];

    // A preview never takes effect.
    private static CommandResult[] WithoutUnknownPreviews(IReadOnlyList<CommandResult> results, Validity switches) =>
    [
        .. results.Select(result => switches.IsPreview && result is CommandResult.Failed { Why: OutcomeUnknownException why }
            ? new CommandResult.Failed(new UnavailableException(UnavailableReason.NoQuorum, "The preview was not confirmed in time.", why))
            : result),
    ];
}
