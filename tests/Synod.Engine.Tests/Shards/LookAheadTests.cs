using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Commands for the next block are looked up while the current one is written. The answers stay the same.</summary>
public sealed class LookAheadTests : IAsyncDisposable
{
    // An acceptor may take as long as a test needs: nothing here is about its own limit.
    private readonly Machine _machine = new() { Options = new ShardOptions { AcceptorTimeout = TimeSpan.FromHours(1) } };
    private readonly List<string> _lookedUp = [];
    private readonly TaskCompletionSource _taken = NewGate();
    private readonly TaskCompletionSource _execute = NewGate();
    private readonly TaskCompletionSource _lookedAhead = NewGate();
    private Task<CommandResult> _first = null!;

    [Fact]
    public async Task Queued_commands_are_looked_up_once_while_the_previous_block_is_written()
    {
        var server = await StartAsync();
        _machine.Stores[0].BeforeWrite = (_, _, _) => _lookedAhead.Task;

        var known = server.SubmitOneAsync(Pay("old", "world", "a", 5));
        var other = server.SubmitOneAsync(Pay("old", "world", "a", 6));
        var fresh = server.SubmitOneAsync(Pay("u", "world", "a", 1));
        _execute.SetResult();

        Assert.True(Assert.IsType<CommandResult.Done>(await known).IsRepeat);
        Assert.Equal(RefusalCode.TransactionConflict, Assert.IsType<CommandResult.Refused>(await other).Why.Code);
        Assert.False(Assert.IsType<CommandResult.Done>(await fresh).IsRepeat);
        Assert.Equal("13", await server.BalanceAsync("a"));
        Assert.Equal(["t", "old", "old", "u"], _lookedUp);
    }

    [Fact]
    public async Task A_command_about_a_transaction_of_the_block_being_written_sees_it()
    {
        var server = await StartAsync();

        var again = server.SubmitOneAsync(Pay("t", "world", "a", 7));
        var other = server.SubmitOneAsync(Pay("t", "world", "a", 8));
        var reversal = server.SubmitOneAsync(
            new ReverseTransaction(TransactionId.Parse("r"), TransactionId.Parse("t"), Metadata.None, default));
        _execute.SetResult();

        Assert.True(Assert.IsType<CommandResult.Done>(await again).IsRepeat);
        Assert.Equal(RefusalCode.TransactionConflict, Assert.IsType<CommandResult.Refused>(await other).Why.Code);
        Assert.False(Assert.IsType<CommandResult.Done>(await reversal).IsRepeat);
        Assert.Equal("5", await server.BalanceAsync("a"));
        Assert.Equal(["t", "t", "t", "r", "t"], _lookedUp);
    }

    [Fact]
    public async Task A_look_up_that_fails_meanwhile_is_made_again_afterwards()
    {
        var server = await StartAsync();
        var find = _machine.Index.BeforeFind;
        _machine.Index.BeforeFind = async ids =>
        {
            var isFirst = !_lookedAhead.Task.IsCompleted;
            await find(ids);
            if (isFirst)
            {
                throw new StoreException("the index cannot be read");
            }
        };

        var known = server.SubmitOneAsync(Pay("old", "world", "a", 5));
        _execute.SetResult();

        Assert.True(Assert.IsType<CommandResult.Done>(await known).IsRepeat);
        Assert.Equal(["t", "old", "old"], _lookedUp);
    }

    [Fact]
    public async Task A_lookup_behind_a_failed_block_is_repeated()
    {
        var server = await StartAsync();
        _machine.Stores[0].BeforeWrite = async (_, _, _) =>
        {
            await _lookedAhead.Task;
            _machine.Stores[0].BeforeWrite = (_, _, _) => Task.CompletedTask;
            throw new StoreException("the disk was full for a moment");
        };

        var next = server.SubmitOneAsync(Pay("u", "world", "a", 1));
        _execute.SetResult();

        Assert.IsType<CommandResult.Done>(await next);
        Assert.Equal("13", await server.BalanceAsync("a"));
        Assert.Equal(["t", "u", "t", "u"], _lookedUp);
    }

