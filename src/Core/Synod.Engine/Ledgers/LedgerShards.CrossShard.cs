using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>Commands that concern more than one shard (docs/internals/cross-shard.md).</content>
public sealed partial class LedgerShards
{
    /// <summary>
    /// Periodically commits or releases the prepared legs (parts of cross-shard transactions) that are left on a shard. Runs until it is
    /// cancelled.
    /// </summary>
    /// <param name="shard">The shard whose legs are checked, as accessed from within its own process.</param>
    /// <param name="log">Logs unexpected errors.</param>
    /// <param name="cancellationToken">Ends it, within <see cref="ShardOptions.HoldCheckPeriod"/>.</param>
    public Task KeepHoldsAsync(IShard shard, ILogger log, CancellationToken cancellationToken) =>
        new HoldExpiry(shard, _across, options, time, log).RunAsync(cancellationToken);

    /// <summary>
    /// Creates a <see cref="CrossShardTransaction"/> for each command that has accounts on several shards, keyed by the command's index.
    /// </summary>
    private async ValueTask<IReadOnlyDictionary<int, CrossShardTransaction>> FindAcrossAsync(
        IReadOnlyList<Command> commands, IReadOnlyList<Route> routes, StepSender steps, CancellationToken cancellationToken)
    {
        var found = new SortedDictionary<int, (TransactionId Id, int Home, TransferList Transfers)>();
        var refunds = new Dictionary<int, Command>();
        var originals = await FindOriginalsAsync(commands, routes, cancellationToken);
        for (var i = 0; i < commands.Count; i++)
        {
            if (routes[i].Answer is not null || TransactionRouter.NewId(commands[i]) is not { } id)
            {
                continue;
            }

            IReadOnlyList<Transfer>? transfers = (commands[i] as SubmitTransaction)?.Transfers;
            if (commands[i] is ReverseTransaction reverse && RefundOf(reverse, originals.GetValueOrDefault(reverse.Reverses)) is { } refund)
            {
                // Fix the refund's amounts now. The coordinator shard must decide exactly the amounts that the participants prepared, even
                // if other refunds happen in between.
                refunds.Add(i, reverse with { Amounts = refund.Now, IsRest = reverse.Amounts is null });
                transfers = refund.Transfers;
            }

            if (transfers is not null && Legs.ParticipantsOf(transfers, info.Layout, routes[i].Shard).Count > 0)
            {
                found.Add(i, (id, routes[i].Shard, transfers as TransferList ?? new TransferList(transfers)));
            }
        }

        if (found.Count == 0)
        {
            return ImmutableDictionary<int, CrossShardTransaction>.Empty;
        }

        var known = await _across.PriorFactsAsync([.. found.Values], cancellationToken);
        return found.ToDictionary(f => f.Key, f => new CrossShardTransaction(
            _across, refunds.GetValueOrDefault(f.Key, commands[f.Key]), f.Value.Id, shards[f.Value.Home], f.Value.Transfers,
            new PriorFacts(routes[f.Key].IsKnown, known.LastAborts[f.Value.Id], known.Assets), steps));
    }

    // Reads the transactions that the commands refund. Each is read once, since that read walks all of its refunds.
    private async ValueTask<IReadOnlyDictionary<TransactionId, TransactionView>> FindOriginalsAsync(
        IReadOnlyList<Command> commands, IReadOnlyList<Route> routes, CancellationToken cancellationToken)
    {
        if (!commands.Any(command => command is ReverseTransaction))
        {
            return ImmutableDictionary<TransactionId, TransactionView>.Empty;
        }

        var found = await Task.WhenAll(
            from i in Enumerable.Range(0, commands.Count)
            where routes[i].Answer is null && commands[i] is ReverseTransaction
            group ((ReverseTransaction)commands[i]).Reverses by routes[i].Shard into home
            from ids in home.Distinct().Chunk(FindOriginals.MaxIds)
            select shards[home.Key].RunAsync(new FindOriginals(ids), cancellationToken).AsTask());
        return found.SelectMany(list => list.Transactions).ToDictionary(view => view.Creation.Id);
    }

    // Computes the transfers of a refund from its original. Returns null if the original is missing or not posted, or if nothing or too
    // little is left to refund. The coordinator shard then reports the reason.
    private static Refund? RefundOf(ReverseTransaction reverse, TransactionView? original) =>
        original is not null && Reversal.PostedBy(original.Creation, original.Resolution) is { } posted
            ? Refund.After(posted, original.RefundedAmounts, reverse.Amounts)
            : null;

