namespace Synod.Client;

/// <summary>The effect of a declaration on a ledger's chart (docs/operate/tenants.md, "Change the chart").</summary>
internal abstract record ChartPlan
{
    /// <param name="ledger">A declaration with a chart.</param>
    public static ChartPlan For(LedgerDeclaration ledger, ChartDetails chart) => new Planner(ledger, chart).Decide();

    /// <summary>The ledger has this declaration.</summary>
    public sealed record InForce : ChartPlan;

    /// <summary>The ledger has a later declaration, whose chart stays.</summary>
    public sealed record Superseded : ChartPlan;

    /// <summary>The ledger gets these rules, and records this declaration.</summary>
    /// <param name="ChangesRules">False if all shards have the rules already.</param>
    public sealed record Update(IReadOnlyList<ChartRule> Rules, ChartDeclaration Declaration, bool ChangesRules) : ChartPlan;

    /// <summary>The declaration cannot be applied.</summary>
    /// <param name="Reason">The cause and the remedy.</param>
    public sealed record Conflict(string Reason) : ChartPlan;

    private sealed class Planner(LedgerDeclaration ledger, ChartDetails chart)
    {
        private readonly ValueList<ChartRule> _stored = Normalized(chart.Rules);
        private readonly ValueList<ChartRule> _declared = Normalized(ledger.Chart!);
        private readonly ValueList<ChartRule>[] _earlier = [.. ledger.EarlierCharts.Select(Normalized)];
        private readonly ChartDeclaration _own = new(ledger.Version, ChartDeclaration.FingerprintOf(ledger.Chart!))
        {
            AllowsEdits = ledger.AllowsEdits,
            Replaces = [.. ledger.EarlierCharts.Select(ChartDeclaration.FingerprintOf)],
        };

        private string Difference =>
            $"The ledger's chart differs from the declared one in {ChartMerge.DescribeDifference(_stored, _declared)}.";

        private Conflict UnknownOrigin =>
            new($"{Difference} It was edited. To keep the edits, add the chart that you declared before to EarlierCharts.");

        private bool IsReplaceable => chart.Revision == 0 || _earlier.Append(_declared).Any(rules => rules.SequenceEqual(_stored));

        public ChartPlan Decide()
        {
            if (chart.Declaration is not { } recorded)
            {
                return IsReplaceable ? UpdateTo(_declared) : MergeUnrecorded();
            }

            if (IsLater(recorded))
            {
                return new Superseded();
            }

            if ((recorded.Version, recorded.Fingerprint, recorded.AllowsEdits) == (_own.Version, _own.Fingerprint, _own.AllowsEdits))
            {
                return KeepOrRestore();
            }

            return IsReplaceable ? UpdateTo(_declared) : Succeed(recorded);
        }

        // With their defaults filled in, as the service returns them.
        private static ValueList<ChartRule> Normalized(IReadOnlyList<ChartRule> rules) => Chart.Create(0, rules)!.Rules;

        // The service checks a declared rule as the application has written it.
        private ChartRule AsWritten(ChartRule rule) => ledger.Chart!.Where((_, at) => _declared[at] == rule).FirstOrDefault(rule);

        private bool IsLater(ChartDeclaration recorded)
        {
            if (recorded.Version != _own.Version)
            {
                return recorded.Version > _own.Version;
            }

            return recorded.Fingerprint == _own.Fingerprint
                ? recorded.AllowsEdits && !_own.AllowsEdits
                : recorded.Replaces.Contains(_own.Fingerprint) && !_own.Replaces.Contains(recorded.Fingerprint);
        }

        private ChartPlan KeepOrRestore()
        {
            // A stored chart can lack a recorded rule, since version 1.10 accepted any edit.
            if (!_own.AllowsEdits && !ChartMerge.Contains(_stored, _declared))
            {
                return UpdateTo(_declared);
            }

            return chart.Complete ? new InForce() : UpdateTo(_stored);
        }

        // The ledger has recorded an older declaration, or another one of the same version.
        private ChartPlan Succeed(ChartDeclaration recorded)
        {
            var before = _earlier.Append(_declared).FirstOrDefault(rules => ChartDeclaration.FingerprintOf(rules) == recorded.Fingerprint);
            if (before is null && recorded.Version == _own.Version)
            {
                return new Conflict($"{Difference} Both have the Version {_own.Version}. Raise it in the newer declaration.");
            }

            if (ChartDeclaration.FingerprintOf(_stored) == recorded.Fingerprint)
            {
                return UpdateTo(_declared);
            }

            return before is null ? UnknownOrigin : MergeFrom(before);
        }

        // Without a record, the chart counts as an edit of the longest declared chart that it contains.
        private ChartPlan MergeUnrecorded()
        {
            if (_earlier.Prepend(_declared).Where(rules => ChartMerge.Contains(_stored, rules)).MaxBy(rules => rules.Count) is { } before)
            {
                return MergeFrom(before);
            }

            if (!_own.AllowsEdits)
            {
                return new Conflict($"{Difference} To replace its rules, add them to EarlierCharts. To keep them, set AllowsEdits.");
            }

            // Declared rules were edited too, so the most similar earlier chart shows what the declaration changes.
            if (_earlier is not [])
            {
                return MergeFrom(_earlier.MaxBy(rules => rules.Intersect(_stored).Count())!);
            }

            return _own.Version == 0 ? UpdateTo(_stored) : UnknownOrigin;
        }

        private ChartPlan MergeFrom(ValueList<ChartRule> before) =>
            ChartMerge.Merge(before, _declared, _stored) is { } merged && IsInForce(merged, before)
                ? UpdateTo(merged)
                : new Conflict(
                    $"{Difference} Its edits conflict with the declaration. Give it the declared rules with 'synod chart set', "
                    + "or add its rules to EarlierCharts.");

        // Even an allowed edit must not hide a rule that the declaration adds or changes.
        private bool IsInForce(IReadOnlyList<ChartRule> merged, ValueList<ChartRule> before) => _own.AllowsEdits
            ? _declared.Except(before).All(rule => ChartMerge.Reaches(merged, rule))
            : ChartMerge.Contains(merged, _declared);

        private Update UpdateTo(IReadOnlyList<ChartRule> rules)
        {
            // An instance with the recorded declaration must recognize the new one as later.
            string[] former = chart.Declaration is { } recorded && recorded.Version == _own.Version
                ? [.. recorded.Replaces, recorded.Fingerprint]
                : [];
            var replaces = former.Union(_own.Replaces).Where(one => one != _own.Fingerprint).TakeLast(ChartDeclaration.MaxReplaced);
            var changesRules = !chart.Complete || !rules.SequenceEqual(_stored);
            return new Update([.. rules.Select(AsWritten)], _own with { Replaces = [.. replaces] }, changesRules);
        }
    }
}
