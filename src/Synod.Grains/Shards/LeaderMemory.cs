namespace Synod.Grains;

/// <summary>
/// The memory for the commands and pages of the shards that a silo leads. Each silo admits its own callers, but all may send to one leader.
/// </summary>
/// <remarks>It is apart from the callers' budget, in which a large request of this silo would wait for itself.</remarks>
internal sealed class LeaderMemory
{
    public MemoryBudget Commands { get; } = MemoryBudget.ForCommands(HeapPlan.OfProcess.LeaderCommands, ClusterPorts.SiloTime);

    public MemoryBudget Pages { get; } = new(HeapPlan.OfProcess.LeaderPages, ClusterPorts.SiloTime);
}
