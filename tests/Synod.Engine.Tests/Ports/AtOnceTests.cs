using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Clients that compete for the same money at the same time, on one shard and across four.</summary>
public class AtOnceTests
{
    [ThreadedTheory]
    [InlineData(1, 1)]
    [InlineData(4, 2)]
    public async Task Eight_clients_refund_no_more_than_there_was_and_who_spent_the_money_owes_it(int shards, int seed)
    {
        const ulong Price = 1_000, Fee = 50;
        await using var machine = new Machine { Clock = RealThreads.Time, Options = Patient };
        var server = await machine.StartWithBankAsync(shards);
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(new SubmitTransaction(
            TransactionId.Parse("sale"), Transfer("world", "a", Price), Transfer("world", "b", Fee))));
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("spent", "a", "c", Price)));
        var kept = Assert.IsType<CommandResult.Refused>(await server.SubmitOneAsync(Refund("r", 1, 0) with { PastOverdraft = false }));
        Assert.Equal(RefusalCode.InsufficientFunds, kept.Why.Code);

        var refunded = await Task.WhenAll(Enumerable.Range(0, 8).Select(client => RealThreads.Run(async () =>
        {
            var (random, sum) = (new Random((seed * 100) + client), (Price: 0UL, Fee: 0UL));
            for (var i = 0; i < 12; i++)
            {
                var (price, fee) = ((ulong)random.Next(1, 200), (ulong)random.Next(0, 10));
                switch (await server.SubmitOneAsync(Refund($"r{client}.{i}", price, fee)))
                {
                    case CommandResult.Done:
                        sum = (sum.Price + price, sum.Fee + fee);
                        break;
                    case CommandResult.Refused refused:
                        Assert.True(refused.Why.Code is RefusalCode.AmountExceedsOriginal or RefusalCode.AlreadyReversed);
                        break;
                    case var other:
                        Assert.Fail($"It is {other}.");
                        break;
                }
            }

            return sum;
        })));

        var (prices, fees) = ((ulong)refunded.Sum(sum => (long)sum.Price), (ulong)refunded.Sum(sum => (long)sum.Fee));
        Assert.InRange(prices, 1UL, Price);
        Assert.InRange(fees, 0UL, Fee);
        Assert.Equal($"-{prices}", await server.BalanceAsync("a"));
        Assert.Equal($"{Fee - fees}", await server.BalanceAsync("b"));

        // One refund takes the rest, and any further one is refused.
        var last = await server.SubmitOneAsync(Refund("rest", 0, 0) with { Amounts = null });
        Assert.Equal(prices < Price || fees < Fee, last is CommandResult.Done);
        Assert.Equal($"-{Price}", await server.BalanceAsync("a"));
        Assert.Equal("0", await server.BalanceAsync("world"));
        Assert.IsType<CommandResult.Refused>(await server.SubmitOneAsync(Refund("more", 1, 0)));
    }

    [ThreadedTheory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Of_two_who_change_a_score_one_comes_first_and_the_chain_says_who(int shards)
    {
        const int Rounds = 50;
        await using var machine = new Machine { Clock = RealThreads.Time, Options = Patient };
        var server = await machine.StartWithBankAsync(shards);
        for (var round = 0; round < Rounds; round++)
        {
            var score = $"score{round}";
            await server.SubmitOneAsync(Open(score, Overdraft.None));
            await server.SubmitOneAsync(Pay($"begin{round}", "world", score, 2));

            // A leg on another shard is committed after the response, so a later one could precede it in the statement.
            await server.WhenIdleAsync();

            // score = score + 10, and score = score * 5.
            var add = Pay($"add{round}", "world", score, 10);
            var multiply = Pay($"multiply{round}", "world", score, 0) with
            {
                Formulas = new ValueList<Formula>([new Formula(0, 4, 1, AccountId.Parse(score), null)]),
            };
            var results = await Task.WhenAll(
                RealThreads.Run(() => server.SubmitOneAsync(round % 2 == 0 ? add : multiply)),
                RealThreads.Run(() => server.SubmitOneAsync(round % 2 == 0 ? multiply : add)));
            Assert.All(results, result => Assert.IsType<CommandResult.Done>(result));

            var statement = await server.RunAsync(Bank, new ReadStatement(AccountId.Parse(score), null, 10), default);
            var changes = statement!.Lines.Select(line => (ulong)(line.After.CreditsPosted.Value - line.Before.CreditsPosted.Value));
            var end = await server.BalanceAsync(score);
            Assert.True(end is "60" or "20", end);
            Assert.Equal(end == "60" ? [48UL, 10UL, 2UL] : [10UL, 8UL, 2UL], changes);
        }
    }

    private static Transfer Transfer(string debit, string credit, ulong amount) =>
        new(AccountId.Parse(debit), AccountId.Parse(credit), new Amount(amount));

    private static ReverseTransaction Refund(string id, ulong price, ulong fee) => new(TransactionId.Parse(id), TransactionId.Parse("sale"))
    {
        Amounts = [new Amount(price), new Amount(fee)],
        PastOverdraft = true,
    };
}
