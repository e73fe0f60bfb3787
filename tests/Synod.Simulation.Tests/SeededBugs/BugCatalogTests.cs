using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp;
using Synod.Server.Consortium.Tests;

namespace Synod.SeededBugs.Tests;

/// <summary>The catalogue fits the code as it is today.</summary>
public class BugCatalogTests
{
    private static readonly Dictionary<string, SeededBug> Bugs = BugCatalog.All.Concat(SimulatorTests.AllBugs).ToDictionary(b => b.Name);

    public static TheoryData<string> Names => [.. Bugs.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_patch_applies_once(string name) =>
        Assert.All(Bugs[name].Projects, project => Assert.NotEmpty(PatchedProject.Patch(Bugs[name], project)));

    [Fact]
    [Trait("Tier", "Long")]
    public void Every_patch_compiles() =>
        Assert.All(Bugs.Values, bug => Assert.All(bug.Projects, project => PatchedProject.Check(bug, project)));

    [Fact]
    public void A_patch_matches_whole_tokens_in_its_method_whatever_the_file_layout_and_comments()
    {
        string[] files =
        [
            "partial class A { int G() => a + 1; } class B { int F() => a + 1; }",
            "partial class A { int F() => (a // a + 1\n +1) * (aa + 1) * (a + 10); }",
        ];

        var changed = SourcePatch.Apply(Bug("Synod.X.A.F", "a + 1"), "Synod.X", files.Select(file => CSharpSyntaxTree.ParseText(file)));

        Assert.Equal("partial class A { int F() => (notAName) * (aa + 1) * (a + 10); }", Assert.Single(changed).Value.ToString());
    }

    [Fact]
    public void Every_hint_is_a_seed_of_a_bug() =>
        Assert.All(SeedHints.Read(), hint => Assert.InRange(hint.Value, 1, BugCatalog.Find(hint.Key).MaxSeeds));

    [Fact]
    public void Names_are_unique_and_in_kebab_case()
    {
        var names = BugCatalog.All.Select(b => b.Name).ToArray();

        Assert.Distinct(names);
        Assert.All(names, name => Assert.Matches(new Regex("^[a-z0-9]+(-[a-z0-9]+)*$"), name));
    }

    [Fact]
    public void Every_bug_says_what_goes_wrong_and_who_must_notice()
    {
        Assert.All(BugCatalog.All, bug =>
        {
            Assert.Contains(bug.Checker, Checkers.All);
            Assert.InRange(bug.MaxSeeds, 1, 1_000);
            Assert.EndsWith(".", bug.Harm, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_bug_that_does_not_exist_is_not_found()
    {
        var error = Assert.Throws<ArgumentException>(() => BugCatalog.Find("no-such-bug"));

        Assert.Contains("no-such-bug", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("Synod.Consensus.Quorum.Gone", "anything", "no Synod.Consensus.Quorum.Gone")]
    [InlineData("Synod.Consensus.Quorum", "there is no such text", "occurs 0 times in Synod.Consensus.Quorum")]
    [InlineData("Synod.Consensus.Quorum", "acceptors", "times in Synod.Consensus.Quorum, not once")]
    [InlineData("Synod.Consensus.Gone", "anything", "no Synod.Consensus.Gone")]
    [InlineData("Synod.Consensus.Quorum", "(acceptors / 2) + 1", "It does not compile")]
    public void A_patch_that_does_not_fit_any_more_is_an_error_that_names_its_bug(string place, string original, string why)
    {
        var error = Assert.Throws<BugDoesNotFitException>(() => new BuggyWorld(Bug(place, original)));

        Assert.Contains("'stale-bug'", error.Message, StringComparison.Ordinal);
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }

    private static SeededBug Bug(string place, string original) => new()
    {
        Name = "stale-bug",
        Checker = Checkers.NoCrash,
        MaxSeeds = 1,
        Harm = "Nothing would go wrong, and nobody would know.",
        Edits = [new SourceEdit(place, original, "notAName")],
    };
}
