using System.Net;
using System.Net.Sockets;
using Orleans.Serialization;
using Synod.Gateway;
using Synod.Grains;
using Synod.Orleans;
using Synod.Storage.Sqlite;

namespace Synod.Silo;

/// <summary>One silo: votes in tables or on nodes, an index on disk, the grains and the gateway, put together.</summary>
/// <remarks>
/// The gateway is an application of its own and starts first. All checks come before the silo joins the cluster, since it would take the
/// place of one that runs at the same address. While the silo reads its shards, the gateway reports its progress.
/// </remarks>
public sealed class SynodSilo : IAsyncDisposable
{
    private const string Name = "synod-silo";

    // The share of a stop that open requests may take. The rest is for the shards, and for leaving the cluster.
    private static readonly TimeSpan MaxDrain = SiloCommand.MaxStop * 0.8;

    private readonly IHost _silo;
    private readonly WebApplication _gateway;
    private readonly SiloStore _store;
    private readonly IDisposable? _indexLock;
    private readonly AccessControl _access;
    private readonly TextWriter _output;

    private SynodSilo(SiloOptions options, IHost silo, SiloStore store, IDisposable? indexLock, GatewayHost host, TextWriter output)
    {
        _silo = silo;
        _store = store;
        _indexLock = indexLock;
        _access = host.Access;
        _output = output;
        _gateway = host.Build(Name, Ledgers, new LastBackup(() => store.BackupNote), builder =>
        {
            ConfigureGateway(builder, options);
            builder.Services.AddSingleton<IStartupFilter>(silo.Services.GetRequiredService<GatewayPipeline>());
        });

        // If either host stops, the other stops too.
        var (one, other) = (LifetimeOf(_silo), LifetimeOf(_gateway));
        one.ApplicationStopping.Register(other.StopApplication);
        other.ApplicationStopping.Register(one.StopApplication);
    }

    /// <summary>The addresses that the HTTP API listens on, with the ports actually bound.</summary>
    public IReadOnlyCollection<string> Addresses => [.. _gateway.Urls];

    /// <summary>The ledgers of the whole cluster, as this silo reaches them.</summary>
    internal ILedgerService Ledgers => _silo.Services.GetRequiredService<ILedgerService>();

    /// <summary>Opens the store, listens, reads the shards of this silo, and joins the cluster.</summary>
    /// <exception cref="SiloStartException">
    /// The store, the key or the index cannot be used, an address cannot be bound, or the cluster cannot be joined.
    /// </exception>
    public static Task<SynodSilo> StartAsync(SiloOptions options, TextWriter output, CancellationToken cancellationToken) =>
        StartAsync(options, output, ownsProcess: false, onStopping: () => { }, cancellationToken);

    /// <summary>The same, with a callback for the beginning of a stop, which may come before the start has ended.</summary>
    /// <remarks>Only a silo that owns its process rehearses: in another one, listeners would count the rehearsal's metrics.</remarks>
    internal static async Task<SynodSilo> StartAsync(
        SiloOptions options, TextWriter output, bool ownsProcess, Action onStopping, CancellationToken cancellationToken)
    {
        output = ConsoleLog.LinesOf(output, options.Log, "Synod.Silo");
        SynodSilo? silo = null;
        SiloStore? store = null;
        IDisposable? indexLock = null;
        try
        {
            if (options.FindConflict() is { } conflict)
            {
                throw new SiloStartException(conflict);
            }

            var machine = options.Machines is null ? null : LocationOf(options);
            if (machine is not null)
            {
                options = options with { Advertise = machine.Own.Address, HasSiloTls = true, HasGatewayTls = HasGatewayTls(options) };
            }

            // Before any port opens: a second replica at this silo's address would declare the first one dead.
            indexLock = options.HasExclusiveIndex
                ? await IndexDirectory.OwnAsync(options.Data!, output.WriteLine, cancellationToken)
                : null;
            RequireFree(SynodCluster.ListeningAddress(options), options.SiloPort);
            RequireFree(SynodCluster.ListeningAddress(options), options.GatewayPort);
            var host = new GatewayHost(options, options.Urls, output, options.HasGatewayTls);
            var kind = await OpenStoreAsync(options, machine, host, output, cancellationToken);
            store = kind.Store;
            var orleans = BuildSilo(options, kind, host.Access, host.Certificate);
            if (ownsProcess && !options.IsAlone)
            {
                await RehearseAsync(orleans.Services, kind, host, output, cancellationToken);
                if (machine is not null && !orleans.Services.GetRequiredService<StandbyFirst>().IsWanted)
                {
                    await EndedSilos.TryDeclareDeadAsync(orleans.Services.GetRequiredService<IMembershipTable>(), cancellationToken);
                }
            }

            silo = new SynodSilo(options, orleans, store, indexLock, host, output);
            LifetimeOf(silo._silo).ApplicationStopping.Register(onStopping);
            await silo._gateway.StartAsync(cancellationToken);
            await silo._silo.StartAsync(cancellationToken);
            if (store.Upgraded is not null)
            {
                // This read notices an upgrade that began before the silo was listed.
                await orleans.Services.GetRequiredService<FormatGate>().TryReadAsync();
            }

            await silo.ReportAsync(options, kind);
            return silo;
        }
        catch (Exception e)
        {
            await (silo?.DisposeAsync() ?? store?.DisposeAsync() ?? ValueTask.CompletedTask);
            indexLock?.Dispose();
            throw e is OperationCanceledException ? e : new SiloStartException(e.Message, e);
        }
    }

