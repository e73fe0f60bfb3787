using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>What is deployed in a run.</summary>
/// <param name="Acceptors">How many acceptors each shard has at first.</param>
/// <param name="Servers">How many servers propose, each for all shards.</param>
/// <param name="Shards">How many shards the ledger has.</param>
/// <param name="HasRemoteAcceptors">True if acceptors are processes behind the network, as grains are; false if each server
/// has its own over the stores, as the embedded runtime does.</param>
/// <param name="SharesIndex">True if all servers write one index, as on one machine; false if each has its own.</param>
/// <param name="Options">How shards behave.</param>
public sealed record Topology(
    int Acceptors, int Servers, int Shards, bool HasRemoteAcceptors, bool SharesIndex, ShardOptions Options)
{
    /// <summary>True if the servers are silos: each follows all shards for a while before it leads them.</summary>
    public bool AreSilos { get; init; }

    /// <summary>True if an administrator changes the acceptors.</summary>
    public bool ChangesSets { get; init; }

    /// <summary>How many acceptors there may ever be.</summary>
    public int Disks => Acceptors + (ChangesSets ? 6 : 0);

    /// <summary>True if callers are authenticated, and the chain records them as authors.</summary>
    public bool HasKeys { get; init; }

    /// <summary>1 if the ledger keeps accounts with the same first part on one shard; otherwise null.</summary>
    public int? Together { get; init; }

    /// <summary>Where the ledger's accounts are.</summary>
    public ShardLayout Layout => new(Shards, Together);

    /// <summary>The ledger.</summary>
    public static LedgerName Ledger { get; } = LedgerName.Parse("bank");

    /// <summary>Draws the topology of a run.</summary>
    public static Topology Draw(SimRandom random)
    {
        ArgumentNullException.ThrowIfNull(random);
        int[] acceptors = [1, 3, 3, 3, 3, 5];
        int[] shards = [1, 2, 3, 3];
        var servers = random.Between(1, 3);
        var topology = new Topology(
            random.Pick(acceptors), servers, random.Pick(shards), random.Chance(0.5), random.Chance(0.5),
            new ShardOptions
            {
                AcceptorTimeout = TimeSpan.FromSeconds(1),
                SubmitTimeout = TimeSpan.FromSeconds(4),
                CommandLifetime = TimeSpan.FromSeconds(1),
                ClaimTimeout = TimeSpan.FromSeconds(6),
                SnapshotEveryEntries = random.Between(2, 30),
                CommandsPerBlock = random.Chance(0.5) ? random.Between(1, 4) : Block.MaxEntries,
                ManyCommands = random.Between(1, 3),
                CatchUpSlots = random.Between(1, 8),
                CatchUpBytes = 1,
                BlocksBeforeHolding = 1,
                HoldTimeout = TimeSpan.FromMilliseconds(random.Between(100, 4000)),
                MaxWaitingCommands = random.Chance(0.2) ? random.Between(1, 8) : 1000,

                // One server that is replaced at times, or several that compete.
                WhenDeposed = servers == 1 && random.Chance(0.5) ? WhenDeposed.Retire : WhenDeposed.Recover,
                ExpiriesPerBlock = random.Between(1, 3),
            });
        if (random.Chance(0.4))
        {
            topology = topology with
            {
                AreSilos = true,
                SharesIndex = false,
                Options = topology.Options with { WhenDeposed = WhenDeposed.Recover },
            };
        }

        return topology with { HasKeys = random.Chance(0.5), Together = random.Chance(0.3) ? ShardLayout.FirstPart : null };
    }

    /// <inheritdoc/>
    public override string ToString() =>
        $"{Servers} {(AreSilos ? "silo(s)" : "server(s)")}, {Layout}, " +
        $"{Acceptors} acceptor(s){(HasRemoteAcceptors ? " behind the network" : "")}, " +
        $"{(SharesIndex ? "one index" : "an index each")}, {Options.WhenDeposed} when deposed{(HasKeys ? ", with keys" : "")}";
}
