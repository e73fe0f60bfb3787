using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Crashes, restarts, second processes and disks that came from somewhere else.</summary>
public class RecoveryTests
{
    // The clock stands still, so a pause never ends: a new process must begin above every ballot that it reads,
    // or it loses its first round to the promises of the process before it and waits for ever.
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_crash_loses_nothing_that_was_acknowledged(int acceptors)
    {
        await using var machine = new Machine(acceptors) { Options = new ShardOptions { SnapshotEveryEntries = 10 } };
        var server = await machine.StartWithBankAsync();
        for (var start = 0; start < 5; start++)
        {
            for (var i = 0; i < 7; i++)
            {
                Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay($"t{start}.{i}", "world", "a", 1)));
            }

            var digest = (await server.FindLedgerAsync(Bank, default))!.Heads[0].StateDigest;
            await server.DisposeAsync();
            server = await machine.StartAsync();
            Assert.Equal(digest, (await server.FindLedgerAsync(Bank, default))!.Heads[0].StateDigest);
        }

        Assert.Equal("35", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task A_start_replays_only_what_came_after_the_snapshot()
    {
        await using var machine = new Machine { Options = new ShardOptions { SnapshotEveryEntries = 10 } };
        var server = await machine.StartWithBankAsync();
        for (var i = 0; i < 12; i++)
        {
            await server.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        // The end of a server cancels a snapshot that it is still writing.
        await Simulated.RepeatAsync(async () => await machine.Index.SnapshotAsync(BankShard, default) is not null);
        await server.DisposeAsync();
        var restarted = machine.NewServer();
        var recovery = (await restarted.StartAsync(default)).Single(r => r.Key == BankShard).Value;

        Assert.InRange(recovery.Height - recovery.SnapshotHeight, 1ul, 9ul);
        Assert.Equal(12ul + 6, recovery.Entries);
    }

    [Fact]
    public async Task The_index_can_be_thrown_away_and_is_written_anew()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("t", "world", "a", 3));
        await server.DrainAsync();

        machine.Index = new FaultyShardIndex();
        server = await machine.StartAsync();

        Assert.Equal("3", await server.BalanceAsync("a"));
        Assert.NotNull(await server.RunAsync(Bank, new FindReceipt(TransactionId.Parse("t")), default));
        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("t", "world", "a", 3))).IsRepeat);
    }

    [Fact]
    public async Task A_second_process_fences_the_first_which_never_acknowledges_again()
    {
        await using var machine = new Machine();
        var first = await machine.StartWithBankAsync();
        var second = await machine.StartAsync();

        var refused = Assert.IsType<CommandResult.Failed>(await first.SubmitOneAsync(Pay("t", "world", "a", 1)));
        Assert.Equal(UnavailableReason.Fenced, Assert.IsType<UnavailableException>(refused.Why).Reason);
        var read = await Assert.ThrowsAsync<UnavailableException>(() => first.BalanceAsync("a", ReadConsistency.Local));
        Assert.Equal(UnavailableReason.Fenced, read.Reason);
        Assert.IsType<CommandResult.Failed>(await first.SubmitOneAsync(Pay("u", "world", "a", 1)));

        Assert.IsType<CommandResult.Done>(await second.SubmitOneAsync(Pay("t", "world", "a", 1)));
        Assert.Equal("1", await second.BalanceAsync("a"));
    }

    [Fact]
    public async Task A_fenced_process_that_is_only_asked_to_read_finds_out_too()
    {
        await using var machine = new Machine();
        var first = await machine.StartWithBankAsync();
        await machine.StartAsync();

        var refused = await Assert.ThrowsAsync<UnavailableException>(() => first.BalanceAsync("a"));

        Assert.Equal(UnavailableReason.Fenced, refused.Reason);
    }

    [Fact]
    public async Task A_start_whose_directory_has_its_newest_block_damaged_in_all_copies_ends_with_the_reason()
    {
        await using var machine = new Machine();
        await (await machine.StartWithBankAsync()).DrainAsync();
        machine.Stores[0].FlipBit(ShardKey.Directory, new Slot(2), -1);

        var refused = await Assert.ThrowsAsync<UnavailableException>(machine.StartAsync);

        Assert.Equal(UnavailableReason.Stopped, refused.Reason);
        Assert.Contains("slot 2", refused.Message, StringComparison.Ordinal);
    }

    // A store's failure makes the older process recover. If it prepared above the newer one, the newer one would retire.
    [Fact]
    public async Task A_failure_at_the_wrong_moment_does_not_let_the_older_process_take_the_lead_back()
    {
        await using var machine = new Machine();
        var first = await machine.StartWithBankAsync();
        var second = await machine.StartAsync();
        Assert.IsType<CommandResult.Done>(await second.SubmitOneAsync(Pay("t", "world", "a", 1)));
        var failures = 1;
        machine.Stores[0].BeforeWrite = (_, _, _) =>
            failures-- > 0 ? throw new StoreException("busy") : Task.CompletedTask;

        var refused = Assert.IsType<CommandResult.Failed>(await first.SubmitOneAsync(Pay("u", "world", "a", 1)));

        Assert.IsType<OutcomeUnknownException>(refused.Why);
        Assert.Equal(UnavailableReason.Fenced, first.Unavailable!.Reason);
        Assert.IsType<CommandResult.Done>(await second.SubmitOneAsync(Pay("v", "world", "a", 1)));
        Assert.Null(second.Unavailable);
    }

    // One of three acceptors still has a dead process's promise. Only a ballot above the leader's own deposes it.
    [Fact]
    public async Task Remains_of_a_dead_process_below_our_ballot_depose_nobody()
    {
        await using var machine = new Machine(acceptors: 3);
        await (await machine.StartWithBankAsync()).DisposeAsync();
        await (await machine.StartAsync()).DisposeAsync();

        // The third acceptor keeps the promise that it gave to the process before.
        machine.Stores[2].BeforeWrite = (_, _, _) => throw new StoreException("gone");
        var server = await machine.StartAsync();
        machine.Stores[0].BeforeRead = () => throw new StoreException("gone");

        Assert.Equal("0", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task Only_new_blocks_of_another_leader_are_a_sign_of_a_rival()
    {
        await using var machine = new Machine(acceptors: 3) { Options = new ShardOptions { WhenDeposed = WhenDeposed.Recover } };
        var first = await machine.StartWithBankAsync();
        var second = await machine.StartAsync();

        // The second has inherited blocks, and the first meets only a ballot.
        await SubmitUntilDoneAsync(machine, first, Pay("t1", "world", "a", 1));
        Assert.Equal((false, false), (TakeSign(first), TakeSign(second)));

        await SubmitUntilDoneAsync(machine, second, Pay("t2", "world", "a", 1));
        await SubmitUntilDoneAsync(machine, first, Pay("t3", "world", "a", 1));
        Assert.Equal((true, false), (TakeSign(first), TakeSign(first)));

        static bool TakeSign(LocalLedgers server) => server.Shards.Any(shard => shard.Role.TakeSignOfRival());
    }

    [Fact]
    public async Task In_a_cluster_a_deposed_leader_recovers_again_and_both_stay_right()
    {
        await using var machine = new Machine(acceptors: 3) { Options = new ShardOptions { WhenDeposed = WhenDeposed.Recover } };
        var first = await machine.StartWithBankAsync();
        var second = await machine.StartAsync();
        for (var i = 0; i < 6; i++)
        {
            await SubmitUntilDoneAsync(machine, i % 2 == 0 ? first : second, Pay($"t{i}", "world", "a", 1));
        }

        await machine.CrashAsync();
        Assert.Equal("6", await (await machine.StartAsync()).BalanceAsync("a"));
    }

    [Fact]
    public async Task A_block_that_one_acceptor_of_three_accepted_is_completed_with_its_makers_name()
    {
        await using var machine = new Machine(acceptors: 3);
        var first = await machine.StartWithBankAsync();
        var height = (await first.FindLedgerAsync(Bank, default))!.Heads[0].Seen.Height + 1;
        foreach (var store in machine.Stores.Skip(1))
        {
            store.BeforeWrite = (_, _, _) => throw new StoreException("gone");
        }

        Assert.IsType<OutcomeUnknownException>(
            Assert.IsType<CommandResult.Failed>(await first.SubmitOneAsync(Pay("t", "world", "a", 1))).Why);
        await first.DisposeAsync();
        foreach (var store in machine.Stores)
        {
            store.BeforeWrite = (_, _, _) => Task.CompletedTask;
        }

        // The new leader hears of the vote only if the acceptor that has it is among those that answer.
        machine.LostAcceptors.Add(2);
        var second = await machine.StartAsync();

        Assert.Equal("1", await second.BalanceAsync("a"));
        var votes = machine.Stores.Take(2).Select(s => s.Peek(BankShard, height)!.Vote!).ToArray();
        Assert.Equal(votes[0], votes[1]);
        Assert.True(votes[0].Ballot.Round > 0);
        Assert.NotEqual(votes[0].Ballot.Proposer, new ProposerId(BlockCodec.Decode(votes[0].Value).Header.Proposer));
    }

    [Fact]
    public async Task Votes_that_are_gone_stop_the_shard_instead_of_being_made_up()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("t", "world", "a", 1));
        await server.DrainAsync();
        machine.Stores[0].Forget(BankShard, new Slot(2));

        var refused = await Assert.ThrowsAsync<UnavailableException>(() => machine.NewServer().StartAsync(default));

        Assert.Equal(UnavailableReason.Stopped, refused.Reason);
        Assert.Contains("Votes were lost", refused.Message, StringComparison.Ordinal);
        Assert.Null(machine.Stores[0].Peek(BankShard, 2));
    }

    [Fact]
    public async Task Votes_of_which_the_index_has_only_rows_are_missed_too()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("t", "world", "a", 1));
        await server.DrainAsync();
        machine.Stores[0].Forget(BankShard, new Slot(2));
        machine.Index.WholeUpTo = 1;

        var refused = await Assert.ThrowsAsync<UnavailableException>(() => machine.NewServer().StartAsync(default));

        Assert.Equal(UnavailableReason.Stopped, refused.Reason);
        Assert.Contains("Votes were lost", refused.Message, StringComparison.Ordinal);
        Assert.Null(machine.Stores[0].Peek(BankShard, 2)?.Vote);
    }

    [Fact]
    public async Task Another_signing_key_stops_the_shard_before_it_signs()
    {
        await using var machine = new Machine();
        await (await machine.StartWithBankAsync()).DrainAsync();
        using var right = machine.Signer;
        machine.Signer = new TestSigner();

        var refused = await Assert.ThrowsAsync<UnavailableException>(() => machine.NewServer().StartAsync(default));

        Assert.Equal(UnavailableReason.Stopped, refused.Reason);
        Assert.Contains("signing key", refused.Message, StringComparison.Ordinal);
    }

    // A shard that pauses refuses at once, so the clock must move with every try.
    private static async Task SubmitUntilDoneAsync(Machine machine, LocalLedgers server, Command command)
    {
        while (true)
        {
            var result = server.SubmitOneAsync(command);
            await machine.Time.AdvanceUntilAsync(TimeSpan.FromSeconds(5), () => result.IsCompleted);

            if (await result is CommandResult.Done)
            {
                return;
            }
        }
    }
}
