using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Orleans.Tests;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>One silo of a cluster has <c>MaxFormat</c>.</summary>
[Trait("Tier", "Long")]
public class MaxFormatTests
{
    [Fact]
    public async Task The_lowest_limit_refuses_the_next_format_on_every_silo()
    {
        var (builder, started) = (SharedFormat.NewCluster(), 0);
        builder.ConfigureSilo((_, silo) =>
        {
            var limit = Interlocked.Increment(ref started) == 1 ? 12 : 13;
            silo.AddSynodLedger(options => options.MaxFormat = limit);
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var limited = cluster.Silos[0];
        var other = await cluster.StartAdditionalSiloAsync();
        await Bank.OpenAsync(cluster.Client);

        foreach (var ledgers in new[] { LedgersOf(limited), LedgersOf(other) })
        {
            var refusal = await Assert.ThrowsAsync<UpgradeIncompleteException>(() => RequireAsync(ledgers));
            Assert.Equal((12, $"silo {limited.SiloAddress.Endpoint}"), (refusal.MaxFormat, Assert.Single(refusal.Processes)));
        }

        await Bank.SubmitAsync(cluster.Client, Bank.Pay("payment"));
        Assert.Equal(12, (await LedgersOf(other).Health.StatusAsync(default)).Format);

        await cluster.StopSiloAsync(limited);
        await Eventually.TrueAsync(async () => await Record.ExceptionAsync(() => RequireAsync(LedgersOf(other))) is null);
        Assert.Equal(13, (await LedgersOf(other).Health.StatusAsync(default)).Format);
    }

    [Fact]
    public async Task A_silo_that_joins_a_store_above_its_limit_warns_and_keeps_its_features()
    {
        var (builder, started) = (SharedFormat.NewCluster(), 0);
        builder.ConfigureSilo((_, silo) =>
        {
            int? limit = Interlocked.Increment(ref started) == 1 ? null : 12;
            silo.AddSynodLedger(options => options.MaxFormat = limit);
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client);
        await RequireAsync(LedgersOf(cluster.Silos[0]));

        var limited = await cluster.StartAdditionalSiloAsync();

        Assert.Contains(LedgersOf(limited).Health.Warnings, warning => warning.Contains("already has format 13", StringComparison.Ordinal));
        await RequireAsync(LedgersOf(limited));
    }

    private static Task<int> RequireAsync(ILedgerService ledgers) => ledgers.RequireFormatAsync(13, "a test", default).AsTask();

    private static ILedgerService LedgersOf(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<ILedgerService>();
}
