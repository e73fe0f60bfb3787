using System.Net;
using Synod.Hosting;

namespace Synod.Benchmarks;

/// <summary>Machines of <c>synod serve --machines</c> in child processes, each with its own address and directory.</summary>
internal sealed class BenchMachines : IAsyncDisposable
{
    // Below the ports that the system hands out.
    public const int VotesPort = 21_081;
    public const int SiloPort = 21_082;
    public const int GatewayPort = 21_083;
    public const int ApiPort = 21_080;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly MachinesPlan _plan;
    private readonly BenchDirectory _directory;
    private readonly ChildProgram?[] _programs;

    private BenchMachines(MachinesPlan plan)
    {
        (_plan, _directory, _programs) = (plan, BenchDirectory.Create(plan.Parent), new ChildProgram?[plan.Addresses.Count]);
        Urls = [.. plan.Addresses.Select(address => new Uri($"http://{address}:{ApiPort}"))];
        Health = new MachineHealth(Urls);
        PemCheckpointSigner.Create(KeyFile).Dispose();
    }

    /// <summary>The program that the solution's build makes.</summary>
    public static string Synod => ChildProgram.PathOf("src/Synod.Cli", "synod.dll");

    public int Count => _programs.Length;

    /// <summary>The newest process of each machine.</summary>
    public IReadOnlyList<ChildProgram> Programs => [.. _programs.OfType<ChildProgram>()];

    /// <summary>The address of each machine's HTTP API.</summary>
    public IReadOnlyList<Uri> Urls { get; }

    public MachineHealth Health { get; }

    /// <summary>A machine that is not started again if it ends; null for none.</summary>
    public int? KeptDown { get; set; }

    /// <summary>How many processes were started in the place of one that had ended.</summary>
    public int Restarts { get; private set; }

    private string KeyFile => Path.Combine(_directory.Root, "signing.key");

    /// <summary>Starts the machines, and waits until they are whole.</summary>
    public static async Task<BenchMachines> StartAsync(MachinesPlan plan, CancellationToken cancellationToken)
    {
        var machines = new BenchMachines(plan);
        try
        {
            await machines.RecoverAsync(cancellationToken);
            return machines;
        }
        catch
        {
            await machines.DisposeAsync();
            throw;
        }
    }

    /// <summary>The position of the process that has reported leading a ledger's first shard; 0 if none has.</summary>
    public static int LeaderOf(string ledger, IReadOnlyList<ChildProgram> programs) => programs.Index().FirstOrDefault(
        program => program.Item.Lines.Any(line => line.Contains($"Leads {ledger}/0 ", StringComparison.Ordinal))).Index;

    /// <summary>The usage of all machines together.</summary>
    public ResourceUsage Usage() => Benchmarks.Usage.Of(Programs);

    public IPEndPoint GatewayOf(int machine) => new(_plan.Addresses[machine], GatewayPort);

    /// <summary>Waits until the machines are whole.</summary>
    /// <exception cref="BenchmarkException">That takes more than three minutes.</exception>
    public Task RecoverAsync(CancellationToken cancellationToken) => ExpectAsync(
        Pause.UntilAsync(() => Health.AreWholeAsync(cancellationToken), cancellationToken), "The machines are not whole",
        cancellationToken);

    /// <summary>As <see cref="SuperviseAsync"/>, for three minutes at most.</summary>
    /// <param name="task">The task.</param>
    /// <param name="failure">The beginning of the error's message.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <exception cref="BenchmarkException">The time is over.</exception>
    public async Task ExpectAsync(Task task, string failure, CancellationToken cancellationToken)
    {
        try
        {
            await SuperviseAsync(task.WaitAsync(Patience, cancellationToken));
        }
        catch (TimeoutException)
        {
            var lines = Programs.Select(program => program.LastLines).Prepend($"{failure} after {Patience.TotalMinutes} minutes.");
            throw new BenchmarkException(string.Join("\n\n", lines));
        }
    }

    /// <summary>Waits for a task, and meanwhile starts machines that do not run, as systemd would. One call at a time.</summary>
    public async Task SuperviseAsync(Task task)
    {
        do
        {
            for (var machine = 0; machine < Count; machine++)
            {
                if (machine != KeptDown && _programs[machine] is null or { HasEnded: true })
                {
                    await StartAsync(machine);
                }
            }
        }
        while (await Task.WhenAny(task, Pause.ForAsync(TimeSpan.FromMilliseconds(100), CancellationToken.None)) != task);

        await task;
    }

    /// <summary>Runs <c>synod audit</c> on the running machines.</summary>
    /// <returns>Its output if it fails, and otherwise null.</returns>
    public async Task<string?> AuditAsync(CancellationToken cancellationToken)
    {
        await using var audit = ChildProgram.Start(_plan.Program, ["audit", DataOf(0)]);
        return await audit.WaitForExitAsync(cancellationToken) == 0 ? null : audit.LastLines;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var program in Programs)
        {
            await program.DisposeAsync();
        }

        Health.Dispose();
        _directory.Dispose();
    }

    private string DataOf(int machine) => Path.Combine(_directory.Root, $"machine-{machine + 1}");

    private async Task StartAsync(int machine)
    {
        if (_programs[machine] is { } ended)
        {
            Restarts++;
            await ended.DisposeAsync();
        }

        string[] arguments =
        [
            "serve", "--machines", string.Join(',', _plan.Addresses.Select(address => $"{address}:{VotesPort}")),
            "--data", DataOf(machine), "--key", KeyFile, "--urls", $"http://{_plan.Addresses[machine]}:{ApiPort}",
            "--advertise", $"{_plan.Addresses[machine]}", "--silo-port", $"{SiloPort}", "--gateway-port", $"{GatewayPort}",
        ];
        _programs[machine] = ChildProgram.Start(
            _plan.Program, arguments, line => _plan.Log?.Invoke($"machine {machine + 1}: {line}"), _plan.Launcher(machine));
    }
}
