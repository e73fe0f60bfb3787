using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A new read replica is unready until it has the heights that its source had.</summary>
public sealed class FirstCatchUpTests : IAsyncDisposable
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Long = 4 * FirstCatchUp.MaxFailure;

    private readonly Machine _machine = new() { Clock = Simulated.Time };
    private readonly TestSigner _own = new();
    private readonly FaultySlotStore _votes = new();
    private readonly FollowerNotes _notes = new() { HasCaughtUp = false };
    private CancellationTokenSource _stop = new();
    private LocalLedgers _server = null!;
    private ReadReplica _follower = null!;
    private Task _running = Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        await _running;
        await _machine.DisposeAsync();
        _stop.Dispose();
        _own.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_waits_for_a_slow_ledger_and_not_for_later_blocks(bool listsHeads)
    {
        var source = await StartSourceAsync();
        source.ListsHeads = listsHeads;
        source.Withheld = Bank;
        await FollowAsync(source);
        await Simulated.AdvanceAsync(Long);
        await AssertUnreadyAsync("such as bank/0 at block 0 of ");

        source.LastShown = (await _server.ReadHeadsAsync(default)).Since(null).Heights[new ShardKey(Bank, 0)];
        Assert.IsType<CommandResult.Done>(await _server.SubmitOneAsync(Pay("later", "world", "a", 5)));
        await Simulated.AdvanceAsync(Moment);

        await AssertReadyAsync();
        Assert.Equal("1", await _follower.BalanceAsync("a", ReadConsistency.Local));
    }

    [Fact]
    public async Task It_waits_for_the_ledgers_of_every_page()
    {
        var source = await StartSourceAsync();
        source.Withheld = LedgerName.Parse("t4");
        await FollowAsync(source);
        await AssertUnreadyAsync("such as t4/0");

        source.Withheld = null;
        await Simulated.AdvanceAsync(Moment);

        await AssertReadyAsync();
    }

    [Fact]
    public async Task It_finds_the_heights_of_copies_that_it_has_closed()
    {
        var source = await StartSourceAsync();
        source.Sleeps = true;
        source.IsSlowToList = true;

        await FollowAsync(source);
        await Simulated.AdvanceAsync(10 * Long);

        await AssertReadyAsync();
        Assert.Equal([ShardKey.Directory], _follower.Heads.Select(head => head.Shard));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task A_ledger_that_its_source_refuses_holds_it_up_only_for_a_while(bool listsHeads, bool sleeps)
    {
        var source = await StartSourceAsync();
        source.ListsHeads = listsHeads;
        source.Sleeps = sleeps;
        source.Refused = Bank;
        await FollowAsync(source);
        await AssertUnreadyAsync("such as bank/0");

        await Simulated.AdvanceAsync(Long);

        await AssertReadyAsync();
        Assert.Contains(_follower.Warnings, warning => warning.Contains("It refuses.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_outage_of_the_source_excuses_no_ledger()
    {
        var source = await StartSourceAsync();
        source.Refused = Bank;
        await FollowAsync(source);
        source.IsDown = true;
        await Simulated.AdvanceAsync(Long);
        await AssertUnreadyAsync("first cannot be followed now. It is down.");

        source.IsDown = false;
        await Simulated.AdvanceAsync(Moment);
        await AssertUnreadyAsync("such as bank/0");
        source.Refused = null;
        await Simulated.AdvanceAsync(Moment);

        await AssertReadyAsync();
    }

    [Fact]
    public async Task A_failing_disk_excuses_no_ledger()
    {
        var source = await StartSourceAsync();
        source.Withheld = Bank;
        await FollowAsync(source);
        _votes.BeforeWrite = (_, _, _) => throw new StoreException("The disk is full.");
        source.Withheld = null;
        await Simulated.AdvanceAsync(Long);
        await AssertUnreadyAsync("such as bank/0");

        _votes.BeforeWrite = (_, _, _) => Task.CompletedTask;
        await Simulated.AdvanceAsync(Moment);

        await AssertReadyAsync();
        Assert.Equal("1", await _follower.BalanceAsync("a", ReadConsistency.Local));
    }

    [Fact]
    public async Task A_second_source_gives_the_heights_while_the_first_is_down()
    {
        var first = await StartSourceAsync();
        first.IsDown = true;

        await FollowAsync(first, new Source("second", _server));

        await AssertReadyAsync();
    }

    [Fact]
    public async Task A_replica_that_has_caught_up_before_is_ready_without_its_source()
    {
        var source = await StartSourceAsync();
        await FollowAsync(source);
        _stop.Cancel();
        await _running;
        _stop.Dispose();
        _stop = new CancellationTokenSource();
        source.IsDown = true;

        await FollowAsync(source);

        await AssertReadyAsync();
    }

    private async Task<Source> StartSourceAsync()
    {
        _server = await _machine.StartWithBankAsync(1);
        Assert.IsType<CommandResult.Done>(await _server.SubmitOneAsync(Pay("old", "world", "a", 1)));
        for (var tenant = 0; tenant < 5; tenant++)
        {
            await _server.CreateLedgerAsync(LedgerName.Parse($"t{tenant}"), 1, default);
        }

        return new Source("first", _server);
    }

    private async Task FollowAsync(params Source[] sources)
    {
        var ports = new ReplicaPorts(sources, _votes, new MemoryShardIndex(), _notes, _own, new SeededEntropy(1), Simulated.Time)
        {
            MaxPolledShards = sources[0].Sleeps ? 1 : 64,
        };
        var trusted = TrustedKeys.Parse(await _server.RunAsync(LedgerName.Directory, new ReadKeyHistory(), default));
        _follower = new ReadReplica(ports, trusted, new ShardOptions(), NullLoggerFactory.Instance);
        await _follower.LoadAsync();
        _running = _follower.RunAsync(_stop.Token);
        await Simulated.AdvanceAsync(Moment);
    }

    private async Task AssertReadyAsync()
    {
        Assert.Null((await _follower.CheckAsync(default))?.Message);
        Assert.True(_notes.HasCaughtUp);
    }

    private async Task AssertUnreadyAsync(string words)
    {
        var why = await _follower.CheckAsync(default);

        Assert.Equal(UnavailableReason.Starting, why?.Reason);
        Assert.Contains(words, why!.Message, StringComparison.Ordinal);
        Assert.False(_notes.HasCaughtUp);
    }

    /// <summary>Answers as the gateway does, with pages of two ledgers.</summary>
    private sealed class Source(string name, LocalLedgers server) : IBlockSource
    {
        public string Name => name;

        public bool IsDown { get; set; }

        public bool ListsHeads { get; set; } = true;

        public bool Sleeps { get; set; }

        /// <summary>True if a page of heads takes longer than an idle copy stays open.</summary>
        public bool IsSlowToList { get; set; }

        public LedgerName? Refused { get; set; }

        /// <summary>A ledger whose blocks after <see cref="LastShown"/> do not come.</summary>
        public LedgerName? Withheld { get; set; }

        public ulong LastShown { get; set; }

        private LocalLedgers Up => IsDown ? throw new SourceException("It is down.") : server;

        public async ValueTask<ShardHeights?> ReadHeadsAsync(Timestamp? since, CancellationToken token) =>
            Show((await Up.ReadHeadsAsync(token)).Since(since));

        public async ValueTask<ShardHeights?> ReadHeadPageAsync(LedgerName? after, CancellationToken token)
        {
            if (IsSlowToList)
            {
                await Simulated.PassAsync(2 * OpenReplicas.IdleTime);
            }

            var (page, next) = (await Up.RunAsync(new ReadHeadPage(after, 3), token)).Page(after, 2);
            return Show(page.Since(null) with { Next = next });
        }

        public async ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(ShardKey shard, ulong from, TimeSpan wait, CancellationToken token)
        {
            // Does not wait at the server, so that a change of this source's settings applies at once.
            await Simulated.PassAsync(wait > TimeSpan.Zero ? TimeSpan.FromSeconds(1) : TimeSpan.FromMilliseconds(1));
            var page = (await AskAsync(shard, new ReadBlocks(shard.Number, from, TimeSpan.Zero), token))!.Value;
            if (shard.Ledger != Withheld)
            {
                return page;
            }

            return BlockPage.Encode([.. BlockPage.Decode(page).Where((_, index) => from + (ulong)index <= LastShown)]);
        }

        public async ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken token) =>
            Encoding.UTF8.GetBytes((await AskAsync(shard, new ProveCheckpoint(shard.Number, oldSize, height), token))!);

        private ShardHeights? Show(ShardHeights heads) => ListsHeads ? heads with { Sleeps = Sleeps } : null;

        private ValueTask<T> AskAsync<T>(ShardKey shard, ILedgerQuery<T> query, CancellationToken token) =>
            shard.Ledger == Refused ? throw new SourceException("It refuses.") : Up.RunAsync(shard.Ledger, query, token);
    }
}
