namespace Synod.SeededBugs;

/// <summary>Synod.Engine: silos that do not heal.</summary>
internal static class SiloBugs
{
    private const string Shards = "Synod.Engine.SiloShards";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "new-leader-skips-the-repair", Checkers.VotesReturn, "A new leader takes the votes of its predecessors for whole.",
            new(
                "Synod.Engine.GapRepair", "chain.See(status.Height);",
                """
                foreach (var place in isKnown ? [] : store.Plan.Acceptors)
                {
                    chain.Votes.Add(place.Number, 0, chain.Last);
                }

                chain.See(status.Height);
                """)),
        Of(
            "cut-off-silo-keeps-its-timers", Checkers.SleepersWake, "A silo without a majority stays in charge of its sleeping ledgers.",
            new(Shards, "LookAtMajority();", "")),
        Of(
            "idle-leader-stays-deposed", Checkers.SleepersWake, "A leader never reads the reservation that a passing rival has taken.",
            new(Shards, "ConfirmAfterMove();", "")),
        Of(
            "cut-off-silo-keeps-its-keys", Checkers.KeysHold, "Without the key log, a silo that cannot read the keys takes revoked ones.",
            new("Synod.Engine.AccessControl", "AreKeysOld => AreKeysAging &&", "AreKeysOld => _usesLog &&")),
        Of(
            "standbys-never-end", Checkers.ShardsArePlaced, "A silo goes on following shards that have moved away, or sleep.",
            new(Shards, "key => !held.Contains(key)", "key => held.Count == 0")),
        Of(
            "standby-warns-at-each-read", Checkers.TroubleIsShown, "An outage fills the log.",
            new("Synod.Engine.ShardStandby", "_trouble is null || isDamage != _awaitsRepair", "!_awaitsRepair")),
    ];

    private static SeededBug Of(string name, string checker, string harm, SourceEdit edit) =>
        new() { Name = name, Checker = checker, MaxSeeds = 100, Kind = SimulationKind.Silos, Harm = harm, Edits = [edit] };
}
