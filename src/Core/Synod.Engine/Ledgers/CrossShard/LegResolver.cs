using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Resolves prepared legs (<see cref="Hold"/>s), which are the shards' unfinished parts of cross-shard transactions. It asks each leg's
/// coordinator shard (its home) for the decision, and has the participant commit or release the leg accordingly. Any reader that finds a
/// leg may do this, at any time and repeatedly. That is safe because a leg is identified by the entry that created it, and the decision
/// about it never changes.
/// </summary>
/// <param name="shards">The ledger's shards, in the order of their numbers.</param>
/// <param name="timeout">How long a leg may stay prepared without a decision before its attempt is aborted.</param>
internal sealed class LegResolver(IReadOnlyList<IShard> shards, TimeSpan timeout)
{
    /// <summary>
    /// The maximum number of legs (parts of cross-shard transactions) to commit or release in one call, so that other callers of the shard
    /// are not held up. A coordinator shard may decide thousands at once.
    /// </summary>
    public const int HoldsAtOnce = 1_000;

    /// <summary>
    /// Commits or releases a shard's prepared part (leg) of a cross-shard transaction, if there is such a leg and the transaction is
    /// decided.
    /// </summary>
    /// <exception cref="UnavailableException">The coordinator shard or the participant does not respond.</exception>
    public async Task ResolveAsync(IShard participant, TransactionId id)
    {
        if (await participant.RunAsync(new FindHold(id), CancellationToken.None) is { } hold)
        {
            await ResolveAsync(participant, [hold], CancellationToken.None);
        }
    }

    /// <summary>
    /// Commits or releases a shard's prepared legs (its parts of cross-shard transactions) if they are decided, and aborts those that have
    /// been undecided for too long.
    /// </summary>
    /// <returns>How many legs were resolved, and which ones remain.</returns>
    /// <exception cref="UnavailableException">A coordinator shard or the participant does not respond.</exception>
    public async Task<OpenHolds> ResolveAsync(IShard participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken)
    {
        if (holds.Count == 0)
        {
            return new OpenHolds();
        }

        // Measure the legs' age with the participant's clock, since their timestamps come from that clock.
        var now = (await participant.RunAsync(ReadHead.Instance, cancellationToken)).Now.ToDateTimeOffset();
        return await ResolveAsync(participant, holds, h => now - h.Since.ToDateTimeOffset() > timeout, cancellationToken);
    }

    /// <summary>
    /// Commits or releases the decided legs (a shard's parts of cross-shard transactions), marks those of pending transactions, and aborts
    /// the undecided ones for which <paramref name="isOverdue"/> is true.
    /// </summary>
    public async Task<OpenHolds> ResolveAsync(
        IShard participant, IReadOnlyList<Hold> holds, Func<Hold, bool> isOverdue, CancellationToken cancellationToken)
    {
        var open = new OpenHolds();
        foreach (var chunk in holds.Chunk(HoldsAtOnce))
        {
            var left = chunk;
            while (left.Length > 0)
            {
                left = await ResolveOnceAsync(participant, left, isOverdue, open, cancellationToken);
            }
        }

        return open;
    }

    /// <summary>Reads the decisions about a shard's legs, without recording them.</summary>
    /// <returns>
    /// A decision for each posted part of a leg, and then one for its rest, if it has any. That one comes with the remaining amounts.
    /// </returns>
    /// <exception cref="UnavailableException">A coordinator shard does not respond.</exception>
    public async Task<List<(Hold Hold, HoldDecision Decision)>> ReadDecisionsAsync(
        IShard participant, IEnumerable<Hold> holds, CancellationToken cancellationToken)
    {
        var found = new List<(Hold, HoldDecision)>();
        foreach (var chunk in holds.GroupBy(hold => hold.Home).SelectMany(ofHome => ofHome.Chunk(HoldsAtOnce)))
        {
            var left = chunk;
            while (left.Length > 0)
            {
                var decisions = await shards[left[0].Home].RunAsync(new FindDecisions(participant.Key.Number, left), cancellationToken);
                var asked = left.Zip(decisions, (hold, first) => (Hold: hold, Parts: first.LaterParts.Prepend(first).ToArray())).ToArray();
                found.AddRange(asked.SelectMany(one => one.Parts, (one, part) => (one.Hold, part)));
                left = [.. asked.Where(one => one.Parts[^1].Part is { IsLast: false }).Select(one => RestOf(one.Hold, one.Parts))];
            }
        }

        return found;

        static Hold RestOf(Hold hold, HoldDecision[] parts) => hold with
        {
            Transfers = parts.Aggregate(hold.Transfers, (rest, part) => rest.Less(part.Posted!)),
            LastCapture = parts[^1].Decision.Position,
        };
    }

