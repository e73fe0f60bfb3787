using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A shard that cannot write answers reads, and a strong read never misses a chosen block.</summary>
public class ReadOnlyShardTests
{
    private static StoreException Full => new("the disk is full");

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 2)]
    [InlineData(3, 3)]
    public async Task Reads_are_answered_while_writes_and_health_fail(int acceptors, int full)
    {
        await using var machine = new Machine(acceptors);
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("paid", "world", "a", 5));
        await FillAsync(server, machine.Stores[^full..]);

        Assert.Equal(("5", "5"), (await server.BalanceAsync("a"), await server.BalanceAsync("a", ReadConsistency.Local)));
        Assert.NotNull(await server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("paid")), default));
        Assert.Null(await server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("caught")), default));
        var refused = Assert.IsType<CommandResult.Failed>(await server.SubmitOneAsync(Pay("later", "world", "a", 1)));
        Assert.Equal(UnavailableReason.NoQuorum, Assert.IsType<UnavailableException>(refused.Why).Reason);
        Assert.NotNull(server.Unavailable);
        await Assert.ThrowsAsync<UnavailableException>(() => server.CloseBooksAsync(Bank, new Timestamp(9), default).AsTask());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_strong_read_is_refused_once_another_leader_has_made_a_block(int acceptors)
    {
        await using var machine = new Machine(acceptors);
        var server = await machine.StartWithBankAsync();
        await FillAsync(server, machine.Stores);
        Free(machine.Stores.Take(2));
        machine.Index = new();
        var other = await machine.StartAsync();
        Assert.Equal("0", await server.BalanceAsync("a"));

        Assert.IsType<CommandResult.Done>(await other.SubmitOneAsync(Pay("other", "world", "a", 9)));

        await AssertRefusedAsync(server.BalanceAsync("a"));
        Assert.Equal("0", await server.BalanceAsync("a", ReadConsistency.Local));
    }

    [Fact]
    public async Task A_strong_read_is_refused_once_a_write_that_failed_turns_out_to_be_a_vote()
    {
        await using var machine = new Machine();
        var (server, store) = (await machine.StartWithBankAsync(), machine.Stores[0]);
        Func<Task>? land = null;
        store.BeforeWrite = (shard, slot, state) =>
        {
            land ??= () => store.WriteAsync(shard, slot, state, SlotVersion.None, default).AsTask();
            throw Full;
        };
        Assert.IsType<CommandResult.Failed>(await server.SubmitOneAsync(Pay("late", "world", "a", 7)));
        Free([store]);

        await land!();

        await AssertRefusedAsync(server.BalanceAsync("a"));
        await machine.Time.AdvanceUntilAsync(TimeSpan.FromSeconds(1), () => server.Unavailable is null);
        Assert.Equal("7", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task An_acceptor_that_cannot_be_read_does_not_count_as_one_without_a_vote()
    {
        await using var machine = new Machine(acceptors: 3);
        var server = await machine.StartWithBankAsync();
        await FillAsync(server, machine.Stores[1..]);

        machine.Stores[1].BeforeRead = () => throw new StoreException("gone");

        await AssertRefusedAsync(server.BalanceAsync("a"));
    }

    [Fact]
    public async Task A_read_that_needs_a_new_block_is_refused()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await machine.Time.AdvanceAsync(TimeSpan.FromSeconds(1));
        await FillAsync(server, machine.Stores);
        var now = new AsOf(null, Timestamp.From(machine.Time.GetUtcNow()));

        await AssertRefusedAsync(server.RunAsync(Bank, new FindAccount(AccountId.Parse("a"), now), default).AsTask());
    }

    [Fact]
    public async Task A_read_that_needs_unwritten_index_rows_is_refused()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await Simulated.RunUntilIdleAsync();
        machine.Index.BeforeAppend = () => throw Full;
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("paid", "world", "a", 5)));
        await FillAsync(server, machine.Stores);

        Assert.Equal("5", await server.BalanceAsync("a"));
        await AssertRefusedAsync(server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("paid")), default).AsTask());
    }

    [Fact]
    public async Task An_index_that_cannot_be_written_is_not_reported_as_damage()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.BalanceAsync("a");
        machine.Index.BeforeAppend = () => throw Full;
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("paid", "world", "a", 5)));

        await AssertRefusedAsync(server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("paid")), default).AsTask());
    }

    [Fact]
    public async Task Balances_stay_readable_if_the_index_fails_while_further_blocks_are_chosen()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.BalanceAsync("a");
        var disk = new TaskCompletionSource();
        machine.Index.BeforeAppend = () => disk.Task;
        var payments = new List<Task<CommandResult>>();
        for (var i = 0; i < 4; i++)
        {
            payments.Add(server.SubmitOneAsync(Pay($"t{i}", "world", "a", 1)));
            await Simulated.RunUntilIdleAsync();
        }

        disk.SetException(Full);

        Assert.Equal([true, true, true, false], (await Task.WhenAll(payments)).Select(result => result is CommandResult.Done));
        Assert.Equal("3", await server.BalanceAsync("a"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task No_other_shard_holds_money_for_a_read_only_one(int full)
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync(shards: 2);
        await machine.SubmitAsync(server, [.. "abcd".Select(c => Pay($"before-{c}", "world", $"{c}", 1))]);
        var sound = server.Shards.Single(one => one.Key == new ShardKey(Bank, 1 - full));
        await machine.Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(1), () => sound.Read(state => state.Holds.ToArray()) is []);
        machine.Stores[0].BeforeWrite = (shard, _, _) => shard.Number == full ? throw Full : Task.CompletedTask;
        await machine.SubmitAsync(server, [.. "efghijkl".Select(c => Open($"{c}", Overdraft.None))]);

        var refusal = await Record.ExceptionAsync(
            () => machine.SubmitAsync(server, [.. "abcd".Select(c => Pay($"after-{c}", "world", $"{c}", 1))]));

        Assert.True(refusal is null or UnavailableException, refusal?.ToString());
        Assert.Empty(sound.Read(state => state.Holds.ToArray()));
    }

    [Fact]
    public async Task A_shard_that_has_ended_answers_no_read()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var shard = server.Shards.Single(one => one.Key == BankShard);
        await FillAsync(server, machine.Stores);

        await machine.CrashAsync();

        await Assert.ThrowsAsync<UnavailableException>(() => shard.RunAsync(ReadHead.Instance, default).AsTask());
    }

    // The clock stands still, so the shard then stays in its pause between two retries.
    private static async Task FillAsync(LocalLedgers server, FaultySlotStore[] stores)
    {
        Array.ForEach(stores, store => store.BeforeWrite = (_, _, _) => throw Full);
        Assert.IsType<CommandResult.Failed>(await server.SubmitOneAsync(Pay("caught", "world", "a", 100)));
    }

    private static void Free(IEnumerable<FaultySlotStore> stores) =>
        stores.ToList().ForEach(store => store.BeforeWrite = (_, _, _) => Task.CompletedTask);

    private static async Task AssertRefusedAsync(Task read) =>
        Assert.Equal(UnavailableReason.NoQuorum, (await Assert.ThrowsAsync<UnavailableException>(() => read)).Reason);
}
