using Synod.Histories;
using Synod.Ledger;
using Xunit.Abstractions;
using LedgerHistory = Synod.Histories.LedgerHistory;

namespace Synod.EndToEnd;

/// <summary>
/// Servers are killed in the middle of what they do, fifty times, and start again on what is on the disk. Whatever the
/// clients were told must be true, as one order of all of their calls.
/// </summary>
[Trait("Tier", "Thorough")]
[Trait("Lane", "Deadlines")]
public class KillTests(ITestOutputHelper output)
{
    private const int Clients = 8;
    private const int MostAnswersInALife = 40;

    // Beginnings of the lines that a server prints while it starts. It is killed at one of them.
    private static readonly string[] Beginnings = ["Data in ", "Recovered "];

    [FactIf(Has.Linux)]
    public Task Responses_stay_true_whenever_the_server_is_killed() => LiveAsync(Effort.Of(3, 32), acceptors: 1);

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public Task Responses_stay_true_with_three_acceptors() => LiveAsync(Effort.Of(3, 18), acceptors: 3);

    private async Task LiveAsync(int kills, int acceptors)
    {
        var seed = Effort.Seed;
        using var scratch = new Scratch();
        await using var server = await MortalServer.StartAsync(scratch.Data, "--acceptors", $"{acceptors}");
        var random = new Random(seed + acceptors);
        var (recorder, workload) = (new HistoryRecorder(), new Workload());
        await CallInTurnAsync(Workload.FirstPayment, recorder, server.Now);
        using var over = new CancellationTokenSource();
        var clients = Enumerable.Range(1, Clients)
            .Select(client => CallUntilAsync(client, new Random(random.Next()), server.Now, recorder, workload, over.Token)).ToArray();
        while (server.NeedsKill(kills, unanswered: recorder.Calls.Count(call => call.Answer is null)))
        {
            await recorder.MoreAsync(random.Next(MostAnswersInALife));
            await server.KillAsync(random.Next(8) == 0 ? Beginnings[random.Next(Beginnings.Length)] : null);
        }

        await recorder.MoreAsync(MostAnswersInALife);
        await over.CancelAsync();
        await Task.WhenAll(clients);
        await CallInTurnAsync(HistoryRecorder.ClosingReads(recorder.Calls), recorder, server.Now);
        Assert.Equal(0, await server.Now.StopAsync());

        var calls = recorder.Calls;
        var unknown = calls.Count(call => call.Answer is null);
        var result = LedgerHistory.Check(calls);
        output.WriteLine($"Seed {seed}, {acceptors} acceptors: {calls.Count} calls, {unknown} of unknown outcome, {result.Steps} steps.");
        Assert.True(result.IsLinearizable, $"Seed {seed}, {acceptors} acceptors: {result.Text}");
        AssertBalanced(calls);
        await CliRun.AssertAuditAsync(scratch.Data);
    }

    private static async Task CallUntilAsync(
        int client, Random random, MortalServer.Life life, HistoryRecorder recorder, Workload workload, CancellationToken over)
    {
        while (!over.IsCancellationRequested)
        {
            await recorder.CallAsync(client, workload.Next(random), life.Caller);

            // A slow client may have missed a whole life, whose HTTP client is disposed of.
            while (life.IsOver)
            {
                life = await life.Next;
            }
        }
    }

    private static async Task CallInTurnAsync(IEnumerable<Operation> operations, HistoryRecorder recorder, MortalServer.Life life)
    {
        foreach (var operation in operations)
        {
            Assert.Equal(CallEnd.Answered, await recorder.CallAsync(client: 0, operation, life.Caller));
        }
    }

    /// <summary>Asserts that debits equal credits in the final reads, which no write overlapped.</summary>
    private static void AssertBalanced(IReadOnlyList<Call> calls)
    {
        var totals = calls.Where(call => call.Client == 0).Select(call => call.Answer).OfType<Answer.OfAccount>()
            .Select(account => account.Totals ?? default).ToArray();
        UInt128 Sum(Func<Totals, Amount> part) => totals.Aggregate(UInt128.Zero, (sum, total) => sum + part(total).Value);
        Assert.NotEqual(UInt128.Zero, Sum(total => total.DebitsPosted));
        Assert.Equal(Sum(total => total.DebitsPosted), Sum(total => total.CreditsPosted));
        Assert.Equal(Sum(total => total.DebitsPending), Sum(total => total.CreditsPending));
    }
}
