using System.Diagnostics;
using System.Text.RegularExpressions;
using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>Runs the simulator: a few seeds in this process, and many in a process of their own.</summary>
internal static class Seeds
{
    /// <returns>The hash of each run's transcript.</returns>
    public static string[] AssertFindNothing(RunOptions first, int last)
    {
        using var said = new StringWriter();
        var campaign = new Campaign(said) { First = first, Runs = last - (int)first.Seed + 1 };

        Assert.True(campaign.Run(), said.ToString());
        return [.. Regex.Matches(said.ToString(), @"transcript (\w+):").Select(run => run.Groups[1].Value)];
    }

    /// <summary>Runs the seeds up to <paramref name="last"/> at full effort, and otherwise one in 500 of them, or one.</summary>
    public static async Task AssertFindNothingAsync(SimulationKind kind, int first, int last)
    {
        if (!Effort.IsFull)
        {
            Assert.NotEmpty(AssertFindNothing(new RunOptions((ulong)first, kind), first - 1 + Math.Max(last / 500, 1)));
            return;
        }

        var runs = last - first + 1;

        var said = await AssertSucceedsAsync("--seed", $"{first}", "--runs", $"{runs}", "--quiet", Simulations.Of(kind).Flag);

        Assert.Matches($"(?m)^{runs} runs, 0 failed", said);
    }

    /// <summary>Runs the simulator's program.</summary>
    /// <returns>Its output.</returns>
    public static async Task<string> AssertSucceedsAsync(params string[] arguments)
    {
        var start = ServerProcess.Program("Synod.Simulation.dll", arguments);

        // It has a delay of its own, in Runtime.props.
        start.Environment.Remove("DOTNET_TC_CallCountingDelayMs");
        using var process = Process.Start(start)!;
        var said = string.Concat(await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()));
        await process.WaitForExitAsync();

        Assert.True(process.ExitCode == 0, said);
        return said;
    }
}
