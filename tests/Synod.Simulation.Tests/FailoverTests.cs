using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>The rule that demotes silos, under faults.</summary>
public class FailoverTests
{
    [Fact]
    public void The_first_seeds_find_nothing() => Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Failover), last: 10);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Failover, 11, 200);

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_seeded_bugs_are_caught()
    {
        string[] names = [.. BugCatalog.All.Where(bug => bug.Kind == SimulationKind.Failover).Select(bug => bug.Name)];

        var said = await Seeds.AssertSucceedsAsync("--bug", string.Join(',', names));

        Assert.All(names, name => Assert.Contains($"{name}: caught by", said, StringComparison.Ordinal));
    }
}
