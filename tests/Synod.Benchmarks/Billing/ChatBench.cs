using System.Diagnostics;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Embedded;
using Synod.Extensions.AI;
using Synod.Ledger;
using Command = System.CommandLine.Command;

namespace Synod.Benchmarks;

/// <summary><c>chat</c>: times a chat through the budget beside a plain reservation and settlement. The model takes no time.</summary>
internal sealed class ChatBench(ISynodClient client, int chats, int callers, CancellationToken stop)
{
    private const int InputTokens = 500;
    private const int OutputTokens = 200;
    private const int Price = InputTokens + OutputTokens;

    private static readonly LedgerName Books = LedgerName.Parse("bench");
    private static readonly Asset Dollar = Asset.Parse("USD/6");
    private static readonly AccountId Credits = AccountId.Parse("credits");
    private static readonly AccountId Team = AccountId.Parse("team");
    private static readonly AccountId Sales = AccountId.Parse("sales");
    private static readonly string Prompt = new('x', 4 * InputTokens);

    public static Command BuildCommand()
    {
        var count = LoadOptions.Of("--chats", "Chats of each way in a round.", 2_000);
        var connections = LoadOptions.Of("--connections", "Concurrent chats.", 16);
        var rounds = LoadOptions.Of("--rounds", "Measured rounds, after one to warm up.", 5);
        var directory = LoadOptions.Of<string?>("--directory", "Where the store is made, on a disk. It is deleted afterwards.", null);
        var json = LoadOptions.Of<string?>("--json", "A file for the result.", null);
        var command = new Command("chat", "A chat through UseSynodBudget beside a plain reservation and settlement, embedded.")
        {
            count, connections, rounds, directory, json,
        };
        command.SetAction(async (parsed, cancel) =>
        {
            if (parsed.GetValue(count) < 1 || parsed.GetValue(connections) < 1 || parsed.GetValue(rounds) < 1)
            {
                throw new BenchmarkException("Give --chats, --connections and --rounds at least 1.", ExitCode.Usage);
            }

            using var folder = BenchDirectory.Create(parsed.GetValue(directory));
            await using var services = new ServiceCollection()
                .AddSynodLedger(new SynodLedgerOptions { Data = Path.Combine(folder.Root, "data") }).BuildServiceProvider();
            var ledger = services.GetRequiredService<ISynodClient>();
            var bench = new ChatBench(ledger, parsed.GetValue(count), parsed.GetValue(connections), cancel);
            var pairs = await bench.RunAsync(parsed.GetValue(rounds));
            await parsed.InvocationConfiguration.Output.WriteLineAsync(
                Describe("CPU", pairs, cost => cost.CpuMicroseconds) + Describe("wait", pairs, cost => cost.WaitMicroseconds));
            var report = new ChatReport(MachineReport.Of(parsed.GetValue(directory)), pairs);
            await JsonFile.WriteAsync(parsed.GetValue(json), report, cancel);
        });
        return command;
    }

    private static string Describe(string name, List<ChatPair> pairs, Func<ChatCost, double> value) =>
        $"{name} of a chat in microseconds: plain {Spread.Of(pairs.Select(pair => value(pair.Plain)))}, "
        + $"budget {Spread.Of(pairs.Select(pair => value(pair.Budget)))}, "
        + $"ratio {Spread.Of(pairs.Select(pair => value(pair.Budget) / value(pair.Plain))).ToString("0.00")}\n";

