namespace Synod.Consensus.Simulation;

/// <summary>The result of many seeds.</summary>
/// <param name="Seeds">How many were run.</param>
/// <param name="Forks">In how many two honest members decided different blocks.</param>
/// <param name="Accusations">In how many an honest member accused a faulty one.</param>
/// <param name="HighestRound">The highest round of any slot.</param>
/// <param name="Failures">The first seed at which each checker failed.</param>
public sealed record Campaign(int Seeds, int Forks, int Accusations, int HighestRound, IReadOnlyDictionary<string, int> Failures)
{
    private static readonly string[] NeedFewFaulty = [Referee.OneBlockASlot, Referee.LaterVotesAgree, Referee.Progress, Referee.FreshReads];

    /// <summary>Runs seeds. With too many faulty members, forks and halts are no failures; a fork that convicts too few is one.</summary>
    public static Campaign Run(IEnumerable<int> seeds, bool hasTooManyFaulty)
    {
        var (count, forks, accusations, highest, failures) = (0, 0, 0, 0, new SortedDictionary<string, int>(StringComparer.Ordinal));
        foreach (var seed in seeds)
        {
            count++;
            var referee = new World(seed, hasTooManyFaulty).Run();
            forks += referee.Failed.Contains(Referee.OneBlockASlot) ? 1 : 0;
            accusations += referee.HasAccused ? 1 : 0;
            highest = Math.Max(highest, referee.HighestRound);
            foreach (var checker in referee.Failed.Except(hasTooManyFaulty ? NeedFewFaulty : []))
            {
                failures.TryAdd(checker, seed);
            }
        }

        return new Campaign(count, forks, accusations, highest, failures);
    }

    /// <summary>The first seed at which a checker fails; 0 for none. It is called in the world of a seeded bug.</summary>
    public static int FirstSeed(string checker, int seeds) =>
        Enumerable.Range(1, seeds).FirstOrDefault(seed => new World(seed, hasTooManyFaulty: false).Run().Failed.Contains(checker));

    public override string ToString() =>
        $"{Seeds} seeds: {Forks} with two chains, {Accusations} with a faulty member named, highest round {HighestRound}. "
        + (Failures.Count == 0 ? "No failure."
            : string.Join(' ', Failures.Select(failure => $"Seed {failure.Value} fails: {failure.Key}.")));
}
