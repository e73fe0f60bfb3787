using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Synod.Gateway;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>Runs requests in memory through the whole pipeline of a gateway: access control, limits and endpoints.</summary>
internal sealed class GatewayPipeline : IStartupFilter
{
    private (RequestDelegate Run, IServiceProvider Services) _app;

    /// <summary>Attaches to an application, ahead of its middleware. That must be built before the first request.</summary>
    public void Attach(IApplicationBuilder app) => app.Use(next => (_app = (next, app.ApplicationServices)).Run);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => Attach + next;

    // On the thread pool: the code of the gateway and of this silo's shards would otherwise take turns on the calling grain's scheduler.
    public Task<ApiReply> SendAsync(ApiCall call, BufferedRequest sender, CancellationToken cancellationToken) =>
        Task.Run(() => RunAsync(call, sender, cancellationToken), cancellationToken);

    /// <summary>Answers a request that another application has routed. That application's middleware then finds it unchanged.</summary>
    /// <param name="prefix">The start of the path that is not the gateway's.</param>
    public async Task ForwardAsync(HttpContext http, PathString prefix)
    {
        RequestContext.Clear();
        var request = http.Request;
        var endpoint = http.GetEndpoint();
        var outer = (request.PathBase, request.Path, request.RouteValues, http.RequestServices);
        request.PathBase += prefix;
        request.Path = new PathString(request.Path.Value![prefix.Value!.Length..]);
        request.RouteValues = [];
        http.RequestServices = new SharedServices(_app.Services, outer.RequestServices);
        http.SetEndpoint(null);
        try
        {
            await _app.Run(http);
        }
        finally
        {
            (request.PathBase, request.Path, request.RouteValues, http.RequestServices) = outer;
            http.SetEndpoint(endpoint);
        }
    }

    private async Task<ApiReply> RunAsync(ApiCall call, BufferedRequest sender, CancellationToken cancellationToken)
    {
        // A request over HTTP passes nothing on to the shards either.
        RequestContext.Clear();
        var request = new InMemoryRequest(call.Method, call.Target, call.Body);
        var http = request.Http;
        http.RequestServices = _app.Services;
        http.RequestAborted = cancellationToken;
        http.Request.Headers.Host = "orleans";
        http.Request.Headers.Authorization = call.Authorization;
        http.Request.Headers.Accept = call.Accept;
        http.Request.Headers.ContentType = call.ContentType;
        var author = GrainCaller.Current?.Author ?? AuthorId.None;
        http.Features.Set(author == AuthorId.None ? sender : sender with { OnBehalfOf = author });
        var body = await request.RunAsync(_app.Run);
        return new ApiReply(http.Response.StatusCode, http.Response.Headers.RetryAfter, http.Response.Headers.Link, body)
        {
            Model = http.Features.Get<IModelAnswer>()?.Model,
        };
    }
}
