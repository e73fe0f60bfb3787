using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Access;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Gateway;
using Synod.Hosting;

namespace Synod.Server.Shared;

/// <summary>The web application of a server or a silo. Its options are checked when this is made, before any store is opened.</summary>
internal sealed class GatewayHost
{
    private readonly ServiceOptions _options;
    private readonly ProviderOptions? _provider;
    private readonly string? _publicUrl;

    /// <summary>Checks the options, and reads the certificate.</summary>
    /// <param name="urls">Where to listen, with semicolons between the addresses.</param>
    /// <param name="output">Gets warnings.</param>
    /// <param name="isCertificateForOthers">True if the certificate is used without an https address too.</param>
    /// <exception cref="FormatException">An option is invalid.</exception>
    /// <exception cref="KeyFileException">The certificate cannot be used.</exception>
    public GatewayHost(ServiceOptions options, string urls, TextWriter output, bool isCertificateForOthers = false)
    {
        _options = options switch
        {
            { RateLimit: < 1 } => throw new FormatException("--rate-limit must be at least 1."),
            { TransactionRate: < 1 } => throw new FormatException("--transaction-rate must be at least 1."),
            { MaxReaders: < 1 } => throw new FormatException("--max-readers must be at least 1."),
            _ => options,
        };
        Urls = urls.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        Certificate = CertificateFile.Open(
            options.Certificate, options.CertificateKey, urls, warning => output.WriteLine("Warning: " + warning), isCertificateForOthers);
        Witnesses = HttpWitnesses.Open(options.Witnesses, warning => output.WriteLine("Warning: " + warning));
        _provider = ProviderOptions.Read(
            options.Issuer, options.Audience, options.PermissionsClaim, options.ConsoleClientId, options.ConsoleScope);
        _publicUrl = ReadPublicUrl(options.PublicUrl);
        if (_provider?.Warning is { } danger)
        {
            output.WriteLine("Warning: " + danger);
        }

        if (options.FirstKey is { } first && !AccessKey.IsHash(first))
        {
            throw new FormatException("--first-key must be the SHA-256 hash of a key, as 64 lower-case hex digits.");
        }

        Access = new AccessControl(
            new CryptographicEntropy(), TimeProvider.System, isLocked: _provider is not null || options.FirstKey is not null)
        {
            Rates = new TransactionRates(TimeProvider.System, options.TransactionRate),
            ReadsFirstKeyVariable = true,
            Keyless = options switch
            {
                { IsOpen: true } => KeylessCallers.Everyone,
                { PublicUrl: not null } => KeylessCallers.Nobody,
                _ => KeylessCallers.OwnMachine,
            },
        };
    }

    public string[] Urls { get; }

    /// <summary>The witnesses; null if there are none.</summary>
    public HttpWitnesses? Witnesses { get; }

    /// <summary>The certificate; null if there is none.</summary>
    public CertificateFile? Certificate { get; }

    /// <summary>The rules of access. The host opens them on its store.</summary>
    public AccessControl Access { get; }

    /// <summary>Opens the rules of access on a store, and gives it the first key if it has never had one.</summary>
    /// <exception cref="StoreException">The keys cannot be read or written.</exception>
    public async Task OpenAccessAsync(IAccessStore keys, ICheckpointSigner signer, CancellationToken cancellationToken)
    {
        if (_options.FirstKey is { } first && AccessKeys.AcceptsFirstKey(await keys.ReadAsync(cancellationToken)))
        {
            // Before the rules are open, callers are told to wait. Afterwards, a key that is not stored yet would be refused.
            var maker = new AccessControl(new CryptographicEntropy(), TimeProvider.System);
            await maker.OpenAsync(keys, cancellationToken);
            await maker.EnsureFirstAsync(first, cancellationToken);
        }

        await Access.OpenAsync(keys, cancellationToken);
        Access.KnowAuthorsBy(signer);
    }

    /// <summary>The limits and features of the gateway.</summary>
    public GatewayOptions GatewayOptions => new()
    {
        AllowsPrivateWebhooks = _options.AllowsPrivateWebhooks,
        RequestsPerSecond = _options.RateLimit,
        MaxEventReaders = _options.MaxReaders ?? new GatewayOptions().MaxEventReaders,
        HasConsole = _options.HasConsole,
        IsFollower = _options.IsFollower,
        PublicUrl = _publicUrl,
    };

    /// <summary>Begins a web application that listens on the addresses.</summary>
    /// <param name="settings">Arguments for its configuration, which may name another content root.</param>
    public WebApplicationBuilder CreateBuilder(IEnumerable<string> settings)
    {
        // No file in the working directory configures the program. The program's own folder is not watched for changed settings: a single
        // file may lie above the data, or in a home directory, and the watch covers the whole tree.
        string[] arguments = ["--hostBuilder:reloadConfigOnChange=false", .. settings];
        var contentRoot = new ConfigurationBuilder().AddCommandLine(arguments).Build()[WebHostDefaults.ContentRootKey];
        var builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { ContentRootPath = contentRoot ?? AppContext.BaseDirectory, Args = arguments });
        builder.WebHost.UseUrls(Urls).ConfigureSynodKestrel().LimitSynodConnections(ProcessLimits.Connections);

        // Allocates the buffer before data arrives. That costs 4 KiB for an idle connection, and saves a system call for each request.
        builder.WebHost.UseSockets(sockets => sockets.WaitForDataBeforeAllocatingBuffer = false);
        if (Certificate is { } certificate)
        {
            builder.WebHost.UseSynodCertificate(() => certificate.Current);
        }

        return builder;
    }

    /// <summary>Adds telemetry, and services that watch the keys, tokens and certificate. Call it after the logging is set up.</summary>
    /// <param name="name">The program's name in traces and metrics.</param>
    /// <returns>True if telemetry is exported.</returns>
    public bool AddServices(WebApplicationBuilder builder, string name)
    {
        var isExported = builder.ExportTelemetry(name);
        builder.Services.CollectMetrics(name);
        if (_provider is not null)
        {
            builder.Services.AddSynodTokens(_provider);
        }

        if (Certificate is { } certificate)
        {
            CertificateMonitor.AddTo(builder.Services, certificate);
        }

        builder.Services.AddSynodAccess(Access);
        return isExported;
    }

    /// <summary>Builds a web application that has only the gateway.</summary>
    /// <param name="name">The program's name in traces and metrics.</param>
    /// <param name="ledgers">Answers the requests.</param>
    /// <param name="backup">Reports the last backup.</param>
    /// <param name="configure">Adds the host's logging, and whatever else is its own.</param>
    public WebApplication Build(string name, ILedgerService ledgers, LastBackup backup, Action<WebApplicationBuilder> configure)
    {
        var builder = CreateBuilder(settings: []);
        configure(builder);
        AddServices(builder, name);
        builder.Services.AddSynodGateway(GatewayOptions).AddSingleton(ledgers).AddSingleton(backup);
        var app = builder.Build();
        app.UseSynodFastPath();
        app.MapSynodGateway();
        app.Services.GetRequiredService<ScrapeEndpoint>().Map(app);
        return app;
    }

    // Without a path, since the API and the console are at the root.
    private static string? ReadPublicUrl(string? text) =>
        text is null ? null
        : Uri.TryCreate(text, UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" }
            ? url.GetLeftPart(UriPartial.Authority)
            : throw new FormatException($"--public-url must be a URL without a path, such as https://ledger.example.com, not '{text}'.");
}
