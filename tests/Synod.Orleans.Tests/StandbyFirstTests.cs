using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Shards;
using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>A silo that joins as demoted.</summary>
[Trait("Tier", "Long")]
public sealed class StandbyFirstTests
{
    [Fact]
    public async Task A_silo_that_stands_by_first_is_demoted_before_it_is_active_and_returns_by_itself()
    {
        using var scratch = new Scratch();
        await using var first = await TheirSilo.WithLedgerAsync(scratch.Data);
        await Bank.OpenAsync(first.Grains, shards: 4);
        var heartbeats = first.Services.GetRequiredService<SiloHeartbeats>();
        Demotion[] before = [];

        await using var second = await TheirSilo.WithLedgerAsync(scratch.Data, first, silo => silo
            .AddStartupTask(WantStandby, ServiceLifecycleStage.ApplicationServices)
            .AddStartupTask(ReadListAsync, ServiceLifecycleStage.BecomeActive));

        Assert.Equal([new(second.Details.SiloAddress.ToParsableString(), Demotion.JustStarted)], before);
        var places = second.Services.GetRequiredService<ShardLocations>();
        for (var moved = places.Moved; places.Demoted.Count > 0; moved = places.Moved)
        {
            await moved;
        }

        Assert.Contains(second.Details.SiloAddress, second.Services.GetRequiredService<LedgerSilos>().Active.Except(places.Demoted));
        await Bank.SubmitAsync(second.Grains, Bank.Pay("t-1"));

        static Task WantStandby(IServiceProvider services, CancellationToken stop)
        {
            services.GetRequiredService<StandbyFirst>().IsWanted = true;
            return Task.CompletedTask;
        }

        Task ReadListAsync(IServiceProvider services, CancellationToken stop)
        {
            before = [.. heartbeats.Answer(new(new(0, []), CanTakeOver: true, default)).List.Silos];
            return Task.CompletedTask;
        }
    }
}
