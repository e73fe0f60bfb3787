using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>compare</c>: measures the same transfers with Synod and with PostgreSQL, in turn. Both are durable.</summary>
internal static class CompareCommand
{
    private static readonly int[] Concurrencies = [8, 16, 32, 64, 128];
    private static readonly int[] BatchConnections = [1, 2];

    public static Command Build()
    {
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        var rounds = LoadOptions.Of("--rounds", "How often each side is measured, in turn.", 5);
        var singles = LoadOptions.Of("--singles", "Transactions of a measurement one by one, warm-up included.", 320_000L);
        var batched = LoadOptions.Of("--batched", "Transactions of a measurement in batches, warm-up included.", 640_000L);

        // A .NET process compiles its hot path during the first tens of thousands of requests; PostgreSQL needs no such time.
        var warmUp = LoadOptions.Of("--warm-up", "Warm-up before each measurement, in percent of its transactions.", 50);
        var batch = LoadOptions.Of("--batch", "Transactions in a batch.", LoadPlan.MaxBatch);
        var accounts = LoadOptions.Of("--accounts", "Accounts to move money between.", 10_000);
        var tenants = LoadOptions.Of("--tenants", "Compares only so many tenants on three silos, and no server.", 0);
        var seconds = LoadOptions.Of("--duration", "With --tenants: seconds of one round.", 3.0);
        var longest = LoadOptions.Of("--longest-warm-up", "With --tenants: seconds after which the silos count as warm.", 900.0);
        var json = LoadOptions.Of<string?>("--json", "A file for the result.", null);
        var command = new Command("compare", "Synod and PostgreSQL under the same load.")
        {
            directory, rounds, singles, batched, warmUp, batch, accounts, tenants, seconds, longest, json,
        };
        command.SetAction(async (parsed, stop) =>
        {
            var single = Checked(new LoadPlan
            {
                Accounts = parsed.GetValue(accounts),
                Transactions = parsed.GetValue(singles),
                WarmUpPercent = parsed.GetValue(warmUp),
            });
            var many = Checked(single with { Batch = parsed.GetValue(batch), Transactions = parsed.GetValue(batched) });
            var times = Rounds.Checked(parsed.GetValue(rounds));
            var (output, log) = (parsed.InvocationConfiguration.Output, parsed.InvocationConfiguration.Error);
            var parent = parsed.GetValue(directory);
            var ledgers = LoadOptions.Between(0, LoadPlan.MaxConnections, parsed, tenants);
            var duration = LoadOptions.Seconds(parsed, seconds);
            var limits = new WarmUpLimits(LoadOptions.Seconds(parsed, longest), WarmUpLimits.UsualCompileAfter);
            await using var cluster = await BenchPostgres.StartAsync(parent);
            var report = ledgers > 0
                ? await new TenantComparison(cluster, parent, duration, log, stop).RunAsync(ledgers, times, limits, Concurrencies)
                : await new Comparison(cluster, parent, log, stop).RunAsync(single, many, times, Concurrencies, BatchConnections);
            report.WriteTo(output);
            await JsonFile.WriteAsync(parsed.GetValue(json), report, stop);
        });
        return command;
    }

    private static LoadPlan Checked(LoadPlan plan) =>
        plan.Problem() is { } problem ? throw new BenchmarkException(problem, ExitCode.Usage) : plan;
}
