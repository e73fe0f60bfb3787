using System.Net;
using System.Net.Sockets;
using Synod.Gateway;
using Synod.Import.Http;
using Synod.Orleans;
using Synod.Orleans.AzureTables;
using Synod.Tokens;

namespace Synod.Silo;

/// <summary>One silo: votes in Azure tables, an index on disk, the grains and the gateway, put together.</summary>
/// <remarks>
/// The gateway is an application of its own and starts first. All checks come before the silo joins the cluster, since it would take the
/// place of one that runs at the same address. While the silo reads its shards, the gateway reports its progress.
/// </remarks>
public sealed class SynodSilo : IAsyncDisposable
{
    private const string Name = "synod-silo";

    private readonly IHost _silo;
    private readonly WebApplication _gateway;
    private readonly TablesSiloStore _store;
    private readonly AccessControl _access;
    private readonly TextWriter _output;

    private SynodSilo(
        SiloOptions options, TablesSiloStore store, AccessControl access, CertificateFile? certificate, ProviderOptions? provider,
        TextWriter output)
    {
        _store = store;
        _access = access;
        _output = output;
        _silo = BuildSilo(options, store, access, certificate);
        _gateway = BuildGateway(options, certificate, provider, access, _silo, new LastBackup(() => store.Tables.BackupNote));

        // If either host stops, the other stops too.
        var (one, other) = (LifetimeOf(_silo), LifetimeOf(_gateway));
        one.ApplicationStopping.Register(other.StopApplication);
        other.ApplicationStopping.Register(one.StopApplication);
    }

    /// <summary>The addresses that the HTTP API listens on, with the ports actually bound.</summary>
    public IReadOnlyCollection<string> Addresses => [.. _gateway.Urls];

    /// <summary>Opens the store, listens, reads the shards of this silo, and joins the cluster.</summary>
    /// <exception cref="SiloStartException">
    /// The store, the key or the index cannot be used, an address cannot be bound, or the cluster cannot be joined.
    /// </exception>
    public static async Task<SynodSilo> StartAsync(SiloOptions options, TextWriter output, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(output);
        if (options.RateLimit < 1)
        {
            throw new SiloStartException("--rate-limit is 1 or more.");
        }

        output = ConsoleLog.LinesOf(output, options.Log, "Synod.Silo");
        SynodSilo? silo = null;
        TablesSiloStore? store = null;
        try
        {
            RequireFree(options.SiloPort);
            RequireFree(options.GatewayPort);
            var certificate = CertificateFile.Open(
                options.Certificate, options.CertificateKey, options.Urls, warning => output.WriteLine("Warning: " + warning),
                isForOthers: options.HasGatewayTls);
            if (options.HasGatewayTls && certificate is null)
            {
                throw new SiloStartException("--gateway-tls needs a --certificate, which client apps see.");
            }

            var provider = ProviderOptions.Read(
                options.Issuer, options.Audience, options.PermissionsClaim, options.ConsoleClientId, options.ConsoleScope);
            store = await TablesSiloStore.OpenAsync(
                new TablesLocation(options.Stores, options.Key) { ServiceId = options.ServiceId },
                new SynodSiloOptions { Data = options.Data, Acceptors = options.Acceptors, Origin = options.Origin }, options.SiloPort,
                cancellationToken);
            var access = new AccessControl(new CryptographicEntropy(), TimeProvider.System, isLocked: provider is not null);
            await access.OpenAsync(store.Keys, cancellationToken);
            access.KnowAuthorsBy(store.Signer);
            if (options.FirstKey is { } first)
            {
                await access.EnsureFirstAsync(first, cancellationToken);
            }

            silo = new SynodSilo(options, store, access, certificate, provider, output);
            await silo._gateway.StartAsync(cancellationToken);
            await silo._silo.StartAsync(cancellationToken);
            await silo.ReportAsync(options);
            return silo;
        }
        catch (Exception e)
        {
            await (silo?.DisposeAsync() ?? store?.DisposeAsync() ?? ValueTask.CompletedTask);
            throw e is OperationCanceledException ? e : new SiloStartException(e.Message, e);
        }
    }

    /// <summary>
    /// Serves until SIGTERM, Ctrl+C or the token, then leaves the cluster: its shards answer their waiting commands, and move.
    /// </summary>
    public async Task RunUntilStoppedAsync(CancellationToken cancellationToken)
    {
        await _gateway.WaitForShutdownAsync(cancellationToken);
        await _output.WriteLineAsync("Leaving");
        await _gateway.StopAsync(CancellationToken.None);
        await _silo.StopAsync(CancellationToken.None);
        await _output.WriteLineAsync("Stopped");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _gateway.DisposeAsync();
        _silo.Dispose();
        await _store.DisposeAsync();
    }

