using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A follower of many shards asks for their heads, and fetches only those that have grown.</summary>
public sealed class ManyFollowedTests : IAsyncDisposable
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Uncompared = TimeSpan.FromMinutes(6);

    private readonly Machine _machine = new() { Clock = Simulated.Time };
    private readonly CancellationTokenSource _stop = new();
    private readonly TestSigner _own = new();
    private LocalLedgers _server = null!;
    private ReadReplica _follower = null!;
    private Task _running = Task.CompletedTask;

    private bool IsCaughtUp => _follower.Heads.Select(head => head.Height).SequenceEqual(_server.Shards.Select(one => one.Status.Height));

    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        await _running;
        await _machine.DisposeAsync();
        _stop.Dispose();
        _own.Dispose();
    }

    [Fact]
    public async Task Idle_ledgers_cost_no_request_and_a_payment_arrives_within_seconds()
    {
        var source = await StartAsync();
        for (var i = 0; i < 20; i++)
        {
            await _server.CreateLedgerAsync(LedgerName.Parse($"t{i}"), 1, default);
        }

        await FollowAsync(source);
        Assert.InRange(source.MaxAtOnce, SourceWatch.MaxAtOnce, SourceWatch.MaxAtOnce + 1);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Empty(source.Requests);
        Assert.All(_follower.Chains, chain => Assert.InRange(chain.Silence, TimeSpan.Zero, Moment));
        await PayAsync(Moment);
        Assert.Equal(["blocks bank/0 wait=0"], source.Requests.Distinct());
    }

    [Fact]
    public async Task Shards_that_wait_for_another_leave_it_a_turn()
    {
        var source = await StartAsync(shards: SourceWatch.MaxAtOnce + 2);
        await _server.CloseBooksAsync(Bank, new Timestamp(1), default);

        await FollowAsync(source);
    }

    [Theory]
    [InlineData(0UL)]
    [InlineData(ulong.MaxValue)]
    public async Task False_heads_only_delay_a_block_until_the_next_comparison(ulong height)
    {
        var source = await StartAsync();
        source.Shown = (heads, _) => new(heads.Now, heads.Led.ToDictionary(led => led.Key, _ => height));
        await FollowAsync(source);

        await PayAsync(Uncompared);

        Assert.Contains("prove bank/0", source.Requests);
        Assert.InRange(source.Requests.Count, 1, 3 * Uncompared.TotalSeconds);
    }

    [Fact]
    public async Task A_block_with_an_old_time_is_found_within_a_minute()
    {
        var source = await StartAsync();
        source.Shown = (heads, since) => heads.Since(since is null ? null : Timestamp.Max);
        await FollowAsync(source);

        await PayAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task A_source_without_heads_is_polled_by_each_shard()
    {
        var source = await StartAsync();
        source.Shown = (_, _) => null;
        await FollowAsync(source);

        await PayAsync(TimeSpan.FromMilliseconds(200));

        Assert.Equal(["blocks bank/0 wait=20"], source.Requests);
    }

    [Fact]
    public async Task A_source_that_is_down_is_asked_only_for_heads_and_is_compared_when_it_returns()
    {
        var source = await StartAsync();
        await FollowAsync(source);

        source.IsDown = true;
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(30));

        Assert.Equal((false, "first cannot be followed now. It is down."), (_follower.IsFollowing, Assert.Single(_follower.Warnings)));
        Assert.All(_follower.Chains, chain => Assert.InRange(chain.Silence.TotalSeconds, 30, 32));
        Assert.Empty(source.Requests);
        source.IsDown = false;
        await PayAsync(Moment);
        Assert.Equal("prove bank/0", source.Requests.Find(request => request.Contains("bank", StringComparison.Ordinal)));
        Assert.Empty(_follower.Warnings);
    }

    [Fact]
    public async Task The_second_source_stands_in_only_while_the_first_is_down()
    {
        var (first, second) = (await StartAsync(), new Source("second", _server));
        await FollowAsync(first, second);

        first.IsDown = true;
        await PayAsync(Moment);
        first.IsDown = false;
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Contains("blocks bank/0 wait=0", first.Requests);
        Assert.Empty(_follower.Warnings);
    }

    [Fact]
    public async Task A_watch_that_throws_is_reported_while_another_goes_on()
    {
        var (first, second) = (await StartAsync(), new Source("second", _server));
        await FollowAsync(first, second);

        second.Shown = (_, _) => throw new InvalidOperationException("A bug.");
        await PayAsync(Moment);

        Assert.Contains(_follower.Troubles, trouble => trouble.Text.EndsWith("until a restart. A bug.", StringComparison.Ordinal));
    }

    private async Task<Source> StartAsync(int shards = 1) => new("first", _server = await _machine.StartWithBankAsync(shards));

    private async Task FollowAsync(params Source[] sources)
    {
        var ports = new ReplicaPorts(
            sources, new MemorySlotStore(), new MemoryShardIndex(), new FollowerNotes(), _own, new SeededEntropy(1), Simulated.Time);
        var trusted = TrustedKeys.Parse(await _server.RunAsync(LedgerName.Directory, new ReadKeyHistory(), default));
        _follower = new ReadReplica(
            ports with { MaxPolledShards = 1, MaxUncompared = Uncompared }, trusted, new(), NullLoggerFactory.Instance);
        await _follower.LoadAsync();
        _running = _follower.RunAsync(_stop.Token);
        await Simulated.AdvanceAsync(Moment);
        Assert.True(IsCaughtUp);
        sources[0].Requests.Clear();
    }

    private async Task PayAsync(TimeSpan copiedWithin)
    {
        Assert.IsType<CommandResult.Done>(await _server.SubmitOneAsync(Pay("new", "world", "a", 1)));
        await Simulated.AdvanceAsync(copiedWithin);
        Assert.True(IsCaughtUp);
    }

    private sealed class Source(string name, LocalLedgers server) : IBlockSource
    {
        private int _atOnce;

        public string Name => name;

        public List<string> Requests { get; } = [];

        public int MaxAtOnce { get; private set; }

        public bool IsDown { get; set; }

        public Func<ShardHeads, Timestamp?, ShardHeights?> Shown { get; set; } = (heads, since) => heads.Since(since);

        public async ValueTask<ShardHeights?> ReadHeadsAsync(Timestamp? since, CancellationToken token) =>
            IsDown ? throw new SourceException("It is down.") : Shown(await server.ReadHeadsAsync(token), since);

        public async ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(ShardKey shard, ulong from, TimeSpan wait, CancellationToken token) =>
            (await AskAsync($"blocks {shard} wait={wait.Seconds}", shard, new ReadBlocks(shard.Number, from, wait), token))!.Value;

        public async ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken token) =>
            Encoding.UTF8.GetBytes((await AskAsync($"prove {shard}", shard, new ProveCheckpoint(shard.Number, oldSize, height), token))!);

        private async Task<T> AskAsync<T>(string request, ShardKey shard, ILedgerQuery<T> query, CancellationToken token)
        {
            Requests.Add(request);
            MaxAtOnce = Math.Max(MaxAtOnce, ++_atOnce);
            await Simulated.PassAsync(TimeSpan.FromMilliseconds(10));
            _atOnce--;
            return await server.RunAsync(shard.Ledger, query, token);
        }
    }
}
