using System.Diagnostics;
using System.Net.Sockets;
using Synod.Gateway;
using Synod.Ledger;
using Synod.Storage.AzureTables;
using Synod.Storage.Postgres;
using Synod.Storage.Tables;

namespace Synod.Server;

/// <summary>The ledger in one process: a store, the embedded runtime and the gateway, put together.</summary>
public sealed class SynodServer : IAsyncDisposable
{
    private const string Name = "synod-server";
    private readonly StartingLedgers _starting = new();
    private readonly GatewayHost _host;
    private readonly WebApplication _app;
    private readonly TextWriter _output;
    private readonly LeaderStandby _standby;
    private readonly ShardGauges _gauges;
    private readonly TroubleGauge _troubles;
    private readonly TaskCompletionSource<string> _upgraded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Null without --store. It outlasts the store, which a server closes to stand by.
    private readonly ITableBackend? _backend;

    // Null until the addresses are bound.
    private Store? _store;

    // Null without --follow.
    private ReplicaHost? _replicaHost;

    // Both null without --member-port.
    private MemberNetwork? _network;
    private MemberFiles? _memberships;

    private SynodServer(ServerOptions options, TextWriter output)
    {
        _host = new GatewayHost(options, options.Urls, output);
        _app = _host.Build(
            Name, _starting, new LastBackup(() => _store?.BackupNote ?? _replicaHost?.BackupNote),
            builder => Configure(builder, options.Log));
        _app.MapImportPreview();
        if (options.Cosign is not null)
        {
            WitnessEndpoints.Map(_app, () => _replicaHost?.Replica.Witness);
        }

        _output = output;
        var start = new StartRetries(output.WriteLine);
        _backend = options.Stores.Any(PostgresUrl.IsOne)
            ? new PostgresBackend { LosslessFailover = options.LosslessFailover, Vaults = KeyVaultKeys.Connect, Start = start }
            : options.Stores.Count > 0 ? new AzureBackend { Start = start } : null;
        _standby = new LeaderStandby(
            stop => OpenStoreAsync(options, stop), _starting, TimeProvider.System,
            _app.Services.GetRequiredService<ILogger<LeaderStandby>>());
        _gauges = new ShardGauges(() => _standby.Shards, () => []);
        _troubles = new TroubleGauge(() => _starting.Health.Troubles);
    }

    /// <summary>The addresses that it listens on, with the ports actually bound.</summary>
    public IReadOnlyCollection<string> Addresses => [.. _app.Urls];

    /// <inheritdoc cref="LeaderStandby.Ledgers"/>
    internal LocalLedgers? Ledgers => _standby.Ledgers;

    /// <summary>All routes of the server.</summary>
    internal IEnumerable<Endpoint> Endpoints => ((IEndpointRouteBuilder)_app).DataSources.SelectMany(source => source.Endpoints);

    /// <summary>
    /// Listens, opens the store and recovers all ledgers. Until that is done, requests are refused as <c>starting</c>.
    /// </summary>
    /// <remarks>
    /// The addresses are bound first. A process that cannot bind them must not create, write or take over anything: the previous leader
    /// would yield to a process that is about to exit.
    /// </remarks>
    /// <exception cref="StoreDirectoryException">The data directory cannot be used.</exception>
    /// <exception cref="ServerStartException">
    /// The certificate, the provider or the store on tables cannot be used, an address cannot be bound, or a ledger cannot be recovered.
    /// </exception>
    /// <exception cref="OperationCanceledException">It was told to stop before it was ready.</exception>
    public static async Task<SynodServer> StartAsync(
        ServerOptions options, TextWriter output, CancellationToken cancellationToken)
    {
        if (options.FindConflict() is { } conflict)
        {
            throw new ServerStartException(conflict);
        }

        var watch = Stopwatch.StartNew();
        SynodServer? server = null;
        try
        {
            server = new SynodServer(options, output);
            await server.ListenAsync(options, cancellationToken);
            await (options.IsFollower ? server.FollowAsync(options) : server.OpenAsync(options, watch, cancellationToken));
            await StartReport.ListeningAsync(output, server.Addresses, options);
            return server;
        }
        catch (Exception e)
        {
            if (server is not null)
            {
                // Requests that arrived meanwhile are answered before their services are disposed of.
                await server._app.StopAsync(CancellationToken.None);
                await server.DisposeAsync();
            }

            if (e is KeyFileException or StoreException or UnavailableException
                or IOException or FormatException or InvalidOperationException)
            {
                throw new ServerStartException(e.Message, e);
            }

            throw;
        }
    }

