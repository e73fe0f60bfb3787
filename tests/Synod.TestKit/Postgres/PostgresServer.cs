using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Synod.TestKit;

/// <summary>
/// PostgreSQL in a folder of its own, on a loopback port, with fsync on. The role <c>synod</c> has a password, is no superuser, and owns
/// the database <c>books</c>, which sorts as English does. A test that neither stops nor configures it takes a database of
/// <see cref="SharedPostgresServer"/> instead.
/// </summary>
internal sealed class PostgresServer : PostgresDatabase, IAsyncDisposable
{
    private readonly Scratch _directory;
    private Process? _process;

    private PostgresServer(Scratch directory)
        : base("books") => _directory = directory;

    /// <summary>Its port. A stopped copy may take that of its original.</summary>
    public string Port { get; set; } = Ports.Free();

    /// <summary>The folder of its socket, which its programs may write to.</summary>
    public string Root => _directory.Root;

    public string Data => _directory.Data;

    /// <summary>The id of its first process, while it runs.</summary>
    public int ProcessId => _process!.Id;

    protected override PostgresServer Server => this;

    /// <summary>Creates a server, and starts it with some settings.</summary>
    public static async Task<PostgresServer> CreateAsync(params string[] settings)
    {
        using var time = new FixtureTime("PostgreSQL");
        var server = await InitializeAsync();
        await server.StartAsync(settings);
        await server.RunAsync(
            "psql", "-c", $"create role synod login password '{Password}'", "-c", "create database books owner synod", "postgres");
        return server;
    }

    /// <summary>Creates a stopped server without the role and the database.</summary>
    public static async Task<PostgresServer> InitializeAsync()
    {
        var server = await EmptyAsync();
        await server.RunAsync(
            "initdb", "-U", Admin, "--auth-local=trust", "--auth-host=scram-sha-256", "-E", "UTF8", "--locale=C", "--locale-provider=icu",
            "--icu-locale=en-US", "--wal-segsize=1", "--no-sync");
        return server;
    }

    /// <summary>Creates only the folder of a server, or takes over an empty one.</summary>
    public static async Task<PostgresServer> EmptyAsync(string? root = null)
    {
        var server = new PostgresServer(root is null ? new Scratch() : Scratch.At(root));
        await OwnAsync(server.Root);
        return server;
    }

    /// <summary>Takes a base backup, as a stopped server.</summary>
    public async Task<PostgresServer> CopyAsync(bool asStandby = false)
    {
        var copy = await EmptyAsync();
        await RunAsync("pg_basebackup", ["-D", copy.Data, "--checkpoint=fast", "--no-sync", .. asStandby ? ["-R"] : Array.Empty<string>()]);
        return copy;
    }

    /// <summary>Starts it, with settings such as <c>fsync=off</c>. After a crash it first recovers.</summary>
    public async Task StartAsync(params string[] settings)
    {
        string[] all =
        [
            "listen_addresses=127.0.0.1", $"unix_socket_directories={Root}", "shared_buffers=16MB", "log_line_prefix=%m [%p] (%d) ",
            .. settings,
        ];
        var process = _process = Launch("postgres", [.. all.Select(setting => "--" + setting)]);
        await Eventually.TrueAsync(async () => process.HasExited || (await Tool.TryAsync(StartOf("pg_isready", []))).ExitCode == 0);
        if (process.HasExited)
        {
            throw new InvalidOperationException(await File.ReadAllTextAsync(_directory["postgres.log"]));
        }
    }

    /// <summary>Shuts it down cleanly. Its standbys get all commits.</summary>
    public Task StopAsync() => EndAsync("INT");

    /// <summary>Ends it as a crash does: nothing is finished, and nothing flushed.</summary>
    public Task CrashAsync() => EndAsync("QUIT");

    /// <summary>Sends SIGKILL to all its processes.</summary>
    public async Task KillAsync()
    {
        await FreezeAsync();
        var children = await SignalChildrenAsync("KILL");
        await EndAsync("KILL");

        // The next start is refused while one of them has the shared memory.
        await Eventually.TrueAsync(() => !children.Any(child => Directory.Exists($"/proc/{child}/cwd")));
    }

    public Task FreezeAsync() => SignalAllAsync("STOP");

    public Task ThawAsync() => SignalAllAsync("CONT");

    /// <summary>Runs one of PostgreSQL's programs on this server, as the superuser.</summary>
    public Task<string> RunAsync(string program, params string[] arguments) => Tool.RunAsync(StartOf(program, arguments));

    /// <summary>Starts a program as the server's user, with a log in <see cref="Root"/>.</summary>
    public Process Launch(string program, params string[] arguments) => Process.Start(StartOf(
        "/bin/sh", ["-c", "exec \"$@\" >>\"$0\" 2>&1", _directory[Path.GetFileName(program) + ".log"], PathOf(program), .. arguments]))!;

    /// <summary>Writes a file in <see cref="Root"/> that only the server's user may read, and returns its path.</summary>
    public async Task<string> WriteAsync(string name, string text)
    {
        await Tool.RunAsync("chmod", "600", _directory.Write(name, text));
        await OwnAsync(_directory[name]);
        return _directory[name];
    }

    /// <summary>
    /// Writes a self-signed certificate for 127.0.0.1 and for a host name, and returns its path. Its key has that path with <c>.key</c>.
    /// </summary>
    public async Task<string> WriteCertificateAsync(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (new CertificateRequest("CN=" + name, key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddIpAddress(IPAddress.Loopback);
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        await WriteAsync(name + ".pem.key", key.ExportPkcs8PrivateKeyPem());
        return await WriteAsync(name + ".pem", certificate.ExportCertificatePem());
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            await ThawAsync();
            await CrashAsync();
        }

        _directory.Dispose();
    }

    private static string PathOf(string program) => Path.Combine(ThisMachine.PostgresPrograms!, program);

    private static Task OwnAsync(string path) => Environment.IsPrivilegedProcess ? Tool.RunAsync("chown", Admin, path) : Task.CompletedTask;

    // The programs refuse to run as root.
    private ProcessStartInfo StartOf(string program, string[] arguments)
    {
        var start = Environment.IsPrivilegedProcess
            ? new ProcessStartInfo("setpriv", ["--reuid", Admin, "--regid", Admin, "--init-groups", PathOf(program), .. arguments])
            : new ProcessStartInfo(PathOf(program), arguments);
        var variables = start.Environment;
        start.WorkingDirectory = variables["HOME"] = variables["PGHOST"] = Root;
        (variables["PGDATA"], variables["PGPORT"], variables["PGUSER"], variables["PGDATABASE"]) = (Data, Port, Admin, "books");
        return start;
    }

    private async Task EndAsync(string signal)
    {
        using var process = _process!;
        _process = null;
        await Tool.RunAsync("kill", "-s", signal, $"{process.Id}");
        await process.WaitForExitAsync();
    }

    private async Task SignalAllAsync(string signal)
    {
        await Tool.RunAsync("kill", "-s", signal, $"{_process!.Id}");
        await SignalChildrenAsync(signal);
    }

    // Each child has a process group of its own, and may end by itself meanwhile.
    private async Task<string[]> SignalChildrenAsync(string signal)
    {
        var listed = await Tool.TryAsync(new ProcessStartInfo("pgrep", ["-P", $"{_process!.Id}"]));
        var children = listed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await Tool.TryAsync(new ProcessStartInfo("kill", ["-s", signal, .. children]));
        return children;
    }
}
