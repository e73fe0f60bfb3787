using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Runtime.GrainDirectory;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Grains.Tests;

/// <summary>Silos that are demoted while they stay in the cluster.</summary>
[Trait("Tier", "Thorough")]
public sealed class FailoverTests : IAsyncLifetime, IDisposable
{
    private static readonly ShardKey Key = new(LedgerCluster.Bank, 0);

    private readonly Disks _disks = new();
    private readonly SiloLinks _links = new();
    private LedgerCluster _cluster = null!;
    private InProcessSiloHandle _leader = null!;
    private InProcessSiloHandle _follower = null!;
    private InProcessSiloHandle _third = null!;

    public async Task InitializeAsync()
    {
        _cluster = await LedgerCluster.StartAsync(_disks, configure: _links.AddTo);
        await _cluster.OpenBankAsync();
        var places = Get<ShardLocations>(_cluster.Silos[0]);
        _leader = _cluster.Silos.Single(silo => silo.SiloAddress.Equals(places.LeaderOf($"{Key}")));
        _follower = _cluster.Silos.Single(silo => silo.SiloAddress.Equals(places.StandbyOf($"{Key}")));
        _third = _cluster.Silos.Except([_leader, _follower]).Single();
        await UntilFollowsAsync(_follower);
    }

    public async Task DisposeAsync()
    {
        _links.Dispose();
        await _cluster.DisposeAsync();
        await _disks.DisposeAsync();
    }

    public void Dispose() => _links.Dispose();