    /// <summary>Serves until SIGTERM, Ctrl+C or the token, then drains: accepted requests are answered.</summary>
    /// <exception cref="ServerStartException">It has ended because another store has taken this one's place, or for an upgrade.</exception>
    public async Task RunUntilStoppedAsync(CancellationToken cancellationToken)
    {
        var shutdown = _app.WaitForShutdownAsync(cancellationToken);
        await Task.WhenAny(shutdown, _standby.Replaced, _upgraded.Task);
        _app.Lifetime.StopApplication();
        await shutdown;
        await StopAsync();
        if (_standby.Replaced.IsCompleted)
        {
            throw new ServerStartException((await _standby.Replaced).Message);
        }

        if (_upgraded.Task.IsCompleted)
        {
            throw new ServerStartException(await _upgraded.Task);
        }
    }

    /// <summary>Drains and closes: the gateway first, since its last requests need the ledgers.</summary>
    public async Task StopAsync()
    {
        await _output.WriteLineAsync("Draining");
        await _app.StopAsync();
        await _standby.StopAsync();
        await _output.WriteLineAsync("Stopped");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _gauges.Dispose();
        _troubles.Dispose();
        await _standby.DisposeAsync();
        if (_backend is IAsyncDisposable backend)
        {
            await backend.DisposeAsync();
        }

        if (Interlocked.Exchange(ref _replicaHost, null) is { } follower)
        {
            await follower.DisposeAsync();
        }

        if (_network is not null)
        {
            await _network.DisposeAsync();
        }

        _memberships?.Dispose();
    }

    private static void Configure(WebApplicationBuilder builder, LogFormat log)
    {
        builder.Services.AddHostedService<Gen2Collector>();
        builder.LogToConsole(log, new Dictionary<string, LogLevel>
        {
            ["Microsoft"] = LogLevel.Warning,

            // At any level, this category makes an unused activity and logging scope for each request. The gateway logs failures itself.
            ["Microsoft.AspNetCore.Hosting.Diagnostics"] = LogLevel.None,

            // A failed start is reported once, by us. An error that ends a running host is critical.
            ["Microsoft.Extensions.Hosting.Internal.Host"] = LogLevel.Critical,
            ["Synod"] = LogLevel.Warning,
        });
    }

    private async Task<Store> OpenOrCreateAsync(ServerOptions options, CancellationToken cancellationToken)
    {
        if (_backend is null)
        {
            var rules = DirectoryRules.Of(options) with { HasFirstKey = options.FirstKey is not null };
            return DirectoryStore.Open(options.Data, options.Acceptors, options.Origin, options.Key, options.MaxFormat, rules);
        }

        try
        {
            return await TablesStore.OpenAsync(
                _backend, options.Stores, options.Acceptors, options.Origin, options.ServiceId, options.Key!,
                id => options.Data ?? IndexDirectory.Scratch(id), ownsIndex: false,
                new IndexSettings(options.IndexBlobs, options.IndexCacheMib), options.MaxFormat,
                new CreationRules(options.Data, options.MustExist, options.Create), cancellationToken);
        }
        catch (Exception e) when (e is TableStoreException or StoreDirectoryException)
        {
            throw new ServerStartException(e.Message, e);
        }
    }

    private async Task ListenAsync(ServerOptions options, CancellationToken cancellationToken)
    {
        try
        {
            await _app.StartAsync(cancellationToken);
        }
        catch (SocketException e)
        {
            // The system's message does not name the address. Causes: an address of another machine, or a port that this user may not bind.
            throw new ServerStartException($"Cannot listen on '{options.Urls}': {e.Message}", e);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // An address that is taken, a certificate, a setting of the web server: the message names it.
            throw new ServerStartException(e.Message, e);
        }
    }

