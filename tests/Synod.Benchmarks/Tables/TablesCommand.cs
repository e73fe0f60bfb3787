using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>tables</c>: one silo with one CPU on the stand-in for Azure's storage.</summary>
internal static class TablesCommand
{
    public static Command Build()
    {
        var parts = new Option<TablesPart[]>("--parts")
        {
            Description = "What is measured. Default: all.",
            DefaultValueFactory = _ => Enum.GetValues<TablesPart>(),
            AllowMultipleArgumentsPerToken = true,
        };
        var program = LoadOptions.Of("--program", "The synod.dll or the executable synod that runs the silo.", ChildProgram.Cli);
        var against = LoadOptions.Of<string?>("--against", "Another such program, to be measured in pairs with it.", null);
        var acceptors = LoadOptions.Of("--acceptors", "The number of acceptors, each with its own storage account.", 3);
        var tenants = LoadOptions.Of("--tenants", "The number of ledgers, which get payments in turn.", 1_000);
        var connections = LoadOptions.Of("--connections", "The number of callers.", 256);
        var instant = LoadOptions.Of("--no-latency", "Let the stand-in answer at once.", false);
        var payments = LoadOptions.Of("--first-payments", "How many payments of a fresh silo are measured.", 40_000);
        var rounds = LoadOptions.Of("--rounds", "How often each program is measured.", 5);
        var seconds = LoadOptions.Of("--duration", "Seconds of one round of a warm silo.", 4);
        var warmUp = LoadOptions.Of("--longest-warm-up", "Seconds after which a silo is measured although its compiler works.", 600);
        var directory = LoadOptions.Of<string?>("--directory", "Where the silos keep their files. They are deleted afterwards.", null);
        var command = new Command("tables", "One silo with one CPU on a fast stand-in for Azure's storage: fresh, warm and in a burst.")
        {
            parts, program, against, acceptors, tenants, connections, instant, payments, rounds, seconds, warmUp, directory,
        };
        command.SetAction((parsed, stop) =>
        {
            string[] programs = [.. new[] { parsed.GetValue(against), parsed.GetValue(program) }.OfType<string>().Select(Existing)];
            var load = new LoadPlan
            {
                IsReal = true,
                Accounts = 30,
                Ledgers = Positive(parsed, tenants),
                Connections = Positive(parsed, connections),
            };
            var plan = new TablesPlan(programs, Positive(parsed, acceptors), load, !parsed.GetValue(instant), parsed.GetValue(directory))
            {
                Rounds = Positive(parsed, rounds),
                Duration = TimeSpan.FromSeconds(Positive(parsed, seconds)),
                FirstPayments = Positive(parsed, payments),
                LongestWarmUp = TimeSpan.FromSeconds(Positive(parsed, warmUp)),
            };
            return RunAsync(plan, parsed.GetRequiredValue(parts), parsed.InvocationConfiguration, stop);
        });
        return command;
    }

    private static string Existing(string program) =>
        File.Exists(program) ? program : throw new BenchmarkException($"{program} is missing.", ExitCode.Usage);

    private static int Positive(ParseResult parsed, Option<int> option) => parsed.GetValue(option) is > 0 and var value
        ? value
        : throw new BenchmarkException($"{option.Name} is at least 1.", ExitCode.Usage);

    private static async Task<int> RunAsync(TablesPlan plan, TablesPart[] parts, InvocationConfiguration console, CancellationToken stop)
    {
        await console.Output.WriteLineAsync($"{MachineReport.Of(plan.Directory)}; {plan.Rounds} rounds");
        await using var bench = new TablesBench(plan, new TablesReport(console.Output), console.Error);
        await bench.RunAsync(parts, stop);
        return 0;
    }
}
