using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A follower that reads a chain as it grows, and the leader that continues from its state.</summary>
public class ShardStandbyTests
{
    [Fact]
    public async Task A_follower_comes_to_the_state_of_its_leader_and_asks_for_no_vote()
    {
        await using var machine = new Machine(acceptors: 3);
        var leader = await machine.StartWithBankAsync();
        var follower = Follow(machine, [.. machine.Stores]);
        for (var round = 0; round < 3; round++)
        {
            Assert.IsType<CommandResult.Done>(await leader.SubmitOneAsync(Pay($"t{round}", "world", "a", 1)));
            await follower.CatchUpAsync(default);

            // A majority may have voted while the other acceptors have not yet, so the follower may need several tries.
            var head = (await leader.FindLedgerAsync(Bank, default))!.Heads[0].Seen.Height;
            while (follower.Height < head)
            {
                await follower.CatchUpAsync(default);
            }

            Assert.Equal(head, follower.Height);
        }

        Assert.False(await follower.CatchUpAsync(default));
        var request = new PrepareRequest(new Slot(1), new Ballot(1, new ProposerId(1)));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => new VoteReader(BankShard, machine.Stores[0]).HandleAsync(request, default).AsTask());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_follower_whose_own_acceptor_was_away_reads_the_blocks_that_later_ones_name(int slotsAtOnce)
    {
        await using var machine = new Machine(acceptors: 3) { Options = new() { CatchUpSlots = slotsAtOnce, CatchUpBytes = 1 } };
        machine.LostAcceptors.Add(0);
        var leader = await machine.StartWithBankAsync();
        for (var i = 0; i < 20; i++)
        {
            await leader.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        // The empty acceptor and one other are the majority that answers.
        machine.Stores[2].BeforeRead = () => throw new StoreException("It is slow.");
        var follower = Follow(machine, [.. machine.Stores]);
        while (await follower.CatchUpAsync(default))
        {
        }

        machine.Stores[2].BeforeRead = () => { };
        var newest = (await leader.FindLedgerAsync(Bank, default))!.Heads[0].Seen.Height;
        Assert.Equal(newest - 1, follower.Height);
    }

    [Fact]
    public async Task A_follower_ends_its_reading_although_the_chain_grows_with_every_read()
    {
        await using var machine = new Machine();
        var leader = await machine.StartWithBankAsync();
        for (var i = 0; i < 60; i++)
        {
            await leader.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        var votes = new GrowingVotes(machine.Stores[0], first: 20);
        var follower = Follow(machine, [votes]);
        Assert.True(await follower.CatchUpAsync(default));

        Assert.InRange(follower.Height, 20UL, 40UL);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_range_that_the_store_ends_early_is_not_the_end_of_the_chain(int shortRead)
    {
        await using var machine = new Machine();
        var leader = await machine.StartWithBankAsync();
        for (var i = 0; i < 60; i++)
        {
            await leader.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        var newest = (await leader.FindLedgerAsync(Bank, default))!.Heads[0].Seen.Height;
        var reads = 0;
        machine.Stores[0].AfterRange = range => Task.FromResult(++reads == shortRead ? [range[0]] : range);
        var standby = Follow(machine, [machine.Stores[0]]);
        await standby.CatchUpAsync(default);

        Assert.Equal(newest, standby.Height);
    }

    [Fact]
    public async Task A_leader_goes_on_from_what_its_follower_has_read()
    {
        await using var machine = new Machine();
        var first = await machine.StartWithBankAsync();
        await first.SubmitOneAsync(Pay("t1", "world", "a", 1));
        var follower = Follow(machine, [.. machine.Stores]);
        await follower.CatchUpAsync(default);
        var read = follower.Height;
        await first.SubmitOneAsync(Pay("t2", "world", "a", 2));
        await first.DisposeAsync();

        using var end = new CancellationTokenSource();
        var next = Lead(machine, follower);
        var loop = next.RunLoopAsync(end.Token);
        var recovery = await next.Recovered;
        var again = await next.SubmitAsync([Pay("t1", "world", "a", 1), Pay("t3", "world", "a", 4)], default, default);
        var account = await next.RunAsync(new FindAccount(AccountId.Parse("a")), default);
        end.Cancel();
        await loop;

        Assert.Equal((read, read + 1), (recovery.SnapshotHeight, recovery.Height));
        Assert.Equal([true, false], again.Select(result => Assert.IsType<CommandResult.Done>(result).IsRepeat));
        Assert.Equal("7", account!.Account.Totals.Balance(account.Account.NormalSide).ToString());
    }

    [Fact]
    public async Task A_block_from_the_leader_needs_no_read_and_counts_once_the_next_block_names_it()
    {
        await using var machine = new Machine();
        var leader = await machine.StartWithBankAsync();
        var votes = machine.Stores[0];
        var follower = Follow(machine, [votes]);
        await follower.CatchUpAsync(default);
        var first = follower.Height + 1;
        for (var i = 0; i < 4; i++)
        {
            await leader.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        var reads = votes.Reads;
        Tell(first);
        Tell(first + 1);
        Assert.True(await follower.CatchUpAsync(default));
        Assert.Equal((first, reads), (follower.Height, votes.Reads));

        // A proposal that lost its slot: the next block names another one.
        follower.Hear(first + 1, votes.Peek(BankShard, first)!.Vote!.Value);
        Tell(first + 2);
        Assert.True(await follower.CatchUpAsync(default));
        Assert.Equal(first + 3, follower.Height);
        Assert.True(votes.Reads > reads);

        void Tell(ulong height) => follower.Hear(height, votes.Peek(BankShard, height)!.Vote!.Value);
    }

    [Fact]
    public async Task While_the_leader_tells_of_its_blocks_none_is_read()
    {
        await using var machine = new Machine();
        var leader = await machine.StartWithBankAsync();
        var votes = machine.Stores[0];
        var follower = Follow(machine, [votes]);
        await follower.CatchUpAsync(default);
        var first = follower.Height + 1;
        const int Blocks = 6;
        for (var i = 0; i < Blocks; i++)
        {
            await leader.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        for (var height = first; height < first + Blocks; height++)
        {
            follower.Hear(height, votes.Peek(BankShard, height)!.Vote!.Value);
        }

        var reads = votes.Reads;
        using var stop = new CancellationTokenSource();
        var running = follower.RunAsync(stop.Token);
        await Simulated.UntilAsync(() => follower.Height >= first + Blocks - 2);

        stop.Cancel();
        await running;
        Assert.Equal(reads, votes.Reads);
    }

    [Fact]
    public async Task Pushed_blocks_are_applied_in_bunches_and_one_read_finds_the_last()
    {
        await using var machine = new Machine();
        var leader = await machine.StartWithBankAsync();
        var votes = machine.Stores[0];
        var follower = Follow(machine, [votes], Simulated.Time);
        using var stop = new CancellationTokenSource();
        var running = follower.RunAsync(stop.Token);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(10));
        var (first, reads) = (follower.Height, votes.Reads);
        await follower.CatchUpAsync(default);
        var readsOfPoll = votes.Reads - reads;

        for (var blocks = 1UL; blocks <= 12; blocks++)
        {
            await leader.SubmitOneAsync(Pay($"t{blocks}", "world", "a", 1));
            reads = votes.Reads;
            follower.Hear(first + blocks, votes.Peek(BankShard, first + blocks)!.Vote!.Value);
            await Simulated.RunUntilIdleAsync();
            Assert.Equal((blocks <= 8 ? first : first + 8, reads), (follower.Height, votes.Reads));
        }

        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(30));
        Assert.Equal((first + 12, false), (follower.Height, follower.IsBehind));
        Assert.InRange(votes.Reads - reads, 1, 2 * readsOfPoll);
        stop.Cancel();
        await running;
    }

    [Theory]
    [InlineData(0.1, 0)]
    [InlineData(3, 0)]
    [InlineData(30, 33)]
    public async Task Beside_a_leader_that_holds_blocks_back_it_reads_at_most_once_a_minute(double secondsApart, int mostReads)
    {
        await using var machine = new Machine();
        var leader = await machine.StartWithBankAsync();
        var votes = machine.Stores[0];
        var follower = Follow(machine, [votes], Simulated.Time);
        var groups = new BlockGroups(follower.HearAll, Simulated.Time);
        using var stop = new CancellationTokenSource();
        var running = follower.RunAsync(stop.Token);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(10));
        var (height, reads) = (follower.Height, 0L);

        for (var i = 0; i < 66; i++)
        {
            await leader.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
            var before = votes.Reads;
            groups.Add(++height, votes.Peek(BankShard, height)!.Vote!.Value, mayWait: true);
            await Simulated.AdvanceAsync(TimeSpan.FromSeconds(secondsApart));
            reads += votes.Reads - before;
            Assert.InRange(height - follower.Height, 0UL, 16UL);
            Assert.False(follower.IsBehind);
        }

        Assert.InRange(reads, 0, mostReads);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(height, follower.Height);
        stop.Cancel();
        await running;
    }

    [Fact]
    public async Task A_group_after_a_lost_one_makes_it_read_at_once()
    {
        await using var machine = new Machine();
        var leader = await machine.StartWithBankAsync();
        var votes = machine.Stores[0];
        var follower = Follow(machine, [votes], Simulated.Time);
        using var stop = new CancellationTokenSource();
        var running = follower.RunAsync(stop.Token);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(70));
        var last = follower.Height + 6;
        for (var i = 0; i < 6; i++)
        {
            await leader.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        follower.HearAll(last - 1, [votes.Peek(BankShard, last - 1)!.Vote!.Value, votes.Peek(BankShard, last)!.Vote!.Value]);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(0.1));

        Assert.Equal(last, follower.Height);
        stop.Cancel();
        await running;
    }

    [Fact]
    public async Task An_idle_follower_asks_once_a_minute_stays_current_and_wakes_for_a_new_block()
    {
        await using var machine = new Machine();
        var leader = await machine.StartWithBankAsync();
        var (votes, timers) = (machine.Stores[0], Channel.CreateUnbounded<TimeSpan>());
        var (time, minute) = (new ManualTime { WhenTimerIsSet = due => timers.Writer.TryWrite(due) }, TimeSpan.FromMinutes(1));
        var follower = Follow(machine, [votes], time);
        using var stop = new CancellationTokenSource();
        var running = follower.RunAsync(stop.Token);
        await PassPausesUntilAsync(pause => pause == minute);
        var (reads, height) = (votes.Reads, follower.Height);

        time.Advance(0.5 * minute);
        follower.Hear(1, votes.Peek(BankShard, 1)!.Vote!.Value);
        Assert.Equal((reads, false), (votes.Reads, follower.IsBehind));

        await leader.SubmitOneAsync(Pay("t", "world", "a", 1));
        follower.Hear(height + 1, votes.Peek(BankShard, height + 1)!.Vote!.Value);
        await PassPausesUntilAsync(_ => follower.Height > height);
        Assert.False(follower.IsBehind);
        stop.Cancel();
        await running;

        async Task PassPausesUntilAsync(Func<TimeSpan, bool> isReached)
        {
            while (await timers.Reader.ReadAsync() is var pause && !isReached(pause))
            {
                // Longer timers are the time-outs of its reads.
                time.Advance(pause <= TimeSpan.FromSeconds(2) ? pause : TimeSpan.Zero);
            }
        }
    }

    [Fact]
    public async Task A_follower_whose_blocks_are_not_among_the_votes_makes_no_leader()
    {
        await using var machine = new Machine();
        await machine.StartWithBankAsync();
        var follower = Follow(machine, [.. machine.Stores]);
        await follower.CatchUpAsync(default);
        machine.Stores[0].Forget(BankShard, new Slot(2));

        var next = Lead(machine, follower);
        await next.RunLoopAsync(default);

        var stopped = await Assert.ThrowsAsync<UnavailableException>(() => next.Recovered);
        Assert.Equal(UnavailableReason.Stopped, stopped.Reason);
        Assert.Contains("Votes were lost", stopped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_follower_that_is_stopped_leaves_a_whole_chain()
    {
        await using var machine = new Machine();
        var first = await machine.StartWithBankAsync();
        await first.SubmitOneAsync(Pay("t1", "world", "a", 1));
        var follower = Follow(machine, [.. machine.Stores]);
        using var stop = new CancellationTokenSource();
        var running = follower.RunAsync(stop.Token);
        stop.Cancel();
        await running;

        using var end = new CancellationTokenSource();
        var next = Lead(machine, follower);
        var loop = next.RunLoopAsync(end.Token);
        await next.Recovered;
        Assert.True(Assert.IsType<CommandResult.Done>(Assert.Single(
            await next.SubmitAsync([Pay("t1", "world", "a", 1)], default, default))).IsRepeat);
        end.Cancel();
        await loop;
    }

    private static ShardStandby Follow(Machine machine, ISlotStore[] votes, TimeProvider? time = null) => new(
        BankShard,
        new ShardPorts(
            [.. votes.Select(store => new VoteReader(BankShard, store))], new MemoryShardIndex(), machine.Signer, new SeededEntropy(7),
            time ?? machine.Time),
        machine.Options,
        NullLogger.Instance);

    private static Shard Lead(Machine machine, ShardStandby follower) => new(
        BankShard,
        new ShardIdentity(1, $"test.example/{BankShard}"),
        new ShardPorts(
            [.. machine.Stores.Select(store => new StoredAcceptor(BankShard, store))], new MemoryShardIndex(), machine.Signer,
            new SeededEntropy(8), machine.Time),
        machine.Options with { WhenDeposed = WhenDeposed.Recover },
        NullLogger.Instance,
        follower);

    /// <summary>Votes of which each read finds two more.</summary>
    private sealed class GrowingVotes(ISlotStore all, int first) : ISlotStore
    {
        private int _there = first;

        public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
            all.ReadAsync(shard, slot, cancellationToken);

        public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
            ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
        {
            _there += 2;
            return (int)first.Number > _there
                ? new([])
                : all.ReadRangeAsync(shard, first, Math.Min(limit, _there - (int)first.Number + 1), cancellationToken);
        }

        public ValueTask<SlotWrite> WriteAsync(
            ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("A follower never votes.");
    }
}
