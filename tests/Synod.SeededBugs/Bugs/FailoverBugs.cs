using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Engine: the rule that demotes silos.</summary>
internal static class FailoverBugs
{
    private const string Rule = "Synod.Engine.FailoverRule";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Bug(
            "demoted-silo-accuses", FailsOver, "Both ends of a cut link are demoted, or take turns.",
            new(Rule, "else if (ReachesHalf)", "if (ReachesHalf)")),
        Bug(
            "cut-off-silo-accuses", DemotesFew, "A silo that is cut off demotes sound ones, and its list wins when it is back.",
            new(Rule, "else if (ReachesHalf)", "else if (ReachesHalf || _peers.Count > 0)")),
        Bug(
            "tied-lists-stay", FailsOver, "Each end of a cut link keeps the list that demotes the other.",
            new("Synod.Engine.Demotions", "string.CompareOrdinal(Addresses, other.Addresses) > 0", "Addresses is null")),
        Bug(
            "silence-by-the-clock", DemotesFew, "A silo that stood still takes its own pause for the silence of another.",
            new(Rule, "peer.Missed += 1;", "peer.Missed += Math.Max(1, (int)gap);")),
        Bug(
            "list-without-maximum", DemotesFew, "Most silos are demoted, and one leads all shards.",
            new(Rule, "=> (_others.Length + 1) / 2;", "=> _others.Length + 1;")),
        Bug(
            "rest-never-doubles", DoesNotFlap, "A fault that keeps coming back causes a failover each time.",
            new(Rule, "Math.Min(2 * _probation, MaxProbation)", "Math.Min(_probation, MaxProbation)")),
        Bug(
            "limit-ignores-strain", DemotesFew, "Silos that are only busy demote each other.",
            new(Rule, "Math.Max(MinTimeout, TimeoutPerDelay * PeakDelay)", "Math.Max(MinTimeout, 0 * PeakDelay)")),
        Bug(
            "first-to-recover-takes-all", DemotesFew, "After an outage of all silos, the first one with a majority opens every ledger.",
            new(Rule, "Math.Max(reportedAt, _lackedAt)", "Math.Min(reportedAt, _lackedAt)")),
        Bug(
            "old-roll-call-counts", DemotesFew, "A silo that is cut off after a roll call demotes its neighbours.",
            new(Rule, "HasRollCall && _peers[silo].MissesRollCall", "HasRollCall"), SimulationKind.ManySilos),
        Bug(
            "return-without-roll-call", DoesNotFlap, "The demoted end of a cut link returns again and again.",
            new(Rule, "(hasServed && reachesAll)", "(hasServed && (reachesAll || IsOnRing))"), SimulationKind.ManySilos),
    ];

    private static SeededBug Bug(
        string name, string checker, string harm, SourceEdit edit, SimulationKind kind = SimulationKind.Failover) =>
        new() { Name = name, Checker = checker, MaxSeeds = 500, Kind = kind, Harm = harm, Edits = [edit] };
}
