using System.Net;
using System.Net.Sockets;
using Orleans.Serialization;
using Synod.Grains;
using Synod.Orleans;
using Synod.Storage.Sqlite;

namespace Synod.Silo;

/// <summary>One silo: votes in tables or on nodes, an index on disk, the grains and the gateway, put together.</summary>
/// <remarks>
/// All checks come before the silo joins the cluster, since it would take the place of one that runs at the same address.
/// </remarks>
internal sealed class SynodSilo : IAsyncDisposable
{
    private readonly ISiloHosts _hosts;
    private readonly SiloStore _store;
    private readonly IDisposable? _indexLock;
    private readonly TextWriter _output;

    private SynodSilo(ISiloHosts hosts, SiloStore store, IDisposable? indexLock, TextWriter output)
    {
        _hosts = hosts;
        _store = store;
        _indexLock = indexLock;
        _output = output;
    }

    /// <inheritdoc cref="ISiloHosts.Addresses"/>
    public IReadOnlyCollection<string> Addresses => _hosts.Addresses;

    /// <summary>The ledgers of the whole cluster, as this silo reaches them.</summary>
    internal ILedgerService Ledgers => _hosts.Services.GetRequiredService<ILedgerService>();

    private IHostApplicationLifetime Lifetime => _hosts.Services.GetRequiredService<IHostApplicationLifetime>();

    /// <summary>Opens the store, listens, reads the shards of this silo, and joins the cluster.</summary>
    /// <exception cref="SiloStartException">
    /// The store, the key or the index cannot be used, an address cannot be bound, or the cluster cannot be joined.
    /// </exception>
    public static Task<SynodSilo> StartAsync(SiloOptions options, TextWriter output, CancellationToken cancellationToken) =>
        StartAsync(options, output, ownsProcess: false, onStopping: () => { }, cancellationToken);

    /// <summary>The same, with a callback for the beginning of a stop, which may come before the start has ended.</summary>
    /// <remarks>Only a silo that owns its process warms up: in another one, listeners would count the warm-up's metrics.</remarks>
    internal static async Task<SynodSilo> StartAsync(
        SiloOptions options, TextWriter output, bool ownsProcess, Action onStopping, CancellationToken cancellationToken)
    {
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
                options = options with { Advertise = machine.Own.Address };
            }

            // Before any port opens: a second replica at this silo's address would declare the first one dead.
            indexLock = options.HasExclusiveIndex
                ? await IndexDirectory.OwnAsync(options.Data!, output.WriteLine, cancellationToken)
                : null;
            RequireFree(SynodCluster.ListeningAddress(options), options.SiloPort);
            RequireFree(SynodCluster.ListeningAddress(options), options.GatewayPort);
            var host = new GatewayHost(options, options.Urls, output, isCertificateForOthers: true);
            var kind = await OpenStoreAsync(options, machine, host, output, cancellationToken);
            store = kind.SiloStore;
            var hosts = BuildHosts(options, kind, host, output);
            silo = new SynodSilo(hosts, store, indexLock, output);
            if (ownsProcess && !options.IsAlone)
            {
                await WarmUpAsync(hosts.Services, kind, host, output, cancellationToken);
                if (machine is not null && !hosts.Services.GetRequiredService<StandbyFirst>().IsWanted)
                {
                    await EndedSilos.TryDeclareDeadAsync(hosts.Services.GetRequiredService<IMembershipTable>(), cancellationToken);
                }
            }

            silo.Lifetime.ApplicationStopping.Register(onStopping);
            await hosts.StartAsync(cancellationToken);
            if (kind.Store.Upgraded is not null)
            {
                // This read notices an upgrade that began before the silo was listed.
                await hosts.Services.GetRequiredService<FormatGate>().TryReadAsync();
            }

