using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.Hosting;

namespace Synod.Silo.Tests;

/// <summary>A process of tests/Synod.HostedApp or of the template's silo: an application on <c>SynodHost</c>.</summary>
internal sealed class HostedSilo : IAsyncDisposable
{
    private readonly string _gatewayPort = Ports.Free();

    /// <param name="variant">One of the variants in its Program.cs, or an empty text.</param>
    public HostedSilo(string variant, params string[] options)
        : this(arguments => Command(variant, arguments), options)
    {
    }

    private HostedSilo(Func<string[], ProcessStartInfo> command, string[] options)
    {
        var url = $"http://127.0.0.1:{Ports.Free()}";
        Http = new HttpClient { BaseAddress = new Uri(url), Timeout = Timeout.InfiniteTimeSpan };
        Process = ServerProcess.Start(command(
            ["--urls", url, "--advertise", "127.0.0.1", "--silo-port", Ports.Free(), "--gateway-port", _gatewayPort, .. options]));
    }

    public ServerProcess Process { get; }

    public HttpClient Http { get; }

    public static ProcessStartInfo Command(string variant, string[] options)
    {
        var folder = Checkout.PathOf($"tests/Synod.HostedApp/bin/{Checkout.Configuration}/net10.0");
        var start = ServerProcess.Program(Path.Combine(folder, "Synod.HostedApp.dll"), options);
        start.Environment["VARIANT"] = variant;
        return start;
    }

    public static async Task<HostedSilo> StartAsync(string variant, params string[] options)
    {
        var silo = new HostedSilo(variant, options);
        await silo.Process.Heard;
        return silo;
    }

    public static ProcessStartInfo ShopCommand(string[] options) => ServerProcess.Program(
        Checkout.PathOf($"templates/synod/Shop.Silo/bin/{Checkout.Configuration}/net10.0/Shop.Silo.dll"), options);

    public static Task<HostedSilo> StartShopAsync(string[] options) => StartAsync(ShopCommand, options);

    public static async Task<HostedSilo> StartAsync(Func<string[], ProcessStartInfo> command, string[] options)
    {
        var silo = new HostedSilo(command, options);
        await silo.Process.Heard;
        return silo;
    }

    /// <summary>Starts a client app.</summary>
    /// <param name="hasDeadlines">True for calls during which a silo is killed. Without a deadline, they would never end.</param>
    public async Task<IHost> ConnectAsync(string? key, bool hasDeadlines = false)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client => client.UseSynod(cluster =>
        {
            cluster.Gateways = [$"127.0.0.1:{_gatewayPort}"];
            cluster.Key = key;
        }));
        if (!hasDeadlines)
        {
            builder.Services.LiftOrleansTimeouts();
        }

        var app = builder.Build();
        await app.StartAsync();
        return app;
    }

    public async Task<HttpStatusCode> StatusOfAsync(string path, string? bearer = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.Authorization = bearer is null ? null : new("Bearer", bearer);
        using var response = await Http.SendAsync(request);
        return response.StatusCode;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await Process.DisposeAsync();
    }
}
