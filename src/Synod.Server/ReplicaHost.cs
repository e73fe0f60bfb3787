using Synod.Proofs;

namespace Synod.Server;

/// <summary>A read replica on a data directory, with its connections to the sources.</summary>
internal sealed class ReplicaHost : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ReplicaDirectory _directory;
    private readonly InheritedLock _lock;
    private readonly HttpBlockSource[] _sources;
    private readonly ReplicaGauges _gauges;
    private readonly StoreMonitor _monitor;

    // A redirect would take the key to another host.
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        ConnectTimeout = Timeouts.SourceConnect,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    })
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    private Task _running = Task.CompletedTask;

    private ReplicaHost(
        ReplicaDirectory directory, ServerOptions options, AccessControl access, IReadOnlyList<VerifierKey> trusted, string? own,
        ILoggerFactory logs)
    {
        _directory = directory;
        _lock = new InheritedLock(access, directory, options.Follows);
        var registration = new ReplicaRegistration(directory, own);
        _sources = [.. options.Follows.Select(source => new HttpBlockSource(_http, source, own, _lock, registration))];
        _monitor = new StoreMonitor(
            () => DiskUsage.Measure(Store.Index, [Store.Root]), BackupNote, options.WarnAt, TimeProvider.System,
            logs.CreateLogger<ReadReplica>(), () => [.. _sources.Select(source => source.Warning).OfType<string>()]);
        var ports = directory.PortsFor(_sources, TimeProvider.System) with
        {
            KeepsDeleted = options.KeepsDeleted || directory.KeepsDeleted,
            Mending = Store.Mending(),
            Warnings = () => [.. Store.Warnings, .. _monitor.Warnings],
            Witness = options.Cosign is { } name ? (name, directory) : null,
        };
        Replica = new ReadReplica(ports, trusted, new ShardOptions(options), logs);
        _gauges = new ReplicaGauges(Replica);
    }

    public ReadReplica Replica { get; }

    public SqliteStoreDirectory Store => _directory.Store;

    public IBackupNote BackupNote => new BackupNoteFile(Store.Root);

    /// <summary>Opens or creates the directory, and reads the copy.</summary>
    /// <param name="access">The replica's own API keys, which the caller opens afterwards.</param>
    /// <param name="addresses">Where this process listens.</param>
    /// <param name="logs">The read replica's logs.</param>
    /// <exception cref="ServerStartException">The file of trusted keys cannot be used.</exception>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    /// <exception cref="UnavailableException">The copy cannot be read.</exception>
    public static async Task<ReplicaHost> OpenAsync(
        ServerOptions options, AccessControl access, IEnumerable<string> addresses, ILoggerFactory logs)
    {
        var trusted = ReadTrust(options.Trust!);
        var own = addresses.FirstOrDefault(address => Uri.TryCreate(address, UriKind.Absolute, out var url) && url.Host != "unix");
        var directory = await ReplicaDirectory.OpenOrCreateAsync(
            options.Data ?? DirectoryStore.DefaultPath, TimeProvider.System, options.MaxFormat);
        var host = new ReplicaHost(directory, options, access, trusted, own, logs);
        try
        {
            directory.Watch(cosigns: options.Cosign is not null, options.AcceptCopy);
            await host._lock.OpenAsync();
            await directory.NoteFirstStartAsync();
            await directory.KeepSourcesAsync(host._sources.Select(source => source.Name));
            if (options.KeepsDeleted || options.Cosign is not null)
            {
                await directory.KeepDeletedAsync();
            }

            await host.Replica.LoadAsync();
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <summary>Begins to follow.</summary>
    public void Start() => _running = Task.Run(() => Replica.RunAsync(_stop.Token));

    public async ValueTask DisposeAsync()
    {
        _gauges.Dispose();
        _monitor.Dispose();
        await _stop.CancelAsync();
        await _running;
        await Replica.EndAsync();
        await _directory.DisposeAsync();
        _http.Dispose();
        _stop.Dispose();
    }

    private static IReadOnlyList<VerifierKey> ReadTrust(string path)
    {
        try
        {
            return TrustedKeys.Parse(InputFile.ReadAllText(path)) is { Count: > 0 } keys ? keys : throw new FormatException("It is empty.");
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new ServerStartException($"'{path}' cannot be used as a file of trusted keys. {e.Message}", e);
        }
    }
}
