using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>The standbys of a process share the memory for the blocks that leaders push.</summary>
public class PushedBlockTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1 << 20)]
    public async Task A_standby_catches_up_with_any_memory_and_then_keeps_no_block(int bytes)
    {
        await using var machine = new Machine();
        var leader = await machine.StartWithBankAsync();
        await leader.SubmitOneAsync(Pay("t", "world", "a", 1));
        var height = (await leader.FindLedgerAsync(Bank, default))!.Heads[0].Seen.Height;
        var block = (await machine.Stores[0].ReadAsync(BankShard, new Slot(height), default))!.State.Vote!.Value;
        var memory = new ByteQuota(bytes);
        var standby = NewStandby(machine, memory);

        standby.Hear(height, block);
        Assert.Equal(Math.Min(bytes, block.Length), memory.Used);

        using var stop = new CancellationTokenSource();
        var running = standby.RunAsync(stop.Token);
        await machine.Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(10), () => standby.HasJustCaughtUp);
        Assert.Equal((height, 0), (standby.Height, memory.Used));

        // The next block may never be chosen.
        standby.Hear(height + 1, block);
        stop.Cancel();
        await running;
        standby.Hear(height + 2, block);
        Assert.Equal(0, memory.Used);
    }

    private static ShardStandby NewStandby(Machine machine, ByteQuota memory) => new(
        BankShard,
        new ShardPorts(
            [new VoteReader(BankShard, machine.Stores[0])], new MemoryShardIndex(), machine.Signer, new SeededEntropy(7), machine.Time)
        {
            PushedBlocks = memory,
        },
        machine.Options,
        NullLogger.Instance);
}
