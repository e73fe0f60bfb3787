using System.Collections.Concurrent;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Synod.Gateway.Tests;

/// <summary>Connections on a real server: how many there are, and addresses that are files.</summary>
public sealed class ConnectionTests : IAsyncLifetime, IDisposable
{
    private const int MaxOpen = 3;

    private readonly string _root = Directory.CreateTempSubdirectory("synod-").FullName;
    private readonly SemaphoreSlim _begun = new(0);
    private readonly TaskCompletionSource _end = new();
    private readonly List<IAsyncDisposable> _apps = [];
    private readonly List<HttpClient> _clients = [];

    private string File => Path.Combine(_root, "socket");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        foreach (var app in _apps)
        {
            await app.DisposeAsync();
        }

        Directory.Delete(_root, recursive: true);
    }

    public void Dispose() => _begun.Dispose();

    [Fact]
    public async Task Clients_that_keep_their_connections_keep_nobody_out()
    {
        var address = await StartAsync("http://127.0.0.1:0");

        // Each has a connection of its own, and does not close it.
        for (var i = 0; i < 4 * MaxOpen; i++)
        {
            Assert.Equal("quick", await Client().GetStringAsync(new Uri(address, "quick")));
        }

        // Clients that were asked to close their connections reconnect.
        var answers = await Task.WhenAll(_clients.Select(client => client.GetStringAsync(new Uri(address, "quick"))));
        Assert.All(answers, answer => Assert.Equal("quick", answer));
    }

    [Fact]
    public async Task A_connection_waits_until_one_that_was_asked_to_end_is_closed()
    {
        // A second passes at every reading, so that every connection is old enough to be asked to close.
        var room = new ConnectionRoom(2, new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromSeconds(1) });
        using var first = new OpenConnection();
        using var second = new OpenConnection();
        using var third = new OpenConnection();
        await room.EnterAsync(first.Context, default);
        await room.EnterAsync(second.Context, default);

        var entering = room.EnterAsync(third.Context, default).AsTask();
        await first.Asked.Task;
        await second.Asked.Task;
        Assert.False(entering.IsCompleted);
        await second.Closed.CancelAsync();
        await entering;

        using var left = new CancellationTokenSource();
        var fourth = room.EnterAsync(new DefaultConnectionContext(), left.Token).AsTask();
        await left.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => fourth);
    }

    [Fact]
    public async Task A_request_that_is_under_way_is_answered_though_others_wait_for_its_connection()
    {
        var address = await StartAsync("http://127.0.0.1:0");
        var slow = Enumerable.Range(0, MaxOpen).Select(_ => Client().GetStringAsync(new Uri(address, "slow"))).ToArray();
        for (var i = 0; i < MaxOpen; i++)
        {
            await _begun.WaitAsync();
        }

        var quick = Client().GetStringAsync(new Uri(address, "quick"));
        _end.SetResult();

        Assert.All(await Task.WhenAll(slow), text => Assert.Equal("slow", text));
        Assert.Equal("quick", await quick);
    }

    [FactIf(Has.Unix)]
    public async Task A_socket_that_a_killed_process_has_left_is_replaced()
    {
        using (var killed = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            killed.Bind(new UnixDomainSocketEndPoint(File));

            // Disposing of the socket would delete its file, so the file is moved away meanwhile.
            System.IO.File.Move(File, File + ".kept");
        }

        System.IO.File.Move(File + ".kept", File);
        await StartAsync("http://unix:" + File);

        Assert.Equal("quick", await Client(File).GetStringAsync(new Uri("http://localhost/quick")));
    }

    [FactIf(Has.Unix)]
    public async Task A_socket_that_a_live_server_has_and_a_file_that_is_none_are_left_alone()
    {
        await StartAsync("http://unix:" + File);
        await Assert.ThrowsAnyAsync<IOException>(() => StartAsync("http://unix:" + File));
        Assert.Equal("quick", await Client(File).GetStringAsync(new Uri("http://localhost/quick")));

        var text = Path.Combine(_root, "thesis.tex");
        await System.IO.File.WriteAllTextAsync(text, "years of work");
        await Assert.ThrowsAnyAsync<IOException>(() => StartAsync("http://unix:" + text));
        Assert.Equal("years of work", await System.IO.File.ReadAllTextAsync(text));
    }

    private async Task<Uri> StartAsync(string url)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls(url).ConfigureSynodKestrel();
        builder.Services.AddRoutingCore();
        var time = new FakeTimeProvider();
        GatewayConnections.Add(builder.Services, new ConnectionRoom(MaxOpen, time));
        var app = builder.Build();
        _apps.Add(app);
        var (connections, count) = (new ConcurrentDictionary<string, bool>(), 0);
        app.Use(next => httpContext =>
        {
            // Connections age only when a full room of them has been heard: one that is closed before its first request loses it.
            if (connections.TryAdd(httpContext.Connection.Id, true) && Interlocked.Increment(ref count) % MaxOpen == 0)
            {
                time.Advance(TimeSpan.FromMinutes(1));
            }

            return next(httpContext);
        });
        app.UseRouting();
        app.MapGet("/quick", () => "quick");
        app.MapGet("/slow", async () =>
        {
            _begun.Release();
            await _end.Task;
            return "slow";
        });
        await app.StartAsync();
        return new Uri(url.Contains("unix", StringComparison.Ordinal) ? "http://localhost" : app.Urls.Single());
    }

    private HttpClient Client(string? socketFile = null)
    {
        var client = socketFile is null ? new HttpClient() : UnixHttp.Client(socketFile);
        _clients.Add(client);
        return client;
    }

    private sealed class OpenConnection : IConnectionLifetimeNotificationFeature, IDisposable
    {
        public OpenConnection()
        {
            Context = new DefaultConnectionContext { ConnectionClosed = Closed.Token };
            Context.Features.Set<IConnectionLifetimeNotificationFeature>(this);
        }

        public ConnectionContext Context { get; }

        public CancellationTokenSource Closed { get; } = new();

        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationToken ConnectionClosedRequested { get; set; }

        public void RequestClose() => Asked.SetResult();

        public void Dispose() => Closed.Dispose();
    }
}
