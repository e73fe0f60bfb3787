using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

/// <summary>Requests right after a tombstone, which the silos' copies of the directory still lack.</summary>
[Trait("Tier", "Thorough")]
public class EndedLedgerTests
{
    [Fact]
    public async Task No_silo_pays_reads_or_creates_a_ledger_after_its_purge()
    {
        await using var disks = await ClusterStore.OpenAsync(StoreKind.GrainStorage);
        await using var cluster = await StartAsync(disks, options: new ShardOptions { DeletionGrace = TimeSpan.Zero }, losesNoSilo: true);
        await cluster.OpenBankAsync();
        var silos = cluster.Silos.Select(silo => silo.ServiceProvider).ToArray();
        await Eventually.TrueAsync(() => silos.All(silo => silo.GetRequiredService<SiloShards>().FindInCurrentCopy(Bank) is not null));
        var services = Array.ConvertAll(silos, silo => silo.GetRequiredService<LedgerService>());

        Assert.IsType<CommandResult.Done>((await services[0].SubmitAsync(Bank, [Pay("old", "world", "a", 1)], default))[0]);
        await services[0].Deletions.DeleteAsync(Bank, default);
        await services[0].Deletions.PurgeAsync(Bank, default);

        foreach (var service in services)
        {
            await AssertDeletedAsync(async () => await service.FindLedgerAsync(Bank, default));
            await AssertDeletedAsync(() => PayAsync(service, "old"));
            await AssertDeletedAsync(() => PayAsync(service, "new"));
            Assert.IsType<CommandResult.Refused>((await service.CreateLedgerAsync(Bank, 1, default)).Result);
        }
    }

    private static async Task PayAsync(LedgerService service, string id) =>
        throw Assert.IsType<CommandResult.Failed>((await service.SubmitAsync(Bank, [Pay(id, "world", "a", 1)], default))[0]).Why;

    private static async Task AssertDeletedAsync(Func<Task> request)
    {
        var why = await Record.ExceptionAsync(request);
        Assert.True(
            why is LedgerNotFoundException { IsDeleted: true } or UnavailableException { Reason: UnavailableReason.Deleted }, $"{why}");
    }
}
