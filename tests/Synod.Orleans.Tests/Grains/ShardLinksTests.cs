using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Core.Internal;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

/// <summary>Which way a call takes to its shard: directly, over a link, or through the shard's grain.</summary>
[Trait("Tier", "Thorough")]
public sealed class ShardLinksTests : IAsyncLifetime, IDisposable
{
    private static readonly string Name = $"{LedgerCluster.Bank}/0";

    private readonly Disks _disks = new();
    private readonly ConcurrentQueue<IShardCall> _throughGrain = [];
    private readonly SiloLinks _network = new();
    private readonly DrainStage _drain = new();
    private LedgerCluster _cluster = null!;
    private InProcessSiloHandle _leader = null!;
    private InProcessSiloHandle _other = null!;

    public async Task InitializeAsync()
    {
        _cluster = await StartAsync(_disks, silos: 2, configure: silo =>
        {
            _network.AddTo(silo);
            silo.AddIncomingGrainCallFilter(NoteAsync);
            silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(_drain);
        });
        await _cluster.OpenBankAsync();
        _leader = _cluster.LeaderOfBank()!;
        _other = _cluster.Silos.Single(silo => silo != _leader);
        _throughGrain.Clear();
    }

    public async Task DisposeAsync()
    {
        _network.Dispose();
        await _cluster.DisposeAsync();
        await _disks.DisposeAsync();
    }

    public void Dispose() => _network.Dispose();

    [Fact]
    public async Task Only_a_large_batch_and_the_call_that_activates_a_shard_cross_its_grain()
    {
        await Task.WhenAll(Enumerable.Range(0, 50).Select(number => PayAsync(number % 2 == 0 ? _leader : _other, $"t-{number}")));
        var account = await Ledgers(_other).RunAsync(LedgerCluster.Bank, new FindAccount(AccountId.Parse("a")), default);
        Assert.Equal(new Amount(50), account!.Account.Totals.CreditsPosted);
        Assert.DoesNotContain(_throughGrain, call => call is SubmitCall or IOperationCall { Operation: FindAccount });

        Command[] batch = [.. Enumerable.Range(0, LinkLimits.MaxItems + 1).Select(number => Pay($"b-{number}", "world", "a", 1))];
        await Ledgers(_other).SubmitAsync(LedgerCluster.Bank, batch, default);
        Assert.Equal(batch.Length, Assert.Single(_throughGrain.OfType<SubmitCall>()).Commands.Count);

        await _cluster.Client.GetGrain<IShardGrain>(Name).AsReference<IGrainManagementExtension>().DeactivateOnIdle(default);
        Assert.False((await PayAsync(_other, "after")).IsRepeat);
    }

    [Fact]
    public async Task A_frame_for_a_shard_that_has_no_activation_is_returned()
    {
        var places = _other.ServiceProvider.GetRequiredService<ShardLocations>();
        var absent = Enumerable.Range(0, 1_000).Select(number => $"absent-{number}/0")
            .First(shard => _leader.SiloAddress.Equals(places.LeaderOf(shard)));

        Assert.Null(await ShardGrainCalls.OverLinkAsync(_other, absent, new OperationCall<ShardHead>(ReadHead.Instance)));
    }

    [Fact]
    public async Task A_shard_never_runs_on_the_scheduler_of_its_caller()
    {
        var services = _leader.ServiceProvider;
        var shard = new RemoteShard(
            services.GetRequiredService<IGrainFactory>(), services.GetRequiredService<ShardLocations>(),
            new ShardKey(LedgerCluster.Bank, 0), new ShardOptions(), NullLogger.Instance)
        {
            Links = services.GetRequiredService<ShardLinks>(),
        };
        var ofCaller = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;

        var direct = await Task.Factory.StartNew(
            () => shard.RunAsync(new IsOnPool(), default).AsTask(), default, TaskCreationOptions.None, ofCaller).Unwrap();

        Assert.True(direct);
        Assert.DoesNotContain(_throughGrain, call => call is IOperationCall { Operation: IsOnPool });
    }

    [Fact]
    public async Task A_leaving_silo_still_gets_the_results_of_payments_whose_frames_were_lost()
    {
        await PayAsync(_other, "first");
        var lost = LoseFramesOf(_other);
        var paying = PayAsync(_other, "second");
        await lost;

        await _other.ServiceProvider.GetRequiredService<ShardLinks>().CloseAsync(default);

        Assert.False((await paying).IsRepeat);
    }

    [Fact]
    public async Task A_leaving_silo_drains_its_shards_only_after_it_has_waited_for_its_frames()
    {
        var lost = LoseFramesOf(_other);
        var links = _other.ServiceProvider.GetRequiredService<ShardLinks>();
        var reading = ShardGrainCalls.OverLinkAsync(_other, Name, new OperationCall<ShardHead>(ReadHead.Instance));
        await lost;
        var wereClosed = false;
        _drain.Begins = () => wereClosed = links.CloseAsync(default).IsCompleted;

        await _cluster.StopAsync(_other);

        Assert.True(wereClosed);
        await Assert.ThrowsAsync<TimeoutException>(() => reading);
    }

    [Fact]
    public void A_response_that_cannot_be_serialized_reaches_its_caller_as_that_failure()
    {
        var codec = _leader.ServiceProvider.GetRequiredService<LinkCodec>();

        var outcome = codec.DecodeOutcome(codec.Encode(new CallOutcome(_drain)));

        Assert.Contains(nameof(DrainStage), outcome.Failure?.Message, StringComparison.Ordinal);
    }

    private static ILedgerService Ledgers(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<ILedgerService>();

    private static async Task<CommandResult.Done> PayAsync(InProcessSiloHandle silo, string id) => Assert.IsType<CommandResult.Done>(
        Assert.Single(await Ledgers(silo).SubmitAsync(LedgerCluster.Bank, [Pay(id, "world", "a", 1)], default)));

    // Completes when the first message of the link is lost.
    private Task LoseFramesOf(InProcessSiloHandle sender)
    {
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _network.Lose((method, from, _) =>
        {
            var isFrame = method is nameof(ILinkGrain.PostAsync) or nameof(ILinkGrain.DeliverAsync) && from.Equals(sender.SiloAddress);
            if (isFrame)
            {
                lost.TrySetResult();
            }

            return isFrame;
        });
        return lost.Task;
    }

    private Task NoteAsync(IIncomingGrainCallContext call)
    {
        if (call.InterfaceMethod.DeclaringType == typeof(IShardGrain) && call.TargetId.Key.ToString() == Name)
        {
            _throughGrain.Enqueue((IShardCall)call.Request.GetArgument(0)!);
        }

        return call.Invoke();
    }

    /// <summary>Shares the stage of a silo's stop in which its shards drain.</summary>
    private sealed class DrainStage : ILifecycleParticipant<ISiloLifecycle>
    {
        public Action? Begins { get; set; }

        public void Participate(ISiloLifecycle observer) =>
            observer.Subscribe(nameof(DrainStage), ServiceLifecycleStage.Active, _ => Task.CompletedTask, _ =>
            {
                Begins?.Invoke();
                return Task.CompletedTask;
            });
    }

    private sealed record IsOnPool : ShardOperation<bool>
    {
        public override bool IsSmall => true;

        internal override ValueTask<bool> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
            new(TaskScheduler.Current == TaskScheduler.Default);
    }
}
