using System.CommandLine;
using System.Diagnostics;
using Synod.Client;

namespace Synod.Benchmarks;

/// <summary><c>machines faults</c>: the waits of clients while one machine fails, and a check of all answers.</summary>
internal sealed class FaultsCommand(Option<string?> directory)
{
    private const int AnomalyExitCode = 1;

    private readonly Option<int> _rounds = LoadOptions.Of("--rounds", "How often each kind of fault happens.", 10);
    private readonly Option<MachineFault[]> _kinds = LoadOptions.Of("--kinds", "The kinds of faults.", Enum.GetValues<MachineFault>());
    private readonly Option<double> _hold = LoadOptions.Of("--hold", "Seconds for which a fault lasts.", 5.0);
    private readonly Option<int> _machines = LoadOptions.Of("--machines", "3 or 5.", 3);
    private readonly Option<string?> _program = LoadOptions.Of<string?>("--program", "The synod.dll of another build.", null);
    private readonly Option<string?> _json = LoadOptions.Of<string?>("--json", "A file for the result.", null);
    private readonly Option<string?> _log = LoadOptions.Of<string?>("--log", "A file for the machines' output and the faults.", null);

    public Command Build()
    {
        _kinds.AllowMultipleArgumentsPerToken = true;
        var command = new Command("faults", "One machine after the other fails: waits, counts, a check of the history, an audit.")
        {
            directory, _rounds, _kinds, _hold, _machines, _program, _json, _log,
        };
        command.SetAction(RunAsync);
        return command;
    }

    // Null if no kind of fault needs the tool.
    private static async Task<T?> PrepareAsync<T>(IEnumerable<MachineFault> needing, Func<Task<T>> prepare)
        where T : class
    {
        var kinds = string.Join(", ", needing);
        try
        {
            return kinds.Length > 0 ? await prepare() : null;
        }
        catch (BenchmarkException e)
        {
            throw new BenchmarkException($"{kinds} cannot be caused here; choose others with --kinds. {e.Message}", ExitCode.Missing);
        }
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var (kinds, count, parent) = (parsed.GetRequiredValue(_kinds), parsed.GetValue(_machines), parsed.GetValue(directory));
        var program = Path.GetFullPath(parsed.GetValue(_program) ?? BenchMachines.Synod);
        Validate(parsed, program);
        using var network = await PrepareAsync(kinds.Where(PrivateNetwork.IsNeededFor), () => PrivateNetwork.CreateAsync(count));
        using var clocks = await PrepareAsync(kinds.Intersect([MachineFault.Clock]), () => Task.FromResult(new FakeClocks(parent, count)));
        FullDisk.Prepare();

        await using var file = parsed.GetValue(_log) is { } path ? new StreamWriter(path) { AutoFlush = true } : null;
        var (lines, start) = (TextWriter.Synchronized(file ?? TextWriter.Null), Stopwatch.GetTimestamp());
        var plan = new MachinesPlan(parent, program, network?.Addresses ?? MachinesPlan.Loopback(count))
        {
            Launcher = machine => [.. network?.LauncherOf(machine) ?? [], .. clocks?.LauncherOf(machine) ?? []],
            Log = Log,
        };
        await using var machines = await BenchMachines.StartAsync(plan, stop);
        await using var bench = new MachineFaultBench(
            machines, new FaultInjector(machines, network, clocks), TimeSpan.FromSeconds(parsed.GetValue(_hold)), Log);
        try
        {
            return await MeasureAsync(bench, Strike.Schedule(kinds, parsed.GetValue(_rounds), count), parsed, stop);
        }
        catch (SynodException e)
        {
            throw new BenchmarkException($"A call has failed: {e.Message}");
        }

        void Log(string line) => lines.WriteLine($"{Stopwatch.GetElapsedTime(start).TotalSeconds,8:0.00} {line}");
    }

    private void Validate(ParseResult parsed, string program)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new BenchmarkException("Faults can be caused only on Linux.", ExitCode.Missing);
        }

        var problem = parsed.GetValue(_machines) is not (3 or 5) ? "--machines is 3 or 5."
            : parsed.GetValue(_rounds) < 1 ? "--rounds is at least 1."
            : parsed.GetValue(_hold) is not (>= 0.1 and <= 3_600) ? "--hold is from 0.1 to 3600."
            : parsed.GetRequiredValue(_kinds) is var kinds && (kinds.Length == 0 || !kinds.All(Enum.IsDefined)) ? "--kinds needs names."
            : !File.Exists(program) ? $"{program} does not exist."
            : null;
        if (problem is not null)
        {
            throw new BenchmarkException(problem, ExitCode.Usage);
        }
    }

    private async Task<int> MeasureAsync(MachineFaultBench bench, Strike[] strikes, ParseResult parsed, CancellationToken stop)
    {
        var (output, costs) = (parsed.InvocationConfiguration.Output, new List<FaultCost>());
        try
        {
            await foreach (var cost in bench.RunAsync(strikes, stop))
            {
                costs.Add(cost);
                await output.WriteLineAsync($"{costs.Count} of {strikes.Length}, {cost}");
            }
        }
        finally
        {
            // A run that fails or is interrupted reports the faults that it has measured.
            await output.WriteLineAsync(string.Join('\n', FaultTable.Lines(costs)));
            await JsonFile.WriteAsync(parsed.GetValue(_json), costs, CancellationToken.None);
        }

        var findings = await bench.CheckAsync(stop);
        await output.WriteLineAsync(string.Join('\n', findings));
        return findings.Any(finding => finding.IsAnomaly) ? AnomalyExitCode : (int)ExitCode.Ok;
    }
}
