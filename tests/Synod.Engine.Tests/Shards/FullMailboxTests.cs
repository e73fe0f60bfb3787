using System.Runtime.CompilerServices;
using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>What a shard whose disk hangs still takes, and what it drops.</summary>
public class FullMailboxTests
{
    private static readonly ShardOptions OneAtATime = new() { MaxWaitingCommands = 1 };

    [Fact]
    public async Task An_abandoned_batch_leaves_the_queue_and_is_not_executed()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var shard = await IdleShardAsync(server);
        var (disk, inBlock) = await HangAsync(machine, () => server.SubmitOneAsync(Pay("first", "world", "a", 7)));
        using var caller = new CancellationTokenSource();
        Command[] batch = [.. Enumerable.Range(0, 100).Select(number => Pay($"t-{number}", "world", "a", 1))];
        var abandoned = server.SubmitAsync(Bank, batch, caller.Token).AsTask();
        Assert.Equal(101, shard.Waiting);

        Cancel(caller);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        Assert.Equal(1, shard.Waiting);
        disk.SetResult();
        Assert.IsType<CommandResult.Done>(await inBlock);
        Assert.Equal("7", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task An_abandoned_batch_does_not_stay_in_memory_behind_a_command_that_waits()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var (disk, _) = await HangAsync(machine, () => server.SubmitOneAsync(Pay("first", "world", "a", 7)));

        var batch = Abandon(server);
        await Simulated.UntilAsync(() => server.Shards.Sum(shard => shard.Waiting) == 1);
        await Task.Yield();
        GC.Collect();

        Assert.False(batch.IsAlive);
        disk.SetResult();
    }

    [Fact]
    public async Task A_full_queue_takes_the_end_of_a_reservation()
    {
        await using var machine = new Machine { Options = OneAtATime };
        var server = await machine.StartWithBankAsync();
        await IdleShardAsync(server);
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("held", "world", "a", 5, new PendingTerms(60))));
        await IdleShardAsync(server);
        var (disk, _) = await HangAsync(machine, () => server.SubmitOneAsync(Pay("first", "world", "a", 7)));

        var payment = await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        var post = server.SubmitOneAsync(new PostPending(TransactionId.Parse("held"), null));
        disk.SetResult();

        AssertOverloaded(payment);
        Assert.IsType<CommandResult.Done>(await post);
        Assert.Equal("12", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task A_step_of_a_cross_shard_commit_is_neither_refused_nor_dropped()
    {
        await using var machine = new Machine { Options = OneAtATime };
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(Bank, 2, default);
        var shard = await IdleShardAsync(server);
        var (disk, _) = await HangAsync(machine, () => shard.SubmitAsync([Abort("first")], default, default).AsTask());
        using var coordinator = new CancellationTokenSource();

        AssertOverloaded((await shard.SubmitAsync([Pay("payment", "world", "a", 1)], default, default))[0]);
        var step = shard.SubmitAsync([Abort("second")], default, coordinator.Token).AsTask();
        Cancel(coordinator);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => step);
        disk.SetResult();

        await IdleShardAsync(server);
        Assert.Equal([1], await shard.RunAsync(new FindLastAborts([TransactionId.Parse("second")]), default));

        static AbortTransaction Abort(string id) => new(TransactionId.Parse(id), Attempt: 1);
    }

    // Not inlined, so that no variable of the test refers to the batch.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Abandon(LocalLedgers server)
    {
        using var caller = new CancellationTokenSource();
        Command[] batch = [Pay("abandoned", "world", "a", 1)];
        _ = server.SubmitAsync(Bank, batch, caller.Token).AsTask();
        Cancel(caller);
        return new WeakReference(batch);
    }

    // CancelAsync would run the callbacks on the thread pool.
    private static void Cancel(CancellationTokenSource source) => source.Cancel();

    private static void AssertOverloaded(CommandResult result) => Assert.Equal(
        UnavailableReason.Overloaded, Assert.IsType<UnavailableException>(Assert.IsType<CommandResult.Failed>(result).Why).Reason);

    // Answered commands count until the loop drops them, just after their answer.
    private static async Task<Shard> IdleShardAsync(LocalLedgers server)
    {
        await Simulated.UntilAsync(() => server.Shards.All(shard => shard.Waiting == 0));
        return server.Shards.Single(shard => shard.Key == BankShard);
    }

    /// <summary>Submits a command whose vote is not written until the disk is released.</summary>
    private static async Task<(TaskCompletionSource Disk, Task<T> Result)> HangAsync<T>(Machine machine, Func<Task<T>> submit)
    {
        var disk = new TaskCompletionSource();
        var begun = new TaskCompletionSource();
        machine.Stores[0].BeforeWrite = (_, _, _) =>
        {
            begun.TrySetResult();
            return disk.Task;
        };
        var result = submit();
        await begun.Task;
        return (disk, result);
    }
}
