using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>
/// Atomic batches and previews. One shard decides all items of such a batch, so it is always sent and retried as a whole.
/// </content>
public sealed partial class LedgerShards
{
    /// <summary>Executes a batch: see <see cref="Hosts.BatchOptions"/>.</summary>
    public async ValueTask<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken)
    {
        var submitOptions = new SubmitOptions { IsAtomic = atomic, IsPreview = preview };
        if (!submitOptions.IsIndivisible)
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
            return WithoutUnknownPreviews(await only.SubmitAsync(items, submitOptions, cancellationToken), submitOptions);
        }

        var start = time.GetTimestamp();
        for (var losses = 1; ; losses++)
        {
            var (routes, ids) = await _router.RouteAsync(items, cancellationToken);
            var results = await RunTogetherAsync(items, routes, ids, submitOptions).WaitAsync(cancellationToken);
            if (!results.Any(CommandSender.IsTermOver) || time.GetElapsedTime(start) >= options.SubmitTimeout)
            {
                return preview ? results : await WarnOfRefusalsAsync(new(results), cancellationToken);
            }

            await Task.Delay(IdRegister.PauseAfter(losses, options), time, cancellationToken);
        }
    }

    // Takes no cancellation token, because the reservation of the transaction ids (their claim) must be released even if the caller gives
    // up.
    private async Task<CommandResult[]> RunTogetherAsync(
        Command[] items, IReadOnlyList<Route> routes, ClaimedIds? ids, SubmitOptions submitOptions)
    {
        CommandResult[] results;
        try
        {
            results = WithoutUnknownPreviews(
                await DecideAsync(items, routes, submitOptions with { Term = ids?.Claim.Term ?? 0 }), submitOptions);
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // Only queries throw, and no query runs after the shard has accepted the batch. So the batch was not executed.
            results = ForAll(items, ServiceAnswer.NotExecuted(e));
        }

        if (ids is not null)
        {
            await ids.ReleaseAsync(results);
        }

        return results;
    }

    private async Task<CommandResult[]> DecideAsync(Command[] items, IReadOnlyList<Route> routes, SubmitOptions submitOptions)
    {
        var results = routes.Select(route => route.Answer!).ToArray();
        var mayCross = !submitOptions.IsAtomic && items.Length == 1;
        if (!mayCross && FindItemOnOtherShard(items, routes) is >= 0 and var apart)
        {
            return ForAll(items, Apart(apart));
        }

        if (submitOptions.IsAtomic && Array.FindIndex(results, result => result is not null) is >= 0 and var lost)
        {
            return ForAll(items, results[lost] is CommandResult.Refused { Why: var why } ? RefusedAt(lost, why) : results[lost]);
        }

        int[] routed = [.. Enumerable.Range(0, items.Length).Where(item => routes[item].Answer is null)];
        if (routed is [])
        {
            return results;
        }

        var home = shards[routes[routed[0]].Shard];
        if (mayCross && await RunAcrossAsync(home, items[0], submitOptions) is { } across)
        {
            return [across];
        }

        var answers = await SubmitWithRetriesAsync(home, Array.ConvertAll(routed, item => items[item]), submitOptions);
        foreach (var (item, result) in routed.Zip(answers))
        {
            // A CrossShard refusal (the batch spans several shards) is still possible here, because only the coordinator shard knows which
            // accounts a reversal affects.
            if (result is CommandResult.Refused { Why: ({ Item: not null } or { Code: RefusalCode.CrossShard }) and var refusal })
            {
                var faulty = refusal.Item is { } sent ? routed[sent] : item;
                return ForAll(items, refusal.Code == RefusalCode.CrossShard ? Apart(faulty) : RefusedAt(faulty, refusal));
            }

            results[item] = result;
        }

        _across.Follower.Follow(home, items.Zip(results));
        return results;
    }

    /// <summary>
    /// Sends the items to their shard, and resends them as long as a refusal may be due to funds set aside for cross-shard transactions
    /// (prepared legs). Gives up after the submit timeout.
    /// </summary>
    private async Task<IReadOnlyList<CommandResult>> SubmitWithRetriesAsync(IShard home, Command[] items, SubmitOptions submitOptions)
    {
        var contention = _across.NewContention();
        while (true)
        {
            var results = await home.SubmitAsync(items, submitOptions, CancellationToken.None);
            Refusal? doubted = null;
            foreach (var (item, result) in results.Index().DistinctBy(pair => pair.Item))
            {
                if (result is CommandResult.Refused { Why: var why }
                    && await ShouldRetryAsync(home, items[why.Item ?? item], why, contention))
                {
                    doubted = why;
                }
            }

            if (doubted is null || contention.IsOver)
            {
                return doubted is null ? results : ForAll(items, Contention.GivenUp(doubted));
            }

            var legs = contention.CheckedLegs;
            items = Array.ConvertAll(items, item => item is SubmitTransaction submit ? submit with { CheckedLegs = legs } : item);
        }
    }

    /// <summary>
    /// Commits, releases or waits for the prepared legs (parts of unfinished cross-shard transactions) that may have caused a refusal.
    /// Returns true if the item should be retried, and false if the refusal is final.
    /// </summary>
    private async Task<bool> ShouldRetryAsync(IShard home, Command item, Refusal why, Contention contention)
    {
        if (why.Code == RefusalCode.Undecided)
        {
            // The item's id is in use by a prepared leg: this shard's part of a different, cross-shard transaction. That leg may still be
            // released, which would free the id.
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

    // Returns the index of the first item that does not stay on the batch's shard, because it is routed to another shard or has an account
    // there; -1 if there is none. An item is checked even if its id could not be reserved, since another item of this batch may be the one
    // that reserved the id.
    private int FindItemOnOtherShard(Command[] items, IReadOnlyList<Route> routes)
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

    // A preview never takes effect, so "outcome unknown" would be misleading. Report such a result as unavailable instead.
    private static CommandResult[] WithoutUnknownPreviews(IReadOnlyList<CommandResult> results, SubmitOptions submitOptions) =>
    [
        .. results.Select(result => submitOptions.IsPreview && result is CommandResult.Failed { Why: OutcomeUnknownException why }
            ? new CommandResult.Failed(new UnavailableException(UnavailableReason.NoQuorum, "The preview was not confirmed in time.", why))
            : result),
    ];
}
