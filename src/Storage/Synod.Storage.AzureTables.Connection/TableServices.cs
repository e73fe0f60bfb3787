using System.Text.RegularExpressions;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Data.Tables;
using Azure.Identity;

namespace Synod.Storage.AzureTables;

/// <summary>Creates clients of table services from the value of <c>--store</c>, with their retries and credentials.</summary>
public static partial class TableServices
{
    // A few short pauses, less than a second together: an acceptor that does not answer in 5 s counts as silent, and a shard has its
    // own pauses after that. A longer Retry-After of the service is honoured.
    private const int MaxRetries = 3;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(300);

    /// <summary>How long one try of a request for a single row may take. Queries have <see cref="QueryTimeouts"/>.</summary>
    internal static readonly TimeSpan TryTimeout = TimeSpan.FromSeconds(4);

    // An address may move to another machine while a connection stays open.
    private static readonly TimeSpan SocketLifetime = TimeSpan.FromMinutes(5);

    // For each client, so that an account that hangs does not delay the others. A handshake takes milliseconds.
    private const int MaxHandshakes = 2;
    private static readonly TimeSpan LongestHandshakeTurn = TimeSpan.FromSeconds(1);

    // An emulator accepts a new connection only between two rounds of requests, which are slow once it has many rows. Connections that time
    // out stay in its queue. Without a limit, a silo that joins under load would not get through for a minute. The benchmark
    // raises it for its proxy, which stands for Azure.
    private static readonly int ConnectionsToEmulator =
        int.TryParse(Environment.GetEnvironmentVariable("SYNOD_EMULATOR_CONNECTIONS"), out var set) && set > 0 ? set : 8;

    // A request whose answer is lost must not hold one of those connections for ever.
    private static readonly TimeSpan EmulatorGrace = TimeSpan.FromSeconds(30);

    /// <summary>Shared by the process, since each instance fetches and caches its own tokens.</summary>
    internal static readonly Lazy<TokenCredential> Credential = new(() => new DefaultAzureCredential());

    /// <summary>Connects to a service; nothing is sent yet.</summary>
    /// <param name="connection">
    /// <c>UseDevelopmentStorage=true</c>, an account's connection string, or the https address of its table service, which is asked
    /// with a token of Microsoft Entra ID.
    /// </param>
    /// <exception cref="AzureTablesStoreException">
    /// The connection has none of these forms. The message does not quote it, since it may hold a key.
    /// </exception>
    public static TableServiceClient Connect(string connection) => Connect(connection, policy: null, transport: null);

    /// <summary>Connects with a policy that sees each request once, and over another transport than the network.</summary>
    internal static TableServiceClient Connect(string connection, HttpPipelinePolicy? policy, HttpPipelineTransport? transport)
    {
        var (text, isAddress) = Normalize(connection);
        Require(
            !text.Contains("SharedAccessSignature", StringComparison.OrdinalIgnoreCase),
            "shared access signatures are not supported: use an account key, or an address with Microsoft Entra ID");
        try
        {
            var address = isAddress ? new Uri(text.TrimEnd('/')) : new TableServiceClient(text).Uri;
            if (ProblemOf(address, isAddress) is { } fault)
            {
                throw Wrong(fault);
            }

            var options = Options(address, policy, transport ?? Network(address, keepsConnections: address.IsLoopback));
            return isAddress ? new TableServiceClient(address, Credential.Value, options) : new TableServiceClient(text, options);
        }
        catch (Exception error) when (error is FormatException or ArgumentException or InvalidOperationException)
        {
            throw Wrong("it is not in the form name=value;name=value, or lacks AccountName or AccountKey", error);
        }
    }

    /// <summary>A connection as the SDK reads it, and whether it is only an address.</summary>
    internal static (string Text, bool IsAddress) Normalize(string connection)
    {
        var text = DevelopmentStorage().Replace(connection, "UseDevelopmentStorage=true").Trim();
        return (text, text.Contains("://", StringComparison.Ordinal) && !text.Contains('=', StringComparison.Ordinal));
    }

    /// <summary>Why a service must not be asked at an address; null if it may.</summary>
    /// <remarks>Signed requests are not encrypted, and a token can be reused. So http is only for loopback, without a token.</remarks>
    internal static string? ProblemOf(Uri address, bool usesToken) =>
        address.Scheme is not ("http" or "https") || address.Query.Length > 0 ? "its address must begin with http or https"
        : address.Scheme == "https" || (address.IsLoopback && !usesToken) ? null
        : $"'{address}' is not encrypted; http is for an emulator on this machine, with its key";

    private static TableClientOptions Options(Uri address, HttpPipelinePolicy? policy, HttpPipelineTransport transport)
    {
        var options = new TableClientOptions { Transport = transport, Audience = AudienceOf(address.Host) };
        options.Retry.Mode = RetryMode.Exponential;
        options.Retry.MaxRetries = MaxRetries;
        options.Retry.Delay = FirstPause;
        options.Retry.MaxDelay = MaxPause;
        options.Retry.NetworkTimeout = TryTimeout;
        options.Diagnostics.IsLoggingEnabled = false;
        options.Diagnostics.IsTelemetryEnabled = false;
        options.AddPolicy(new QueryTimeouts(), HttpPipelinePosition.PerRetry);
        if (policy is not null)
        {
            options.AddPolicy(policy, HttpPipelinePosition.PerCall);
        }

        return options;
    }

    // Each Azure cloud has its own audience for tokens.
    private static TableAudience AudienceOf(string host) =>
        host.EndsWith(".chinacloudapi.cn", StringComparison.OrdinalIgnoreCase) ? TableAudience.AzureChina
        : host.EndsWith(".usgovcloudapi.net", StringComparison.OrdinalIgnoreCase) ? TableAudience.AzureGovernment
        : TableAudience.AzurePublicCloud;

#pragma warning disable CA2000 // The transport owns its handlers, and lives as long as the process.
    internal static HttpClientTransport Network(Uri address, bool keepsConnections = false) =>
        new(new HttpClient(HandlerOf(address, keepsConnections)) { Timeout = Timeout.InfiniteTimeSpan });

    private static HttpMessageHandler HandlerOf(Uri address, bool keepsConnections)
    {
        var sockets = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = !address.IsLoopback,
            PooledConnectionLifetime = SocketLifetime,
            MaxConnectionsPerServer = address.IsLoopback ? ConnectionsToEmulator : int.MaxValue,
        };
        if (address.Scheme == Uri.UriSchemeHttps)
        {
            new HandshakeLimit(MaxHandshakes, LongestHandshakeTurn, TimeProvider.System).ApplyTo(sockets);
        }

        return keepsConnections ? new EmulatorHandler(sockets, ConnectionsToEmulator, EmulatorGrace) : sockets;
    }
#pragma warning restore CA2000

    private static void Require(bool holds, string message)
    {
        if (!holds)
        {
            throw Wrong(message);
        }
    }

    private static AzureTablesStoreException Wrong(string message, Exception? inner = null) => new(
        $"The connection to the table service cannot be used: {message}. It must be UseDevelopmentStorage=true, an account's connection "
        + "string, or the https address of an account's table service.", inner);

    [GeneratedRegex(@"\s*UseDevelopmentStorage\s*=\s*true\s*", RegexOptions.IgnoreCase)]
    private static partial Regex DevelopmentStorage();
}
