namespace Synod.Grains;

/// <summary>
/// Limits the memory that the shards led by this silo use for incoming commands and for pages of query results. Each silo limits its own
/// callers, but that does not protect a leader to which all silos send at once.
/// </summary>
/// <remarks>
/// It is separate from the budget for this silo's callers. With one budget, a large local request would wait for memory that it has
/// reserved itself.
/// </remarks>
internal sealed class LeaderMemory
{
    public MemoryBudget Commands { get; } = MemoryBudget.ForCommands(HeapPlan.OfProcess.LeaderCommands, ClusterPorts.SiloTime);

    public MemoryBudget Pages { get; } = new(HeapPlan.OfProcess.LeaderPages, ClusterPorts.SiloTime);
}
