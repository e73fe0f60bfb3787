using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A shard that stops frees its part of the index.</summary>
public class IndexClosingTests
{
    private readonly List<ShardKey> _closed = [];

    [Theory]
    [InlineData(253, 1, false)]
    [InlineData(254, 1, true)]
    [InlineData(1, 4_089, false)]
    [InlineData(1, 4_090, true)]
    public async Task Where_ledgers_sleep_a_stop_saves_a_snapshot_only_after_256_blocks_or_4096_entries(int blocks, int each, bool saves)
    {
        await using var machine = NewMachine();
        machine.Options = new() { SleepAfter = TimeSpan.FromDays(1) };

        // The bank begins with two blocks and six entries.
        var server = await machine.StartWithBankAsync();
        for (var block = 0; block < blocks; block++)
        {
            await server.SubmitAsync(Bank, [.. Enumerable.Range(0, each).Select(i => Pay($"t-{block}-{i}", "world", "a", 1))], default);
        }

        await server.DrainAsync();

        Assert.Equal(saves, await machine.Index.SnapshotAsync(BankShard, default) is not null);
        Assert.Equal([BankShard], _closed);
    }

    [Fact]
    public async Task The_index_is_closed_after_a_running_read()
    {
        await using var machine = NewMachine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("t-1", "world", "a", 1));
        var slow = new TaskCompletionSource();
        machine.Index.BeforeFind = _ => slow.Task;
        var read = server.Shards.Last().RunAsync(new FindKnownIds([TransactionId.Parse("t-1")], 0), default).AsTask();

        var drained = server.DrainAsync();
        await Simulated.RunUntilIdleAsync();
        Assert.Empty(_closed);

        slow.SetResult();
        await drained;
        Assert.Single(await read);
        Assert.Equal([BankShard], _closed);
    }

    [Fact]
    public async Task The_index_stays_open_while_a_successor_uses_it()
    {
        await using var machine = NewMachine();
        var first = await machine.StartWithBankAsync();
        var second = await machine.StartAsync();

        await first.DrainAsync();
        Assert.Empty(_closed);

        await second.DrainAsync();
        Assert.Equal([BankShard], _closed);
    }

    [Fact]
    public async Task A_replayed_block_whose_row_was_kept_is_not_signed_again()
    {
        await using var machine = NewMachine();
        machine.Options = new() { SleepAfter = TimeSpan.FromDays(1) };
        await (await machine.StartWithBankAsync()).DrainAsync();
        var signatures = 0;
        machine.Signer.BeforeSign = () => signatures++;
        machine.Index.WholeUpTo = 0;

        var server = await machine.StartAsync();

        Assert.Equal("0", await server.BalanceAsync("a"));
        await Simulated.RunUntilIdleAsync();
        Assert.Equal(0, signatures);
    }

    private Machine NewMachine()
    {
        var machine = new Machine { KeepsAlarms = true };
        machine.Index.OnClose = shard =>
        {
            _closed.AddRange(shard == BankShard ? [shard] : []);
            return Task.CompletedTask;
        };
        return machine;
    }
}
