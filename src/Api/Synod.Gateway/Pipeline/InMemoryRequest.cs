using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Synod.Gateway;

/// <summary>A request that runs through ASP.NET's middleware and routes without a web server.</summary>
internal sealed class InMemoryRequest
{
    private readonly Exchange _exchange;

    /// <param name="method">The HTTP method.</param>
    /// <param name="target">The escaped path with the query, beginning with a slash.</param>
    /// <param name="body">The body; empty for none.</param>
    public InMemoryRequest(string method, string target, byte[] body)
    {
        var path = target.Split('?', 2)[0];
        _exchange = new Exchange(body);
        Http.Features.Set<IRequestBodyPipeFeature>(_exchange);
        Http.Features.Set<IHttpResponseFeature>(_exchange);
        Http.Features.Set<IHttpRequestFeature>(new HttpRequestFeature
        {
            Method = method,
            Scheme = "http",
            RawTarget = target,
            Path = PathString.FromUriComponent(path).Value!,
            QueryString = target[path.Length..],
            Headers = { ContentLength = body.Length },
        });
    }

    /// <summary>Takes the request's headers and services, and later has the response's status and headers.</summary>
    public DefaultHttpContext Http { get; } = new();

    /// <summary>Runs the request, and returns the body of its response.</summary>
    public async Task<byte[]> RunAsync(RequestDelegate pipeline)
    {
        using var output = new MemoryStream();
        Http.Features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(output));
        try
        {
            await pipeline(Http);
            await Http.Response.CompleteAsync();
            return output.ToArray();
        }
        finally
        {
            await _exchange.EndAsync();
        }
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