    [Fact]
    public async Task Lookahead_stops_at_a_command_about_the_block_being_written()
    {
        var server = await StartAsync();

        var known = server.SubmitOneAsync(Pay("old", "world", "a", 5));
        var again = server.SubmitOneAsync(Pay("t", "world", "a", 7));
        var fresh = server.SubmitOneAsync(Pay("u", "world", "a", 1));
        _execute.SetResult();

        Assert.True(Assert.IsType<CommandResult.Done>(await known).IsRepeat);
        Assert.True(Assert.IsType<CommandResult.Done>(await again).IsRepeat);
        Assert.False(Assert.IsType<CommandResult.Done>(await fresh).IsRepeat);
        Assert.Equal("13", await server.BalanceAsync("a"));
        Assert.Equal(["t", "old", "t", "u"], _lookedUp);
    }

    [Fact]
    public async Task A_command_that_arrives_after_the_lookup_is_looked_up_separately()
    {
        var server = await StartAsync();
        var disk = HoldDisk();

        var known = server.SubmitOneAsync(Pay("old", "world", "a", 5));
        _execute.SetResult();
        await _lookedAhead.Task;
        var late = server.SubmitOneAsync(Pay("u", "world", "a", 1));
        disk.SetResult();

        Assert.True(Assert.IsType<CommandResult.Done>(await known).IsRepeat);
        Assert.False(Assert.IsType<CommandResult.Done>(await late).IsRepeat);
        Assert.Equal("13", await server.BalanceAsync("a"));
        Assert.Equal(["t", "old", "u"], _lookedUp);
    }

    [Fact]
    public async Task Nothing_is_taken_for_looked_up_because_somebody_before_it_has_given_up()
    {
        var half = _machine.Options.SubmitTimeout / 2;
        var server = await StartAsync();
        var disk = HoldDisk();

        var impatient = server.SubmitOneAsync(Pay("x", "world", "a", 100));
        _machine.Time.Advance(half);
        var fresh = server.SubmitOneAsync(Pay("u", "world", "a", 1));
        _execute.SetResult();
        await _lookedAhead.Task;
        var known = server.SubmitOneAsync(Pay("old", "world", "a", 5));
        _machine.Time.Advance(half);
        Assert.IsType<UnavailableException>(Assert.IsType<CommandResult.Failed>(await impatient).Why);
        disk.SetResult();

        Assert.False(Assert.IsType<CommandResult.Done>(await fresh).IsRepeat);
        Assert.True(Assert.IsType<CommandResult.Done>(await known).IsRepeat);
        Assert.Equal("13", await server.BalanceAsync("a"));
        Assert.Equal(["t", "x", "u", "u", "old"], _lookedUp);
    }

    [Fact]
    public async Task Callers_of_a_block_do_not_wait_for_the_next_block_s_lookup()
    {
        var server = await StartAsync();
        var find = _machine.Index.BeforeFind;
        var answered = NewGate();
        _machine.Index.BeforeFind = async ids =>
        {
            await find(ids);
            await answered.Task;
        };

        var next = server.SubmitOneAsync(Pay("u", "world", "a", 1));
        _execute.SetResult();
        await _lookedAhead.Task;

        Assert.IsType<CommandResult.Done>(await _first);
        Assert.False(next.IsCompleted);
        answered.SetResult();
        Assert.IsType<CommandResult.Done>(await next);
    }

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    // "old" is in the chain; a block with "t" has been begun, and waits to be executed.
    private async Task<LocalLedgers> StartAsync()
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("old", "world", "a", 5));
        _machine.Index.BeforeFind = BeforeFind;
        _first = server.SubmitOneAsync(Pay("t", "world", "a", 7));
        await _taken.Task;
        return server;
    }

    private TaskCompletionSource HoldDisk()
    {
        var disk = NewGate();
        _machine.Stores[0].BeforeWrite = (_, _, _) => disk.Task;
        return disk;
    }

    private Task BeforeFind(IReadOnlyCollection<TransactionId> ids)
    {
        _lookedUp.AddRange(ids.Select(id => id.Value));
        if (_taken.TrySetResult())
        {
            return _execute.Task;
        }

        _lookedAhead.TrySetResult();
        return Task.CompletedTask;
    }

    private static TaskCompletionSource NewGate() => new();
}
