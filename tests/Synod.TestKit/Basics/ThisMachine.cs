namespace Synod.TestKit;

/// <summary>The system, the user and the tools of the machine that runs the tests.</summary>
internal static class ThisMachine
{
    public const string HaProxy = "/usr/sbin/haproxy";
    public const string Patroni = "/usr/bin/patroni";
    public const string PgBouncer = "/usr/sbin/pgbouncer";

    /// <summary>The folder with the programs of PostgreSQL: <c>PG_BIN</c>, or the newest installed; null for none.</summary>
    public static string? PostgresPrograms { get; } = Environment.GetEnvironmentVariable("PG_BIN") is { Length: > 0 } named ? named
        : !Directory.Exists("/usr/lib/postgresql") ? null
        : Directory.EnumerateFiles("/usr/lib/postgresql", "initdb", SearchOption.AllDirectories).Select(Path.GetDirectoryName).Max();

    /// <summary>The folder into which .ci/run installs the programs of RabbitMQ and Erlang.</summary>
    public static string RabbitMqPrograms => Path.Combine(Checkout.Root, "artifacts", "rabbitmq", "bin");

    /// <summary>The bank's whole file, in or above the checkout; null for none.</summary>
    public static string? WholeBankFile { get; } = FindAbove(Path.Combine("shared", "data", "berka", "trans.asc"));

    private static bool HasBrowser =>
        (IsOnPath("chromium-headless-shell") || IsOnPath("chromium") || Environment.GetEnvironmentVariable("CHROMIUM") is not null)
        && Directory.Exists(Path.Combine(Checkout.Root, "clients", "node_modules", "playwright-core"));

    /// <summary>The reason to skip a test with these needs; null if the test can run.</summary>
    public static string? Lacks(Has needs) =>
        needs.HasFlag(Has.Unix) && OperatingSystem.IsWindows() ? "Needs Linux or macOS."
        : needs.HasFlag(Has.Linux) && !OperatingSystem.IsLinux() ? "Needs Linux."
        : needs.HasFlag(Has.Windows) && !OperatingSystem.IsWindows() ? "Needs Windows."
        : needs.HasFlag(Has.Root) && !Environment.IsPrivilegedProcess ? "Needs root."
        : needs.HasFlag(Has.NoRoot) && Environment.IsPrivilegedProcess ? "Needs a user who is not root."
        : needs.HasFlag(Has.Node) && !IsOnPath("node") ? "Needs Node.js."
        : needs.HasFlag(Has.Chromium) && !HasBrowser ? "Needs Chromium, and `npm ci` in clients."
        : needs.HasFlag(Has.Go) && !(IsOnPath("go") && Directory.Exists("/usr/share/gocode/src/golang.org/x/mod/sumdb"))
            ? "Needs Go. On Debian: apt-get install golang-go golang-golang-x-mod-dev"
        : needs.HasFlag(Has.RabbitMq) && !Directory.Exists(RabbitMqPrograms) ? "Needs RabbitMQ: see samples/relay/README.md."
        : needs.HasFlag(Has.Postgres) && PostgresPrograms is null ? "Needs PostgreSQL. On Debian: apt-get install postgresql"
        : needs.HasFlag(Has.PgBouncer) && !File.Exists(PgBouncer) ? "Needs PgBouncer. On Debian: apt-get install pgbouncer"
        : needs.HasFlag(Has.Patroni) && !(File.Exists(Patroni) && File.Exists(HaProxy) && IsOnPath("etcd"))
            ? "Needs Patroni, HAProxy and etcd. On Debian: apt-get install patroni python3-etcd haproxy etcd-server"
        : needs.HasFlag(Has.Kubernetes) && !(IsOnPath("helm") && IsOnPath("kubectl") && IsOnPath("kube-apiserver") && IsOnPath("etcd"))
            ? "Needs kubernetes-helm, kubernetes-client, kubernetes-server and etcd, as conda-forge has them."
        : needs.HasFlag(Has.SeaweedFs) && !IsOnPath("weed") ? "Needs seaweedfs, as conda-forge has it."
        : needs.HasFlag(Has.FakeTime) && !IsInLibraries("faketime") ? "Needs libfaketime. On Debian: apt-get install libfaketime"
        : needs.HasFlag(Has.Bicep) && !IsOnPath("bicep") ? "Needs bicep, which .ci/install.sh puts into artifacts/tools/bin."
        : needs.HasFlag(Has.Zsh) && !IsOnPath("zsh") ? "Needs zsh."
        : needs.HasFlag(Has.PowerShell) && !IsOnPath("pwsh") ? "Needs PowerShell 7, as conda-forge has it."
        : needs.HasFlag(Has.Namespaces) && !MayMakeNamespaces() ? "Needs iproute2, CAP_SYS_ADMIN and CAP_NET_ADMIN."
        : needs.HasFlag(Has.WholeBankFile) && WholeBankFile is null ? "Needs shared/data/berka/trans.asc in or above the checkout."
        : null;

    private static bool IsOnPath(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Any(folder => File.Exists(Path.Combine(folder, OperatingSystem.IsWindows() ? program + ".exe" : program)));

    private static bool IsInLibraries(string name) => Directory.Exists("/usr/lib")
        && Directory.EnumerateDirectories("/usr/lib").Concat(["/usr/lib", "/usr/lib64"]).Any(one => Path.Exists(Path.Combine(one, name)));

    private static bool MayMakeNamespaces()
    {
        const ulong Needed = (1 << 21) | (1 << 12);
        return OperatingSystem.IsLinux() && IsOnPath("ip") && File.ReadLines("/proc/self/status")
            .Any(line => line.Split('\t') is ["CapEff:", var bits] && (Convert.ToUInt64(bits, 16) & Needed) == Needed);
    }

    private static string? FindAbove(string file)
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, file)))
            {
                return Path.Combine(folder.FullName, file);
            }
        }

        return null;
    }
}
