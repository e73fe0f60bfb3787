using System.Globalization;
using Synod.Azurite;
using Synod.Client;
using Synod.Ledger;
using Command = System.CommandLine.Command;

namespace Synod.Benchmarks;

/// <summary>How a grain takes its events.</summary>
internal enum Delivery
{
    Single,
    Batches,
}

/// <summary><c>catch-up</c>: one grain that saves its state in each call gets the events that a ledger has already.</summary>
internal sealed class CatchUpBench(AzuriteServer azurite, BenchDirectory directory, int events, CancellationToken stop)
{
    private const string CaughtUp = "Caught up: ";
    private const int PaymentsPerBatch = 4_000;

    private static readonly LedgerName Tenant = LedgerName.Parse("tenant-1");

    public static Command BuildCommand()
    {
        var count = LoadOptions.Of("--events", "The number of events that wait for the grain.", 100_000);
        var delivery = LoadOptions.Of("--delivery", "Whether the grain takes one event in each call, or many.", Delivery.Batches);
        var command = new Command("catch-up", "The rate at which one grain that saves its state catches up, in SynodHost on Azurite.")
        {
            count, delivery,
        };
        command.SetAction(async (parsed, stop) =>
        {
            if (parsed.GetValue(count) < 1)
            {
                throw new BenchmarkException("--events must be above 0.", ExitCode.Usage);
            }

            if (ThisMachine.Lacks(Has.Azurite) is { } lack)
            {
                throw new BenchmarkException(lack, ExitCode.Missing);
            }

            using var directory = BenchDirectory.Create(null);
            await using var azurite = await AzuriteServer.StartAsync();
            var bench = new CatchUpBench(azurite, directory, parsed.GetValue(count), stop);
            await bench.FillAsync();
            await parsed.InvocationConfiguration.Output.WriteLineAsync(await bench.CatchUpAsync(parsed.GetValue(delivery)));
        });
        return command;
    }

    private async Task FillAsync()
    {
        await using var silo = Start(delivery: null, ServerProcess.Listening);
        using var http = new HttpClient { BaseAddress = new Uri(await silo.Heard.WaitAsync(stop)) };
        var client = new SynodClient(http);
        await client.CreateLedgerAsync(Tenant, cancellationToken: stop);
        await client.SetChartAsync(
            Tenant, [new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited }], cancellationToken: stop);
        var transfer = new Transfer(AccountId.Parse("bank"), AccountId.Parse("wallets:ada"), new Amount(1));
        foreach (var numbers in Enumerable.Range(0, events).Chunk(PaymentsPerBatch))
        {
            SubmitTransaction[] payments = [.. numbers.Select(number => new SubmitTransaction(TransactionId.Parse($"{number}"), transfer))];
            if ((await client.SubmitManyAsync(Tenant, payments, cancellationToken: stop)).Any(result => !result.IsDone))
            {
                throw new BenchmarkException("The ledger has refused a payment.");
            }
        }

        await silo.StopAsync();
    }

    // The time runs from the grain's activation to its last write.
    private async Task<string> CatchUpAsync(Delivery delivery)
    {
        await using var silo = Start(delivery, CaughtUp);
        var line = await silo.Heard.WaitAsync(stop);
        var figures = line.Split(' ').Select(text => long.Parse(text, CultureInfo.InvariantCulture)).ToArray();
        if (figures[0] != events)
        {
            throw new BenchmarkException($"The grain got only {figures[0]} of {events} events in their order.");
        }

        var seconds = figures[2] / 1000.0;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{delivery}: {events:N0} events in {figures[1]:N0} calls and {seconds:F1} s, {events / seconds:N0} a second");
    }

    private ServerProcess Start(Delivery? delivery, string awaited)
    {
        string[] arguments =
        [
            "--store", azurite.ConnectionString, "--grain-storage", azurite.ConnectionString, "--alone",
            "--key", Path.Combine(directory.Root, "signing.key"), "--data", Path.Combine(directory.Root, "data"),
            "--urls", "http://127.0.0.1:0", "--advertise", "127.0.0.1", "--silo-port", Ports.Free(), "--gateway-port", Ports.Free(),
        ];
        var start = ServerProcess.Through([], ChildProgram.HostedApp, arguments);
        start.Environment["VARIANT"] = delivery is null ? "" : $"inbox-{delivery}";
        start.Environment["EVENTS"] = $"{events}";
        return ServerProcess.Start(start, awaited: awaited);
    }
}
