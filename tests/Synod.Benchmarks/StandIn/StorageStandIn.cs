using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Synod.Benchmarks.StandIn;

/// <summary>
/// A fast stand-in for Azure's table and blob services, in this process. It keeps everything in memory, checks no signature and no size,
/// and never throttles. A request that it does not understand gets 501.
/// </summary>
internal sealed class StorageStandIn : IAsyncDisposable
{
    // The first segment of a path is an account of tables, or the container of blobs.
    private const string TableAccounts = "tables";

    private readonly ConcurrentDictionary<string, StandInTables> _accounts = new();
    private readonly ConcurrentDictionary<ConnectionContext, bool> _open = new();
    private readonly StandInBlobs _blobs = new();
    private readonly string _host;
    private readonly X509Certificate2? _certificate;
    private readonly WebApplication _app;
    private long _requests;
    private long _connections;
    private volatile bool _isLate;

    private StorageStandIn(string host, IPAddress address, X509Certificate2? certificate)
    {
        _host = host;
        _certificate = certificate;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(address, 0, Configure));
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    /// <summary>True if a request takes 5 to 20 ms, and one in 100 takes 200 ms. False if it is answered at once.</summary>
    public bool IsLate
    {
        get => _isLate;
        set => _isLate = value;
    }

    /// <summary>How many requests it has got.</summary>
    public long Requests => Interlocked.Read(ref _requests);

    /// <summary>How many connections it has accepted.</summary>
    public long Connections => Interlocked.Read(ref _connections);

    /// <summary>The connection string of its blob service.</summary>
    public string Blobs => $"{CredentialsOf("blobs")};BlobEndpoint={Url}";

    private string Url => new UriBuilder(_app.Urls.Single()) { Host = _host }.Uri.AbsoluteUri;

    /// <summary>Starts one without TLS, which clients treat as an emulator.</summary>
    public static Task<StorageStandIn> StartPlainAsync() => StartAsync("localhost", IPAddress.Loopback, certificate: null);

    /// <summary>Starts one with TLS, which clients treat as Azure.</summary>
    /// <param name="certificateFile">Gets its certificate. A client trusts that if <c>SSL_CERT_FILE</c> names the file.</param>
    /// <exception cref="InvalidOperationException"><c>/etc/hosts</c> has no further name for a loopback address.</exception>
    public static async Task<StorageStandIn> StartLikeAzureAsync(string certificateFile)
    {
        var (host, address) = FindLoopbackAlias();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Stand-in for Azure Storage", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(7));
        await File.WriteAllTextAsync(certificateFile, certificate.ExportCertificatePem());
        return await StartAsync(host, address, certificate);
    }

    /// <summary>The connection string of an account's table service. Every account exists.</summary>
    public string Tables(int account) => $"{CredentialsOf(TableAccounts + account)};TableEndpoint={Url}{TableAccounts}{account}";

    /// <summary>Closes each connection once it has no request, as a client does after an idle minute.</summary>
    public void CloseConnections()
    {
        foreach (var connection in _open.Keys)
        {
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _certificate?.Dispose();
    }

    private static async Task<StorageStandIn> StartAsync(string host, IPAddress address, X509Certificate2? certificate)
    {
        var standIn = new StorageStandIn(host, address, certificate);
        await standIn._app.StartAsync();
        return standIn;
    }

    // A silo takes "localhost" and 127.0.0.1 for an emulator, and limits and copies its requests to that. Most systems have another
    // name, such as ip6-localhost. The machine's own name does not serve: .NET also resolves it to the addresses of the network.
    private static (string Host, IPAddress Address) FindLoopbackAlias()
    {
        var aliases =
            from line in File.ReadLines("/etc/hosts")
            let words = line.Split('#')[0].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
            where words.Length > 1 && IPAddress.TryParse(words[0], out var listed) && IPAddress.IsLoopback(listed)
            from name in words[1..]
            where !new UriBuilder("https", name).Uri.IsLoopback && name != Dns.GetHostName()
            select (name, IPAddress.Parse(words[0]));
        return aliases.ToList() is [var first, ..]
            ? first
            : throw new InvalidOperationException("The stand-in needs a name. Add the line '127.0.0.1 stand-in' to /etc/hosts.");
    }

    private static string CredentialsOf(string account) => $"AccountName={account};AccountKey={Convert.ToBase64String(new byte[64])}";

    private static async Task WriteAsync(HttpContext http, StandInResponse response)
    {
        // The service sends these with every response, and a client pays for each.
        var headers = http.Response.Headers;
        headers.CacheControl = "no-cache";
        headers.XContentTypeOptions = "nosniff";
        headers["x-ms-request-id"] = http.TraceIdentifier;
        headers["x-ms-client-request-id"] = http.Request.Headers["x-ms-client-request-id"];
        headers["x-ms-version"] = http.Request.Headers["x-ms-version"];
        foreach (var (name, value) in response.Headers)
        {
            headers[name] = value;
        }

        http.Response.StatusCode = response.Status;
        if (!response.Body.IsEmpty)
        {
            http.Response.ContentType = response.ContentType;
            http.Response.ContentLength = response.Body.Length;
            await http.Response.Body.WriteAsync(response.Body);
        }
    }

    private void Configure(ListenOptions listener)
    {
        listener.Protocols = HttpProtocols.Http1;
        listener.Use(next => connection => TrackAsync(connection, next));
        if (_certificate is not null)
        {
            listener.UseHttps(new HttpsConnectionAdapterOptions { ServerCertificate = _certificate });
        }
    }

    private async Task TrackAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        Interlocked.Increment(ref _connections);
        _open[connection] = true;
        try
        {
            await next(connection);
        }
        finally
        {
            _open.TryRemove(connection, out _);
        }
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var number = Interlocked.Increment(ref _requests);
        var body = new byte[http.Request.ContentLength ?? 0];
        await http.Request.Body.ReadExactlyAsync(body);
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var response = Answer(StandInRequest.Of(http.Request.Method, target, http.Request.Headers, body));
        if (IsLate)
        {
            using var latency = new PeriodicTimer(TimeSpan.FromMilliseconds(number % 100 == 50 ? 200 : 5 + (number * 7 % 16)));
            await latency.WaitForNextTickAsync();
        }

        await WriteAsync(http, response);
    }

    private StandInResponse Answer(StandInRequest request)
    {
        try
        {
            return request.Account.StartsWith(TableAccounts, StringComparison.Ordinal)
                ? _accounts.GetOrAdd(request.Account, _ => new StandInTables()).Answer(request)
                : _blobs.Answer(request);
        }
        catch (NotSupportedException error)
        {
            return new StandInResponse(501, "text/plain", Encoding.UTF8.GetBytes(error.Message));
        }
    }
}
