using Synod.Client;
using Synod.Ledger;

namespace Synod.Embedded.Tests;

/// <summary>A chart is written as its patterns. A ' marks a rule with other terms, and a declaration is "chart/earlier/…".</summary>
public sealed class ChartPlanTests
{
    [Theory]
    [InlineData("a b", "a b", "a b")]
    [InlineData("a x b", "a b", "a x b")]
    [InlineData("a b", "a b'/a b", "a b'")]
    [InlineData("a x b", "a b'/a b", "a x b'")]
    [InlineData("a b x", "a/a b", "a x")]
    [InlineData("a b", "a b'", "conflict")]
    [InlineData("b a", "a b", "conflict")]
    [InlineData("* a b", "a b", "conflict")]
    public void A_chart_without_a_record_keeps_added_rules_and_needs_the_declared_ones(string chart, string declared, string result) =>
        Assert.Equal(result, Describe(ChartPlan.For(Declare(declared), new ChartDetails(3, true, RulesOf(chart)))));

    [Theory]
    [InlineData("a b", "a b", "b a c", "b a c")]
    [InlineData("a b", "a b *", "a b c/a b", "a b c *")]
    [InlineData("a b", "a' b", "c a b'/a b", "c a' b'")]
    [InlineData("a b", "b", "a b'/a b", "b'")]
    [InlineData("a b", "a b' x", "a b'/a b", "a b' x")]
    [InlineData("a b", "a b'", "a/a b", "conflict")]
    [InlineData("a b", "a", "a b'/a b", "conflict")]
    [InlineData("a b", "a b x", "b a/a b", "conflict")]
    [InlineData("a b", "w:* a b", "a b w:x/a b", "conflict")]
    [InlineData("a b", "a b x", "a b'", "conflict")]
    [InlineData("a b", "a b x", "a b'/a b x", "a b'")]
    public void A_higher_version_is_merged_with_the_edits(string before, string chart, string declared, string result)
    {
        var next = Declare(declared) with { Version = 1, AllowsEdits = true };

        Assert.Equal(result, Describe(ChartPlan.For(next, Recorded(before, chart, allowsEdits: true))));
    }

    [Theory]
    [InlineData("a b'/a b", 1, "a' b'")]
    [InlineData("a b'", 1, "conflict")]
    [InlineData("a b", 0, "a' b")]
    public void An_edited_chart_without_a_record_still_gets_what_the_declaration_changes(string declared, int version, string result)
    {
        var next = Declare(declared) with { Version = version, AllowsEdits = true };

        Assert.Equal(result, Describe(ChartPlan.For(next, new ChartDetails(3, true, RulesOf("a' b")))));
    }

    [Fact]
    public void An_unchanged_declaration_never_conflicts()
    {
        Assert.Equal("in force", Describe(ChartPlan.For(Declare("a b"), Recorded("a b", "a b x"))));
        Assert.Equal("a b", Describe(ChartPlan.For(Declare("a b"), Recorded("a b", "a'"))));
        Assert.Equal("a b x", Describe(ChartPlan.For(Declare("a b"), Recorded("a b", "a b x") with { Complete = false })));
        Assert.Equal("in force", Describe(ChartPlan.For(Declare("a b") with { AllowsEdits = true }, Recorded("a b", "x", true))));
    }

    [Fact]
    public void An_instance_whose_edited_chart_was_declared_is_superseded()
    {
        var update = Assert.IsType<ChartPlan.Update>(ChartPlan.For(Declare("a x"), Recorded("a", "a x", allowsEdits: true)));
        var chart = new ChartDetails(4, true, update.Rules) { Declaration = update.Declaration };

        Assert.False(update.ChangesRules);
        Assert.IsType<ChartPlan.Superseded>(ChartPlan.For(Declare("a") with { AllowsEdits = true }, chart));
    }

    private static ChartRule[] RulesOf(string chart) =>
        [.. chart.Split(' ').Select(word => new ChartRule(word.TrimEnd('\'')) { With = word.EndsWith('\'') ? ["other"] : null })];

    private static LedgerDeclaration Declare(string charts) =>
        new() { Chart = RulesOf(charts.Split('/')[0]), EarlierCharts = [.. charts.Split('/').Skip(1).Select(RulesOf)] };

    private static ChartDetails Recorded(string declared, string chart, bool allowsEdits = false) => new(3, true, RulesOf(chart))
    {
        Declaration = new(0, ChartDeclaration.FingerprintOf(RulesOf(declared))) { AllowsEdits = allowsEdits },
    };

    private static string Describe(ChartPlan plan) => plan switch
    {
        ChartPlan.Update update => string.Join(' ', update.Rules.Select(rule => rule.Accounts + (rule.With is null ? "" : "'"))),
        ChartPlan.Conflict => "conflict",
        ChartPlan.InForce => "in force",
        _ => "superseded",
    };
}
