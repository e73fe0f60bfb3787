using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>A page of events of several shards, counted in the events that the shards read for it.</summary>
public class EventPageCostTests
{
    private const int Limit = 300;

    [Theory]
    [InlineData(Count)]
    [InlineData(1)]
    public async Task A_full_page_reads_few_events_beyond_its_end(int busyShards)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var ids = new List<string>();
        for (var round = 0; round < 2 * Limit / 10; round++)
        {
            foreach (var shard in Enumerable.Range(0, busyShards))
            {
                SubmitTransaction[] payments =
                    [.. Enumerable.Range(ids.Count, 10).Select(n => Pay($"t{n}", null, (On(shard, 0), On(shard, 1), 1)))];
                ids.AddRange(payments.Select(payment => payment.Id.Value));
                await bank.Ledger.SubmitAsync(payments, default);
                await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
            }
        }

        var read = 0;
        Array.ForEach(bank.Shards, shard => shard.Altered = answer =>
        {
            read += (answer as ShardEvents)?.Events.Count ?? 0;
            return answer;
        });
        var page = await bank.Ledger.RunAsync(new ReadEvents(new EventFilter("", EventKinds.Posted), [], Limit), default);

        Assert.Equal(ids.Take(Limit), page.Events.Select(happened => happened.Creation!.Id.Value));
        Assert.InRange(read, Limit, 3 * Limit / 2);
    }
}
