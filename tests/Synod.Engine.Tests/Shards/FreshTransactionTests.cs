using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A new transaction is answered without a look-up, and the answer equals what a look-up would find.</summary>
public class FreshTransactionTests
{
    [Fact]
    public async Task A_new_transaction_is_shown_as_the_index_shows_it()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        Assert.True(Metadata.TryCreate([new("memo", "opening")], out var metadata, out _));
        Command[] commands =
        [
            Pay("t", "world", "a", 5),
            Pay("said", "world", "a", 5) with { Metadata = metadata, Reference = Reference.Parse("2026/0001") },
            Pay("reserved", "world", "a", 5, new PendingTerms(60)),
        ];
        foreach (var command in commands)
        {
            var done = Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(command));
            var fresh = FreshTransaction.Find(done);
            var found = await server.RunAsync(Bank, new FindTransaction(fresh!.Creation.Id, ReadConsistency.Local), default);
            Assert.Equal(found!.MetadataSalt?.ToArray(), fresh.MetadataSalt?.ToArray());
            Assert.Equal(found.Accounts!.Select(a => a.Account), fresh.Accounts!.Select(a => a.Account));
            Assert.Equal(found, fresh with { MetadataSalt = found.MetadataSalt, Accounts = found.Accounts });
        }
    }

    [Fact]
    public async Task Transactions_that_are_not_new_or_were_changed_in_their_own_block_are_looked_up()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        Command[] commands =
        [
            Pay("reserved", "world", "a", 5, new PendingTerms(60)),
            Pay("t", "world", "a", 5),
            new VoidPending(TransactionId.Parse("reserved")),
            new ReverseTransaction(TransactionId.Parse("undone"), TransactionId.Parse("t"), Metadata.None, default),
            Pay("unchanged", "world", "a", 5),
        ];
        var results = await server.SubmitAsync(Bank, commands, default);
        var again = await server.SubmitOneAsync(Pay("t", "world", "a", 5));

        Assert.Single(results.Cast<CommandResult.Done>().Select(done => done.Place.Height).Distinct());

        // The answer to a refund has the reference of its original, which its block lacks.
        Assert.Equal(
            [false, false, false, false, true, false],
            results.Append(again).Select(result => FreshTransaction.Find((CommandResult.Done)result) is not null));
    }
}
