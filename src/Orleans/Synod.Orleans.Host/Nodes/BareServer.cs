using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;

namespace Synod.Silo;

/// <summary>
/// Kestrel without a running host. A host would take the process's signals, and would count and trace these requests as those of the API.
/// </summary>
internal sealed class BareServer : IAsyncDisposable
{
    private readonly WebApplication _services;
    private readonly IServer _server;

    private BareServer(WebApplication services)
    {
        _services = services;
        _server = services.Services.GetRequiredService<IServer>();
    }

    /// <summary>Listens, and answers every request by one function.</summary>
    /// <param name="configure">Says where to listen, by Kestrel's options.</param>
    /// <param name="answer">Answers a request.</param>
    /// <exception cref="IOException">An address is in use.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">An address is not this node's.</exception>
    public static async Task<BareServer> StartAsync(Action<IWebHostBuilder> configure, RequestDelegate answer)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        configure(builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration());
        var server = new BareServer(builder.Build());
        try
        {
            foreach (var url in builder.WebHost.GetSetting(WebHostDefaults.ServerUrlsKey)?.Split(';') ?? [])
            {
                server._services.Urls.Add(url);
            }

            await server._server.StartAsync(new Application(answer), CancellationToken.None);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends all connections at once.</summary>
    public async ValueTask DisposeAsync()
    {
        await _server.StopAsync(new CancellationToken(canceled: true));
        await _services.DisposeAsync();
    }

    private sealed class Application(RequestDelegate answer) : IHttpApplication<HttpContext>
    {
        public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

        public Task ProcessRequestAsync(HttpContext context) => answer(context);

        public void DisposeContext(HttpContext context, Exception? exception)
        {
        }
    }
}
