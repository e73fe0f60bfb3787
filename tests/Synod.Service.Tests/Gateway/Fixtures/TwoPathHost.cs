using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Access;
using Synod.Engine.Hosts;

namespace Synod.Gateway.Tests;

/// <summary>A gateway on Kestrel, with or without the fast path, that gets requests as bytes.</summary>
internal sealed class TwoPathHost : IAsyncDisposable
{
    private GatewayHost _host = null!;
    private RealLedgers? _ledgers;
    private volatile TaskCompletionSource? _begun;
    private int _fastRequests;

    public AccessControl Access { get; private init; } = new(entropy: null, TimeProvider.System);

    public LogSink Logs => _host.Logs;

    /// <summary>How many requests took the fast path.</summary>
    public int FastRequests => Volatile.Read(ref _fastRequests);

    /// <summary>Over the product's ledgers, with the bank of <see cref="GatewayHost.OpenBankAsync"/>.</summary>
    public static async Task<TwoPathHost> StartAsync(bool hasFastPath, GatewayOptions? options = null, int shards = 1)
    {
        var host = new TwoPathHost { _ledgers = await RealLedgers.StartAsync() };
        await host.ListenAsync(host._ledgers.Service, options, hasFastPath);
        await host._host.OpenBankAsync(shards);
        return host;
    }

    /// <summary>With the fast path, over a double.</summary>
    public static async Task<TwoPathHost> StartAsync(ILedgerService ledgers, GatewayOptions? options = null, AccessControl? access = null)
    {
        var host = access is null ? new TwoPathHost() : new TwoPathHost { Access = access };
        await host.ListenAsync(ledgers, options, hasFastPath: true);
        return host;
    }

    /// <summary>Sends bytes, and reads until the server closes the connection.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="rest">More bytes, which are sent once the gateway waits for them.</param>
    public async Task<string> SendAsync(byte[] bytes, byte[]? rest = null)
    {
        var begun = _begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var reader = await ConnectAsync(bytes);
        if (rest is not null)
        {
            await begun.Task;
            await reader.BaseStream.WriteAsync(rest);
        }

        return await reader.ReadToEndAsync();
    }

    /// <summary>Sends bytes, and reads the first line that comes back.</summary>
    public async Task<string?> ReadFirstLineAsync(byte[] bytes)
    {
        using var reader = await ConnectAsync(bytes);
        return await reader.ReadLineAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        await (_ledgers?.DisposeAsync() ?? default);
    }

    private async Task<StreamReader> ConnectAsync(byte[] bytes)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(_host.Address!.Host, _host.Address.Port);
        await socket.SendAsync(bytes);
        return new StreamReader(new NetworkStream(socket, ownsSocket: true), Encoding.Latin1);
    }

    private async Task ListenAsync(ILedgerService ledgers, GatewayOptions? options, bool hasFastPath) =>
        _host = await GatewayHost.StartAsync(
            options, onKestrel: true, service: ledgers, sendsWebhooks: false, configure: builder => builder.Services.AddSingleton(Access),
            ahead: app =>
            {
                app.Use(next => httpContext => Watch(httpContext, next));
                if (hasFastPath)
                {
                    app.UseSynodFastPath();
                }
            });

    private Task Watch(HttpContext httpContext, RequestDelegate next)
    {
        var begun = _begun;
        httpContext.Response.OnStarting(() =>
        {
            // Routed endpoints have an OperationDoc. The fast path sets an endpoint without one.
            if (GatewayParts.Of(httpContext) is not null && httpContext.GetEndpoint()!.Metadata.GetMetadata<OperationDoc>() is null)
            {
                Interlocked.Increment(ref _fastRequests);
            }

            return Task.CompletedTask;
        });
        var answering = next(httpContext);
        begun?.TrySetResult();
        return answering;
    }
}
