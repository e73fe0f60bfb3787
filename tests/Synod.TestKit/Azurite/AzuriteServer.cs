using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Synod.Azurite;

/// <summary>
/// An emulator of Azure's table or blob service in a process of its own, on a port of its own, with everything in memory. A test that
/// does not stop it takes an account of <see cref="SharedAzurite"/> instead.
/// </summary>
/// <remarks>
/// It ends when this process does, however that ends: the shell that becomes the emulator leaves behind a watcher, which
/// interrupts it as soon as nobody holds the other end of its standard input.
/// </remarks>
public sealed class AzuriteServer : IAsyncDisposable
{
    // The emulator's documented default account: no secret.
    public const string Account = "devstoreaccount1";
    public const string Key = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

    internal const string Tables = "Table";
    internal const string Blobs = "Blob";

    // What a shell starts in the background has no standard input of its own, so another descriptor keeps it.
    private const string EndWithStandardInput =
        "exec 3<&0; { read -r _ <&3; kill -INT $$; } >/dev/null 2>&1 & exec \"$@\" 3<&-";

    // In an update Azurite measures the JSON, in which bytes take a third more room, where Azure measures the entity: large
    // blocks could not be written over a promise. The client has Azure's limit, and keeps to it.
    private const string MeasureAsAzureDoes = """
        const main = require("fs").realpathSync(process.argv[1]);
        require(require("path").join(main, "../utils/constants")).ENTITY_SIZE_MAX = 2 << 20;
        """;

    // Azurite finds an entity through the index of its RowKey. All votes have the same one, so each request would scan the table.
    // The first key of a query selects the index.
    private const string FindByPartition = """
        const { prototype } = require(require.resolve("lokijs", { paths: [main] })).Collection;
        const findOne = prototype.findOne;
        prototype.findOne = function (query) {
          return findOne.call(this, query?.PartitionKey === undefined ? query : { PartitionKey: query.PartitionKey, ...query });
        };
        """;

    // Another process may take the port between its choice and its use.
    private const int Tries = 5;

    private readonly Process _process;
    private readonly string _service;
    private readonly string _folder;
    private readonly StringBuilder _output = new();
    private readonly TaskCompletionSource<bool> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private AzuriteServer(string service, int port, IEnumerable<string> accounts)
    {
        _service = service;
        _folder = Directory.CreateTempSubdirectory("synod-azurite-").FullName;
        Endpoint = new Uri(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}/{Account}"));
        _process = new Process
        {
            StartInfo = new ProcessStartInfo("sh", ["-c", EndWithStandardInput, "sh", .. Command(service, port)])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                WorkingDirectory = _folder,
            },
            EnableRaisingEvents = true,
        };
        var patches = Path.Combine(_folder, "patches.js");
        File.WriteAllText(patches, service == Tables ? MeasureAsAzureDoes + FindByPartition : "");
        _process.StartInfo.Environment["NODE_OPTIONS"] = "--require=" + patches;
        _process.StartInfo.Environment["AZURITE_ACCOUNTS"] = string.Join(';', accounts.Select(account => $"{account}:{Key}"));
        _process.OutputDataReceived += (_, line) => Hear(line.Data);
        _process.ErrorDataReceived += (_, line) => Hear(line.Data);
        _process.Exited += (_, _) => _started.TrySetResult(false);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The address of its service.</summary>
    public Uri Endpoint { get; }

    /// <summary>What a client connects with.</summary>
    public string ConnectionString => AccountNamed(Account).ConnectionString;

    /// <summary>The id of its process.</summary>
    public int ProcessId => _process.Id;

    /// <summary>The processor time that it has used.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    /// <summary>Starts an emulator of tables, and returns when it serves.</summary>
    public static Task<AzuriteServer> StartAsync() => StartAsync(Tables, [Account]);

    /// <summary>Starts an emulator of blobs, and returns when it serves.</summary>
    public static Task<AzuriteServer> StartBlobsAsync() => StartAsync(Blobs, [Account]);

    /// <summary>Starts an emulator of <see cref="Tables"/> or <see cref="Blobs"/> with these accounts.</summary>
    internal static async Task<AzuriteServer> StartAsync(string service, IEnumerable<string> accounts)
    {
        using var time = new TestKit.FixtureTime("Azurite");
        for (var attempt = 1; ; attempt++)
        {
            var server = new AzuriteServer(service, FreePort(), accounts);
            if (await server._started.Task)
            {
                return server;
            }

            await server.DisposeAsync();
            if (attempt == Tries)
            {
                throw new InvalidOperationException("The emulator does not start: " + server._output);
            }
        }
    }

    internal EmulatedAccount AccountNamed(string name) => new(_service, name, new Uri(Endpoint, name));

    /// <summary>Interrupts it and waits for its end.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static string[] Command(string service, int port) =>
    [
        service == Tables ? AzuritePackage.ProgramPath : Path.Combine(Path.GetDirectoryName(AzuritePackage.ProgramPath)!, "azurite-blob"),
        "--silent", "--disableTelemetry", "--skipApiVersionCheck", "--inMemoryPersistence",
        service == Tables ? "--tableHost" : "--blobHost", "127.0.0.1",
        service == Tables ? "--tablePort" : "--blobPort", port.ToString(CultureInfo.InvariantCulture),
    ];

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private void Hear(string? line)
    {
        if (line is null)
        {
            return;
        }

        lock (_output)
        {
            _output.AppendLine(line);
        }

        if (line.Contains(_service == Tables ? "successfully started" : "successfully listens", StringComparison.Ordinal))
        {
            _started.TrySetResult(true);
        }
    }
}
