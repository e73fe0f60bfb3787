using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>history</c>: measures the work whose cost grows with the number of blocks.</summary>
internal static class HistoryCommand
{
    public static Command Build()
    {
        var blocks = LoadOptions.Of<int[]>("--blocks", "Sizes of the store. A run with 1 shows the cost of the starts.", [1, 100_000]);
        blocks.AllowMultipleArgumentsPerToken = true;
        var program = LoadOptions.Of("--program", "The synod.dll to measure, which may be another version's.", ChildProgram.Cli);
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        var skip = LoadOptions.Of<string[]>("--skip", "Steps to leave out.", []).AcceptOnlyFromAmong(HistoryBench.OptionalSteps);
        skip.AllowMultipleArgumentsPerToken = true;
        var keep = LoadOptions.Of<string?>("--keep", "A folder that keeps the generated backups, for later runs to restore.", null);
        var json = LoadOptions.Of<string?>("--json", "A file for the result.", null);
        var command = new Command("history", "Restore, rebuild, audit, backup and other copies of a store with one payment in each block.")
        {
            blocks, program, directory, skip, keep, json,
        };
        command.SetAction(async (parsed, stop) =>
        {
            var (sizes, synod, parent) = (parsed.GetValue(blocks)!, parsed.GetValue(program)!, parsed.GetValue(directory));
            if (sizes.Any(size => size < 1) || !File.Exists(synod))
            {
                throw new BenchmarkException("--blocks is at least 1, and --program names a synod.dll.", ExitCode.Usage);
            }

            var (output, runs) = (parsed.InvocationConfiguration.Output, new List<HistoryRun>());
            foreach (var size in sizes)
            {
                await output.WriteLineAsync($"{size:N0} blocks");
                using var bench = new HistoryBench(synod, size, parent, output, stop)
                {
                    Skipped = parsed.GetValue(skip)!,
                    Keep = parsed.GetValue(keep),
                };
                runs.Add(await bench.RunAsync());
                await output.WriteLineAsync($"  {runs[^1].Bytes:N0} bytes on disk, {runs[^1].Bytes / size:N0} a block");
            }

            await JsonFile.WriteAsync(parsed.GetValue(json), new HistoryReport(MachineReport.Of(parent), runs), stop);
        });
        return command;
    }
}

/// <summary>One run for each size.</summary>
internal sealed record HistoryReport(MachineReport Machine, IReadOnlyList<HistoryRun> Runs);

/// <summary>The size of a store with its index, and the cost of the work on it.</summary>
internal sealed record HistoryRun(int Blocks, long Bytes, IReadOnlyList<HistoryStep> Steps);

/// <summary>A step's time with the start of its process, the CPU time of all processes, and the most resident memory of one.</summary>
internal sealed record HistoryStep(string Name, double Seconds, double CpuSeconds, long PeakMiB)
{
    public override string ToString() => $"{Name,-20}{Seconds,10:N3} s{CpuSeconds,8:N2} s CPU{PeakMiB,7:N0} MiB";
}
