using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A busy leader writes its small blocks to the index in groups, and no caller can tell.</summary>
public sealed class AppendGroupTests
{
    private const int Pause = 2;

    private Machine _machine = null!;
    private LocalLedgers _server = null!;
    private int _payments;

    // The shard's first block and its accounts come before the payments.
    private ulong Height => 2 + (ulong)_payments;

    private TransactionId Newest => TransactionId.Parse($"t{_payments}");

    [Fact]
    public Task Blocks_are_held_until_their_group_is_full() => RunAsync(async () =>
    {
        await PayAsync(AppendGroups.MaxBlocks - 2);
        Assert.Equal(AppendGroups.MaxBlocks - 1, await CountUnindexedAsync());

        await PayAsync(1);
        Assert.Equal(0, await CountUnindexedAsync());

        await PayAsync(1);
        Assert.Equal(1, await CountUnindexedAsync());
    });

    [Fact]
    public Task A_group_is_written_at_its_time_limit() => RunAsync(async () =>
    {
        await _machine.Time.AdvanceAsync(AppendGroups.MaxHold / 2);
        await PayAsync(1);
        Assert.Equal(2, await CountUnindexedAsync());

        await _machine.Time.AdvanceAsync(AppendGroups.MaxHold / 2);

        Assert.Equal(0, await CountUnindexedAsync());
    });

    [Theory]
    [InlineData("transaction")]
    [InlineData("receipt")]
    [InlineData("statement")]
    [InlineData("retry")]
    public Task A_call_that_needs_a_held_block_finds_it(string call) => RunAsync(async () =>
    {
        await PayAsync(3);
        var statement = new ReadStatement(AccountId.Parse("a"), null, 100);

        var isFound = call switch
        {
            "transaction" => await _server.RunAsync(Bank, new FindTransaction(Newest), default) is not null,
            "receipt" => await _server.RunAsync(Bank, new FindReceipt(Newest, ReceiptOf.Creation), default) is not null,
            "statement" => (await _server.RunAsync(Bank, statement, default))!.Lines.Count == _payments,
            _ => await _server.SubmitOneAsync(Pay($"t{_payments - 1}", "world", "a", 1)) is CommandResult.Done { IsRepeat: true },
        };

        Assert.True(isFound);
        Assert.Equal(0, await CountUnindexedAsync());
    });

    [Fact]
    public Task A_read_that_needs_no_held_block_leaves_the_group_open() => RunAsync(async () =>
    {
        Assert.Null(await _server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("unknown")), default));
        Assert.Equal($"{_payments}", await _server.BalanceAsync("a"));

        Assert.Equal(1, await CountUnindexedAsync());
    });

    [Fact]
    public Task Holding_pauses_after_a_read_had_to_wait() => RunAsync(async () =>
    {
        await _server.RunAsync(Bank, new FindTransaction(Newest), default);

        await PayAsync(Pause);
        Assert.Equal(0, await CountUnindexedAsync());

        await PayAsync(1);
        Assert.Equal(1, await CountUnindexedAsync());
    });

    [Fact]
    public Task A_large_block_is_written_at_once_with_the_group_before_it() => RunAsync(async () =>
    {
        await _server.SubmitAsync(Bank, [.. Enumerable.Range(0, 100).Select(i => Pay($"large-{i}", "world", "a", 1))], default);
        await Simulated.RunUntilIdleAsync();

        Assert.Equal(Height + 1, await _machine.Index.HeightAsync(BankShard, default));
    });

    [Fact]
    public Task A_group_that_fails_halfway_is_continued() => RunAsync(async () =>
    {
        await PayAsync(4);
        var appends = 0;
        _machine.Index.BeforeAppend = () => ++appends == 3 ? throw new StoreException("The disk is full.") : Task.CompletedTask;

        Assert.NotNull(await _server.RunAsync(Bank, new FindTransaction(Newest), default));

        Assert.Equal(5 + 1, appends);
        Assert.Equal(0, await CountUnindexedAsync());
    });

    [Fact]
    public Task A_drain_writes_the_group() => RunAsync(async () =>
    {
        await _server.DrainAsync();

        Assert.Equal(0, await CountUnindexedAsync());
    });

    [Fact]
    public Task Held_blocks_survive_a_crash() => RunAsync(async () =>
    {
        await PayAsync(3);
        _machine.Index.BeforeAppend = () => throw new StoreException("The power is off.");
        await _machine.CrashAsync();
        Assert.Equal(4, await CountUnindexedAsync());
        _machine.Index.BeforeAppend = () => Task.CompletedTask;

        var next = await _machine.StartAsync();

        Assert.True(await next.SubmitOneAsync(Pay(Newest.Value, "world", "a", 1)) is CommandResult.Done { IsRepeat: true });
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Held_blocks_stay_within_their_budget_and_give_it_back(bool isWritten)
    {
        const int Budget = 32 << 10;
        var memory = new ByteQuota(Budget);
        var queue = new AppendQueue(BankShard, new MemoryShardIndex(), new MemoryShortage(Bank))
        {
            Groups = new AppendGroups(new TimeoutQueue(new ManualTime()), memory, pauseBlocks: 0),
        };
        var draft = new ShardState(BankShard).Draft(default, 1);
        var disk = new TaskCompletionSource();
        var blocks = 0;
        var isWriting = false;

        for (; !isWriting; blocks++)
        {
            await queue.AddAsync(draft, WriteAsync, mayHold: true);
            await Simulated.RunUntilIdleAsync();
        }

        Assert.InRange(blocks, 2, AppendGroups.MaxBlocks - 1);
        Assert.InRange(memory.Used, Budget / 2, Budget);
        _ = isWritten ? disk.TrySetResult() : disk.TrySetException(new StoreException("The disk is full."));
        await queue.EndAsync();
        Assert.Equal(isWritten, memory.Used == 0);
        queue.Close();
        Assert.Equal(0, memory.Used);

        Task WriteAsync()
        {
            isWriting = true;
            return disk.Task;
        }
    }

    // Runs a test on a server that holds exactly one block.
    private async Task RunAsync(Func<Task> test)
    {
        await using var machine = new Machine { Options = new ShardOptions { BlocksBeforeHolding = Pause } };
        _machine = machine;
        _server = await machine.StartWithBankAsync();
        await _server.BalanceAsync("a");
        while (await CountUnindexedAsync() == 0)
        {
            Assert.InRange(_payments, 0, Pause);
            await PayAsync(1);
        }

        await test();
    }

    private async Task PayAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Assert.IsType<CommandResult.Done>(await _server.SubmitOneAsync(Pay($"t{++_payments}", "world", "a", 1)));
        }
    }

    private async Task<int> CountUnindexedAsync()
    {
        await Simulated.RunUntilIdleAsync();
        return (int)(Height - await _machine.Index.HeightAsync(BankShard, default));
    }
}