    private async Task<List<ChatPair>> RunAsync(int rounds)
    {
        await OpenAsync();
        var budget = new ChatBudget(new ChatPriceList(Dollar) { ["small"] = new(1, 1) });
        using var model = new InstantModel();
        using var billed = model.AsBuilder().UseSynodBudget(budget, client).Build();
        var pairs = new List<ChatPair>();
        for (var round = 0; round <= rounds; round++)
        {
            // The order alternates, since the store grows.
            var plain = round % 2 == 0 ? await MeasureAsync(() => ChatPlainlyAsync(model)) : null;
            var budgeted = await MeasureAsync(() => AskAsync(billed.PaidBy(new ChatPayer(Books, Credits, Team, Sales))));
            pairs.Add(new ChatPair(plain ?? await MeasureAsync(() => ChatPlainlyAsync(model)), budgeted));
        }

        var sales = await client.ReadAccountAsync(Books, Sales, cancellationToken: stop);
        var expected = 2L * pairs.Count * chats * Price;
        return sales.Balance == expected ? pairs[1..] : throw new BenchmarkException($"The chats paid {sales.Balance}, not {expected}.");
    }

    private async Task OpenAsync()
    {
        ChartRule[] chart =
        [
            new("credits") { Asset = Dollar, Overdraft = Overdraft.Unlimited },
            new("team") { Asset = Dollar, DebitLimits = [new(LimitPeriod.Month, new Amount(ulong.MaxValue))] },
            new("sales") { Asset = Dollar },
        ];
        await client.CreateLedgerAsync(Books, cancellationToken: stop);
        await client.SetChartAsync(Books, chart, revision: 0, stop);
    }

    private async Task ChatPlainlyAsync(InstantModel model)
    {
        var id = TransactionId.Parse($"chat:{Guid.CreateVersion7():N}");
        var estimate = new Amount(5_000);
        var reservation = new SubmitTransaction(id, new Transfer(Credits, Team, estimate), new Transfer(Team, Sales, estimate))
        {
            Pending = new PendingTerms(TimeoutSeconds: 120),
        };
        await client.SubmitAsync(Books, reservation, stop);
        await AskAsync(model);
        await client.SettleAsync(Books, new SettlePending(id, new Amount(Price)) { WorkIsDone = true }, stop);
    }

    private Task<ChatResponse> AskAsync(IChatClient chat) => chat.GetResponseAsync(Prompt, cancellationToken: stop);

    private async Task<ChatCost> MeasureAsync(Func<Task> chat)
    {
        var cpuBefore = Environment.CpuUsage.TotalTime;
        var waitedTicks = 0L;
        await Parallel.ForAsync(0, chats, new ParallelOptions { MaxDegreeOfParallelism = callers, CancellationToken = stop }, ChatAsync);
        var cpu = Environment.CpuUsage.TotalTime - cpuBefore;
        return new ChatCost(cpu.TotalMicroseconds / chats, TimeSpan.FromTicks(waitedTicks).TotalMicroseconds / chats);

        async ValueTask ChatAsync(int number, CancellationToken cancellationToken)
        {
            var started = Stopwatch.GetTimestamp();
            await chat();
            Interlocked.Add(ref waitedTicks, Stopwatch.GetElapsedTime(started).Ticks);
        }
    }

    private sealed class InstantModel : IChatClient
    {
        private readonly ChatClientMetadata _metadata = new(defaultModelId: "small");

        public Task<ChatResponse> GetResponseAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
            Task.FromResult(Respond());

        public IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
            Respond().ToChatResponseUpdates().ToAsyncEnumerable();

        public object? GetService(Type serviceType, object? serviceKey = null) =>
            serviceType.IsInstanceOfType(_metadata) ? _metadata : null;

        public void Dispose()
        {
        }

        private static ChatResponse Respond() => new(new ChatMessage(ChatRole.Assistant, "An answer."))
        {
            Usage = new UsageDetails { InputTokenCount = InputTokens, OutputTokenCount = OutputTokens },
        };
    }
}

/// <summary>The file of <c>chat</c>.</summary>
internal sealed record ChatReport(MachineReport Machine, IReadOnlyList<ChatPair> Rounds);

/// <summary>One round of <c>chat</c>.</summary>
internal sealed record ChatPair(ChatCost Plain, ChatCost Budget);

/// <summary>The mean cost of one chat. The CPU time includes that of the ledger.</summary>
internal sealed record ChatCost(double CpuMicroseconds, double WaitMicroseconds);
