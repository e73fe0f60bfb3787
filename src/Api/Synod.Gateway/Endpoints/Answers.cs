using System.Text;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>The answers that several endpoints give.</summary>
internal static class Answers
{
    public const string JsonType = "application/json; charset=utf-8";
    public const string CsvType = "text/csv";

    public static IResult Json<T>(T body, int status = 200) => new JsonAnswer<T>(body, status);

    /// <summary>Sets the ETag to the block that was read, and answers 304 if the client already has that version.</summary>
    /// <param name="until">The time at which the answer changes even without a block; null for never.</param>
    /// <returns>The 304 answer; null if the client needs the body.</returns>
    public static IResult? IfKnown(HttpContext httpContext, Seen seen, Timestamp? until = null)
    {
        var tag = $"\"{seen.Shard}.{seen.Height}.{seen.Hash}{(until is { } end ? $".{end.Microseconds}" : "")}\"";
        httpContext.Response.Headers.ETag = tag;

        // A cache must ask whether a stored answer still holds.
        httpContext.Response.Headers.CacheControl = "no-cache";
        return HeaderInput.IsKnown(httpContext.Request, tag) ? TypedResults.StatusCode(StatusCodes.Status304NotModified) : null;
    }

    public static IResult Text(string text, int status = 200) =>
        new WholeAnswer(Encoding.UTF8.GetBytes(text), "text/plain; charset=utf-8", status);

    /// <summary>True if the client prefers CSV to JSON for a list.</summary>
    public static bool PrefersCsv(HttpContext httpContext)
    {
        httpContext.Response.Headers.Vary = "Accept";
        return HeaderInput.Prefers(httpContext.Request, CsvType);
    }

    /// <summary>A list as CSV. The address of the next page, if there is one, is in the header <c>Link</c> (RFC 8288).</summary>
    public static IResult Csv<T>(HttpContext httpContext, CsvTable<T> table, IEnumerable<T> rows, string? next = null)
    {
        LinkNext(httpContext, next);
        return new WholeAnswer(table.Write(rows), CsvType + "; charset=utf-8");
    }

    /// <summary>Puts the address of the next page into the header <c>Link</c>, unless its cursor is null.</summary>
    public static void LinkNext(HttpContext httpContext, string? next)
    {
        if (next is not null)
        {
            var query = httpContext.Request.Query.Where(pair => pair.Key != "cursor").Append(new("cursor", next));
            httpContext.Response.Headers.Link = $"<{QueryString.Create(query)}>; rel=\"next\"";
        }
    }

    public static IResult NotFound(ProblemType type, string detail) => new ProblemAnswer(new Problem(type, detail));

    /// <summary>An id as one segment of a path.</summary>
    public static string Segment(string id) => id.Replace("/", "%2F", StringComparison.Ordinal);

    /// <summary>The answer to a write, with the address of the written item: 201 for new, 200 for a repeat.</summary>
    public static IResult Written<T>(HttpContext httpContext, CommandResult result, T body, string address)
    {
        var status = ProblemMapper.StatusOf(result);
        if (status == StatusCodes.Status201Created)
        {
            httpContext.Response.Headers.Location = httpContext.Request.PathBase + address;
        }

        return Json(body, status);
    }
}
