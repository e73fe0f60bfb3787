using Azure.Core.Pipeline;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>What a block costs when one process leads: requests are counted on their way to the service.</summary>
[Collection(AzuriteTests.Name)]
[Trait("Tier", "Thorough")]
public sealed class SteadyStateTests(AzuriteTables azurite) : IDisposable
{
    private const int Acceptors = 3;
    private const int Blocks = 10;

    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly ShardKey BankShard = new(Bank, 0);

    private readonly string _key = Path.Combine(Directory.CreateTempSubdirectory("synod-tables-").FullName, "signing.key");
    private readonly string _votes = AzuriteTables.NewName();

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_key)!, recursive: true);

    [FactIf(Has.Azurite)]
    public async Task A_block_costs_one_insert_per_acceptor_and_no_read_of_votes()
    {
        var votes = new FakeService(new HttpClientTransport());
        using var signer = SigningKeyFile.Open(_key, storeIsNew: true);
        await using var ledgers = await StartAsync(votes, signer);
        await SettleAsync();
        var before = votes.Requests.Count;
        for (var block = 0; block < Blocks; block++)
        {
            await PayAsync(ledgers, $"t{block}");
        }

        await SettleAsync();
        Assert.Equal(Enumerable.Repeat($"POST /devstoreaccount1/{_votes}", Acceptors * Blocks), votes.Requests.Skip(before));
    }

    private static async Task PayAsync(LocalLedgers ledgers, string id)
    {
        var payment = new SubmitTransaction(
            TransactionId.Parse(id),
            [new Transfer(AccountId.Parse("world"), AccountId.Parse("a"), new Amount(1))],
            null, Metadata.None, default);
        Assert.IsType<CommandResult.Done>(Assert.Single(await ledgers.SubmitAsync(Bank, [payment], default)));
    }

    private static OpenAccount Open(string id, Overdraft overdraft) =>
        new(AccountId.Parse(id), Asset.Parse("USD/2"), NormalSide.Credit, overdraft, Metadata.None);

    private async Task<LocalLedgers> StartAsync(FakeService votes, PemCheckpointSigner signer)
    {
        await azurite.Table(_votes).CreateIfMissingAsync(default);
        var table = azurite.Table(_votes, votes);
        var ledgers = new LocalLedgers(
            new HostPorts(
                [.. Enumerable.Range(1, Acceptors).Select(number => AcceptorOver(new AzureTablesSlotStore(table, "synod", number)))],
                new MemoryShardIndex(),
                signer, new CryptographicEntropy(), TimeProvider.System, "test.example"),
            new ShardOptions(),
            NullLoggerFactory.Instance);
        await ledgers.StartAsync(default);
        await ledgers.CreateLedgerAsync(Bank, 1, default);
        await ledgers.SubmitAsync(Bank, [Open("world", Overdraft.Unlimited), Open("a", Overdraft.None)], default);
        return ledgers;
    }

    private static Func<ShardKey, IAcceptor> AcceptorOver(ISlotStore store) => shard => new StoredAcceptor(shard, store);

    // The acceptors that a majority did not need may still be at work. They are done when all of them have the same votes.
    private async Task SettleAsync()
    {
        List<SlotState>[] votes;
        do
        {
            votes = await Task.WhenAll(Enumerable.Range(1, Acceptors).Select(VotesAsync));
        }
        while (!votes.All(others => others.SequenceEqual(votes[0])));
    }

    private async Task<List<SlotState>> VotesAsync(int acceptor)
    {
        var store = new AzureTablesSlotStore(azurite.Table(_votes), "synod", acceptor);
        var votes = new List<SlotState>();
        foreach (var shard in new[] { ShardKey.Directory, BankShard })
        {
            votes.AddRange((await store.ReadRangeAsync(shard, new Slot(1), 100, default)).Select(stored => stored.State));
        }

        return votes;
    }
}
