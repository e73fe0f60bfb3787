using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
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

    // On the thread pool: the requests of all callers would otherwise take turns on the scheduler of a grain.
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
        using var output = new MemoryStream();
        var http = new DefaultHttpContext { RequestServices = _app.Services, RequestAborted = cancellationToken };
        var exchange = new Exchange(call.Body);
        var author = GrainCaller.Current?.Author;
        http.Features.Set(sender with { OnBehalfOf = author == AuthorId.None ? null : author });
        http.Features.Set<IHttpRequestFeature>(RequestOf(call));
        http.Features.Set<IRequestBodyPipeFeature>(exchange);
        http.Features.Set<IHttpResponseFeature>(exchange);
        http.Features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(output));
        try
        {
            await _app.Run(http);
            await http.Response.CompleteAsync();
            return new ApiReply(exchange.StatusCode, exchange.Headers.RetryAfter, exchange.Headers.Link, output.ToArray());
        }
        finally
        {
            await exchange.EndAsync();
        }
    }

    private static HttpRequestFeature RequestOf(ApiCall call)
    {
        var path = call.Target.Split('?', 2)[0];
        return new HttpRequestFeature
        {
            Method = call.Method,
            Scheme = "http",
            RawTarget = call.Target,
            Path = PathString.FromUriComponent(path).Value!,
            QueryString = call.Target[path.Length..],
            Headers =
            {
                Host = "orleans",
                Authorization = call.Authorization,
                Accept = call.Accept,
                ContentType = call.ContentType,
                ContentLength = call.Body.Length,
            },
        };
    }

    private sealed class Exchange(byte[] body) : HttpResponseFeature, IRequestBodyPipeFeature
    {
        private readonly Stack<(Func<object, Task> Run, object State)> _callbacks = [];

        public PipeReader Reader { get; } = PipeReader.Create(new ReadOnlySequence<byte>(body));

        public override void OnCompleted(Func<object, Task> callback, object state) => _callbacks.Push((callback, state));

        /// <summary>Releases the request's share of the gateway's limits.</summary>
        public async Task EndAsync()
        {
            foreach (var (run, state) in _callbacks)
            {
                await run(state);
            }
        }
    }
}
