using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Orleans.Tests;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>A cluster of this build meets silos of the next release, which has the same protocol and reads one more store format.</summary>
[Trait("Tier", "Thorough")]
public sealed class RollingUpgradeTests : IAsyncLifetime
{
    private const int NextFormat = StoreFormats.Newest + 1;

    private readonly InProcessTestCluster _cluster;
    private readonly NextRelease _release = new();
    private int _paid;

    public RollingUpgradeTests()
    {
        var builder = SharedFormat.NewCluster();
        builder.ConfigureSilo((_, silo) => silo.AddSynodLedger().Services.AddSingleton<IGrainPropertiesProvider>(_release));
        _cluster = builder.Build();
    }

    public Task InitializeAsync() => _cluster.DeployAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task Payments_go_on_through_a_roll_and_the_format_rises_only_after_the_last_old_silo_has_left()
    {
        List<InProcessSiloHandle> old = [_cluster.Silos[0], await StartAsync(isNext: false), await StartAsync(isNext: false)];
        await Bank.OpenAsync(GrainsOf(old[0]), shards: 4);

        var next = await StartAsync(isNext: true);
        while (old is [var leaving, ..])
        {
            await PayOnEachSiloAsync();
            await AssertRefusedAsync(next, old);
            Assert.NotEqual(NextFormat, (await LedgersOf(next).StatusAsync(default)).Format);

            await _cluster.StopSiloAsync(leaving);
            old.Remove(leaving);
            next = old is [] ? next : await StartAsync(isNext: true);
        }

        await LedgersOf(next).RequireFormatAsync(NextFormat, "a test", default);
        await PayOnEachSiloAsync();

        Assert.Equal(NextFormat, (await LedgersOf(next).StatusAsync(default)).Format);
        Assert.Equal(_paid, await Bank.TillAsync(GrainsOf(next)));
    }

    // Such a silo had opened the store before the raise, so nothing has refused its start.
    [Fact]
    public async Task An_old_silo_that_joins_after_the_raise_suspends_the_new_format()
    {
        var first = _cluster.Silos[0];
        var next = await StartAsync(isNext: true);
        await _cluster.StopSiloAsync(first);
        await LedgersOf(next).RequireFormatAsync(NextFormat, "a test", default);
        var gate = next.ServiceProvider.GetRequiredService<FormatGate>();
        await Eventually.TrueAsync(() => gate.HasAsync(NextFormat, default).AsTask());

        var late = await StartAsync(isNext: false);

        Assert.False(await gate.HasAsync(NextFormat, default));
        var refusal = await Assert.ThrowsAsync<UpgradeIncompleteException>(() => gate.CheckAsync(NextFormat, default).AsTask());
        Assert.Equal([NameOf(late)], refusal.Processes);
    }

    private static ILedgerService LedgersOf(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<ILedgerService>();

    private static IGrainFactory GrainsOf(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<IGrainFactory>();

    private static string NameOf(InProcessSiloHandle silo) => LedgerSilos.NameOf(silo.SiloAddress);

    private static async Task AssertRefusedAsync(InProcessSiloHandle asked, IEnumerable<InProcessSiloHandle> old)
    {
        var refusal = await Assert.ThrowsAsync<UpgradeIncompleteException>(
            () => LedgersOf(asked).RequireFormatAsync(NextFormat, "a test", default).AsTask());

        Assert.Equal(old.Select(NameOf).Order(StringComparer.Ordinal), refusal.Processes);
    }

    // Returns once all silos have each other's manifests.
    private async Task<InProcessSiloHandle> StartAsync(bool isNext)
    {
        _release.IsStarting = isNext;
        var started = await _cluster.StartAdditionalSiloAsync();
        var silos = _cluster.GetActiveSilos().ToArray();
        await Eventually.TrueAsync(
            () => silos.All(silo => silo.ServiceProvider.GetRequiredService<LedgerSilos>().Active.Count == silos.Length));
        return started;
    }

    private async Task PayOnEachSiloAsync()
    {
        foreach (var silo in _cluster.GetActiveSilos())
        {
            await Bank.SubmitAsync(GrainsOf(silo), Bank.Pay($"t-{++_paid}"));
        }
    }

    /// <summary>Makes the silo that is starting advertise the next format.</summary>
    private sealed class NextRelease : IGrainPropertiesProvider
    {
        public bool IsStarting { get; set; }

        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            if (IsStarting && grainType == GrainType.Create(GrainTypes.Shard))
            {
                properties["synod.format"] = NextFormat.ToString(CultureInfo.InvariantCulture);
            }
        }
    }
}
