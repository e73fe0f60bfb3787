using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Batches that need much more memory than their own bytes.</summary>
public class LargeBatchTests
{
    internal static readonly string Payer = new('p', AccountId.MaxLength);
    private static readonly string Payee = new('q', AccountId.MaxLength);

    [Fact]
    public async Task Commands_that_name_large_transactions_are_spread_over_blocks()
    {
        await using var bank = await EventBank.StartAsync(1);
        var runs = await PayRunsAsync(bank.Server, 30);

        var results = await bank.Server.SubmitAsync(Bank, [.. runs.SelectMany(ConflictAndPayment)], default);

        Assert.Equal(30, results.Count(result => result is CommandResult.Refused));
        var places = results.OfType<CommandResult.Done>().Select(done => done.Place).ToArray();
        Assert.Equal(Enumerable.Range((int)places[0].Index, 30), places.Select(place => (int)place.Index));
        Assert.True(places[^1].Height > places[0].Height);

        static Command[] ConflictAndPayment(string run) => [Pay(run, "world", "a", 1), Pay("after-" + run, "world", "a", 1)];
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_indivisible_batch_beyond_the_memory_is_refused_whole(bool isPreview)
    {
        await using var machine = new Machine { Options = new ShardOptions { MaxBytesTogether = 1_000_000 } };
        var server = await machine.StartWithBankAsync();
        var runs = await PayRunsAsync(server, 3);

        // The preview repeats one refund, so only its results are large.
        Command[] refunds = [.. runs.Select(run => isPreview ? runs[0] : run).Select(run => RefundOf(run, "back-" + run))];
        var results = await server.SubmitBatchAsync(Bank, refunds, !isPreview, isPreview, default);

        Assert.All(results, result => Assert.Equal(RefusalCode.TooLarge, Assert.IsType<CommandResult.Refused>(result).Why.Code));
        var fewer = await server.SubmitBatchAsync(Bank, refunds[..1], atomic: true, preview: false, default);
        Assert.False(Assert.IsType<CommandResult.Done>(fewer[0]).IsRepeat);
    }

    [Fact]
    public async Task A_failure_between_slices_refuses_only_the_items_that_were_not_submitted()
    {
        await using var bank = await EventBank.StartAsync(4);
        Command[] runs = [.. Enumerable.Range(0, 20).Select(number => Run($"run-{number}", "world", "a"))];
        Array.ForEach(bank.Shards, shard => shard.After = command => shard.IsUnavailable |= command is not ChangeSetting);

        var first = await bank.Ledger.SubmitAsync(runs, default);

        Assert.All(first.Take(17), result => Assert.IsType<CommandResult.Done>(result));
        Assert.All(first.Skip(17), result => Assert.IsType<UnavailableException>(Assert.IsType<CommandResult.Failed>(result).Why));
        Array.ForEach(bank.Shards, shard => (shard.After, shard.IsUnavailable) = (_ => { }, false));
        var again = await bank.Ledger.SubmitAsync(runs, default);
        Assert.Equal(first.Select(result => result is CommandResult.Done), again.Cast<CommandResult.Done>().Select(done => done.IsRepeat));
    }

    [Fact]
    public async Task A_malformed_item_of_a_later_slice_stops_the_batch_before_it_begins()
    {
        await using var bank = await EventBank.StartAsync(4);
        Command[] runs = [.. Enumerable.Range(0, 20).Select(number => Run($"run-{number}", "world", "a")), Pay("bad", "a", "a", 1)];

        await Assert.ThrowsAsync<ArgumentException>(() => bank.Ledger.SubmitAsync(runs, default).AsTask());

        Assert.Empty((await bank.Ledger.RunAsync(new ListTransactions(new(), null, 1), default)).Transactions);
    }

    /// <summary>Makes transactions with a footprint of 352 kB each, and returns their ids.</summary>
    internal static async Task<string[]> PayRunsAsync(ILedgerService server, int count)
    {
        await server.SubmitAsync(Bank, [Open(Payer, Overdraft.Unlimited), Open(Payee, Overdraft.None)], default);
        string[] ids = [.. Enumerable.Range(0, count).Select(number => $"run-{number}")];
        foreach (var id in ids)
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Run(id, Payer, Payee)));
        }

        return ids;
    }

    private static SubmitTransaction Run(string id, string debit, string credit) =>
        new(TransactionId.Parse(id), Enumerable.Repeat(Pay(id, debit, credit, 1).Transfers[0], Transfer.MaxPerTransaction).ToArray());

    private static ReverseTransaction RefundOf(string original, string id) => new(TransactionId.Parse(id), TransactionId.Parse(original));
}
