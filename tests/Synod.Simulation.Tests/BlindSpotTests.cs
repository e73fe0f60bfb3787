using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.SeededBugs;
using Synod.Storage.Memory;
using Xunit.Sdk;

namespace Synod.Simulation.Tests;

/// <summary>Schedules that random seeds hardly ever produce, as scripts: one for each seeded bug that the simulator misses.</summary>
public class BlindSpotTests
{
    private static readonly ShardKey Key = new(LedgerName.Parse("bank"), 0);

    private static readonly Dictionary<string, Func<Cluster, Leader, Task>> Scripts = new()
    {
        ["read-confirmed-by-one-acceptor"] = ReadWhenTheFirstAcceptorMissedABlockAsync,
        ["late-reads-confirmed-too"] = ReadWhileOlderAnswersAreUnderWayAsync,
        ["wake-up-lost"] = SubmitDuringATurnAsync,
        ["deposed-leader-denies-its-block"] = CompleteABlockThatAMajorityRejectedAsync,
        ["block-of-any-acceptor-served"] = ReadABlockBesideAVoteThatLostAsync,
        ["decision-of-yesterday"] = AskAHomeThatMissedItsDecisionAsync,
    };

    public static TheoryData<string> Names => [.. BugCatalog.All.Where(bug => bug.IsBlindSpot).Select(bug => bug.Name)];

    public static TheoryData<string> Sample => [.. Scripts.Keys.Take(Effort.Of(1, Scripts.Count))];

    [Theory]
    [MemberData(nameof(Names))]
    public static void The_script_passes(string bug) => Simulated.Run(async () =>
    {
        using var signer = new SimSigner(new SimRandom(1), () => FaultMix.None);
        var cluster = new Cluster(signer);
        await Scripts[bug](cluster, await cluster.LeadAsync());
    });

