namespace Synod.Simulation.Tests;

/// <summary>The faults of the link between silos, which a ledger's runs with silos and several shards have.</summary>
public class LinkTests
{
    private const ulong MaxSeeds = 200;

    [Fact]
    [Trait("Tier", "Thorough")]
    public void The_first_seeds_have_each_fault_of_the_link_and_find_nothing()
    {
        List<string> missing =
            ["loses a link's message", "repeats a link's message", "delays a link's message", "finds its link full", "which has moved"];

        for (var seed = 1UL; seed <= MaxSeeds && missing.Count > 0; seed++)
        {
            var run = Simulation.Run(new RunOptions(seed) { KeepTranscript = true });

            Assert.Null(run.Failure);
            missing.RemoveAll(fault => run.Transcript.Lines.Any(line => line.Contains(fault, StringComparison.Ordinal)));
        }

        Assert.Empty(missing);
    }
}
