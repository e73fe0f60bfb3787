using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>The heaps of silos are full for a while. The bank's shard runs out of memory there at its next commit.</summary>
[Trait("Tier", "Thorough")]
[SuppressMessage("Reliability", "CA1001", Justification = "The asynchronous end disposes of them.")]
public sealed class OutOfMemoryTests : IAsyncLifetime
{
    private static readonly ShardKey Key = new(LedgerCluster.Bank, 0);

    private readonly Disks _disks = new();
    private readonly ConcurrentDictionary<SiloAddress, bool> _isFull = new();
    private LedgerCluster _cluster = null!;
    private InProcessSiloHandle _leader = null!;
    private InProcessSiloHandle _standby = null!;

    public async Task InitializeAsync()
    {
        _cluster = await LedgerCluster.StartAsync(_disks, silos: 2, configure: silo => silo.UseShardOptions(OptionsOf), losesNoSilo: true);
        await _cluster.OpenBankAsync();
        var places = Get<ShardLocations>(_cluster.Silos[0]);
        _leader = _cluster.Silos.Single(silo => silo.SiloAddress.Equals(places.LeaderOf($"{Key}")));
        _standby = _cluster.Silos.Except([_leader]).Single();
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _disks.DisposeAsync();
    }

    [Fact]
    public async Task A_silo_with_room_leads_meanwhile_and_the_cluster_warns_but_counts_as_whole()
    {
        await PayAsync("before");

        _isFull[_leader.SiloAddress] = true;
        await PayAsync("in-doubt");

        Assert.Equal([_leader.SiloAddress], Get<ShardLocations>(_standby).Demoted);
        Assert.Equal("2", await ReadBalanceAsync());
        var ledgers = Get<ILedgerService>(_standby);
        Assert.Contains(ledgers.Health.Warnings, warning => warning.EndsWith(Demotion.OutOfMemory, StringComparison.Ordinal));
        await Eventually.ReadAsync(() => ledgers.Health.CheckWholeAsync(default).AsTask(), problem => problem is null);
        await Eventually.TrueAsync(() => Get<SiloShards>(_leader).Health.HasLessRoomThanLeader);
    }

    [Fact]
    public async Task A_shard_stays_with_its_leader_if_its_standby_has_no_room_either()
    {
        var shards = Get<SiloShards>(_leader);
        _isFull[_standby.SiloAddress] = true;

        // A standby applies pushed blocks in groups.
        for (var number = 0; number < 20; number++)
        {
            await PayAsync($"before-{number}");
        }

        await Eventually.TrueAsync(() => shards.Memory.FindStandby(Key) is { IsShort: true });

        _isFull[_leader.SiloAddress] = true;
        await SubmitAsync("in-doubt");

        Assert.True(shards.Health is { IsShortOfMemory: true, Failure: null });
        _isFull[_leader.SiloAddress] = false;
        await PayAsync("in-doubt");
        Assert.Empty(Get<ShardLocations>(_leader).Demoted);
        Assert.Equal("21", await ReadBalanceAsync());
    }

    private static T Get<T>(InProcessSiloHandle silo)
        where T : notnull => silo.ServiceProvider.GetRequiredService<T>();

    [SuppressMessage("Usage", "CA2201", Justification = "It stands for the runtime's own exception.")]
    private ShardOptions OptionsOf(IServiceProvider services)
    {
        var silo = services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        return new ShardOptions
        {
            HasMoreLiveBytes = _ => _isFull.GetValueOrDefault(silo),
            CommitToState = (state, draft) =>
            {
                if (state.Key == Key && _isFull.GetValueOrDefault(silo))
                {
                    throw new OutOfMemoryException();
                }

                state.Commit(draft);
            },
        };
    }

    private Task<IReadOnlyList<CommandResult>> SubmitAsync(string id) =>
        Get<ILedgerService>(_standby).SubmitAsync(LedgerCluster.Bank, [LedgerCluster.Pay(id, "world", "a", 1)], default).AsTask();

    // As a client does, it repeats the payment while the shard moves or opens again.
    private Task<IReadOnlyList<CommandResult>> PayAsync(string id) =>
        Eventually.ReadAsync(() => SubmitAsync(id), results => results is [CommandResult.Done]);

    private async Task<string> ReadBalanceAsync()
    {
        var account = (await _cluster.ReadBankAsync())["a"].Account;
        return account.Totals.Balance(account.NormalSide).ToString();
    }
}
