using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A lost index is written again in batches of small blocks.</summary>
public class RebuildTests
{
    private const int Batch = AppendQueue.BatchBlocks;
    private const int Payments = Batch + 40;

    [Theory]
    [InlineData(2)]
    [InlineData(Batch / 2)]
    [InlineData(Batch + 1)]
    [InlineData(Batch + 2)]
    public async Task A_rebuild_that_is_cut_off_in_a_batch_is_completed_by_the_next_start(int height)
    {
        await using var machine = await WithoutIndexAsync();
        var (index, reached) = (machine.Index, new TaskCompletionSource());
        index.BeforeAppend = async () =>
        {
            if (await index.HeightAsync(BankShard, default) == (ulong)height - 1)
            {
                reached.TrySetResult();
                await new TaskCompletionSource().Task;
            }
        };
        var cutOff = machine.StartAsync();
        await reached.Task;
        await machine.CrashAsync();
        await Record.ExceptionAsync(() => cutOff);
        Assert.Equal((ulong)height - 1, await index.HeightAsync(BankShard, default));

        index.BeforeAppend = () => Task.CompletedTask;
        var server = await machine.StartAsync();

        Assert.Equal($"{Payments}", await server.BalanceAsync("a"));
        for (var i = 0; i < Payments; i++)
        {
            Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay($"t{i}", "world", "a", 1))).IsRepeat);
        }
    }

    // The ranges begin at slots 1, 5, 13, 21, 37 and 53.
    [Theory]
    [InlineData(21)]
    [InlineData(28)]
    [InlineData(36)]
    public async Task A_changed_block_with_a_sound_checksum_stops_the_rebuild_before_it(int height)
    {
        await using var machine = await WithoutIndexAsync(payments: 60);
        var (votes, slot) = (machine.Stores[0], new Slot((ulong)height));
        var (state, version) = (await votes.ReadAsync(BankShard, slot, default))!;
        var block = BlockCodec.Decode(state.Vote!.Value);
        var changed = BlockCodec.Encode(block with { Header = block.Header with { TreeRoot = block.Header.Previous } });
        await votes.WriteAsync(BankShard, slot, state with { Vote = state.Vote with { Value = changed } }, version, default);

        var refusal = await Assert.ThrowsAsync<UnavailableException>(machine.StartAsync);
        await machine.CrashAsync();

        Assert.Equal((ulong)height, Assert.IsType<BlockRefusedException>(refusal.InnerException).Height);
        Assert.InRange(await machine.Index.HeightAsync(BankShard, default), 0UL, (ulong)height - 1);
    }

    [Fact]
    public async Task A_batch_is_appended_when_a_read_needs_it_and_again_after_a_failure()
    {
        var (rows, failures) = (new FaultyShardIndex(), 1);
        var index = new TrailingIndex(BankShard, rows);
        rows.AfterAppend = () => _ = failures-- > 0 ? throw new StoreException("The disk is full.") : 0;
        for (var height = 1UL; height <= 3; height++)
        {
            var block = new IndexedBlock(new BlockRow(height, default, height, 1, default, ""), [], [], []);
            await index.Appends.AddToBatchAsync(block, 1, default);
        }

        Assert.Equal(0UL, await rows.HeightAsync(BankShard, default));
        Assert.NotNull(await index.BlockAsync(BankShard, 3, default));
    }

    [Fact]
    public async Task The_status_of_a_long_rebuild_has_the_time_left()
    {
        await using var machine = await WithoutIndexAsync(payments: 1_600);
        var (server, reasons) = (machine.NewServer(), new List<string>());
        machine.Stores[0].AfterRange = async range =>
        {
            // The status reads short ranges itself.
            if (range.Count == 128)
            {
                machine.Time.Advance(TimeSpan.FromSeconds(1.5));
                reasons.AddRange((await server.StatusAsync(default)).Shards.Select(shard => shard.Unavailable?.Message).OfType<string>());
            }

            return range;
        };

        await server.StartAsync(default);

        Assert.Matches(@"chain\. Replaying bank/0: 1,\d+ of 1,6\d+ blocks, about \d+ s left\.", string.Join('\n', reasons));
        Assert.All((await server.StatusAsync(default)).Shards, shard => Assert.Null(shard.Unavailable));
    }

    private static async Task<Machine> WithoutIndexAsync(int payments = Payments)
    {
        var machine = new Machine { Options = Patient };
        var server = await machine.StartWithBankAsync();
        for (var i = 0; i < payments; i++)
        {
            await server.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        await server.DrainAsync();
        machine.Index = new FaultyShardIndex();
        return machine;
    }
}
