namespace Synod.SeededBugs;

/// <summary>Names a simulation. <c>Simulations.All</c> of the simulator describes and runs each.</summary>
public enum SimulationKind
{
    Ledger,
    Sets,
    Machines,
    MachineSets,
    Keys,
    Followers,
    Setbacks,
    Deletion,
    Witnesses,
    Consortium,
    Failover,
    Blobs,
    Sleep,
    Grants,
    ManySilos,
    Silos,
    Cards,
    Gathering,
    Memory,
}