    [Theory]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Sample))]
    public void The_script_fails_with_its_bug(string bug)
    {
        var world = new BuggyWorld(BugCatalog.Find(bug));

        Assert.ThrowsAny<XunitException>(
            () => world.Call("Synod.Simulation.Tests", typeof(BlindSpotTests).FullName!, nameof(The_script_passes), bug));
    }

    private static async Task ReadWhenTheFirstAcceptorMissedABlockAsync(Cluster cluster, Leader old)
    {
        var next = await cluster.LeadAsync(cutOff: 0);
        Assert.IsType<CommandResult.Done>(await next.OpenAsync("a"));

        await AssertFencedAsync(old.ConfirmAsync());
    }

    private static async Task ReadWhileOlderAnswersAreUnderWayAsync(Cluster cluster, Leader old)
    {
        var answers = old.HoldAnswers();
        var early = old.ConfirmAsync();
        await Simulated.RunUntilIdleAsync();
        var next = await cluster.LeadAsync();
        Assert.IsType<CommandResult.Done>(await next.OpenAsync("a"));

        var late = old.ConfirmAsync();
        answers.SetResult();

        await early;
        await AssertFencedAsync(late);
    }

    private static async Task SubmitDuringATurnAsync(Cluster cluster, Leader leader)
    {
        var answers = leader.HoldAnswers();
        var first = leader.OpenAsync("a");
        await Simulated.RunUntilIdleAsync();

        var second = leader.OpenAsync("b");
        answers.SetResult();
        await Simulated.RunUntilIdleAsync();

        Assert.True(second.IsCompleted);
        Assert.All([await first, await second], result => Assert.IsType<CommandResult.Done>(result));
    }

    private static async Task CompleteABlockThatAMajorityRejectedAsync(Cluster cluster, Leader old)
    {
        await cluster.LeadAsync(cutOff: 0);

        var result = await old.OpenAsync("a");

        var last = await cluster.LeadAsync(cutOff: 2);
        Assert.True(Assert.IsType<CommandResult.Done>(await last.OpenAsync("a")).IsRepeat);
        Assert.IsType<OutcomeUnknownException>(Assert.IsType<CommandResult.Failed>(result).Why);
    }

    private static async Task ReadABlockBesideAVoteThatLostAsync(Cluster cluster, Leader old)
    {
        var next = await cluster.LeadAsync(cutOff: 0);
        await old.OpenAsync("lost");
        await next.OpenAsync("chosen");
        await Simulated.RunUntilIdleAsync();
        next.Links[0].IsCut = false;

        var block = await next.Shard.RunAsync(new FindBlock(0, 2), default);

        Assert.NotEqual(cluster.VoteOf(acceptor: 0, slot: 2), cluster.VoteOf(acceptor: 1, slot: 2));
        Assert.Equal(cluster.VoteOf(acceptor: 1, slot: 2), block?.ToArray());
    }

    private static async Task AskAHomeThatMissedItsDecisionAsync(Cluster cluster, Leader old)
    {
        var hold = new Hold(TransactionId.Parse("t"), 1, Home: 0, Attempt: 1, false, Timestamp.From(Simulated.Time.GetUtcNow()), default!);
        var next = await cluster.LeadAsync();
        await next.Shard.SubmitAsync([new AbortTransaction(hold.Id, hold.Attempt)], default, default);

        Assert.Equal(HoldOutcome.Released, Assert.Single(await next.Shard.RunAsync(new FindDecisions(1, [hold]), default)).Outcome);
        await AssertFencedAsync(old.Shard.RunAsync(new FindDecisions(1, [hold]), default).AsTask());
    }

    private static async Task AssertFencedAsync(Task read) =>
        Assert.Equal(UnavailableReason.Fenced, (await Assert.ThrowsAsync<UnavailableException>(() => read)).Reason);

    /// <summary>The three acceptors of the first of two shards.</summary>
    private sealed class Cluster(ICheckpointSigner signer)
    {
        private readonly MemorySlotStore[] _stores = [new(), new(), new()];
        private readonly SimEntropy _entropy = new(new SimRandom(1));

        public byte[] VoteOf(int acceptor, ulong slot) => _stores[acceptor].Find(Key, new Slot(slot))!.State.Vote!.Value.ToArray();

        public async Task<Leader> LeadAsync(int? cutOff = null)
        {
            Link[] links = [.. _stores.Select((store, i) => new Link(new StoredAcceptor(Key, store)) { IsCut = i == cutOff })];
            var ports = new ShardPorts(links, new MemoryShardIndex(), signer, _entropy, Simulated.Time);
            var shard = new Shard(Key, new ShardIdentity(2, $"test.example/{Key}"), ports, new ShardOptions(), NullLogger.Instance);
            _ = shard.RunLoopAsync(default);
            await shard.Recovered;
            await Simulated.RunUntilIdleAsync();
            return new Leader(shard, links);
        }
    }

    private sealed record Leader(Shard Shard, Link[] Links)
    {
        public Task<ulong> ConfirmAsync() => Shard.RunAsync(ConfirmLeadership.Instance, default).AsTask();

        public async Task<CommandResult> OpenAsync(string name)
        {
            var id = Enumerable.Range(0, 100).Select(i => AccountId.Parse($"{name}{i}")).First(id => Placement.ShardOf(id, 2) == 0);
            var open = new OpenAccount(id, Asset.Parse("USD/2"), NormalSide.Credit, Overdraft.None, Metadata.None);
            return Assert.Single(await Shard.SubmitAsync([open], default, default));
        }

        /// <summary>Requests still reach the acceptors. Their answers arrive when the returned source is completed.</summary>
        public TaskCompletionSource HoldAnswers()
        {
            var arrival = new TaskCompletionSource();
            Array.ForEach(Links, link => link.Arrival = arrival.Task);
            return arrival;
        }
    }

    private sealed class Link(IAcceptor acceptor) : IAcceptor
    {
        public bool IsCut { get; set; }

        public Task Arrival { get; set; } = Task.CompletedTask;

        public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken) =>
            CarryAsync(() => acceptor.HandleAsync(request, cancellationToken));

        public ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
            CarryAsync(() => acceptor.ReadAsync(first, limit, cancellationToken));

        private async ValueTask<T> CarryAsync<T>(Func<ValueTask<T>> ask)
        {
            var answer = IsCut ? throw new StoreException("The link is cut.") : await ask();
            await Arrival;
            return answer;
        }
    }
}