    /// <summary>Asks each coordinator shard once, and adds the outcomes to <paramref name="open"/>.</summary>
    /// <returns>The legs of which parts were posted, and whose rest must be asked about.</returns>
    private async Task<Hold[]> ResolveOnceAsync(
        IShard participant, Hold[] holds, Func<Hold, bool> isOverdue, OpenHolds open, CancellationToken cancellationToken)
    {
        var groups = holds.GroupBy(h => h.Home).ToArray();
        var answers = await Task.WhenAll(groups.Select(g =>
            AskAsync(shards[g.Key], participant.Key.Number, [.. g], isOverdue, cancellationToken)));
        (Hold Hold, HoldDecision Decision)[] asked = [.. groups.SelectMany(g => g).Zip(answers.SelectMany(a => a))];
        var commands = asked.SelectMany(a => a.Decision.LaterParts.Prepend(a.Decision), (a, decision) => CommandFor(a.Hold, decision));
        foreach (var chunk in commands.OfType<Command>().Chunk(HoldsAtOnce))
        {
            foreach (var (position, why) in await SubmitAsync(participant, chunk, cancellationToken))
            {
                open.Refused[position] = why;
            }
        }

        var byOutcome = asked.ToLookup(a => a.Decision.Outcome);
        foreach (var home in byOutcome[HoldOutcome.Reserved].GroupBy(a => a.Hold.Home))
        {
            var reserved = home.Select(a => a.Hold).ToArray();
            await participant.RunAsync(new MarkLegs(reserved, home.Min(a => a.Decision.AsOf)), cancellationToken);
            open.Reserved.AddRange(reserved);
        }

        var committed = byOutcome[HoldOutcome.Committed].Where(a => !open.Refused.ContainsKey(a.Hold.Position)).ToArray();
        open.Settled += committed.Length + byOutcome[HoldOutcome.Released].Count();
        open.Undecided.AddRange(byOutcome[HoldOutcome.Undecided].Select(a => a.Hold));
        return
        [
            .. from a in committed
               let last = a.Decision.LaterParts is [.., var later] ? later : a.Decision
               where last.Part is { IsLast: false }
               select a.Hold with { LastCapture = last.Decision.Position },
        ];
    }

    /// <returns>The positions of the legs that the participant refuses to commit, with the reasons.</returns>
    private static async Task<List<(ulong Position, Refusal Why)>> SubmitAsync(
        IShard participant, Command[] commands, CancellationToken cancellationToken)
    {
        if (participant is Shard { Role: ReplicaRole copy })
        {
            await copy.AwaitCopiedAsync(commands, cancellationToken);
            return [];
        }

        var results = await participant.SubmitAsync(commands, default, cancellationToken);
        var refusals = new List<(ulong, Refusal)>();
        foreach (var (command, result) in commands.Zip(results))
        {
            if (result is CommandResult.Failed failed)
            {
                throw new UnavailableException(UnavailableReason.NoQuorum, failed.Why.Message, new LegsNotRecordedException(failed.Why));
            }

            if (result is CommandResult.Refused { Why: { Code: not RefusalCode.NotPending } why } && command is CommitHold commit
                && await IsUnrecordedAsync(participant, commit, cancellationToken))
            {
                refusals.Add((commit.Position, why));
            }
        }

        return refusals;
    }

    // True if the shard has not yet applied this commit to its part of the transaction. A refused commit may still have been applied
    // earlier: a late duplicate is refused for its date if the books were closed in between.
    private static async Task<bool> IsUnrecordedAsync(IShard participant, CommitHold commit, CancellationToken cancellationToken)
    {
        await participant.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        return await participant.RunAsync(new FindHold(commit.Id), cancellationToken) is { } hold && hold.Awaits(commit);
    }

    private static async Task<IReadOnlyList<HoldDecision>> AskAsync(
        IShard home, int participant, IReadOnlyList<Hold> holds, Func<Hold, bool> isOverdue, CancellationToken cancellationToken)
    {
        var decisions = await home.RunAsync(new FindDecisions(participant, holds), cancellationToken);
        var overdue = holds.Where((h, i) => decisions[i].Outcome == HoldOutcome.Undecided && isOverdue(h)).ToArray();
        if (overdue.Length == 0)
        {
            return decisions;
        }

        // Abort the overdue attempts, since the process that drives them may have crashed. If it is still alive, it learns of the abort
        // from its next request.
        await home.SubmitAsync([.. overdue.Select(h => new AbortTransaction(h.Id, h.Attempt))], default, cancellationToken);
        return await home.RunAsync(new FindDecisions(participant, holds), cancellationToken);
    }

    private static CrossShardCommand? CommandFor(Hold hold, HoldDecision decision) => decision.Outcome switch
    {
        HoldOutcome.Committed => new CommitHold(hold.Id, hold.Position, decision.Decision, decision.Posted!)
        {
            EffectiveAt = decision.EffectiveAt,
            Part = decision.Part,
        },
        HoldOutcome.Released => new ReleaseHold(hold.Id, hold.Position, decision.Decision),
        _ => null,
    };
}

/// <summary>The inner exception of an <see cref="UnavailableException"/> if a participant failed to commit or release its legs.</summary>
internal sealed class LegsNotRecordedException(Exception why) : Exception(why.Message, why);

/// <summary>The result of resolving prepared legs (a shard's parts of cross-shard transactions) with <see cref="LegResolver"/>.</summary>
internal sealed class OpenHolds
{
    /// <summary>How many legs were decided, and have now been committed or released.</summary>
    public int Settled { get; set; }

    /// <summary>The legs that their coordinator shards have not decided yet.</summary>
    public List<Hold> Undecided { get; } = [];

    /// <summary>The legs that were found to belong to open pending transactions. They stay prepared, and are now marked.</summary>
    public List<Hold> Reserved { get; } = [];

    /// <summary>
    /// The decided legs that the participant refuses to commit: the reason for each, by the leg's position. Empty in a healthy ledger.
    /// </summary>
    public Dictionary<ulong, Refusal> Refused { get; } = [];
}
