using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Simulation;

/// <summary>Every state that three attempts leave behind if the last chooses a block. The requests that lost may still arrive.</summary>
internal static class RivalAttempts
{
    private const int Attempts = 3;

    /// <summary>A ballot of round 0, so that the writers have all their rounds left.</summary>
    public static Ballot BallotOf(int rank) => new(0, new ProposerId((UInt128)rank << 120));

    public static IEnumerable<SceneStart> OutcomesOf(AcceptorPlan plan)
    {
        int[] old = [.. plan.Acceptors.Select(place => place.Number)];
        int[] staying = [.. old.Intersect(plan.Next.Select(place => place.Number))];
        IEnumerable<Outcome> outcomes = [new(new int[old.Length + 1], new int[old.Length + 1], [0])];
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            outcomes = outcomes.SelectMany(one => Attempt(one, old)).DistinctBy(KindOf);
        }

        return outcomes.Select(one => StartOf(one, plan, staying));

        // Acceptors that leave are interchangeable, and so are those that stay.
        string KindOf(Outcome one) => string.Concat(one.Blocks) + string.Concat(
            old.Select(number => $"{staying.Contains(number)}{one.Promised[number]}{one.Voted[number]}").Order(StringComparer.Ordinal));
    }

    // Any majority promises. Then any minority votes, or in the last attempt any majority.
    private static IEnumerable<Outcome> Attempt(Outcome before, int[] old)
    {
        var (attempt, majority, subsets) = (before.Blocks.Length, Quorum.Majority(old.Length), SlotWords.SubsetsOf(old).ToArray());
        foreach (var promisers in subsets.Where(some => some.Length == majority))
        {
            var adopted = promisers.Max(number => before.Voted[number]);
            int[] blocks = [.. before.Blocks, adopted == 0 ? attempt - 1 : before.Blocks[adopted]];
            foreach (var voters in subsets.Where(some => attempt == Attempts ? some.Length == majority : some.Length < majority))
            {
                yield return new Outcome(Raise(before.Promised, [.. promisers, .. voters]), Raise(before.Voted, voters), blocks);
            }
        }

        int[] Raise(int[] attempts, int[] numbers) => [.. attempts.Select((last, number) => numbers.Contains(number) ? attempt : last)];
    }

    private static SceneStart StartOf(Outcome outcome, AcceptorPlan plan, int[] staying)
    {
        var world = plan.Acceptors.Select(place => place.Number).Aggregate(SlotWorld.Empty(plan), (before, number) => before.With(
            number, new SlotState(Of(outcome.Promised[number]), outcome.Voted[number] == 0 ? null : VoteOf(outcome.Voted[number]))));
        var lost = Enumerable.Range(1, Attempts).Where(attempt => outcome.Blocks[attempt] != outcome.Blocks[Attempts]).Select(VoteOf);
        return new SceneStart(world, [.. lost.SelectMany(
            _ => staying, (vote, number) => Request.Ask(number, new AcceptRequest(SlotWorld.Slot, vote.Ballot, vote.Value)))]);

        static Ballot Of(int attempt) => attempt == 0 ? Ballot.None : BallotOf(4 + attempt);

        Vote VoteOf(int attempt) => new(Of(attempt), SlotWords.Values[outcome.Blocks[attempt]]);
    }

    /// <param name="Promised">The last attempt that each acceptor has promised, by its number; 0 for none.</param>
    /// <param name="Voted">The same for its vote.</param>
    /// <param name="Blocks">The block that each attempt has proposed, by its number from 1.</param>
    private sealed record Outcome(int[] Promised, int[] Voted, int[] Blocks);
}