    /// <summary>Runs the cross-shard transactions of some commands, and puts each result at its command's index.</summary>
    private async Task RunAcrossAsync(
        IReadOnlyList<Command> commands, IReadOnlyDictionary<int, CrossShardTransaction> across, StepSender steps, CommandResult[] results)
    {
        var answers = await TransactionRounds.RunAsync(steps, [.. across.Values]);
        var ended = across.Zip(answers, (one, answer) => (Index: one.Key, one.Value.Home, Answer: answer)).ToArray();
        foreach (var ofHome in ended.GroupBy(one => one.Home))
        {
            _across.Follower.Follow(ofHome.Key, ofHome.Select(one => (commands[one.Index], one.Answer)));
        }

        await Task.WhenAll(ended.Select(async one => results[one.Index] = (commands[one.Index], one.Answer) switch
        {
            (ReverseTransaction { Amounts: null } rest, CommandResult.Refused { Why.Code: RefusalCode.AmountExceedsOriginal }) =>
                await RefundAgainAsync(one.Home, rest, steps.SubmitOptions),
            _ => one.Answer,
        }));
    }

    // The command asked to refund the whole remainder, but another refund has changed that remainder meanwhile. So try again with the new
    // amounts.
    private async Task<CommandResult> RefundAgainAsync(IShard home, ReverseTransaction rest, SubmitOptions submitOptions)
    {
        try
        {
            return await RunAcrossAsync(home, rest, submitOptions)
                ?? (await home.SubmitAsync([rest], submitOptions, CancellationToken.None))[0];
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // Other commands of the batch may have taken effect, so only this one fails.
            return ServiceAnswer.NotExecuted(e);
        }
    }

    /// <summary>
    /// Retries a refused command if the refusal may not be final, for example because it was caused by funds set aside for cross-shard
    /// transactions. Otherwise returns the refusal.
    /// </summary>
    private async Task<CommandResult> ReconsiderAsync(
        IShard shard, Command command, SubmitOptions submitOptions, CommandResult.Refused refused)
    {
        try
        {
            return refused.Why switch
            {
                { MayPass: true } => await RetryAsync(shard, command, submitOptions, refused),
                { Code: RefusalCode.Undecided } => await RetryAfterHoldAsync(shard, command, submitOptions),

                // The transaction to reverse spans several shards. Routing missed that, because the transaction was still in flight.
                { Code: RefusalCode.CrossShard } => await RunAcrossAsync(shard, command, submitOptions) ?? refused,
                _ => refused,
            };
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            return ServiceAnswer.NotExecuted(e);
        }
    }

    private async Task<CommandResult?> RunAcrossAsync(IShard home, Command command, SubmitOptions submitOptions)
    {
        var steps = new StepSender(submitOptions);
        var across = await FindAcrossAsync([command], [new Route(home.Key.Number, IsKnown: true)], steps, CancellationToken.None);
        if (across.Count == 0)
        {
            return null;
        }

        var results = new CommandResult[1];
        await RunAcrossAsync([command], across, steps, results);
        return results[0];
    }

    /// <summary>
    /// Retries a command that was refused while an account had prepared legs (amounts set aside for cross-shard transactions), until the
    /// result no longer depends on those legs or the timeout has passed.
    /// </summary>
    private async Task<CommandResult> RetryAsync(
        IShard shard, Command command, SubmitOptions submitOptions, CommandResult.Refused refused) =>
        (await new ContendedCommands(_across, shard, submitOptions, _across.NewContention()).RetryAsync([command], [refused]))[0];

    /// <summary>
    /// Retries a command whose id is in use by a prepared leg: the shard's part of a different, cross-shard transaction. That leg may still
    /// be released, which frees the id. If the leg remains, the result is a retryable failure.
    /// </summary>
    private async Task<CommandResult> RetryAfterHoldAsync(IShard shard, Command command, SubmitOptions submitOptions)
    {
        var id = TransactionRouter.NewId(command)!.Value;
        if (await shard.RunAsync(new FindHold(id), CancellationToken.None) is { } hold
            && (await _across.Resolver.ResolveAsync(shard, [hold], CancellationToken.None)).Settled == 0)
        {
            return TransactionRouter.OnItsWay(id);
        }

        return (await shard.SubmitAsync([command], submitOptions, CancellationToken.None))[0] is var result
            && result is CommandResult.Refused { Why.Code: RefusalCode.Undecided } ? TransactionRouter.OnItsWay(id) : result;
    }
}
