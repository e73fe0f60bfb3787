using System.CommandLine;
using System.Diagnostics;

namespace Synod.Benchmarks.Features;

/// <summary><c>features</c>: the CPU time of every operation in every way, and how it grows with the data.</summary>
internal static class FeaturesCommand
{
    public const string TieredCompilation = "DOTNET_TieredCompilation";

    public static Command Build()
    {
        var only = LoadOptions.Of<string[]>("--only", "Only the rows whose names contain one of these texts.", [""]);
        var ways = LoadOptions.Of("--ways", "The ways to call.", Enum.GetValues<Way>());
        var seed = LoadOptions.Of("--seed", "Determines all data.", 1UL);
        var build = LoadOptions.Of<string?>("--build", "A clone with a Release build, whose silo and CLI are measured instead.", null);
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        only.AllowMultipleArgumentsPerToken = true;
        ways.AllowMultipleArgumentsPerToken = true;
        var command = new Command("features", "Every operation through HTTP, a client app, the ledger's grain and the CLI, at two sizes.")
        {
            only, ways, seed, build, directory,
        };
        command.SetAction((parsed, stop) =>
        {
            if (Environment.GetEnvironmentVariable(TieredCompilation) != "0")
            {
                return RestartWithoutTiersAsync(parsed);
            }

            var plan = new FeaturePlan(
                Select(parsed.GetRequiredValue(only)),
                [.. parsed.GetRequiredValue(ways).Order().Distinct()],
                parsed.GetValue(build) is { } clone ? BenchBuild.In(clone) : BenchBuild.Own,
                parsed.GetValue(seed),
                parsed.GetValue(directory));
            return RunAsync(plan, parsed.InvocationConfiguration, stop);
        });
        return command;
    }

    // With tiers, the compiler works in the background for minutes, and its time would count for whichever row runs then. Without
    // them, a row's first call compiles all of its code. The silo inherits the setting.
    private static async Task<int> RestartWithoutTiersAsync(ParseResult parsed)
    {
        string[] arguments = [typeof(FeaturesCommand).Assembly.Location, .. parsed.Tokens.Select(token => token.Value)];
        var start = new ProcessStartInfo("dotnet", arguments);
        start.Environment[TieredCompilation] = "0";
        using var run = Process.Start(start)!;

        // Ctrl+C reaches the child too, which then needs time to stop its silo.
        await run.WaitForExitAsync(CancellationToken.None);
        return run.ExitCode;
    }

    private static Feature[] Select(string[] texts)
    {
        Feature[] rows = [.. Feature.All.Where(row => texts.Any(text => row.Name.Contains(text, StringComparison.OrdinalIgnoreCase)))];
        return rows.Length > 0 ? rows : throw new BenchmarkException("No row's name contains a text of --only.", ExitCode.Usage);
    }

    private static async Task<int> RunAsync(FeaturePlan plan, InvocationConfiguration console, CancellationToken stop)
    {
        if (ApiOperation.FindUntimed(Feature.All) is [_, ..] untimed)
        {
            throw new BenchmarkException($"These operations need a row in Features/Table: {string.Join(", ", untimed)}.");
        }

        if (ThisMachine.Lacks(Has.Postgres) is { } lack)
        {
            throw new BenchmarkException(lack, ExitCode.Missing);
        }

        var cells = await FeatureBench.RunAsync(plan, console.Error, stop);
        FeatureReport.Write(console.Output, cells);

        // Another build may lack operations, but this one must do all.
        var hasFailed = plan.Build == BenchBuild.Own && cells.Any(cell => cell.Failure is not null);
        return (int)(hasFailed ? ExitCode.Invalid : ExitCode.Ok);
    }
}
