namespace Synod.Simulation;

/// <summary>Runs seeds against code with a seeded bug in it, to see that it is caught.</summary>
public static class BuggyCampaign
{
    /// <summary>Runs a bug's seeds until its own checker catches it.</summary>
    /// <param name="bug">The bug.</param>
    /// <returns>Which seed caught it, null if none did; and how often other checkers found something on the way.</returns>
    /// <exception cref="BugDoesNotFitException">The code that the bug changes has changed.</exception>
    public static (ulong? CaughtBy, IReadOnlyDictionary<string, int> Found) Run(SeededBug bug)
    {
        ArgumentNullException.ThrowIfNull(bug);
        var found = new SortedDictionary<string, int>(StringComparer.Ordinal);
        var world = new BuggyWorld(bug);
        var hint = SeedHints.Read().GetValueOrDefault(bug.Name);
        foreach (var seed in Enumerable.Range(1, bug.MaxSeeds).OrderBy(seed => seed != hint).Select(seed => (ulong)seed))
        {
            // Checking determinism takes two runs of a seed.
            var check = bug.Checker == Checkers.Deterministic ? nameof(CheckerOfTwo) : nameof(CheckerOf);
            if (world.Call(typeof(BuggyCampaign).Assembly.GetName().Name!, typeof(BuggyCampaign).FullName!, check, seed, (int)bug.Kind)
                is not string checker)
            {
                continue;
            }

            found[checker] = found.GetValueOrDefault(checker) + 1;
            if (checker == bug.Checker)
            {
                return (seed, found);
            }
        }

        return (null, found);
    }

    /// <summary>Runs a seed, and returns the checker that fails. Called in the bug's world.</summary>
    /// <returns>The checker; null for nothing.</returns>
    public static string? CheckerOf(ulong seed, int kind) => Simulation.Run(new RunOptions(seed, (SimulationKind)kind)).Failure?.Checker;

    /// <summary>Runs a seed twice, and returns the checker that fails. Called in the bug's world.</summary>
    /// <returns>The checker; null for nothing.</returns>
    public static string? CheckerOfTwo(ulong seed, int kind)
    {
        var first = Simulation.Run(new RunOptions(seed, (SimulationKind)kind));
        var second = Simulation.Run(new RunOptions(seed, (SimulationKind)kind));
        return first.Transcript.Hash == second.Transcript.Hash ? first.Failure?.Checker : Checkers.Deterministic;
    }
}
