using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Gateway;

/// <summary>Answers that a library writes, such as files and the metrics.</summary>
internal static class LibraryAnswers
{
    /// <summary>Holds the answers of these endpoints to the limits of all large answers.</summary>
    public static T LimitAnswers<T>(this T endpoints)
        where T : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            var write = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = httpContext => AnswerAsync(httpContext, write);
        });
        return endpoints;
    }

    private static async Task AnswerAsync(HttpContext httpContext, RequestDelegate write)
    {
        // These answers belong to no ledger of a user, so they use the ledger list's share of the turns.
        await httpContext.RequestServices.GetRequiredService<AnswerTurns>().For(httpContext).TakeAsync(LedgerName.Directory);
        using var bytes = new MemoryStream();
        var wire = httpContext.Features.Get<IHttpResponseBodyFeature>();
        var buffer = new StreamResponseBodyFeature(bytes);
        httpContext.Features.Set<IHttpResponseBodyFeature>(buffer);
        try
        {
            await write(httpContext);
            await buffer.CompleteAsync();
        }
        finally
        {
            httpContext.Features.Set(wire);
        }

        if (bytes.Length > 0)
        {
            var response = httpContext.Response;
            await WholeAnswer.SendAsync(
                httpContext, bytes.GetBuffer().AsMemory(0, (int)bytes.Length), response.ContentType, response.StatusCode);
        }
    }
}
