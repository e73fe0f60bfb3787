using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Every order of the requests to one slot, within the explorer's bounds.</summary>
public class ExplorerTests
{
    private const string SecondBlock = "could choose a second block";

    // Defects that the explorer has found. Random seeds do not.
    private static readonly Dictionary<string, SourceEdit> Found = new()
    {
        ["late-copy-reads-no-plan"] = new(
            "Synod.Engine.SlotSettler", "await RequireUnfinishedAsync(cancellationToken); var votes = hasMajority",
            "var votes = hasMajority"),
        ["late-erasure-reads-no-plan"] = new("Synod.Engine.AcceptorSet", "IsInUse is not null &&", "IsInUse is not null && Count < 0 &&"),
        ["retired-acceptor-promises-nothing"] = new(
            "Synod.Engine.StoreAcceptors", "SlotState(above, erased)", "SlotState(promised, erased)"),
    };

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData("open")]
    [InlineData("decided")]
    [InlineData("change")]
    [InlineData("late")]
    [InlineData("rivals")]
    public void Every_scene_ends_without_a_violation(string family)
    {
        var results = Scenes.Explore(family, deeper: Effort.Of(0, 1)).ToArray();

        Assert.NotEmpty(results);
        Assert.All(results, result => Assert.True(result.Violation is null, $"{result.Name}: {result.Violation}"));
    }

    [Fact]
    public void A_late_copy_does_not_restore_erased_metadata() =>
        Assert.Null(Assert.Single(Scenes.Explore("late: 1 to 2: settler 3, erasure")).Violation);

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("late-copy-reads-no-plan", "late: 1 to 2: settler 3, erasure", "acceptor 2 has that name")]
    [InlineData("late-erasure-reads-no-plan", "late: 1 to 2: erasure", "has that name")]
    [InlineData("retired-acceptor-promises-nothing", "late: 1 to 2", "acceptor 1 has that name")]
    [InlineData("settled-by-any-block", "rivals", SecondBlock)]
    [InlineData("settled-on-any-ballot", "rivals", SecondBlock)]
    [InlineData("settled-when-all-have-it", "rivals", SecondBlock)]
    [InlineData("read-confirmed-by-one-acceptor", "open: reader", "a block was chosen before it arrived")]
    public void A_mistake_is_found_without_a_script(string name, string scenes, string violation)
    {
        var bug = Found.TryGetValue(name, out var edit)
            ? new SeededBug { Name = name, Checker = Checkers.ErasedIsGone, MaxSeeds = 1, Harm = "An erased name returns.", Edits = [edit] }
            : BugCatalog.Find(name);

        var found = new BuggyWorld(bug).Call("Synod.Simulation", typeof(Scenes).FullName!, nameof(Scenes.FindViolation), scenes);

        Assert.Contains(violation, (string?)found, StringComparison.Ordinal);
    }
}
