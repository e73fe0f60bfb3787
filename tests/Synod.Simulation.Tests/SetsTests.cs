using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Acceptors that change under faults: those of a ledger, and those of three machines.</summary>
public class SetsTests
{
    [Theory]
    [InlineData(false, 250)]
    [InlineData(true, 100)]
    public void Seeds_find_nothing(bool isOfMachines, int runs)
    {
        using var said = new StringWriter();
        var first = new RunOptions(1) { ChangesSets = true, IsOfMachines = isOfMachines };

        Assert.True(new Campaign(said) { First = first, Runs = runs, IsQuiet = true }.Run(), said.ToString());
    }

    [Fact]
    public void The_same_seed_is_the_same_run() => Assert.All(Enumerable.Range(1, 12), seed =>
    {
        var options = new RunOptions((ulong)seed) { ChangesSets = true, IsOfMachines = seed % 3 == 0 };

        Assert.Equal(Simulation.Run(options).Transcript.Hash, Simulation.Run(options).Transcript.Hash);
    });

    [Theory]
    [InlineData("base-moves-before-settling")]
    [InlineData("settled-when-all-have-it")]
    public void A_seeded_bug_is_caught(string name) => Assert.NotNull(BuggyCampaign.Run(BugCatalog.Find(name)).CaughtBy);
}
