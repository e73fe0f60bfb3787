using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>The same random batches go to a ledger with one shard and to one with four.</summary>
public class MixedBatchTests
{
    private const int Batches = 6;
    private const int LinesPerBatch = 60;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(Effort.Seed, Effort.Of(5, 200))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Four_shards_give_the_results_of_one_and_repeats_cost_no_blocks(int seed)
    {
        var random = new Random(seed);
        var source = new MixedBatches(random);
        Command[][] batches = [.. Enumerable.Range(0, Batches).Select(_ => source.Next(LinesPerBatch))];
        var withoutRepeats = await RunAsync(shards: 4, batches);
        foreach (var repeats in new[] { 0, 1, 5 })
        {
            Command[][] repeated = [.. batches.Select(batch => MixedBatches.Repeat(batch, repeats, random))];

            var one = await RunAsync(shards: 1, repeated);
            var four = await RunAsync(shards: 4, repeated);

            Assert.Empty(one.Results.Zip(four.Results).Where(pair => pair.First != pair.Second).ToArray());
            Assert.Equal(one.Totals, four.Totals);
            Assert.Equal(withoutRepeats.Totals, four.Totals);

            // A refused line may be attempted once more, however often it is repeated.
            Assert.InRange(four.Blocks, 1, 2 * withoutRepeats.Blocks);
        }
    }

    private static async Task<(List<string> Results, Totals[] Totals, long Blocks)> RunAsync(int shards, Command[][] batches)
    {
        await using var machine = new Machine { Clock = Simulated.Time };
        var server = await machine.StartWithBankAsync(shards);
        await server.SubmitAsync(Machine.Bank, MixedBatches.Openings, default);
        var results = new List<string>();
        foreach (var batch in batches)
        {
            var answers = await server.SubmitAsync(Machine.Bank, batch, default);
            results.AddRange(batch.Zip(answers, (line, answer) => $"{NameOf(line)}: {ShardedBank.Say(answer)}"));
        }

        var accounts = await server.RunAsync(Machine.Bank, new ReadAccounts([.. MixedBatches.Openings.Select(open => open.Id)]), default);
        var blocks = server.Shards.Where(shard => shard.Key.Ledger == Machine.Bank).Sum(shard => (long)shard.Read(state => state.Height));
        return (results, [.. accounts.Select(view => view!.Account.Totals)], blocks);
    }

    private static string NameOf(Command line) =>
        $"{line.GetType().Name} {TransactionRouter.NewId(line) ?? TransactionRouter.ReferenceOf(line)}";
}