    /// <summary>The node that options with <see cref="SiloOptions.Machines"/> stand for.</summary>
    /// <exception cref="MachineRefusedException">This node's address or port cannot be derived.</exception>
    public static NodeLocation LocationOf(SiloOptions options)
    {
        var machines = options.Machines ?? throw new ArgumentException("The options name no machines.", nameof(options));
        return new NodeLocation(machines, machines.FindOwn(options.Advertise, options.NodePort), options.Data ?? "./data", options.Key)
        {
            Origin = options.Origin,
            MustExist = options.MustExist,
            Connect = KeyVaultKeys.Connect,
            FailoverAfter = options.FailoverAfter,
        };
    }

    /// <summary>
    /// Serves until SIGTERM, Ctrl+C or the token, then leaves the cluster: its shards answer their waiting commands, and move.
    /// </summary>
    /// <exception cref="SiloStartException">It has ended because another store has taken this one's place, or for an upgrade.</exception>
    public async Task RunUntilStoppedAsync(CancellationToken cancellationToken)
    {
        var shutdown = _gateway.WaitForShutdownAsync(cancellationToken);
        await Task.WhenAny(shutdown, _store.Upgraded ?? shutdown);
        LifetimeOf(_gateway).StopApplication();
        await shutdown;
        await _output.WriteLineAsync("Leaving");
        await _gateway.StopAsync(CancellationToken.None);
        await _silo.StopAsync(CancellationToken.None);
        if (Ledgers.Unavailable is { Reason: UnavailableReason.Fenced } fence)
        {
            throw new SiloStartException(fence.Message);
        }

        if (_store.Upgraded is { IsCompleted: true } upgraded)
        {
            throw new SiloStartException(await upgraded);
        }

        await _output.WriteLineAsync("Stopped");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _gateway.DisposeAsync();
        _silo.Dispose();
        await _store.DisposeAsync();
        _indexLock?.Dispose();
    }

    private static bool HasGatewayTls(SiloOptions options) => options.HasGatewayTls || options.Certificate is not null;

    private static async Task<IClusterKind> OpenStoreAsync(
        SiloOptions options, NodeLocation? machine, GatewayHost host, TextWriter output, CancellationToken cancellationToken)
    {
        await using var wait = new StoreWait(host, output);
        var kind = machine is null
            ? await TableCluster.OpenAsync(options, wait.Report, cancellationToken)
            : await NodeCluster.OpenAsync(machine, host, output, wait.Report, cancellationToken);
        var store = kind.Store;
        try
        {
            await (store.IsNew ? output.WriteLineAsync(Store.CreationNotice) : Task.CompletedTask);
            host.Access.OnKeys = store.RememberKeys;
            await store.RunStartStepAsync(() => host.OpenAccessAsync(store.Keys!, store.Signer, cancellationToken), cancellationToken);
            return kind;
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }
    }

