using System.Collections.ObjectModel;

namespace Synod.Runtime;

/// <summary>
/// Asks homes about held legs, and has the participants commit or release them. Every reader that finds a hold may do it, at any time and
/// repeatedly: a hold is identified by the entry that made it, and the home's decision about it never changes.
/// </summary>
/// <param name="shards">The ledger's shards, in the order of their numbers.</param>
/// <param name="timeout">How long a leg may be held without a decision before its attempt is aborted.</param>
internal sealed class HoldResolver(IReadOnlyList<IShard> shards, TimeSpan timeout)
{
    /// <summary>
    /// The most holds that are settled at a time, so that other callers get their turn. A home may end thousands at once.
    /// </summary>
    public const int HoldsAtOnce = 1_000;

    /// <summary>Settles a participant's hold of a transaction, if it has one and that is decided.</summary>
    /// <exception cref="UnavailableException">The home or the participant does not answer.</exception>
    public async Task ResolveAsync(IShard participant, TransactionId id)
    {
        if (await participant.FindHoldAsync(id, CancellationToken.None) is { } hold)
        {
            await ResolveAsync(participant, [hold], CancellationToken.None);
        }
    }

    /// <summary>Settles those of a participant's holds that are decided.</summary>
    /// <returns>The holds that remain.</returns>
    /// <exception cref="UnavailableException">A home or the participant does not answer.</exception>
    public async Task<OpenHolds> ResolveAsync(IShard participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken)
    {
        if (holds.Count == 0)
        {
            return new OpenHolds(0, [], [], ReadOnlyDictionary<ulong, Refusal>.Empty);
        }

        // Uses the participant's clock, which dated the holds.
        var now = (await participant.HeadAsync(cancellationToken)).Now.ToDateTimeOffset();
        return await ResolveAsync(participant, holds, h => now - h.Since.ToDateTimeOffset() > timeout, cancellationToken);
    }

    /// <summary>Settles decided holds, with the caller's own test of which holds are overdue.</summary>
    public async Task<OpenHolds> ResolveAsync(
        IShard participant, IReadOnlyList<Hold> holds, Func<Hold, bool> isOverdue, CancellationToken cancellationToken)
    {
        var settled = 0;
        var undecided = new List<Hold>();
        var reserved = new List<Hold>();
        var refused = new Dictionary<ulong, Refusal>();
        while (holds.Count > 0)
        {
            var groups = holds.GroupBy(h => h.Home).ToArray();
            var answers = await Task.WhenAll(groups.Select(g =>
                AskAsync(shards[g.Key], participant.Key.Number, [.. g], isOverdue, cancellationToken)));
            var asked = groups.SelectMany(g => g).Zip(answers.SelectMany(a => a)).ToArray();
            Command[] commands = [.. asked.Select(a => CommandFor(a.First, a.Second)).OfType<Command>()];
            var refusals = await SubmitAsync(participant, commands, cancellationToken);
            settled += commands.Length - refusals.Count;
            refusals.ForEach(refusal => refused[refusal.Position] = refusal.Why);
            undecided.AddRange(Of(asked, HoldOutcome.Undecided));
            reserved.AddRange(Of(asked, HoldOutcome.Reserved));

            // The home reports the parts of a reservation one at a time, so it is asked again until the last part, or a refused one.
            holds =
            [
                .. from a in asked
                   where a.Second.Part is { IsLast: false } && !refused.ContainsKey(a.First.Position)
                   select a.First with { LastCapture = a.Second.Decision.Position },
            ];
        }

        return new OpenHolds(settled, undecided, reserved, refused);

        static IEnumerable<Hold> Of((Hold First, HoldDecision Second)[] asked, HoldOutcome outcome) =>
            asked.Where(a => a.Second.Outcome == outcome).Select(a => a.First);
    }

    /// <returns>The holds whose commits the participant refuses.</returns>
    private static async Task<List<(ulong Position, Refusal Why)>> SubmitAsync(
        IShard participant, Command[] commands, CancellationToken cancellationToken)
    {
        if (participant is Shard { Role: CopyRole copy })
        {
            await copy.AwaitCopiedAsync(commands, cancellationToken);
            return [];
        }

        var results = commands.Length > 0 ? await participant.SubmitAsync(commands, cancellationToken) : [];
        var refusals = new List<(ulong, Refusal)>();
        foreach (var (command, result) in commands.Zip(results))
        {
            if (result is CommandResult.Failed failed)
            {
                throw new UnavailableException(UnavailableReason.NoQuorum, failed.Why.Message, failed.Why);
            }

            if (result is CommandResult.Refused { Why: { Code: not RefusalCode.NotPending } why } && command is CommitHold commit
                && await IsUnrecordedAsync(participant, commit, cancellationToken))
            {
                refusals.Add((commit.Position, why));
            }
        }

        return refusals;
    }

    // The late repeat of a recorded part is refused for its date too, if the books were settled in between.
    private static async Task<bool> IsUnrecordedAsync(IShard participant, CommitHold commit, CancellationToken cancellationToken)
    {
        await participant.ConfirmAsync(cancellationToken);
        return await participant.FindHoldAsync(commit.Id, cancellationToken) is { } hold && hold.Awaits(commit);
    }

    private static async Task<IReadOnlyList<HoldDecision>> AskAsync(
        IShard home, int participant, IReadOnlyList<Hold> holds, Func<Hold, bool> isOverdue, CancellationToken cancellationToken)
    {
        var decisions = await home.DecisionsAsync(participant, holds, cancellationToken);
        var overdue = holds.Where((h, i) => decisions[i].Outcome == HoldOutcome.Undecided && isOverdue(h)).ToArray();
        if (overdue.Length == 0)
        {
            return decisions;
        }

        // Their coordinator may be lost. One that is still alive learns of the abort from its next request.
        await home.SubmitAsync([.. overdue.Select(h => new AbortTransaction(h.Id, h.Attempt))], cancellationToken);
        return await home.DecisionsAsync(participant, holds, cancellationToken);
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

/// <summary>The result of settling holds.</summary>
/// <param name="Settled">How many were decided, and are now recorded.</param>
/// <param name="Undecided">The holds that their homes have not decided.</param>
/// <param name="Reserved">The holds of pending transactions.</param>
/// <param name="Refused">Why the participant does not commit some decided holds, by their positions. A sound ledger has none.</param>
internal sealed record OpenHolds(
    int Settled, IReadOnlyList<Hold> Undecided, IReadOnlyList<Hold> Reserved, IReadOnlyDictionary<ulong, Refusal> Refused);
