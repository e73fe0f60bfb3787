namespace Synod.Client;

/// <summary>Compares and merges charts. All rules have their defaults filled in, and a rule's pattern is its identity.</summary>
internal static class ChartMerge
{
    /// <summary>True if a chart has all the given rules, in their order, and its other rules make none unreachable.</summary>
    public static bool Contains(IReadOnlyList<ChartRule> chart, IReadOnlyList<ChartRule> rules) =>
        chart.Where(rules.Contains).SequenceEqual(rules) && CountUnreachable(chart) <= CountUnreachable(rules);

    /// <summary>True if no earlier rule of a chart takes all accounts of one of its rules.</summary>
    public static bool Reaches(IReadOnlyList<ChartRule> chart, ChartRule rule)
    {
        ChartRule[] earlier = [.. chart.TakeWhile(other => other != rule)];
        return CountUnreachable([.. earlier, rule]) == CountUnreachable(earlier);
    }

    /// <summary>Makes the changes from one declaration to the next in an edited chart.</summary>
    /// <returns>The merged rules; null if an edit and the declaration change the same rule differently, or the order conflicts.</returns>
    public static IReadOnlyList<ChartRule>? Merge(
        IReadOnlyList<ChartRule> before, IReadOnlyList<ChartRule> after, IReadOnlyList<ChartRule> edited)
    {
        var merged = edited.ToList();

        // A new rule goes behind the declared rule that precedes it.
        var next = 0;
        foreach (var pattern in PatternsOf(after).Union(PatternsOf(before)))
        {
            var former = RuleFor(pattern, before);
            var declared = RuleFor(pattern, after);
            var present = RuleFor(pattern, merged);
            if (declared != former && declared != present)
            {
                if (present != former)
                {
                    return null;
                }

                Replace(merged, present, declared, next);
            }

            if (merged.FindIndex(rule => rule.Accounts == pattern) is >= 0 and var place)
            {
                next = place + 1;
            }
        }

        return HaveSameOrder(before, after) || HaveSameOrder(merged, after) ? merged : null;
    }

    /// <summary>Names the rules in which two charts differ.</summary>
    public static string DescribeDifference(IReadOnlyList<ChartRule> one, IReadOnlyList<ChartRule> other)
    {
        var patterns = PatternsOf(one.Except(other).Concat(other.Except(one))).Select(pattern => $"'{pattern}'").ToArray();
        return patterns is [] ? "the order of the rules" : "the rules for " + string.Join(", ", patterns);
    }

    private static void Replace(List<ChartRule> rules, ChartRule? present, ChartRule? declared, int placeOfNew)
    {
        var place = present is null ? placeOfNew : rules.IndexOf(present);
        if (present is not null)
        {
            rules.RemoveAt(place);
        }

        if (declared is not null)
        {
            rules.Insert(place, declared);
        }
    }

    private static bool HaveSameOrder(IReadOnlyList<ChartRule> one, IReadOnlyList<ChartRule> other) =>
        PatternsOf(one).Intersect(PatternsOf(other)).SequenceEqual(PatternsOf(other).Intersect(PatternsOf(one)));

    private static IEnumerable<string> PatternsOf(IEnumerable<ChartRule> rules) => rules.Select(rule => rule.Accounts).Distinct();

    private static ChartRule? RuleFor(string pattern, IEnumerable<ChartRule> rules) =>
        rules.FirstOrDefault(rule => rule.Accounts == pattern);

    private static int CountUnreachable(IReadOnlyList<ChartRule> rules) => Chart.Create(0, rules)?.Warnings().Count ?? 0;
}
