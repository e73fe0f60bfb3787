namespace Synod.SeededBugs;

/// <summary>
/// A mistake that an implementer of this ledger could really make, as a patch of its sources. The simulator has to catch each of them:
/// otherwise a clean run of the unpatched sources proves little.
/// </summary>
/// <remarks>
/// Production code carries no switches for this: a patch is applied to a copy in memory (<see cref="BuggyWorld"/>). A patch
/// that does not fit its file any more is an error, never a bug that is quietly left out.
/// </remarks>
public sealed record SeededBug
{
    /// <summary>Its name, in kebab case; unique.</summary>
    public required string Name { get; init; }

    /// <summary>The checker of the simulator that must catch it: one of <see cref="Checkers"/>.</summary>
    public required string Checker { get; init; }

    /// <summary>Within how many seeds it must be caught.</summary>
    public required int MaxSeeds { get; init; }

    /// <summary>
    /// The seed to try first, because it has caught the bug before. If it no longer does, seeds are tried from 1 on.
    /// </summary>
    public int FirstSeed { get; init; } = 1;

    /// <summary>
    /// True if the tests assert that it is caught: the classic mistakes. The others take as long again; the simulator runs
    /// them by name, or all together.
    /// </summary>
    public bool IsForEveryBuild { get; init; }

    /// <summary>
    /// True if the simulator does not catch it yet within so many seeds. It is kept so that the gap is known, and its patch
    /// goes on fitting the code.
    /// </summary>
    public bool IsBlindSpot { get; init; }

    /// <summary>True if it is sought in the runs of three machines, not in those of a ledger.</summary>
    public bool IsOfMachines { get; init; }

    /// <summary>True if it is sought in the runs of a follower with two sources.</summary>
    public bool IsOfFollowers { get; init; }

    /// <summary>True for the world of restores and promotions.</summary>
    public bool IsOfSetbacks { get; init; }

    /// <summary>True if it shows only in runs with witnesses.</summary>
    public bool IsOfWitnesses { get; init; }

    /// <summary>True if it is sought in the runs of a ledger whose acceptors change.</summary>
    public bool IsOfSets { get; init; }

    /// <summary>True if it is sought in the runs of the rule that demotes silos.</summary>
    public bool IsOfFailover { get; init; }

    /// <summary>True if it is sought in the runs of whole members of a consortium.</summary>
    public bool IsOfConsortium { get; init; }

    /// <summary>What goes wrong, a sentence.</summary>
    public required string Harm { get; init; }

    /// <summary>The patch.</summary>
    public required IReadOnlyList<SourceEdit> Edits { get; init; }

    /// <summary>The assemblies that the patch changes, each once.</summary>
    public IEnumerable<string> Projects => Edits.Select(e => e.Project).Distinct();

    /// <summary>The name, for test output.</summary>
    public override string ToString() => Name;
}
