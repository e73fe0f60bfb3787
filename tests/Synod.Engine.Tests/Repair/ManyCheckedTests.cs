using Microsoft.Extensions.Logging.Abstractions;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>The weekly check of many small shards.</summary>
public class ManyCheckedTests
{
    [Fact]
    public async Task It_lists_the_shards_fewer_times_than_there_are_shards()
    {
        const int Shards = 128;
        await using var machine = new Machine(acceptors: 1);
        using var stop = new CancellationTokenSource();
        var (server, notes, lists) = (await machine.StartAsync(), new MemoryCheckNotes(), 0);
        await server.CreateLedgerAsync(Machine.Bank, Shards - 1, default);
        var ports = new RepairPorts(() => [new RepairedAcceptor(1, machine.Stores[0])], notes, new SeededEntropy(1), Simulated.Time);

        var running = new VoteRepair(ports, List, NullLogger.Instance).RunAsync(stop.Token);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(5));
        stop.Cancel();
        await running;

        Assert.Equal(Shards, (await notes.ReadAsync()).Values.Count(note => note.Checked > note.Last));
        Assert.InRange(lists, 1, Shards);

        IEnumerable<Shard> List()
        {
            lists++;
            return server.Shards;
        }
    }
}
