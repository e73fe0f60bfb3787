using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Orleans.Tests;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>One of two silos has room for only 2 MiB of state.</summary>
[Trait("Tier", "Thorough")]
public class StateLimitTests
{
    [Fact]
    public async Task A_leader_refuses_what_its_standby_could_not_hold_and_the_standby_takes_over()
    {
        var (builder, started) = (SharedFormat.NewCluster(), 0);
        builder.ConfigureSilo((_, silo) =>
        {
            int? limit = Interlocked.Increment(ref started) == 1 ? 2 : null;
            silo.AddSynodLedger(options => options.StateLimitMib = limit);
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var small = cluster.Silos[0].ServiceProvider;
        var large = await cluster.StartAdditionalSiloAsync();
        var places = large.ServiceProvider.GetRequiredService<ShardLocations>();
        var ledByLarge = Enumerable.Range(0, 64).Select(number => LedgerName.Parse($"bank-{number}"))
            .Where(one => large.SiloAddress.Equals(places.LeaderOf($"{one}/0")) && FindReport(one) is not null);
        LedgerName[] names = [];
        await Eventually.TrueAsync(() => (names = [.. ledByLarge]) is not []);
        var name = names[0];
        var ledger = cluster.Client.GetGrain<ILedgerGrain>(name.Value);
        await Bank.OpenAsync(ledger);

        var results = await ledger.SubmitAsync([.. Enumerable.Range(0, 6_000).Select(Reserve)], default);

        var refusal = Assert.IsType<CommandResult.Refused>(results[^1]).Why;
        Assert.Equal(RefusalCode.ShardFull, refusal.Code);
        Assert.Contains("its standby silo", refusal.Detail, StringComparison.Ordinal);
        var ledgers = small.GetRequiredService<ILedgerService>();
        await Eventually.TrueAsync(() => ledgers.Health.Warnings.Any(warning => warning.Contains($"'{name}'", StringComparison.Ordinal)));

        await cluster.StopSiloAsync(large);
        await Eventually.TrueAsync(() => small.GetRequiredService<SiloShards>().FindLed(new(name, 0)) is { IsRecovered: true });
        results = await ledgers.SubmitAsync(name, [Bank.Pay("payment"), Reserve(5_999)], default);
        Assert.IsType<CommandResult.Done>(results[0]);
        Assert.Equal(RefusalCode.ShardFull, Assert.IsType<CommandResult.Refused>(results[1]).Why.Code);

        MemoryReport? FindReport(LedgerName one) => large.ServiceProvider.GetRequiredService<SiloShards>().Memory.FindStandby(new(one, 0));
    }

    private static SubmitTransaction Reserve(int number) => Bank.Pay($"r{number}") with { Pending = new PendingTerms(null) };
}
