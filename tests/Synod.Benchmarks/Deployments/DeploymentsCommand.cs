using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>deployments</c>: the main tables of the benchmarks page, or their ratios to another build.</summary>
internal static class DeploymentsCommand
{
    public static Command Build()
    {
        var on = AllOf(
            "--on", "The deployments. Default: all but GuardedPostgres and OwnSilos.", DeploymentKind.GuardedPostgres,
            DeploymentKind.OwnSilos);
        var loads = AllOf<LoadKind>(
            "--loads", "The loads. Default: all but Quiet, and those that begin with Random, Client, Grain or App.",
            [.. Enum.GetValues<LoadKind>().Where(load => load is >= LoadKind.RandomOne and <= LoadKind.Quiet)]);
        var silos = LoadOptions.Of("--silos", "The number of silos.", 3);
        var calls = LoadOptions.Of(
            "--compile-after", "Calls after which a method is optimized. Fewer also warm rare code.", WarmUpLimits.UsualCompileAfter);
        var against = LoadOptions.Of<string?>("--against", "A clone with a Release build, to be measured in pairs with this one.", null);
        var variables = LoadOptions.Of<string[]>("--env", "NAME=VALUE: a variable that only this build's programs get. Repeat it.", []);
        var rounds = LoadOptions.Of("--rounds", "How often each build is measured with each load.", 5);
        var seconds = LoadOptions.Of("--duration", "Seconds of one round.", 1.0);
        var settling = LoadOptions.Of("--settle", "Seconds after each round in which the work that trails it still counts.", 1.5);
        var warmUp = LoadOptions.Of("--longest-warm-up", "Seconds after which a load is measured although the compiler works.", 900.0);
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        var command = new Command("deployments", "Payments on a server, on three nodes and on three silos, each after its warm-up.")
        {
            on, loads, silos, calls, against, variables, rounds, seconds, settling, warmUp, directory,
        };
        command.SetAction((parsed, stop) => RunAsync(
            parsed.GetRequiredValue(on),
            new DeploymentPlan(
                BuildsOf(parsed.GetValue(against), parsed.GetRequiredValue(variables)), parsed.GetRequiredValue(loads),
                Rounds.Checked(parsed.GetValue(rounds)), LoadOptions.Seconds(parsed, seconds), LoadOptions.Seconds(parsed, settling),
                new WarmUpLimits(LoadOptions.Seconds(parsed, warmUp), LoadOptions.Between(1, ushort.MaxValue, parsed, calls)),
                new DeploymentOptions(parsed.GetValue(directory)) { Silos = LoadOptions.Between(3, 50, parsed, silos) }),
            parsed.InvocationConfiguration, stop));
        return command;
    }

    private static BenchBuild[] BuildsOf(string? against, string[] variables)
    {
        if (Array.Find(variables, variable => variable.IndexOf('=', StringComparison.Ordinal) < 1) is { } wrong)
        {
            throw new BenchmarkException($"--env takes NAME=VALUE, such as DOTNET_gcConcurrent=0, and not '{wrong}'.", ExitCode.Usage);
        }

        var own = BenchBuild.Own with { Variables = variables };
        return against is null ? [own] : [BenchBuild.In(against), own];
    }

    private static Option<T[]> AllOf<T>(string name, string description, params T[] except)
        where T : struct, Enum => new(name)
        {
            Description = description,
            DefaultValueFactory = _ => [.. Enum.GetValues<T>().Except(except)],
            AllowMultipleArgumentsPerToken = true,
        };

    // A deployment that fails does not cost the results of the others.
    private static async Task<int> RunAsync(
        DeploymentKind[] kinds, DeploymentPlan plan, InvocationConfiguration console, CancellationToken stop)
    {
        // The programs inherit it.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", $"{plan.WarmUp.CompileAfter:x}");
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

        var machine = MachineReport.Of(plan.Options.Directory);
        await console.Output.WriteLineAsync($"{machine}; {plan.Rounds} rounds of {plan.Duration.TotalSeconds} s");
        var tables = new DeploymentTables(results, console.Output);
        Action write = plan.Builds.Count == 1 ? tables.WriteFigures : tables.WriteRatios;
        write();
        return results.Count == kinds.Length ? 0 : (int)ExitCode.Invalid;
    }
}
