using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Messaging;
using Synod.Azurite;
using Synod.Client;
using Synod.Gateway.Tests;
using Synod.Grains;

namespace Synod.Silo.Tests;

/// <summary>Silos whose callers have tokens or keys, and whose ports of Orleans have TLS.</summary>
[Trait("Tier", "Thorough")]
public sealed class LockedClusterTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly X509Certificate2 _certificate = SelfSigned("ledger.example.com");
    private EmulatedAccount _azurite = null!;
    private TokenProvider _provider = null!;

    public async Task InitializeAsync()
    {
        (_azurite, _provider) = (await SharedAzurite.NewTablesAsync(), await TokenProvider.StartAsync());
        using var key = _certificate.GetECDsaPrivateKey()!;
        await File.WriteAllTextAsync(_scratch["tls.pem"], _certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem());
    }

    public async Task DisposeAsync()
    {
        await _provider.DisposeAsync();
    }

    public void Dispose()
    {
        _certificate.Dispose();
        _scratch.Dispose();
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task Two_silos_and_a_client_app_work_by_tls_and_strangers_are_refused()
    {
        await using var first = await StartSiloAsync();
        await using var second = await StartSiloAsync();
        Assert.Equal(HttpStatusCode.Unauthorized, (await SendAsync(first, null, "/v1/ledgers/bank", "{}")).Status);
        Assert.Equal(HttpStatusCode.Created, (await SendAsync(first, Administrator, "/v1/ledgers/bank", """{"shards":8}""")).Status);
        var key = await SendAsync(second, Administrator, "/v1/keys/app", """{"may":["bank/read"]}""");
        var secret = key.Body.GetProperty("secret").GetString()!;
        await Eventually.TrueAsync(async () => (await SendAsync(first, secret, "/v1/keys/x", "{}")).Status == HttpStatusCode.Forbidden);

        using (var app = await ConnectAsync(secret))
        {
            Assert.Equal("alice", (await app.Services.GetRequiredService<ISynodClient>().ReadCallerAsync()).Name);
            Assert.NotNull(await app.Services.GetRequiredService<IClusterClient>().GetGrain<ILedgerGrain>("bank").FindAsync(default));
            await app.StopAsync();
        }

        await AssertWantsTlsAsync(IPEndPoint.Parse(second.Gateway));
        using var stranger = SelfSigned("ledger.example.com");
        var port = int.Parse(Regex.Match(first.Output, "Silo on port ([0-9]+)").Groups[1].Value, CultureInfo.InvariantCulture);
        foreach (var certificate in new[] { null, stranger, _certificate })
        {
            await AssertRefusedAsync(port, certificate);
        }
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task An_app_without_TlsHost_is_told_to_set_it()
    {
        await using var silo = await StartSiloAsync();
        using var log = new LogSink();
        using var app = new HostBuilder()
            .ConfigureLogging(logging => logging.AddProvider(log))
            .UseOrleansClient(client => client.UseSynod(_azurite.ConnectionString, options => options.StartTimeout = TimeSpan.Zero))
            .Build();

        await Assert.ThrowsAsync<ConnectionFailedException>(() => app.StartAsync());

        Assert.Contains(log.Lines, line => line.Text.Contains("If they have a --certificate, set TlsHost", StringComparison.Ordinal));
    }

    private string Administrator => _provider.Token("alice", "administer");

    private static X509Certificate2 SelfSigned(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=" + name, key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    /// <summary>Sends bytes that are not TLS, and expects the gateway to close the connection.</summary>
    private static async Task AssertWantsTlsAsync(IPEndPoint gateway)
    {
        using var tcp = new TcpClient();
        await tcp.ConnectAsync(gateway);
        await tcp.GetStream().WriteAsync(new byte[64]);
        var end = await Record.ExceptionAsync(() => tcp.GetStream().CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.True(end is null or IOException, $"{end}");
    }

    /// <summary>Connects to the port for silos, and expects a refusal. In TLS 1.3 a client sees it only at its first read.</summary>
    private static async Task AssertRefusedAsync(int port, X509Certificate2? certificate)
    {
        using var tcp = new TcpClient();
        await tcp.ConnectAsync(IPAddress.Loopback, port);
        await using var tls = new SslStream(tcp.GetStream(), false, (_, seen, _, _) => seen is not null);
        var refused = await Record.ExceptionAsync(async () =>
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = "silo",
                ClientCertificates = certificate is null ? null : [certificate],
                ApplicationProtocols = [new SslApplicationProtocol("Orleans1")],
            });
            Assert.Equal(0, await tls.ReadAsync(new byte[1]));
        });
        Assert.True(refused is null or IOException or AuthenticationException, $"{refused}");
    }

    private static async Task<(HttpStatusCode Status, JsonElement Body)> SendAsync(
        SiloProcess silo, string? token, string path, string body)
    {
        using var http = new HttpClient { BaseAddress = new Uri(silo.Url) };
        http.DefaultRequestHeaders.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        using var answer = await http.PutAsync(path, new StringContent(body, Encoding.UTF8, "application/json"));
        return (answer.StatusCode, JsonDocument.Parse(await answer.Content.ReadAsStringAsync()).RootElement);
    }

    private async Task<IHost> ConnectAsync(string key)
    {
        var builder = new HostBuilder().UseOrleansClient(client => client.UseSynod(_azurite.ConnectionString, options =>
        {
            (options.Key, options.TlsHost, options.Client) = (key, "ledger.example.com", new() { ApiKey = Administrator });
            options.ValidateCertificate = (_, seen, _, _) => seen?.GetCertHashString() == _certificate.Thumbprint;
        }));
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private Task<SiloProcess> StartSiloAsync() => SiloProcess.StartAsync(
        _azurite.ConnectionString, _scratch["signing.key"],
        [
            "--certificate", _scratch["tls.pem"], "--failover-after", "5",
            "--issuer", _provider.Issuer, "--audience", TokenProvider.Audience, "--permissions-claim", "scope",
        ]);
}
