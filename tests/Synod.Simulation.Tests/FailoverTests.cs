using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>The rule that demotes silos, under faults.</summary>
public class FailoverTests
{
    [Fact]
    public void The_first_seeds_find_nothing() => Seeds.AssertFindNothing(new RunOptions(1) { IsOfFailover = true }, last: 10);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task The_rest_of_two_hundred_seeds_find_nothing() => Seeds.AssertFindNothingAsync(11, 200, "--failover");

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task The_seeded_bugs_are_caught()
    {
        string[] names = [.. BugCatalog.All.Where(bug => bug.IsOfFailover).Select(bug => bug.Name)];

        var said = await Seeds.AssertSucceedsAsync("--bug", string.Join(',', names));

        Assert.All(names, name => Assert.Contains($"{name}: caught by", said, StringComparison.Ordinal));
    }
}
