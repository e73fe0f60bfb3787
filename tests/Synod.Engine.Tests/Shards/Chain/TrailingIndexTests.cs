using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>The index is written behind the loop, and reads do not show the lag.</summary>
public class TrailingIndexTests
{
    // How many blocks may be on their way.
    private const int MaxBlocks = 2;

    private static readonly TransactionId T = TransactionId.Parse("t");

    [Fact]
    public async Task A_transaction_is_acknowledged_before_the_index_has_it_and_whoever_asks_for_it_waits()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var disk = await HoldAppendsAsync(machine, server);

        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("t", "world", "a", 7)));

        var found = server.RunAsync(Bank, new FindTransaction(T, ReadConsistency.Local), default).AsTask();
        var receipt = server.RunAsync(Bank, new FindReceipt(T, ReceiptOf.Creation), default).AsTask();
        var statement = server.RunAsync(
            Bank, new ReadStatement(AccountId.Parse("a"), null, 10, Consistency: ReadConsistency.Local), default).AsTask();
        Assert.False(found.IsCompleted || receipt.IsCompleted || statement.IsCompleted);
        disk.SetResult();
        Assert.Equal(T, (await found)!.Creation.Id);
        Assert.NotNull(await receipt);
        Assert.Single((await statement)!.Lines);
    }

    [Fact]
    public async Task A_transaction_is_shown_as_it_was_at_the_block_that_is_named()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("t", "world", "a", 7, new PendingTerms(null)));
        var voided = default(CommandResult);
        machine.Index.AfterFind = async () =>
        {
            machine.Index.AfterFind = () => Task.CompletedTask;
            voided = await server.SubmitOneAsync(new VoidPending(T));
        };

        var view = (await server.RunAsync(Bank, new FindTransaction(T), default))!;

        var place = Assert.IsType<CommandResult.Done>(voided).Place;
        Assert.Equal(view.Seen.Height >= place.Height, view.Resolution is not null);
    }

    [Fact]
    public async Task A_few_blocks_are_made_while_the_index_writes_and_then_the_next_one_waits()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var disk = await HoldAppendsAsync(machine, server);
        for (var i = 0; i < MaxBlocks; i++)
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay($"t{i}", "world", "a", 7)));
        }

        var voted = new TaskCompletionSource();
        machine.Stores[0].AfterWrite = (_, _) => voted.TrySetResult();

        var next = server.SubmitOneAsync(Pay("u", "world", "a", 1));

        // The block is chosen. It is applied and answered only when the index's queue has room for it.
        await voted.Task;
        Assert.False(next.IsCompleted);
        disk.SetResult();
        Assert.IsType<CommandResult.Done>(await next);
        Assert.Equal("15", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task Appends_that_failed_are_begun_again_in_their_order()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.BalanceAsync("a");
        machine.Index.BeforeAppend = () => throw new StoreException("the index is full");
        for (var i = 0; i < MaxBlocks; i++)
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay($"t{i}", "world", "a", 7)));
        }

        await Assert.ThrowsAsync<UnavailableException>(
            () => server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("t0"), ReadConsistency.Local), default).AsTask());
        machine.Index.BeforeAppend = () => Task.CompletedTask;

        // The index accepts only the next block, so its height shows that no block was skipped.
        await server.DrainAsync();
        Assert.Equal(2UL + MaxBlocks, await machine.Index.HeightAsync(BankShard, default));
    }

    [Fact]
    public async Task A_command_about_a_transaction_on_its_way_to_the_index_sees_it()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var disk = await HoldAppendsAsync(machine, server);
        await server.SubmitOneAsync(Pay("t", "world", "a", 7));

        var again = server.SubmitOneAsync(Pay("t", "world", "a", 7));
        var other = server.SubmitOneAsync(Pay("t", "world", "a", 8));

        disk.SetResult();
        Assert.True(Assert.IsType<CommandResult.Done>(await again).IsRepeat);
        Assert.Equal(RefusalCode.TransactionConflict, Assert.IsType<CommandResult.Refused>(await other).Why.Code);
        Assert.Equal("7", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task A_reader_begins_an_append_again_that_failed()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.BalanceAsync("a");
        machine.Index.BeforeAppend = () => throw new StoreException("the index is full");
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("t", "world", "a", 7)));

        var failed = await Assert.ThrowsAsync<UnavailableException>(
            () => server.RunAsync(Bank, new FindTransaction(T, ReadConsistency.Local), default).AsTask());
        Assert.Contains("the index is full", failed.Message, StringComparison.Ordinal);

        machine.Index.BeforeAppend = () => Task.CompletedTask;
        Assert.NotNull(await server.RunAsync(Bank, new FindTransaction(T, ReadConsistency.Local), default));
    }

    [Fact]
    public async Task A_drain_waits_for_the_index()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var disk = await HoldAppendsAsync(machine, server);
        await server.SubmitOneAsync(Pay("t", "world", "a", 7));

        var drain = server.DrainAsync();

        Assert.False(drain.IsCompleted);
        disk.SetResult();
        await drain;

        // The shard, its accounts, and the transaction.
        Assert.Equal(3UL, await machine.Index.HeightAsync(BankShard, default));
    }

    private static async Task<TaskCompletionSource> HoldAppendsAsync(Machine machine, LocalLedgers server)
    {
        // The read waits until the accounts' block is in the index, so that the gate does not hold that block.
        await server.BalanceAsync("a");
        var gate = new TaskCompletionSource();
        machine.Index.BeforeAppend = () => gate.Task;
        return gate;
    }
}
