using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

/// <summary>A batch of a client app needs memory on the silo that it calls, and on its shard's leader.</summary>
[Trait("Tier", "Long")]
public class SiloMemoryTests
{
    [Fact]
    public async Task A_batch_without_memory_is_overloaded_and_has_no_effect()
    {
        await using var disks = new Disks(1);
        await using var cluster = await StartAsync(disks, silos: 1);
        await cluster.OpenBankAsync();
        var services = cluster.Silos[0].ServiceProvider;
        Command[] batch = [.. Enumerable.Range(0, 100).Select(number => Pay($"t-{number}", "world", "a", 1))];
        var ofCallers = Exhaust(services.GetRequiredService<MemoryBudget>());
        var ofLeader = Exhaust(services.GetRequiredService<LeaderMemory>().Commands);

        Assert.IsType<CommandResult.Done>((await cluster.Ledger.SubmitAsync([Pay("small", "world", "a", 1)], default))[0]);
        Task[] calls = [cluster.Ledger.SubmitAsync(batch, default), cluster.Ledger.SubmitBatchAsync(batch, true, false, default)];
        Assert.All(await Task.WhenAll(calls.Select(call => Record.ExceptionAsync(() => call))), AssertOverloaded);

        Array.ForEach(ofCallers, lease => lease.Dispose());
        Assert.All(await cluster.Ledger.SubmitAsync(batch, default), one => AssertOverloaded(Assert.IsType<CommandResult.Failed>(one).Why));

        Array.ForEach(ofLeader, lease => lease.Dispose());
        Assert.All(await cluster.Ledger.SubmitAsync(batch, default), one => Assert.False(Assert.IsType<CommandResult.Done>(one).IsRepeat));
    }

    [Fact]
    public async Task Several_small_batches_wait_for_memory_together()
    {
        await using var disks = new Disks(1);
        await using var cluster = await StartAsync(disks, silos: 1);
        await cluster.OpenBankAsync();
        Command[] batch = [.. Enumerable.Range(0, 20).Select(number => Pay($"t-{number}", "world", "a", 1))];
        var held = Exhaust(cluster.Silos[0].ServiceProvider.GetRequiredService<MemoryBudget>());

        var start = TimeProvider.System.GetTimestamp();
        Task[] calls = [cluster.Ledger.SubmitAsync(batch, default), cluster.Ledger.SubmitBatchAsync(batch, true, false, default)];
        await Task.WhenAny(calls);

        Assert.True(TimeProvider.System.GetElapsedTime(start) > MemoryBudget.MaxWait * 0.9, "A batch was refused without a wait.");
        Assert.All(await Task.WhenAll(calls.Select(call => Record.ExceptionAsync(() => call))), AssertOverloaded);
        Array.ForEach(held, lease => lease.Dispose());
    }

    private static void AssertOverloaded(Exception? failure) =>
        Assert.Equal(UnavailableReason.Overloaded, Assert.IsType<UnavailableException>(failure).Reason);

    private static MemoryLease[] Exhaust(MemoryBudget memory)
    {
        MemoryLease[] leases = [memory.Lease(Bank), memory.Lease(Bank)];
        Array.ForEach(leases, lease => lease.ForceTo(MemoryBudget.Heap));
        return leases;
    }
}
