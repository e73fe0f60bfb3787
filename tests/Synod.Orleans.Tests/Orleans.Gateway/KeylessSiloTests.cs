using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Connections.Security;
using Synod.Client;
using Synod.Engine.Access;
using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>An application's grain that pays into the till.</summary>
public interface IKioskGrain : IGrainWithIntegerKey
{
    /// <summary>Pays, and returns the note with the caller's request context entry "lane".</summary>
    Task<string> PayAsync(string id, string note);
}

/// <summary>Whom an application's own silo serves before its first key, at Orleans' gateway and over HTTP.</summary>
[Trait("Tier", "Thorough")]
public sealed class KeylessSiloTests : IAsyncLifetime, IDisposable
{
    private const string Command = "'synod key create NAME --may administer --data DIR'";
    private const string Secret = "synod_first";

    private readonly Scratch _scratch = new();
    private readonly List<IHost> _hosts = [];
    private readonly int _gatewayPort = FreePort();
    private WebApplication _silo = null!;
    private TlsOptions? _tls;

    // While it is set, the gateway sees new connections as coming from there.
    private volatile IPEndPoint? _source;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_app_on_another_machine_gets_only_the_grains_of_the_application_until_it_has_a_key(bool hasTls)
    {
        using var certificate = hasTls ? CreateCertificate() : null;
        _tls = certificate is null
            ? null
            : new() { LocalCertificate = certificate, RemoteCertificateMode = RemoteCertificateMode.NoCertificate };
        await StartAsync(Environments.Production);
        var local = await ConnectAsync(isRemote: false);
        var remote = await ConnectAsync(isRemote: true);
        await Bank.SubmitAsync(local, Bank.Pay("local"));
        await ApiOf(local).ReadAccountAsync(Bank.Name, Bank.Till);

        await AssertRefusedAsync(remote, "serves only its own machine");
        RequestContext.Set(KeylessCalls.RemoteMark, null!);
        await AssertRefusedAsync(remote, "serves only its own machine");

        // The body is larger than the buffers that it passes.
        var note = new string('n', 1 << 20);
        RequestContext.Set("lane", "7");
        Assert.Equal(note + "7", await remote.GetGrain<IKioskGrain>(0).PayAsync("kiosk", note));

        await CreateKeyAsync();
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Bank.TillAsync(local));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Bank.TillAsync(remote));
        Assert.Equal(2, await Bank.TillAsync(await ConnectAsync(isRemote: true, Secret)));
    }

    [FactIf(Has.Linux | Has.Root)]
    public async Task A_client_app_of_another_user_is_refused()
    {
        await StartAsync(Environments.Production);
        using var ofOtherUser = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await ofOtherUser.ConnectAsync(IPAddress.Loopback, _gatewayPort);
        OtherUser.Give(ofOtherUser);

        await AssertRefusedAsync(await ConnectAsync((IPEndPoint?)ofOtherUser.LocalEndPoint, key: null), "its own user or root");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_app_with_a_key_is_refused_until_the_store_has_that_key(bool isOpen)
    {
        await StartAsync(Environments.Development, isOpen: isOpen);
        var client = await ConnectAsync(isRemote: false, Secret);

        await AssertRefusedAsync(client, "started on the wrong store", Secret);
        Assert.Equal(HttpStatusCode.Unauthorized, (await GetAsync(isForwarded: false, Secret)).Status);

        await CreateKeyAsync();
        Assert.Equal(0, await Bank.TillAsync(client));
    }

    [Fact]
    public async Task An_open_silo_serves_other_machines()
    {
        await StartAsync(Environments.Production, isOpen: true);
        var remote = await ConnectAsync(isRemote: true);

        await Bank.SubmitAsync(remote, Bank.Pay("remote"));
        await ApiOf(remote).ReadAccountAsync(Bank.Name, Bank.Till);

        Assert.Equal(HttpStatusCode.OK, (await GetAsync(isForwarded: true)).Status);
    }

    [Fact]
    public async Task Outside_Development_a_silo_with_a_login_serves_no_client_app_without_a_key()
    {
        await StartAsync(Environments.Production, app => app.MapSynodGateway(_ => null));

        await AssertRefusedAsync(await ConnectAsync(isRemote: false), "has a login");
    }

    [Fact]
    public async Task In_Development_a_silo_with_a_login_serves_the_client_apps_of_its_own_machine()
    {
        await StartAsync(Environments.Development, app => app.MapSynodGateway(_ => null));

        Assert.Equal(0, await Bank.TillAsync(await ConnectAsync(isRemote: false)));
        await AssertRefusedAsync(await ConnectAsync(isRemote: true), "serves only its own machine");
    }

    [Fact]
    public async Task Outside_Development_the_routes_refuse_everyone_until_the_store_has_a_key()
    {
        await StartAsync(Environments.Production);

        var (status, text) = await GetAsync(isForwarded: false);
        Assert.Equal(HttpStatusCode.Unauthorized, status);
        Assert.Contains("synod key create", text, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(isForwarded: true, path: "/health/live")).Status);

        await CreateKeyAsync();
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(isForwarded: true, Secret)).Status);
    }

    [Theory]
    [InlineData("Development", false)]
    [InlineData("Production", true)]
    public async Task In_Development_or_with_AllowAnonymous_the_routes_serve_only_the_own_machine(string environment, bool isAnonymous)
    {
        await StartAsync(environment, isAnonymous ? app => app.MapSynodGateway().AllowAnonymous() : null);

        Assert.Equal(HttpStatusCode.OK, (await GetAsync(isForwarded: false)).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await GetAsync(isForwarded: true)).Status);
    }

    [Fact]
    public async Task A_policy_of_the_application_admits_its_callers_without_a_key()
    {
        await StartAsync(
            Environments.Production, app => app.MapSynodGateway().RequireAuthorization(all => all.RequireAssertion(_ => true)));

        Assert.Equal(HttpStatusCode.OK, (await GetAsync(isForwarded: true)).Status);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(isForwarded: true, "token-of-the-application")).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await GetAsync(isForwarded: true, Secret)).Status);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var host in Enumerable.Reverse(_hosts))
        {
            await host.StopAsync();
            host.Dispose();
        }
    }

    public void Dispose() => _scratch.Dispose();

    private static int FreePort() => int.Parse(Ports.Free(), CultureInfo.InvariantCulture);

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var made = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), password: null);
    }

    private static SynodClient ApiOf(IClusterClient client, string? key = null) =>
        new ApiConnection().CreateClient(client.ServiceProvider, new() { ApiKey = key });

    private static async Task AssertRefusedAsync(IClusterClient client, string reason, string? key = null)
    {
        var ofGrain = await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Bank.SubmitAsync(client, Bank.Pay("gift")));
        var ofApi = await Assert.ThrowsAsync<SynodProblemException>(() => ApiOf(client, key).ReadAccountAsync(Bank.Name, Bank.Till));

        Assert.Equal(401, ofApi.Status);
        foreach (var message in (string[])[ofGrain.Message, ofApi.Message])
        {
            Assert.Contains(reason, message, StringComparison.Ordinal);
            Assert.Contains(Command, message, StringComparison.Ordinal);
        }
    }

    private async Task StartAsync(string environment, Action<WebApplication>? map = null, bool isOpen = false)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddAuthorization();
        builder.Services.ShrinkDirectoryCaches();
        builder.UseOrleans(silo => silo
            .UseLocalhostClustering(FreePort(), _gatewayPort)
            .Configure<SiloConnectionOptions>(connections => connections.ConfigureGatewayInboundConnection(ConfigureGateway))
            .AddSynodLedger(ledger => (ledger.Data, ledger.Open) = (_scratch.Data, isOpen)).AddSynodClient());
        _silo = builder.Build();
        (map ?? (app => app.MapSynodGateway()))(_silo);
        await _silo.StartAsync();
        _hosts.Add(_silo);
        await Bank.OpenAsync(_silo.Services.GetRequiredService<IGrainFactory>());
    }

    private void ConfigureGateway(IConnectionBuilder builder)
    {
        builder.Use(next => connection =>
        {
            connection.RemoteEndPoint = _source ?? connection.RemoteEndPoint;
            return next(connection);
        });
        if (_tls is not null)
        {
            builder.UseServerTls(_tls);
        }
    }

    private Task<IClusterClient> ConnectAsync(bool isRemote, string? key = null) =>
        ConnectAsync(isRemote ? IPEndPoint.Parse("203.0.113.7:40000") : null, key);

    private async Task<IClusterClient> ConnectAsync(IPEndPoint? source, string? key)
    {
        _source = source;
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.UseOrleansClient(client =>
        {
            client.UseLocalhostClustering(_gatewayPort);
            if (_tls is not null)
            {
                client.UseTls(tls =>
                {
                    tls.AllowAnyRemoteCertificate();
                    tls.OnAuthenticateAsClient = (_, connection) => connection.TargetHost = "localhost";
                });
            }

            if (key is not null)
            {
                client.AddOutgoingGrainCallFilter(new SynodKey(key));
            }
        });
        builder.Services.LiftOrleansTimeouts();
        var app = builder.Build();
        await app.StartAsync();
        _hosts.Add(app);
        return app.Services.GetRequiredService<IClusterClient>();
    }

    private async Task CreateKeyAsync() =>
        await _silo.Services.GetRequiredService<ClusterPorts>().Access!.EnsureFirstAsync(AccessKey.HashOf(Secret), default);

    private async Task<(HttpStatusCode Status, string Text)> GetAsync(bool isForwarded, string? key = null, string path = "/v1/ledgers")
    {
        using var http = new HttpClient { BaseAddress = new Uri(_silo.Urls.Single()) };
        http.DefaultRequestHeaders.Authorization = key is null ? null : new("Bearer", key);
        if (isForwarded)
        {
            http.DefaultRequestHeaders.Add("X-Forwarded-For", "203.0.113.7");
        }

        using var response = await http.GetAsync(path);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}

public sealed class KioskGrain : Grain, IKioskGrain
{
    public async Task<string> PayAsync(string id, string note)
    {
        var lane = RequestContext.Get("lane");
        await Bank.SubmitAsync(GrainFactory, Bank.Pay(id));
        return note + lane;
    }
}
