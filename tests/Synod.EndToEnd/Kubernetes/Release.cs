using System.Collections.Concurrent;
using System.Net.Sockets;
using Xunit.Abstractions;

namespace Synod.EndToEnd.Kubernetes;

/// <summary>The pods of a rendered chart, their names in DNS, and the service in front of them.</summary>
internal sealed class Release(Node node, ITestOutputHelper output) : IAsyncDisposable
{
    public const string Server = "http://synod:5080";

    private readonly ConcurrentDictionary<int, Pod> _pods = [];
    private int _connections;

    public required Chart Chart { get; set; }

    public Pod this[int ordinal] => _pods[ordinal];

    /// <summary>Starts pods at once, each at an address.</summary>
    /// <param name="isPublished">False to leave DNS as it is.</param>
    /// <param name="places">The pods.</param>
    public async Task StartAsync(bool isPublished, params (int Ordinal, int Host)[] places)
    {
        foreach (var (ordinal, host) in places)
        {
            await node.AdmitAsync(_pods[ordinal] = new Pod(node, $"synod-{ordinal}", host, Chart.Machines.At("template.spec")));
        }

        if (isPublished)
        {
            Publish();
        }

        await Task.WhenAll(places.Select(place => this[place.Ordinal].StartAsync()));
    }

    public void Publish() =>
        node.Publish(_pods.Values.Select(pod => ($"{pod.Name}.{Chart.Machines["serviceName"]}.books.svc.cluster.local", pod.Host)));

    public Task UntilReadyAsync() => Task.WhenAll(_pods.Values.Select(pod => pod.UntilAsync(() => pod.IsReady)));

    public Task UntilLoggedAsync(string words) => Task.WhenAll(_pods.Values.Select(pod => pod.UntilLoggedAsync(words)));

    /// <summary>Removes pods at once, and kills those that still run.</summary>
    public async Task RemoveAsync(params int[] ordinals)
    {
        await Task.WhenAll(ordinals.Select(ordinal => this[ordinal].DisposeAsync().AsTask()));
        foreach (var ordinal in ordinals)
        {
            Assert.True(_pods.TryRemove(ordinal, out var pod));
            output.WriteLine($"{pod.Name}:\n{pod.Log}");
            await node.ReleaseAsync(pod.Host);
        }
    }

    /// <summary>Runs the CronJob's pod once.</summary>
    public async Task BackUpAsync()
    {
        await using var job = new Pod(node, "synod-backup", 200, Chart.SpecOf("CronJob").At("jobTemplate.spec.template.spec"));
        await node.AdmitAsync(job);
        await Tool.RunAsync(node.Process(job, job.Container));
        await node.ReleaseAsync(job.Host);
    }

    /// <summary>Connections to the ready pods in turn, with the first caller's key.</summary>
    public HttpMessageHandler Transport() => new WithKey
    {
        InnerHandler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, token) => ConnectAsync(token) },
    };

    public async ValueTask DisposeAsync() => await RemoveAsync([.. _pods.Keys]);

    private async ValueTask<Stream> ConnectAsync(CancellationToken cancellationToken)
    {
        var pod = _pods.Values.Where(pod => pod.IsReady).ToArray() is [_, ..] ready
            ? ready[Interlocked.Increment(ref _connections) % ready.Length]
            : throw new SocketException((int)SocketError.ConnectionRefused);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(node.AddressOf(pod.Host), pod.Port, cancellationToken);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private sealed class WithKey : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Headers.Authorization = new("Bearer", Node.ApiKey);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
