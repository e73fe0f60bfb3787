using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>deployments</c>: the main tables of the benchmarks page, or their ratios to another build.</summary>
internal static class DeploymentsCommand
{
    public static Command Build()
    {
        var on = AllOf<DeploymentKind>("--on", "The deployments. Default: all.");
        var loads = AllOf<LoadKind>(
            "--loads", "The loads. Default: all but Quiet, and those that begin with Random or Client.",
            [.. Enum.GetValues<LoadKind>().Where(load => load is >= LoadKind.RandomOne and <= LoadKind.Quiet)]);
        var silos = LoadOptions.Of("--silos", "The number of silos.", 3);
        var calls = LoadOptions.Of("--compile-after", "Calls after which a method is optimized. Fewer also warm rare code.", 1_024);
        var against = LoadOptions.Of<string?>("--against", "A clone with a Release build, to be measured in pairs with this one.", null);
        var rounds = LoadOptions.Of("--rounds", "How often each build is measured with each load.", 5);
        var seconds = LoadOptions.Of("--duration", "Seconds of one round.", 1.0);
        var warmUp = LoadOptions.Of("--longest-warm-up", "Seconds after which a load is measured although the compiler works.", 900.0);
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        var command = new Command("deployments", "Payments on a server, on three nodes and on three silos, each after its warm-up.")
        {
            on, loads, silos, calls, against, rounds, seconds, warmUp, directory,
        };
        command.SetAction((parsed, stop) => RunAsync(
            parsed.GetRequiredValue(on),
            new DeploymentPlan(
                parsed.GetValue(against) is { } other ? [BenchBuild.In(other), BenchBuild.Own] : [BenchBuild.Own],
                parsed.GetRequiredValue(loads), Rounds.Checked(parsed.GetValue(rounds)), Seconds(parsed, seconds), Seconds(parsed, warmUp),
                parsed.GetValue(directory))
            {
                Silos = Between(3, 50, parsed, silos),
                CompileAfter = Between(1, ushort.MaxValue, parsed, calls),
            },
            parsed.InvocationConfiguration, stop));
        return command;
    }

    private static Option<T[]> AllOf<T>(string name, string description, params T[] except)
        where T : struct, Enum => new(name)
        {
            Description = description,
            DefaultValueFactory = _ => [.. Enum.GetValues<T>().Except(except)],
            AllowMultipleArgumentsPerToken = true,
        };

    private static int Between(int least, int most, ParseResult parsed, Option<int> option) =>
        parsed.GetValue(option) is var value && value >= least && value <= most
            ? value
            : throw new BenchmarkException($"{option.Name} is {least} to {most}.", ExitCode.Usage);

    private static TimeSpan Seconds(ParseResult parsed, Option<double> option) => parsed.GetValue(option) is > 0 and <= 3_600 and var value
        ? TimeSpan.FromSeconds(value)
        : throw new BenchmarkException($"{option.Name} is over 0 and at most 3,600 seconds.", ExitCode.Usage);

    // A deployment that fails does not cost the results of the others.
    private static async Task<int> RunAsync(
        DeploymentKind[] kinds, DeploymentPlan plan, InvocationConfiguration console, CancellationToken stop)
    {
        // The programs inherit it.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", $"{plan.CompileAfter:x}");
        var results = new List<DeploymentResult>();
        foreach (var kind in kinds)
        {
            try
            {
                await using var bench = new DeploymentBench(kind, plan, console.Error);
                results.Add(await bench.RunAsync(stop));
            }
            catch (BenchmarkException e)
            {
                await console.Error.WriteLineAsync($"{kind} has no result. {e.Message}");
            }
        }

        await console.Output.WriteLineAsync($"{MachineReport.Of(plan.Directory)}; {plan.Rounds} rounds of {plan.Duration.TotalSeconds} s");
        var tables = new DeploymentTables(results, console.Output);
        Action write = plan.Builds.Count == 1 ? tables.WriteFigures : tables.WriteRatios;
        write();
        return results.Count == kinds.Length ? 0 : (int)ExitCode.Invalid;
    }
}
