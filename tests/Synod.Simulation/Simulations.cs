namespace Synod.Simulation;

/// <summary>The list of simulations. The command line and the weekly workflow are derived from it.</summary>
public static class Simulations
{
    /// <summary>One entry for each kind.</summary>
    public static IReadOnlyList<Entry> All { get; } =
    [
        new(
            SimulationKind.Ledger, "--ledger", Simulation.RunLedger,
            "A ledger with its servers, acceptors and clients. The default."),
        new(
            SimulationKind.Sets, "--sets", Simulation.RunLedger,
            "A ledger whose acceptors change."),
        new(
            SimulationKind.Grants, "--grants", Simulation.RunLedger,
            "A ledger whose clients give, spend and refund credits that expire."),
        new(
            SimulationKind.Cards, "--cards", Simulation.RunLedger,
            "A ledger whose clients race replacements of reservations with posts, voids and captures."),
        new(
            SimulationKind.Gathering, "--gathering", Simulation.RunLedger,
            "Three shards with bursts of single payments, which are gathered."),
        new(
            SimulationKind.Memory, "--memory", Simulation.RunLedger,
            "A ledger whose shards run out of memory in the loop, the commit and the index."),
        new(
            SimulationKind.Machines, "--machines", NodeSimulation.Run,
            "Three machines without a ledger: first starts, texts, lost disks."),
        new(
            SimulationKind.MachineSets, "--machine-sets", NodeSimulation.Run,
            "Three machines whose lost acceptors are replaced."),
        new(
            SimulationKind.Keys, "--keys", KeysSimulation.Run,
            "Three processes that change API keys and move them to the key log."),
        new(
            SimulationKind.Followers, "--followers", FollowersSimulation.Run,
            "A follower of two sources, of which one is a fork of the other."),
        new(
            SimulationKind.Setbacks, "--setbacks", SetbacksSimulation.Run,
            "Restores and promotions, with a follower and a reader of events."),
        new(
            SimulationKind.Deletion, "--deletion", DeletionSimulation.Run,
            "A ledger that is sealed and purged, beside another one, a follower and an old leader."),
        new(
            SimulationKind.Sleep, "--sleep", SleepSimulation.Run,
            "Ledgers that fall asleep with reservations and a webhook, beside a second leader."),
        new(
            SimulationKind.Witnesses, "--witnesses", ForksSimulation.Run,
            "Forked servers with one key, and witnesses of which one lies."),
        new(
            SimulationKind.Consortium, "--consortium", ConsortiumSimulation.Run,
            "Whole members with a ledger, whose list changes."),
        new(
            SimulationKind.Failover, "--failover", FailoverSimulation.Run,
            "Three or five silos with nothing but the rule that demotes them."),
        new(
            SimulationKind.ManySilos, "--many-silos", FailoverSimulation.RunMany,
            "The same rule on 6 to 100 silos, which watch only their neighbours."),
        new(
            SimulationKind.Silos, "--silos", SilosSimulation.Run,
            "Whole silos with sleep, deletion, keys and repair, which must heal after outages of days."),
        new(
            SimulationKind.Blobs, "--blobs", BlobsSimulation.Run,
            "Two leaders and a standby that share an index in blobs."),
    ];

    /// <summary>The entry of a kind.</summary>
    public static Entry Of(SimulationKind kind) => All.Single(entry => entry.Kind == kind);

    /// <summary>A simulation, and the flag that selects it.</summary>
    public sealed record Entry(SimulationKind Kind, string Flag, Func<RunOptions, RunResult> Run, string Description);
}
