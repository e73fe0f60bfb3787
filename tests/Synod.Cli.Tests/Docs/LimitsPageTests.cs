using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>docs/reference/limits.md has the figures of the code.</summary>
public sealed partial class LimitsPageTests
{
    private const BindingFlags Any = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    private static readonly string Page = File.ReadAllText(Checkout.PathOf("docs/reference/limits.md"));

    [Fact]
    public void Each_figure_is_that_of_the_constant_that_it_names()
    {
        string[] projects =
            ["Consensus", "Proofs", "Ledger", "Runtime", "Engine", "Hosting", "Import", "Gateway", "Orleans", "Server.Shared", "Server"];
        var types = projects.Select(name => Assembly.Load("Synod." + name)).Append(typeof(ExitCode).Assembly)
            .SelectMany(assembly => assembly.GetTypes()).Append(typeof(ushort)).ToLookup(type => type.Name);
        var figures = Page.Split('\n').Where(line => line.StartsWith('|'))
            .SelectMany(row => Figure().Matches(Code().Replace(row.Split('|')[2], ""))).ToArray();

        Assert.NotEmpty(figures);
        Assert.All(figures, figure =>
        {
            var path = figure.Groups["name"].Value.Split('.');
            var type = Assert.Single(types[path[0]], type => type.GetMember(path[1], Any).Length > 0);

            // The budgets of a heap of 10,000 bytes are hundredths of a percent.
            object? example = type == typeof(HeapPlan) ? new HeapPlan(10_000) : null;
            var value = path.Skip(2).Aggregate(Read(type, path[1], example), (owner, name) => Read(owner.GetType(), name, owner));
            var unit = figure.Groups["unit"].Value switch
            {
                "KiB" => 1 << 10,
                "MiB" => 1 << 20,
                "days" => 86_400,
                _ => example is null ? 1 : 100,
            };
            Assert.Equal(
                value is TimeSpan time ? time.TotalSeconds : Convert.ToDouble(value, CultureInfo.InvariantCulture),
                unit * double.Parse(figure.Groups["number"].Value, CultureInfo.InvariantCulture));
        });
    }

    [Theory]
    [InlineData(20)]
    [InlineData(40)]
    public void A_chart_holds_as_many_rules_as_the_page_and_its_refusal_say(int length)
    {
        ChartRule[] rules = [.. Enumerable.Repeat(new ChartRule(new string('a', length)) { Asset = Asset.Parse("USD/2") }, 250)];

        var fitting = Chart.CountFitting(1, rules);

        Assert.NotNull(Chart.Create(1, rules[..fitting]));
        Assert.Null(Chart.Create(1, rules[..(fitting + 1)]));
        Assert.Contains($" {fitting} rules with a pattern of {length} characters", Page, StringComparison.Ordinal);
    }

    // A property of options is read from their defaults.
    private static object Read(Type type, string name, object? owner) => type.GetProperty(name, Any) is { } property
        ? property.GetValue(property.GetMethod!.IsStatic ? null : owner ?? Activator.CreateInstance(type))!
        : type.GetField(name, Any)!.GetValue(owner)!;

    [GeneratedRegex(@"(?<number>\d[\d,]*(\.\d+)?)( (?<unit>KiB|MiB|s|days)|%)?(<!-- (?<name>\S+) -->)?")]
    private static partial Regex Figure();

    [GeneratedRegex("`.*?`")]
    private static partial Regex Code();
}