            await silo.ReportAsync(options, kind);
            return silo;
        }
        catch (Exception e)
        {
            if (silo is not null)
            {
                await silo.DisposeAsync();
            }
            else if (store is not null)
            {
                await store.DisposeAsync();
            }

            indexLock?.Dispose();
            throw e is OperationCanceledException ? e : new SiloStartException(e.Message, e);
        }
    }

    /// <summary>The node that options with <see cref="SiloOptions.Machines"/> stand for.</summary>
    /// <exception cref="NodeRefusedException">This node's address or port cannot be derived.</exception>
    public static NodeLocation LocationOf(SiloOptions options)
    {
        var machines = options.Machines ?? throw new ArgumentException("The options name no machines.", nameof(options));
        return new NodeLocation(machines, machines.FindOwn(options.Advertise, options.NodePort), options.Data ?? "./data", options.Key)
        {
            Origin = options.Origin,
            MustExist = options.MustExist,
            Create = options.Create,
            MaxFormat = options.MaxFormat,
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
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, Lifetime.ApplicationStopping);
        var stopping = Task.Delay(Timeout.InfiniteTimeSpan, stop.Token);
        await Task.WhenAny(stopping, _store.Store.Upgraded ?? stopping);
        Lifetime.StopApplication();
        await _hosts.DrainAsync();
        await _output.WriteLineAsync("Leaving");
        await _hosts.LeaveAsync();
        if (Ledgers.Health.Unavailable is { Reason: UnavailableReason.Fenced } fence)
        {
            throw new SiloStartException(fence.Message);
        }

        if (_store.Store.Upgraded is { IsCompleted: true } upgraded)
        {
            throw new SiloStartException(await upgraded);
        }

        await _output.WriteLineAsync("Stopped");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _hosts.DisposeAsync();
        await _store.DisposeAsync();
        _indexLock?.Dispose();
    }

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
            if (store.IsNew)
            {
                await output.WriteLineAsync(Store.CreationNotice);
            }

            await store.RunStartStepAsync(() => host.OpenAccessAsync(store.Keys!, store.Signer, cancellationToken), cancellationToken);
            return kind;
        }
        catch
        {
            await kind.SiloStore.DisposeAsync();
            throw;
        }
    }

    // Before the hosts start, since metrics and traces are collected from then on.
    private static async Task WarmUpAsync(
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
        var warmUp = WarmUp.FindProblemAsync(
            Path.GetTempPath(), onNodes: kind.NodeId is not null, kind.SiloStore.HasSlotGrains, silo.GetRequiredService<Serializer>(),
            end.Token);
        var needed = ServingSilos.UntilNeededAsync(silo, kind, end.Token);
        await Task.WhenAny(warmUp, needed);
        await end.CancelAsync();
        await Task.WhenAll(warmUp, needed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (needed.IsCompletedSuccessfully)
        {
            return;
        }

        silo.GetRequiredService<StandbyFirst>().IsWanted = true;
        if (await warmUp is { } problem)
        {
            await output.WriteLineAsync($"Warning: The silo could not warm up, so its first payments as a leader are slower. {problem}");
        }
    }

    private static ISiloHosts BuildHosts(SiloOptions options, IClusterKind kind, GatewayHost host, TextWriter output) =>
        options.Program is SiloProgram.Application application
            ? new ApplicationHost(application, options, kind, host, output)
            : new StockHosts((SiloProgram.Stock)options.Program, options, kind, host);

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
        foreach (var warning in kind.Store.Warnings)
        {
            await _output.WriteLineAsync("Warning: " + warning);
        }

        await _output.WriteLineAsync(
            $"Silo on port {options.SiloPort}, client gateway on port {options.GatewayPort}, cluster {options.ClusterId}, "
            + $"service {kind.ServiceId}");
        await _output.WriteLineAsync(kind.Describe());
        await StartReport.ListeningAsync(_output, Addresses, options, _hosts.ConsolePath);
    }
}

/// <summary>The silo cannot start. The message is for an operator and says what to do.</summary>
internal sealed class SiloStartException(string message, Exception? inner = null) : Exception(message, inner);