    // Before the gateway is built, since metrics and traces are collected from then on.
    private static async Task RehearseAsync(
        IServiceProvider silo, IClusterKind kind, GatewayHost host, TextWriter output, CancellationToken cancellationToken)
    {
        ScratchStore.DeleteAbandoned(Path.GetTempPath());
        if (!await ServingSilos.CanWaitAsync(silo, kind, cancellationToken))
        {
            return;
        }

        var waiting = new WaitingGateway(TextWriter.Null);
        waiting.Report(new NodeWait("The silo is warming up.", ""));
        await using var server = await waiting.ListenAsync(host.Urls, host.Certificate);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var rehearsal = Rehearsal.FindProblemAsync(
            Path.GetTempPath(), onNodes: kind.NodeId is not null, silo.GetRequiredService<Serializer>(), end.Token);
        var needed = ServingSilos.UntilNeededAsync(silo, kind, end.Token);
        await Task.WhenAny(rehearsal, needed);
        await end.CancelAsync();
        await Task.WhenAll(rehearsal, needed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (needed.IsCompletedSuccessfully)
        {
            return;
        }

        silo.GetRequiredService<StandbyFirst>().IsWanted = true;
        if (await rehearsal is { } problem)
        {
            await output.WriteLineAsync($"Warning: The silo could not warm up, so its first payments as a leader are slower. {problem}");
        }
    }

    private static IHost BuildSilo(SiloOptions options, IClusterKind kind, AccessControl access, CertificateFile? certificate)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        LogToConsole(builder, options);
        var isTraced = builder.ExportTelemetry(Name, hasTraces: false);
        builder.UseOrleans(silo =>
        {
            silo.AddSynod(options, kind, access, certificate);
            silo.AddApiGrain(_ => new GatewayPipeline());
            if (isTraced)
            {
                silo.AddActivityPropagation();
            }
        });
        return builder.Build();
    }

    private static void ConfigureGateway(WebApplicationBuilder builder, SiloOptions options)
    {
        // Saves each request two changes of thread: it runs on the pool thread that received it, and its answer is sent by the thread that
        // wrote it. So a request must never block a thread while it waits for its body.
        builder.WebHost.UseSockets(sockets => sockets.UnsafePreferInlineScheduling = true);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = MaxDrain);
        LogToConsole(builder, options);
    }

    private static void LogToConsole(IHostApplicationBuilder builder, SiloOptions options) => builder.LogToConsole(
        options.Log,
        new Dictionary<string, LogLevel>
        {
            ["Microsoft"] = LogLevel.Warning,

            // At any level, this category makes an unused activity and logging scope for each request.
            ["Microsoft.AspNetCore.Hosting.Diagnostics"] = LogLevel.None,
            ["Orleans"] = LogLevel.Warning,

            // A silent silo would cause dozens of timeouts a second. Its demotion is logged instead.
            ["Orleans.Runtime.CallbackData"] = LogLevel.Error,
            ["Polly"] = LogLevel.Warning,
            ["Synod"] = LogLevel.Warning,
            ["Synod.Grains"] = LogLevel.Information,
            ["Synod.Runtime.SiloShards"] = LogLevel.Information,
        });

    private static IHostApplicationLifetime LifetimeOf(IHost host) => host.Services.GetRequiredService<IHostApplicationLifetime>();

    private static void RequireFree(IPAddress address, int port)
    {
        try
        {
            using var listener = new TcpListener(address, port);
            listener.Start();
        }
        catch (SocketException e)
        {
            throw new SiloStartException($"Cannot listen on port {port}, perhaps because another silo uses it: {e.Message}.", e);
        }
    }

    private async Task ReportAsync(SiloOptions options, IClusterKind kind)
    {
        foreach (var warning in _store.Warnings)
        {
            await _output.WriteLineAsync("Warning: " + warning);
        }

        await _output.WriteLineAsync(
            $"Silo on port {options.SiloPort}, client gateway on port {options.GatewayPort}, cluster {options.ClusterId}, "
            + $"service {kind.ServiceId}");
        await _output.WriteLineAsync(kind.Describe());
        await StartReport.ListeningAsync(_output, Addresses, options);

        // The gateway for client apps serves the whole API too.
        var gateway = new IPEndPoint(options.IsAlone ? IPAddress.Loopback : SynodCluster.ListeningAddress(options), options.GatewayPort);
        if (OpenDoor.Warning(_access, [.. Addresses, $"tcp://{gateway}"]) is { } open)
        {
            await _output.WriteLineAsync(open);
        }
    }
}

/// <summary>The silo cannot start. The message is for an operator and says what to do.</summary>
public sealed class SiloStartException(string message, Exception? inner = null) : Exception(message, inner);
