using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>The index in blobs, under faults.</summary>
public class BlobsTests
{
    [Fact]
    public void The_first_seeds_find_nothing() => Seeds.AssertFindNothing(new RunOptions(1, SimulationKind.Blobs), last: 2);

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Blobs, 3, 160);

    [Fact]
    [Trait("Tier", "Thorough")]
    public void A_seed_always_leads_to_the_same_run() => Assert.Null(BuggyCampaign.CheckerOfTwo(1, (int)SimulationKind.Blobs));
}
