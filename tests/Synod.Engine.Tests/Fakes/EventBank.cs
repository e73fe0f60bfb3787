using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>A ledger on the simulator's clock, as a process sees it whose reads of events a test counts and intercepts.</summary>
internal sealed class EventBank : IAsyncDisposable
{
    private readonly Machine _machine = new() { Clock = Simulated.Time };
    private int _payments;

    public LocalLedgers Server { get; private set; } = null!;

    public InterceptedShard[] Shards { get; private set; } = [];

    public LedgerShards Ledger { get; private set; } = null!;

    public List<ReadShardEvents> Reads { get; } = [];

    public Func<ReadShardEvents, Task> BeforeRead { get; set; } = _ => Task.CompletedTask;

    public static async Task<EventBank> StartAsync(int shards)
    {
        var bank = new EventBank();
        bank.Server = await bank._machine.StartWithBankAsync(shards);
        var own = bank.Server.Shards.Where(shard => shard.Key.Ledger == Machine.Bank).OrderBy(shard => shard.Key.Number);
        bank.Shards = [.. own.Select(shard => new InterceptedShard(shard) { BeforeOperation = bank.NoteAsync })];
        bank.Ledger = new LedgerShards(new LedgerInfo(Machine.Bank, shards, default), bank.Shards, new ShardOptions(), Simulated.Time);
        return bank;
    }

    public static IEnumerable<string> IdsOf(EventPage page) => page.Events.Select(happened => happened.Creation!.Id.Value);

    /// <summary>Makes payments in one batch, a moment after the last, and returns their ids.</summary>
    public async Task<string[]> PayAsync(string debit, string credit, int count = 1)
    {
        string[] ids = [.. Enumerable.Range(0, count).Select(_ => $"t-{++_payments}")];
        await Simulated.PassAsync(TimeSpan.FromMilliseconds(1));
        var results = await Server.SubmitAsync(Machine.Bank, [.. ids.Select(id => Machine.Pay(id, debit, credit, 1))], default);
        Assert.All(results, result => Assert.IsType<CommandResult.Done>(result));
        return ids;
    }

    /// <summary>The same between two accounts of one shard.</summary>
    public async Task<string[]> PayOnAsync(int shard, int count = 1)
    {
        var names = Enumerable.Range(0, int.MaxValue).Select(number => $"n{number}")
            .Where(name => Placement.ShardOf(AccountId.Parse(name), Shards.Length) == shard).Take(2).ToArray();
        await Server.SubmitAsync(Machine.Bank, [.. names.Select(name => Machine.Open(name, Overdraft.Unlimited))], default);
        return await PayAsync(names[0], names[1], count);
    }

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    private async Task NoteAsync(object query)
    {
        if (query is ReadShardEvents read)
        {
            Reads.Add(read);
            await BeforeRead(read);
        }
    }
}
