using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;

namespace Synod.Benchmarks;

/// <summary>
/// A Linux network namespace for each machine, joined by a bridge in a namespace of this process. None has a route to the host, and all
/// vanish with their processes. Loopback addresses would not do: all connections between them have the same source address.
/// </summary>
internal sealed partial class PrivateNetwork : IDisposable
{
    // The variable has the namespace in which the command was started.
    private const string HostVariable = "BENCHMARK_HOST_NETWORK";

    // Reserved for documentation (RFC 5737).
    private const string Subnet = "192.0.2";

    // Each keeps a machine's namespace alive while the machine is down, and ends with its standard input.
    private readonly List<Process> _holders = [];
    private int[] _filtered = [];

    private PrivateNetwork()
    {
    }

    public IReadOnlyList<IPAddress> Addresses => [.. _holders.Select((_, machine) => IPAddress.Parse(AddressOf(machine)))];

    private static string? CurrentNamespace => new FileInfo("/proc/self/ns/net").LinkTarget;

    /// <summary>True if a kind of fault needs this network.</summary>
    public static bool IsNeededFor(MachineFault fault) =>
        fault is MachineFault.Cut or MachineFault.Link or MachineFault.OneWay or MachineFault.VotePort or MachineFault.SiloPort;

    /// <summary>
    /// Makes the network. In the host's namespace this call does not return: it replaces the process by the same command line in a new one.
    /// </summary>
    /// <exception cref="BenchmarkException">A program or a right is missing.</exception>
    public static async Task<PrivateNetwork> CreateAsync(int machines)
    {
        if (Environment.GetEnvironmentVariable(HostVariable) is not { } host || host == CurrentNamespace)
        {
            await LeaveHostAsync();
        }

        var network = new PrivateNetwork();
        try
        {
            await RunIpAsync([], "link set lo up", "link add hub type bridge", $"address add {Subnet}.254/24 dev hub", "link set hub up");
            for (var machine = 0; machine < machines; machine++)
            {
                await network.AddAsync(machine);
            }

            return network;
        }
        catch
        {
            network.Dispose();
            throw;
        }
    }

    /// <summary>The words that run a command line in a machine's namespace.</summary>
    public string[] LauncherOf(int machine) => [SystemTool.PathOf("nsenter"), "--target", $"{_holders[machine].Id}", "--net"];

    /// <summary>Drops packets until <see cref="MendAsync"/>. The receiver drops them, so the sender gets no error.</summary>
    /// <param name="directions">The senders and receivers.</param>
    /// <param name="port">Their destination port; null for all.</param>
    public Task DropAsync(IEnumerable<(int From, int To)> directions, int? port = null)
    {
        var receivers = directions.ToLookup(direction => direction.To, direction => AddressOf(direction.From));
        _filtered = [.. receivers.Select(senders => senders.Key)];
        var match = port is null ? "" : $"tcp dport {port}";
        return Task.WhenAll(receivers.Select(senders => RunNftAsync(
            senders.Key,
            "add table ip faults; add chain ip faults arrivals { type filter hook input priority 0; }; "
            + $"add rule ip faults arrivals ip saddr {{ {string.Join(", ", senders)} }} {match} drop")));
    }

    public Task MendAsync() => Task.WhenAll(_filtered.Select(machine => RunNftAsync(machine, "delete table ip faults")));

    public void Dispose()
    {
        foreach (var holder in _holders)
        {
            holder.StandardInput.Close();
            holder.Dispose();
        }
    }

    [LibraryImport("libc", EntryPoint = "execv", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Execute(string program, [In] string?[] words);

    private static string AddressOf(int machine) => $"{Subnet}.{machine + 1}";

    private static async Task LeaveHostAsync()
    {
        var unshare = SystemTool.PathOf("unshare");
        string[] inNew = Environment.IsPrivilegedProcess ? [unshare, "--net"] : [unshare, "--user", "--map-root-user", "--net"];
        await SystemTool.RunAsync([.. inNew, SystemTool.PathOf("nft"), "add table ip faults"]);
        _ = Execute(unshare, [.. inNew, "env", $"{HostVariable}={CurrentNamespace}", "dotnet", .. Environment.GetCommandLineArgs(), null]);
        throw new BenchmarkException($"{unshare} cannot be run: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    private static async Task RunIpAsync(string[] launcher, params string[] commands)
    {
        foreach (var command in commands)
        {
            await SystemTool.RunAsync([.. launcher, SystemTool.PathOf("ip"), .. command.Split(' ')]);
        }
    }

    private Task RunNftAsync(int machine, string commands) =>
        SystemTool.RunAsync([.. LauncherOf(machine), SystemTool.PathOf("nft"), commands]);

    private async Task AddAsync(int machine)
    {
        var holder = SystemTool.Start(SystemTool.PathOf("unshare"), "--net", "cat");
        _holders.Add(holder);

        // The echo shows that the process is in its namespace.
        await holder.StandardInput.WriteLineAsync();
        _ = await holder.StandardOutput.ReadLineAsync() ?? throw new BenchmarkException(await holder.StandardError.ReadToEndAsync());
        await RunIpAsync([], $"link add to{machine} type veth peer name eth0 netns {holder.Id}", $"link set to{machine} master hub up");
        await RunIpAsync(LauncherOf(machine), "link set lo up", $"address add {AddressOf(machine)}/24 dev eth0", "link set eth0 up");
    }
}
