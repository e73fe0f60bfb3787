using System.Reflection;
using Orleans.Concurrency;
using Orleans.Placement;

namespace Synod.Grains.Tests;

public sealed class ImmovableTests
{
    // A moved shard grain would elect a new leader. Orleans never moves a stateless worker.
    [Fact]
    public void The_rebalancer_and_repartitioner_of_an_application_move_no_grain_of_the_ledger()
    {
        var placed = typeof(ShardGrain).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Grain)) && !type.IsDefined(typeof(StatelessWorkerAttribute))).ToArray();

        Assert.Contains(typeof(SlotGrain), placed);
        Assert.All(placed, type => Assert.Equal(ImmovableKind.Any, type.GetCustomAttribute<ImmovableAttribute>()?.Kind));
    }
}
