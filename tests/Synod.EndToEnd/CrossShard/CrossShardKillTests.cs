using System.Globalization;
using Synod.Ledger;
using Xunit.Abstractions;

namespace Synod.EndToEnd;

/// <summary>
/// A server of a ledger of four shards is killed in the middle of transactions across them, and starts again on what is on the
/// disk. In the end every account is what the clients were told, nothing is left held, and the chains fit each other.
/// </summary>
[Trait("Tier", "Thorough")]
public class CrossShardKillTests(ITestOutputHelper output)
{
    private const int Clients = 8;
    private const int MostAnswersInALife = 60;
    private static readonly TimeSpan NoProgress = TimeSpan.FromMinutes(2);

    // SYNOD_KILLS sets another number.
    private static readonly int Kills =
        int.Parse(Environment.GetEnvironmentVariable("SYNOD_KILLS") ?? $"{Effort.Of(3, 10)}", CultureInfo.InvariantCulture);

    // Beginnings of the lines that a server prints while it starts. It is killed at one of them.
    private static readonly string[] Beginnings = ["Data in ", "Recovered "];

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Long")]
    [InlineData("1")]
    [InlineData("3")]
    public async Task Nothing_across_shards_is_lost_doubled_or_left_held_whenever_the_server_is_killed(string acceptors)
    {
        output.WriteLine($"Seed {Effort.Seed}.");
        var random = new Random(Effort.Seed);
        using var scratch = new Scratch();
        await using var server = await MortalServer.StartAsync(scratch.Data, CrossShardBank.Shards, "--acceptors", acceptors);
        await server.Now.Client.OpenAccountsAsync(MortalServer.Ledger, CrossShardBank.Openings);
        var answers = new AnswerCount();
        var clients = Enumerable.Range(1, Clients)
            .Select(n => new CrossShardClient($"c{n}", new Random(random.Next()), server, answers, isPatient: n % 2 == 0)).ToArray();
        using var over = new CancellationTokenSource();
        var running = clients.Select(client => client.RunAsync(over.Token)).ToArray();
        while (server.NeedsKill(Kills, unanswered: clients.Sum(client => client.Abandoned)))
        {
            await answers.MoreAsync(random.Next(MostAnswersInALife)).WaitAsync(NoProgress);
            await server.KillAsync(random.Next(8) == 0 ? Beginnings[random.Next(Beginnings.Length)] : null);
        }

        await answers.MoreAsync(MostAnswersInALife).WaitAsync(NoProgress);
        await over.CancelAsync();
        await Task.WhenAll(running);

        var unknown = clients.Sum(client => client.Deeds.Count(deed => deed.Known == Knowledge.Unknown));
        var acknowledged = clients.SelectMany(client => client.Deeds).Where(deed => deed.Known == Knowledge.Done).ToArray();

        // This kill ends the coordinators of abandoned transactions, and no client repeats them. The shards must settle their holds.
        await server.KillAsync();
        var watch = new LedgerWatch(server.Now.Client, MortalServer.Ledger, CrossShardBank.Shards);
        using var limit = new CancellationTokenSource(NoProgress);
        var reserved = (await watch.NothingIsOnItsWayAsync(limit.Token)).ReservedHolds;
        output.WriteLine($"{reserved} legs reserved after the last kill.");
        var found = (await Task.WhenAll(clients.Select(client => client.SettleAsync()))).Sum();
        output.WriteLine($"{server.Kills} kills, {acceptors} acceptors.");
        output.WriteLine($"{acknowledged.Length} acknowledged, {acknowledged.Count(deed => deed.IsAcross)} of them across shards.");
        output.WriteLine($"{unknown} of unknown outcome, {found} of them found.");
        var (wait, kills) = clients.Max(client => client.MaxWait);
        output.WriteLine($"The longest wait of one across shards: {wait.TotalSeconds:0.0} s, through {kills} kills.");
        var deeds = clients.SelectMany(client => client.Deeds).ToArray();
        Assert.All(deeds, deed => Assert.True(deed.IsSettled, $"{deed.Id}"));

        await AssertInTheChainsAsync(watch, deeds);
        await AssertTotalsAsync(clients[0], deeds);
        Assert.Equal(0, await server.Now.StopAsync());
        await CliRun.AssertAuditAsync(scratch.Data);
    }

    /// <summary>The chains fit each other, hold nothing, and have the transactions that happened and no others, each once.</summary>
    private async Task AssertInTheChainsAsync(LedgerWatch watch, Deed[] deeds)
    {
        using var limit = new CancellationTokenSource(NoProgress);
        var report = await watch.NothingIsHeldAsync(limit.Token);
        output.WriteLine($"{report.Transactions} over several shards decided for, {watch.Entries.OfType<TransactionAborted>().Count()} "
            + $"attempts aborted, {watch.Entries.OfType<HoldReleased>().Count()} holds released.");
        Assert.Equal(
            deeds.Where(deed => deed.Known == Knowledge.Done).Select(deed => deed.Id.Value).Order(StringComparer.Ordinal),
            watch.Entries.OfType<TransactionEntry>().Select(entry => entry.Id.Value).Order(StringComparer.Ordinal));

        // The audit has checked that debits equal credits.
        var sums = Assert.Single(report.Assets);
        var posted = deeds.SelectMany(deed => deed.Posted).Aggregate(UInt128.Zero, (sum, transfer) => sum + transfer.Amount.Value);
        Assert.Equal((posted, 0), (sums.Posted, sums.Pending));
    }

    private static async Task AssertTotalsAsync(CrossShardClient client, Deed[] deeds)
    {
        foreach (var (id, expected) in CrossShardBank.TotalsOf(deeds))
        {
            Assert.Equal(expected, await client.TotalsOfAsync(id, local: true));
            Assert.Equal(expected, await client.TotalsOfAsync(id, local: false));
        }
    }
}
