using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>Reading a chain from the votes of a running server.</summary>
public class ChosenChainTests
{
    [Fact]
    public async Task A_slot_that_was_read_before_its_vote_is_read_again()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Machine.Pay("t-1", "world", "a", 1));
        await server.SubmitOneAsync(Machine.Pay("t-2", "world", "a", 1));
        var slots = await machine.Stores[0].ReadRangeAsync(Machine.BankShard, new Slot(1), 4, default);
        var votes = new MemorySlotStore();
        Write(1, slots[0].State);
        Write(2, slots[1].State);
        Write(3, new SlotState(slots[2].State.Promised, null));
        var store = new AuditedStore("memory", [new AuditedAcceptor("memory", votes, null)], null, null) { Set = default };
        var chain = new ChosenChain(store, Machine.BankShard, Assert.Fail, Assert.Fail, default);

        var heights = new List<ulong>();
        await foreach (var (block, _) in chain.ReadAsync())
        {
            heights.Add(BlockCodec.Decode(block).Header.Height);

            // The promise of slot 3 was read together with slot 2.
            if (heights.Count == 2)
            {
                Write(3, slots[2].State);
                Write(4, slots[3].State);
            }
        }

        Assert.Null(chain.Fault);
        Assert.Equal([1UL, 2, 3, 4], heights);

        void Write(ulong slot, SlotState state) => votes.Write(
            Machine.BankShard, new Slot(slot), SlotRecord.Encode(state),
            votes.Find(Machine.BankShard, new Slot(slot))?.Version ?? SlotVersion.None);
    }
}
