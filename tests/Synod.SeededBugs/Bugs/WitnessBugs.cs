using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Proofs and Synod.Engine: witnesses.</summary>
internal static class WitnessBugs
{
    private const string Policy = "Synod.Proofs.WitnessPolicy";
    private const string Follower = "Synod.Engine.ReplicaWitness";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        OfWitnesses(
            "witness-counts-twice", OneHistory, "One witness makes a quorum, if its line is repeated.",
            new(
                Policy, "group.Members.Count(satisfied.Contains)",
                "group.Members.Where(satisfied.Contains).Sum(name => Math.Max(1, cosigners.Count(one => one.Name == name)))")),
        OfWitnesses(
            "policy-accepts-an-unlisted-timeline", OneHistory, "An operator escapes into a timeline, which is a new log for the witnesses.",
            new(Policy, "!Origins.Contains(origin)", "!Origins.Any(listed => Timeline.AreOfOneShard(listed, origin))")),
        OfWitnesses(
            "follower-cosigns-before-it-has-the-block", CosignedIsStored, "A cosigned receipt is lost in a promotion.",
            new(Follower, "refusal ?? isCopied switch", "refusal ?? (bool?)(isCopied ?? true) switch")),
        OfWitnesses(
            "service-keeps-a-wrong-cosignature", ReceiptsVerify, "One lying witness spoils every receipt.",
            new("Synod.Engine.WitnessLink", " && witness.Verify(text, line) is not null", "")),
    ];

    private static SeededBug OfWitnesses(string name, string checker, string harm, SourceEdit edit) =>
        new() { Name = name, Checker = checker, MaxSeeds = 500, Kind = SimulationKind.Witnesses, Harm = harm, Edits = [edit] };
}
