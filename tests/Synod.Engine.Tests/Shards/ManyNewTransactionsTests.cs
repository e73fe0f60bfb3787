using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>
/// Many transactions are executed on the assumption that all are new, while their look-up runs and the previous block is being
/// decided. The answers stay the same.
/// </summary>
public sealed class ManyNewTransactionsTests : IAsyncDisposable
{
    private readonly Machine _machine = new()
    {
        Options = new ShardOptions { AcceptorTimeout = TimeSpan.FromHours(1), ManyCommands = 2 },
    };

    [Fact]
    public async Task One_that_is_not_new_is_known_and_counts_once()
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("old", "world", "a", 5));

        var results = await SubmitAsync(server, Pay("t", "world", "a", 1), Pay("old", "world", "a", 5), Pay("old", "world", "a", 6));

        Assert.False(Assert.IsType<CommandResult.Done>(results[0]).IsRepeat);
        Assert.True(Assert.IsType<CommandResult.Done>(results[1]).IsRepeat);
        Assert.Equal(RefusalCode.TransactionConflict, Assert.IsType<CommandResult.Refused>(results[2]).Why.Code);
        Assert.Equal("6", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task They_are_executed_while_the_block_before_is_written_and_see_what_it_does()
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("old", "world", "a", 5));
        var (first, disk) = await WriteFirstAsync(server);

        // "w" depends on "v" in its own batch, "t" repeats a transaction of the block being written, and "old" an older one.
        var next = SubmitAsync(server, Pay("v", "b", "c", 7), Pay("w", "b", "c", 1));
        var again = SubmitAsync(server, Pay("t", "world", "b", 3), Pay("x", "c", "d", 7));
        var older = SubmitAsync(server, Pay("y", "world", "d", 1), Pay("old", "world", "a", 5));
        disk.SetResult();

        Assert.All(await first, result => Assert.False(Assert.IsType<CommandResult.Done>(result).IsRepeat));
        Assert.IsType<CommandResult.Done>((await next)[0]);
        Assert.Equal(RefusalCode.InsufficientFunds, Assert.IsType<CommandResult.Refused>((await next)[1]).Why.Code);
        Assert.Equal([true, false], (await again).Select(result => Assert.IsType<CommandResult.Done>(result).IsRepeat));
        Assert.Equal([false, true], (await older).Select(result => Assert.IsType<CommandResult.Done>(result).IsRepeat));
        Assert.Equal(["5", "0", "0", "8"], await Task.WhenAll("abcd".Select(account => server.BalanceAsync($"{account}"))));
    }

    [Fact]
    public async Task Commands_executed_on_top_of_a_failed_block_are_executed_again()
    {
        var server = await _machine.StartWithBankAsync();
        var (first, disk) = await WriteFirstAsync(server);
        var next = SubmitAsync(server, Pay("v", "b", "c", 7), Pay("w", "world", "c", 1));
        disk.SetException(new StoreException("the disk was full for a moment"));

        Assert.All([.. await first, .. await next], result => Assert.IsType<CommandResult.Done>(result));
        Assert.Equal("8", await server.BalanceAsync("c"));
    }

    [Fact]
    public async Task A_batch_submitted_before_the_block_is_decided_is_executed_meanwhile()
    {
        var server = await _machine.StartWithBankAsync();
        var (first, disk) = await WriteFirstAsync(server);
        var asked = new TaskCompletionSource();
        _machine.Index.BeforeFind = _ =>
        {
            asked.TrySetResult();
            return Task.CompletedTask;
        };

        var next = SubmitAsync(server, Pay("v", "b", "c", 7), Pay("w", "world", "c", 1));
        await asked.Task;
        _machine.Time.Advance(TimeSpan.FromSeconds(1));
        disk.SetResult();

        // A block's time is the start of its execution. A block that had waited for the disk would have a time one second later.
        var place = Assert.IsType<CommandResult.Done>((await next)[0]).Place;
        Assert.Equal(Assert.IsType<CommandResult.Done>((await first)[0]).Place.Height + 1, place.Height);
        Assert.True(place.Timestamp < Timestamp.From(_machine.Time.GetUtcNow()));
    }

    [Fact]
    public async Task A_late_command_that_is_not_a_transaction_waits_for_the_next_block()
    {
        var server = await _machine.StartWithBankAsync();
        var (first, disk) = await WriteFirstAsync(server);

        // The loop reads the time between seeing the waiting commands and taking them. The test submits another command right then.
        Task<CommandResult>? late = null;
        _machine.Time.WhenAsked = () =>
        {
            _machine.Time.WhenAsked = () => { };
            late = server.SubmitOneAsync(Open("e", Overdraft.None));
        };
        var next = SubmitAsync(server, Pay("v", "b", "c", 7), Pay("w", "world", "c", 1));
        await Simulated.UntilAsync(() => late is not null);

        disk.SetResult();
        Assert.All([.. await first, .. await next, await late!], result => Assert.IsType<CommandResult.Done>(result));
    }

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    private static Task<IReadOnlyList<CommandResult>> SubmitAsync(LocalLedgers server, params SubmitTransaction[] commands) =>
        server.SubmitAsync(Bank, BulkTransactions.ToBatch(commands), default).AsTask();

    // A first block is being written until the test lets the disk go on, or fail.
    private async Task<(Task<IReadOnlyList<CommandResult>> First, TaskCompletionSource Disk)> WriteFirstAsync(LocalLedgers server)
    {
        var writing = new TaskCompletionSource();
        var disk = new TaskCompletionSource();
        _machine.Stores[0].BeforeWrite = (_, _, _) =>
        {
            _machine.Stores[0].BeforeWrite = (_, _, _) => Task.CompletedTask;
            writing.SetResult();
            return disk.Task;
        };
        var first = SubmitAsync(server, Pay("t", "world", "b", 3), Pay("u", "world", "b", 4));
        await writing.Task;
        return (first, disk);
    }
}
