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
        foreach (var seed in Enumerable.Range(1, bug.MaxSeeds).OrderBy(seed => seed != bug.FirstSeed).Select(seed => (ulong)seed))
        {
            // Checking determinism takes two runs of a seed.
            var check = bug.IsOfMachines ? nameof(CheckerOfMachines)
                : bug.IsOfSetbacks ? nameof(CheckerOfSetbacks)
                : bug.IsOfWitnesses ? nameof(CheckerOfWitnesses)
                : bug.IsOfFollowers ? nameof(CheckerOfFollowers)
                : bug.IsOfFailover ? nameof(CheckerOfFailover)
                : bug.IsOfConsortium ? nameof(CheckerOfConsortium)
                : bug.IsOfSets ? nameof(CheckerOfSets)
                : bug.Checker == Checkers.Deterministic ? nameof(CheckerOfTwo)
                : nameof(CheckerOf);
            if (world.Call(typeof(BuggyCampaign).Assembly.GetName().Name!, typeof(BuggyCampaign).FullName!, check, seed)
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
    public static string? CheckerOf(ulong seed) => Simulation.Run(new RunOptions(seed)).Failure?.Checker;

    /// <summary>Runs a seed on three machines, and returns the checker that fails. Called in the bug's world.</summary>
    /// <returns>The checker; null for nothing.</returns>
    public static string? CheckerOfMachines(ulong seed) => Simulation.Run(new RunOptions(seed) { IsOfMachines = true }).Failure?.Checker;

    /// <summary>Runs a seed with a follower, and returns the checker that fails. Called in the bug's world.</summary>
    /// <returns>The checker; null for nothing.</returns>
    public static string? CheckerOfFollowers(ulong seed) => Simulation.Run(new RunOptions(seed) { IsOfFollowers = true }).Failure?.Checker;

    /// <summary>The same for restores and promotions.</summary>
    public static string? CheckerOfSetbacks(ulong seed) => Simulation.Run(new RunOptions(seed) { IsOfSetbacks = true }).Failure?.Checker;

    /// <summary>The same for forked servers and their witnesses.</summary>
    public static string? CheckerOfWitnesses(ulong seed) => Simulation.Run(new RunOptions(seed) { IsOfWitnesses = true }).Failure?.Checker;

    /// <summary>Runs a seed of the rule that demotes silos, and returns the checker that fails. Called in the bug's world.</summary>
    /// <returns>The checker; null for nothing.</returns>
    public static string? CheckerOfFailover(ulong seed) => Simulation.Run(new RunOptions(seed) { IsOfFailover = true }).Failure?.Checker;

    /// <summary>Runs a seed with changing acceptors, and returns the checker that fails. Called in the bug's world.</summary>
    /// <returns>The checker; null for nothing.</returns>
    public static string? CheckerOfSets(ulong seed) => Simulation.Run(new RunOptions(seed) { ChangesSets = true }).Failure?.Checker;

    /// <summary>The same for whole members of a consortium.</summary>
    public static string? CheckerOfConsortium(ulong seed) =>
        Simulation.Run(new RunOptions(seed) { IsOfConsortium = true }).Failure?.Checker;

    /// <summary>Runs a seed twice, and returns the checker that fails. Called in the bug's world.</summary>
    /// <returns>The checker; null for nothing.</returns>
    public static string? CheckerOfTwo(ulong seed)
    {
        var first = Simulation.Run(new RunOptions(seed));
        var second = Simulation.Run(new RunOptions(seed));
        return first.Transcript.Hash == second.Transcript.Hash ? first.Failure?.Checker : Checkers.Deterministic;
    }
}
