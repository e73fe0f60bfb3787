using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

/// <summary>One id, asked of two silos for different homes. Of four shards "a" is on 0, "world" and "b" are on 1.</summary>
[Trait("Tier", "Thorough")]
public class OneIdTests
{
    [Fact]
    public async Task Of_two_silos_that_get_one_id_at_the_same_moment_one_counts_each_time()
    {
        var times = (ushort)Effort.Of(100, 1_000);
        await using var disks = new Disks(acceptors: 1);
        await using var cluster = await StartAsync(disks, silos: 2);
        await cluster.OpenBankAsync(shards: 4);
        Assert.IsType<CommandResult.Done>(Assert.Single(await cluster.Ledger.SubmitAsync([Pay("fund", "world", "a", times)], default)));
        var silos = cluster.Silos.Select(silo => silo.ServiceProvider.GetRequiredService<ILedgerService>()).ToArray();

        foreach (var some in Enumerable.Range(0, times).Chunk(20))
        {
            await Task.WhenAll(some.Select(async i =>
            {
                SubmitTransaction[] rivals = [Pay($"t-{i}", "world", "b", 1), Pay($"t-{i}", "a", "b", 1)];
                var results = await Task.WhenAll(rivals.Select((rival, n) => Task.Run(() => InsistAsync(silos[(i + n) % 2], rival, i))));

                Assert.Single(results, result => result is CommandResult.Done);
                Assert.Single(results, result => result is CommandResult.Refused { Why.Code: RefusalCode.TransactionConflict });
            }));
        }

        Assert.Equal(new Amount(times), (await cluster.ReadBankAsync())["b"].Account.Totals.CreditsPosted);
        await AuditOfShards.AssertHoldsAsync(cluster, disks);
    }

    [Theory]
    [Trait("Tier", "Long")]
    [OnEachStore]
    public async Task An_id_stays_taken_when_the_silo_with_the_register_is_lost(StoreKind store)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        await using var cluster = await StartAsync(disks, probesFast: true);
        await cluster.OpenBankAsync(shards: 4);
        Assert.IsType<CommandResult.Done>(Assert.Single(await cluster.Ledger.SubmitAsync([Pay("t", "world", "a", 2)], default)));

        await cluster.KillAsync(cluster.LeaderOfBank()!);
        var silo = cluster.Silos[0].ServiceProvider.GetRequiredService<ILedgerService>();

        Assert.Equal(
            RefusalCode.TransactionConflict,
            Assert.IsType<CommandResult.Refused>(await InsistAsync(silo, Pay("t", "a", "b", 1), 0)).Why.Code);
        Assert.IsType<CommandResult.Done>(await InsistAsync(silo, Pay("u", "a", "b", 1), 0));
    }

    // As a client does after "ask again later". Every third one goes in columns.
    private static async Task<CommandResult> InsistAsync(ILedgerService silo, SubmitTransaction transaction, int number)
    {
        IReadOnlyList<Command> commands = number % 3 == 2 ? BulkTransactions.ToBatch([transaction]) : new Command[] { transaction };
        return await Eventually.ReadAsync(
            async () => Assert.Single(await silo.SubmitAsync(Bank, commands, default)), result => result is not CommandResult.Failed);
    }
}