    private static IHost BuildSilo(SiloOptions options, TablesSiloStore store, AccessControl access, CertificateFile? certificate)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        LogToConsole(builder, options);
        var isTraced = builder.ExportTelemetry(Name, hasTraces: false);
        builder.UseOrleans(silo =>
        {
            silo.AddSynod(options, store, access, certificate);
            if (isTraced)
            {
                silo.AddActivityPropagation();
            }
        });
        return builder.Build();
    }

    private static WebApplication BuildGateway(
        SiloOptions options, CertificateFile? certificate, ProviderOptions? provider, AccessControl access, IHost silo, LastBackup backup)
    {
        // Only the command line and the environment configure the silo, never a file in the working directory.
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseUrls(options.Urls.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        builder.WebHost.ConfigureSynodKestrel().LimitSynodConnections(ProcessLimits.Connections);
        if (certificate is not null)
        {
            builder.WebHost.UseSynodCertificate(() => certificate.Current);
        }

        // Saves each request a system call and two changes of thread: it runs on the pool thread that received it, and its answer is sent
        // by the thread that wrote it. So a request must never block a thread while it waits for its body.
        builder.WebHost.UseSockets(sockets =>
        {
            sockets.WaitForDataBeforeAllocatingBuffer = false;
            sockets.UnsafePreferInlineScheduling = true;
        });
        LogToConsole(builder, options);
        builder.ExportTelemetry(Name);
        builder.Services.CollectMetrics(Name);
        if (provider is not null)
        {
            builder.Services.AddSynodTokens(provider);
        }

        builder.Services.AddSynodAccess(access).AddSynodGateway(new GatewayOptions
        {
            AllowsPrivateWebhooks = options.AllowsPrivateWebhooks,
            RequestsPerSecond = options.RateLimit,
            HasConsole = options.HasConsole,
        });
        builder.Services.AddSingleton(silo.Services.GetRequiredService<ILedgerService>()).AddSingleton(backup);
        var gateway = builder.Build();
        gateway.UseSynodShortWay();
        gateway.MapSynodGateway();
        gateway.MapImportPreview();
        gateway.MapMetrics();
        return gateway;
    }

    private static void LogToConsole(IHostApplicationBuilder builder, SiloOptions options) => builder.LogToConsole(
        options.Log,
        new Dictionary<string, LogLevel>
        {
            ["Microsoft"] = LogLevel.Warning,

            // At any level, this category makes an unused activity and logging scope for each request.
            ["Microsoft.AspNetCore.Hosting.Diagnostics"] = LogLevel.None,
            ["Orleans"] = LogLevel.Warning,
            ["Polly"] = LogLevel.Warning,
            ["Synod"] = LogLevel.Warning,
            ["Synod.Grains"] = LogLevel.Information,
        });

    private static IHostApplicationLifetime LifetimeOf(IHost host) => host.Services.GetRequiredService<IHostApplicationLifetime>();

    private static void RequireFree(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Any, port);
            listener.Start();
        }
        catch (SocketException e)
        {
            throw new SiloStartException($"Port {port} cannot be listened on, perhaps since another silo runs here: {e.Message}.", e);
        }
    }

    private async Task ReportAsync(SiloOptions options)
    {
        var store = _store.Tables;
        foreach (var warning in _store.Warnings)
        {
            await _output.WriteLineAsync("Warning: " + warning);
        }

        await _output.WriteLineAsync(
            $"Silo on port {options.SiloPort}, client gateway on port {options.GatewayPort}, cluster {options.ClusterId}, "
            + $"service {store.ServiceId}");
        await _output.WriteLineAsync(
            $"Data in {string.Join(", ", store.Acceptors.Select(a => a.Endpoint).Distinct())}, "
            + $"{store.Acceptors.Count} acceptor(s), origin {store.Origin}, index in {_store.IndexPath}");
        foreach (var address in Addresses)
        {
            await _output.WriteLineAsync($"Listening on {address}");
        }

        if (OpenDoor.Warning(_access, Addresses) is { } open)
        {
            await _output.WriteLineAsync(open);
        }
    }
}

/// <summary>The silo cannot start. The message is for an operator and says what to do.</summary>
public sealed class SiloStartException(string message, Exception? inner = null) : Exception(message, inner);
