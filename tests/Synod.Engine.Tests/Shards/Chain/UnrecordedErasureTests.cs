using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>The first leader of a restored chain records the erasures whose records were cut off.</summary>
public class UnrecordedErasureTests
{
    [Fact]
    public async Task Records_that_need_two_blocks_are_all_written_although_the_second_block_fails_once()
    {
        await using var machine = new Machine();
        var (server, votes) = (await machine.StartWithBankAsync(), machine.Stores[0]);
        var first = Blocks().Last().Header.TreeSize;
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, Block.MaxEntries + 1).Select(i => Pay($"t{i}", "world", "a", 1))], default);
        await machine.CrashAsync();
        var cut = Blocks().Last().Header;
        ulong[] positions = [.. Enumerable.Range((int)first, (int)(cut.TreeSize - first)).Select(position => (ulong)position)];
        await ((ISlotStore)votes).InsertAsync([UnrecordedErasures.ToSlot(BankShard, positions)], default);

        // The block after the cut begins the timeline.
        var writes = 0;
        votes.BeforeWrite = (shard, slot, _) =>
            (shard, slot.Number) == (BankShard, cut.Height + 3) && writes++ == 0 ? throw new StoreException("") : Task.CompletedTask;
        await ServeAsync(seed: 8);
        var height = Blocks().Count();
        await ServeAsync(seed: 9);

        var recorded = Blocks().SelectMany(block => block.Entries).SelectMany(entry => MetadataErased.In(entry)?.Entries ?? []);
        Assert.Equal(positions, recorded.Distinct().Order());
        Assert.Equal((true, height), (writes > 1, Blocks().Count()));

        IEnumerable<Block> Blocks() => Enumerable.Range(1, 100).Select(slot => votes.Peek(BankShard, (ulong)slot)?.Vote).OfType<Vote>()
            .Select(vote => BlockCodec.Decode(vote.Value));

        async Task ServeAsync(int seed)
        {
            var ports = new HostPorts(
                [StoredAcceptor.Over(votes)], machine.Index, machine.Signer, new SeededEntropy(seed), machine.Time,
                new Proofs.Timeline(7).PrefixOf("test.example"));
            await using var restored = new LocalLedgers(ports, machine.Options, NullLoggerFactory.Instance);
            await restored.StartAsync(default);
            Assert.Equal($"{positions.Length}", await restored.BalanceAsync("a"));
        }
    }
}