    private async Task OpenAsync(ServerOptions options, Stopwatch watch, CancellationToken cancellationToken)
    {
        _network = MemberPort.Listen(options, _app.Services.GetRequiredService<ILogger<MemberNetwork>>());
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _app.Lifetime.ApplicationStopping);
        var open = () => _standby.OpenAsync(stopping.Token);
        var recovered = await (_backend?.Start.RunAsync(open, stopping.Token) ?? open());
        await ReportAsync(_store!, recovered, watch.Elapsed);
        var serve = () => _standby.ServeAsync(stopping.Token);
        await (_backend?.Start.RunAsync(serve, stopping.Token) ?? serve());
        if (_network is not null)
        {
            await _output.WriteLineAsync($"Members connect to {_network.Address}");
        }
    }

    private async Task FollowAsync(ServerOptions options)
    {
        var own = options.PublicUrl is { } url ? [url] : Addresses;
        var isNew = DirectoryStore.CheckIsNew(options.Data, options.MustExist);
        _replicaHost = await ReplicaHost.OpenAsync(options, _host.Access, own, _app.Services.GetRequiredService<ILoggerFactory>());
        if (isNew)
        {
            await _output.WriteLineAsync(Store.CreationNotice);
        }

        await _host.OpenAccessAsync(new AccessFile(_replicaHost.Store.Root), _replicaHost.Store.Signer, CancellationToken.None);
        foreach (var warning in _replicaHost.Replica.Warnings)
        {
            await _output.WriteLineAsync("Warning: " + warning);
        }

        await _output.WriteLineAsync($"Data in {_replicaHost.Store.Root}, a copy of {string.Join(" or ", options.Follows)}");
        if (_replicaHost.Replica.Witness is { Key: var key })
        {
            await _output.WriteLineAsync($"witness {key.Name} {key} {own.First().TrimEnd('/')}{WitnessEndpoints.Prefix}");
        }

        _starting.Open(_replicaHost.Replica);
        _replicaHost.Start();
    }

    private async Task<OpenLedgers> OpenStoreAsync(ServerOptions options, CancellationToken cancellationToken)
    {
        _store = await OpenOrCreateAsync(options, cancellationToken);
        if (_store.IsNew)
        {
            await _output.WriteLineAsync(Store.CreationNotice);
        }

        _ = _store.Upgraded?.ContinueWith(_upgraded.TrySetFromTask, TaskScheduler.Default);
        try
        {
            await _host.OpenAccessAsync(_store.Keys!, _store.Signer, cancellationToken);
        }
        catch
        {
            await _store.DisposeAsync();
            throw;
        }

        _memberships ??= _network is null ? null : new MemberFiles(_store.Place, _network);
        var logs = _app.Services.GetRequiredService<ILoggerFactory>();
        var open = _store.OpenLedgers(new ShardOptions(options), options.WarnAt, TimeProvider.System, logs, _memberships, _host.Witnesses);
        _host.Access.CountIn(open.Ledgers.StateMemory);
        return open;
    }

    private async Task ReportAsync(Store store, IReadOnlyList<KeyValuePair<ShardKey, ShardRecovery>> recovered, TimeSpan took)
    {
        foreach (var warning in store.Warnings)
        {
            await _output.WriteLineAsync("Warning: " + warning);
        }

        var acceptors = StartReport.Count(store.Acceptors.Plan.Acceptors.Count, "acceptor");
        await _output.WriteLineAsync($"Data in {store.Place}, {acceptors}, origin {store.Origin}");
        if (store.IsNew)
        {
            return;
        }

        foreach (var (shard, recovery) in recovered)
        {
            await _output.WriteLineAsync(
                $"Recovered {shard}: block {recovery.Height} (snapshot at {recovery.SnapshotHeight}), "
                + $"{StartReport.Count(recovery.Entries, "entry", "entries")}, {StartReport.Count(recovery.Accounts, "account")}");
        }

        await _output.WriteLineAsync($"Recovered {StartReport.Count(recovered.Count, "shard")} in {(long)took.TotalMilliseconds} ms");
    }
}

/// <summary>The server cannot start. The message is for an operator and says what to do.</summary>
public sealed class ServerStartException(string message, Exception? inner = null) : Exception(message, inner);