    [Fact]
    [Trait("Tier", "Long")]
    public async Task One_end_of_a_cut_link_is_demoted_and_the_cluster_is_not_whole()
    {
        SiloAddress[] ends = [_leader.SiloAddress, _follower.SiloAddress];
        await using var gateway = await SiloGateway.StartAsync(_third);
        using var http = new HttpClient { BaseAddress = new Uri(gateway.Url) };
        await Eventually.ReadAsync(() => http.GetAsync("/health/whole"), answer => answer.StatusCode == HttpStatusCode.OK);

        _links.Lose((_, from, to) => !from.Equals(to) && ends.Contains(from) && ends.Contains(to));

        // The demoted end does not reach the other one, which leads.
        await Eventually.TrueAsync(() => Get<ShardLocations>(_third).Demoted is [var end] && ends.Contains(end)
            && _cluster.Silos.All(silo => Get<ShardLocations>(silo).Demoted.SequenceEqual([end])
                && Get<SiloHeartbeats>(silo).Unavailable is null != silo.SiloAddress.Equals(end)));
        var demoted = _cluster.Silos.Single(silo => Get<ShardLocations>(_third).Demoted.Contains(silo.SiloAddress));
        foreach (var silo in _cluster.Silos.Except([demoted]))
        {
            await PayAsync(silo, $"t-{silo.Name}");
        }

        var refused = await Assert.ThrowsAsync<UnavailableException>(
            () => ShardSeenFrom(demoted).RunAsync(ConfirmLeadership.Instance, default).AsTask());
        Assert.Equal(UnavailableReason.NoQuorum, refused.Reason);
        var warning = $"{demoted.SiloAddress.Endpoint} is demoted";
        Assert.Contains(Get<ILedgerService>(_third).Health.Warnings, text => text.StartsWith(warning, StringComparison.Ordinal));
        var whole = await Eventually.ReadAsync(
            async () => await (await http.GetAsync("/health/whole")).Content.ReadAsStringAsync(),
            text => text.Contains(warning, StringComparison.Ordinal));
        Assert.Contains("urn:synod:problem:no-quorum", whole, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_silo_whose_index_fails_is_demoted_and_one_that_cannot_be_demoted_leaves()
    {
        var load = new Load(_cluster, "t");
        await load.RunThroughAsync(each: 10, FillDiskOfLeaderAsync);
        Assert.Equal([_leader.SiloAddress], Get<ShardLocations>(_follower).Demoted);
        await Eventually.TrueAsync(() => Follows(_leader) && !Get<SiloShards>(_leader).Health.FollowsAll);

        await load.RunThroughAsync(each: 10, async () =>
        {
            var failing = Stopwatch.StartNew();
            await FillDiskAsync(_follower);
            await Eventually.TrueAsync(() => IsStopping(_follower));
            Assert.True(failing.Elapsed > 3 * FailoverLimit.Max, $"It gave a demotion only {failing.Elapsed}.");
            await _cluster.StopAsync(_follower);
        });

        Assert.False(IsStopping(_leader));
        await Audit.AssertHoldsAsync(_cluster, _disks, load);
    }

    [Fact]
    public async Task A_follower_that_has_ended_for_good_does_not_keep_a_failing_silo_from_being_demoted()
    {
        IndexOf(_follower).BeforeAppend = () => throw new InvalidOperationException("A bug.");
        await PayUntilPushedAsync();
        await Eventually.TrueAsync(() => Get<ILedgerService>(_follower).Health.Warnings.Any(
            warning => warning.Contains("has stopped, so a failover would be slow", StringComparison.Ordinal)));
        IndexOf(_follower).BeforeAppend = () => Task.CompletedTask;

        await new Load(_cluster, "u").RunThroughAsync(each: 10, FillDiskOfLeaderAsync);

        Assert.Equal([_leader.SiloAddress], Get<ShardLocations>(_follower).Demoted);
    }

    [Fact]
    public async Task A_silo_that_is_demoted_during_an_activation_follows_the_shard_again()
    {
        var (reached, goesOn) = (new TaskCompletionSource(), new TaskCompletionSource());
        IndexOf(_follower).BeforeAppend = () =>
        {
            reached.TrySetResult();
            return goesOn.Task;
        };
        await PayUntilPushedAsync();

        // The activation waits for the follower, which waits for its index.
        await reached.Task;
        Demote(_leader, version: 1);
        await Eventually.TrueAsync(() => !Follows(_follower));
        Demote(_follower, version: 2);
        await PayAsync(_third, "during");
        goesOn.SetResult();

        await UntilFollowsAsync(_follower);
        await PayAsync(_follower, "after");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_update_waits_for_a_follower_on_another_silo()
    {
        var (third, goesOn) = (Get<ILedgerService>(_third), new TaskCompletionSource());
        IndexOf(_follower).BeforeAppend = () => goesOn.Task;
        foreach (var number in Enumerable.Range(1, 1_100))
        {
            await PayAsync(_leader, $"t-{number}");
        }

        var lag = $"{_follower.SiloAddress.Endpoint} has read";
        await Eventually.ReadAsync(() => third.Health.CheckVotingAsync(default).AsTask(), IsLag);
        await Eventually.ReadAsync(() => third.Health.CheckWholeAsync(default).AsTask(), IsLag);

        goesOn.SetResult();
        await Eventually.TrueAsync(
            async () => (await third.Health.CheckVotingAsync(default) ?? await third.Health.CheckWholeAsync(default)) is null);

        bool IsLag(UnavailableException? why) => why?.Message.StartsWith(lag, StringComparison.Ordinal) == true;
    }

    [Fact]
    public async Task A_long_poll_goes_on_at_the_next_leader()
    {
        var polled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _links.Lose((method, _, _) =>
        {
            _ = method == nameof(ReadBlocks) && polled.TrySetResult();
            return false;
        });
        var from = (await ShardSeenFrom(_third).RunAsync(ReadHead.Instance, default)).Seen.Height + 1;
        var poll = Get<ILedgerService>(_third).RunAsync(LedgerCluster.Bank, new ReadBlocks(0, from, TimeSpan.FromMinutes(1)), default);
        await polled.Task;

        Demote(_leader, version: 1);
        await UntilFollowsAsync(_leader);
        await PayAsync(_third, "t-1");

        Assert.False((await poll)!.Value.IsEmpty);
    }

    [Fact]
    public async Task A_call_on_a_connection_that_closes_is_sent_again()
    {
        var lost = new TaskCompletionSource();
        _links.Lose((method, from, to) => method is nameof(ILinkGrain.PostAsync) or nameof(ILinkGrain.DeliverAsync)
            && from.Equals(_third.SiloAddress) && to.Equals(_leader.SiloAddress) && lost.TrySetResult());
        var paying = PayAsync(_third, "t-1");
        await lost.Task;

        Get<SiloConnections>(_third).NoteClosed(_leader.SiloAddress);

        await paying;
    }

    [Fact]
    public void A_silo_asks_no_other_one_where_a_front_is()
    {
        var front = _cluster.Client.GetGrain<ILedgerGrain>("never-called").GetGrainId();

        // Orleans' own locator, which is internal: it decides whether a message waits for a directory.
        var locator = typeof(IGrainDirectoryCache).Assembly.GetType("Orleans.Runtime.GrainDirectory.GrainLocator", throwOnError: true)!;
        object?[] arguments = [front, null];
        locator.GetMethod("TryLookupInCache")!.Invoke(_third.ServiceProvider.GetRequiredService(locator), arguments);

        Assert.Equal(_third.SiloAddress, Assert.IsType<GrainAddress>(arguments[1]).SiloAddress);
    }

    private static T Get<T>(InProcessSiloHandle silo)
        where T : notnull => silo.ServiceProvider.GetRequiredService<T>();

    private static FaultyShardIndex IndexOf(InProcessSiloHandle silo) => (FaultyShardIndex)Get<ClusterPorts>(silo).Index;

    private static bool IsStopping(InProcessSiloHandle silo) =>
        Get<IHostApplicationLifetime>(silo).ApplicationStopping.IsCancellationRequested;

    private static bool Follows(InProcessSiloHandle silo) => Get<SiloShards>(silo).StandbysHere.Any(follower => follower.Key == Key);

    private static Task UntilFollowsAsync(InProcessSiloHandle silo) =>
        Eventually.TrueAsync(() => Follows(silo) && Get<SiloShards>(silo).Health.FollowsAll);

    private static RemoteShard ShardSeenFrom(InProcessSiloHandle silo) =>
        new(Get<IGrainFactory>(silo), Get<ShardLocations>(silo), Key, new ShardOptions(), NullLogger.Instance);

    private static Task FillDiskAsync(InProcessSiloHandle silo)
    {
        IndexOf(silo).BeforeAppend = () => throw new StoreException("The disk is full.");
        return Task.CompletedTask;
    }

    // As a client does, it repeats the payment while the shard moves.
    private static Task<IReadOnlyList<CommandResult>> PayAsync(InProcessSiloHandle silo, string id) => Eventually.ReadAsync(
        () => Get<ILedgerService>(silo).SubmitAsync(LedgerCluster.Bank, [LedgerCluster.Pay(id, "world", "a", 1)], default).AsTask(),
        results => results is [CommandResult.Done]);

    // A busy leader indexes its blocks in groups, so it acknowledges some more payments before it first writes to the full disk.
    private async Task FillDiskOfLeaderAsync()
    {
        await FillDiskAsync(_leader);
        await Eventually.TrueAsync(() => Get<ShardLocations>(_follower).Demoted.Contains(_leader.SiloAddress));
    }

    // A resting standby would read fewer blocks only after a minute.
    private async Task PayUntilPushedAsync()
    {
        foreach (var number in Enumerable.Range(1, 20))
        {
            await PayAsync(_third, $"t-{number}");
        }
    }

    private void Demote(InProcessSiloHandle silo, int version)
    {
        var list = new Demotions(version, [new(silo.SiloAddress.ToParsableString(), "A test.")]);
        foreach (var one in _cluster.Silos)
        {
            Get<SiloHeartbeats>(one).Answer(new Heartbeat(list, CanTakeOver: true, default));
        }
    }
}
