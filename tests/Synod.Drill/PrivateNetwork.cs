using System.Runtime.InteropServices;
using Synod.Azurite;

namespace Synod.Drill;

/// <summary>
/// A Linux network namespace for each machine. The drill's own namespace routes between them, and has the storage servers at 127.0.0.1.
/// All addresses are in 127.0.0.0/8, and no link leads to the host.
/// </summary>
internal static partial class PrivateNetwork
{
    /// <summary>The address at which every machine reaches the drill.</summary>
    public const string Router = "127.0.0.254";

    // The variable has the namespace in which the command was started.
    private const string HostVariable = "DRILL_HOST_NETWORK";

    // After this, loopback addresses are routed like any others.
    private const string RouteLoopback =
        "sysctl -qw net.ipv4.conf.all.route_localnet=1 net.ipv4.ip_forward=1; ip link set lo up; ip address del 127.0.0.1/8 dev lo";

    /// <summary>
    /// On the host this call does not return: it replaces the process by the same command in new namespaces. Their processes all end with
    /// the drill, however that ends.
    /// </summary>
    public static void LeaveHost(StoreKind store)
    {
        var current = new FileInfo("/proc/self/ns/net").LinkTarget;
        if (Environment.GetEnvironmentVariable(HostVariable) is { } host && host != current)
        {
            return;
        }

        // The rule for local addresses moves behind those of the cuts. The shell stays as process 1, which collects orphans.
        const string Script = $"""
            {RouteLoopback}; ip address add 127.0.0.1/32 dev lo
            ip rule add pref 100 lookup local; ip rule del pref 0
            mkdir -p /run/netns; mount -t tmpfs none /run/netns
            dotnet "$@"; exit
            """;
        var azurite = store == StoreKind.Azurite ? AzuritePackage.ProgramPath : "";
        string?[] words =
        [
            "env", $"{HostVariable}={current}", $"{AzuritePackage.Variable}={azurite}", "unshare", "--net", "--pid", "--kill-child",
            "--mount-proc", "sh", "-ec", Script, "sh", .. Environment.GetCommandLineArgs(), null,
        ];
        _ = Execute("env", words);
        throw new InvalidOperationException($"env cannot be run: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    // A node's warm-up calls its own 127.0.0.1. A silo's only listens there, so that address can lead to the storage servers.
    public static Task AddAsync(ClusterMachine machine, bool isNode) => Tool.RunAsync("sh", "-ec", $"""
        ip netns add {machine.Name}
        ip link add name {machine.Name} type veth peer name eth0 netns {machine.Name}
        ip address add {Router}/32 dev {machine.Name} scope global
        ip link set {machine.Name} up
        ip route add {machine.Address} dev {machine.Name}
        {string.Join(' ', LauncherOf(machine))} sh -ec '{RouteLoopback}
            ip address add {machine.Address} peer {Router} dev eth0 scope global
            {(isNode ? "ip address add 127.0.0.1/32 dev lo" : "sysctl -qw net.ipv4.ip_nonlocal_bind=1")}
            ip link set eth0 up
            ip route add 127.0.0.0/8 via {Router}'
        """);

    /// <summary>The words that run a command line in a machine's namespace.</summary>
    public static string[] LauncherOf(ClusterMachine machine) => ["nsenter", $"--net=/run/netns/{machine.Name}"];

    /// <summary>Selects the packets from one machine to another, or to one of its ports.</summary>
    public static string Route(ClusterMachine from, ClusterMachine to, string? port = null) =>
        $"iif {from.Name} to {to.Address}" + (port is null ? "" : $" ipproto tcp dport {port}");

    public static string Route(ClusterMachine from, FaultyAccount to) => $"iif {from.Name} to 127.0.0.1 ipproto tcp dport {to.Port}";

    /// <summary>Drops the packets of some routes in the router, so their senders get no error. Returns the healing.</summary>
    public static async Task<Func<Task>> CutAsync(Fault fault, params IEnumerable<string> routes)
    {
        // Faults that overlap may cut the same route, so each kind has rules of its own.
        string[] rules = [.. routes.Select(route => $"pref {(int)fault.Kind} {route} blackhole")];
        await ChangeAsync("add");
        return () => ChangeAsync("del");

        Task ChangeAsync(string verb) => Tool.RunAsync("sh", "-ec", string.Join('\n', rules.Select(rule => $"ip rule {verb} {rule}")));
    }

    [LibraryImport("libc", EntryPoint = "execvp", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Execute(string program, [In] string?[] words);
}
