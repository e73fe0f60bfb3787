namespace Synod.Grains;

/// <summary>
/// Limits the memory that the shards led by this silo use for incoming commands and for pages of query results. Each silo limits its own
/// callers, but that does not protect a leader to which all silos send at once.
/// </summary>
/// <remarks>
/// This budget is separate from the one for this silo's callers. With a single budget, a large request to a shard on the same silo would
/// reserve memory as a caller, and then wait for that same memory in the shard.
/// </remarks>
internal sealed class LeaderMemory
{
    public MemoryBudget Commands { get; } = MemoryBudget.ForCommands(HeapPlan.OfProcess.LeaderCommands, ClusterPorts.SiloTime);

    public MemoryBudget Pages { get; } = new(HeapPlan.OfProcess.LeaderPages, ClusterPorts.SiloTime);
}
