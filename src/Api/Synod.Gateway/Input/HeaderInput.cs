using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Synod.Gateway;

/// <summary>Reads the headers that say what a client wants.</summary>
internal static partial class HeaderInput
{
    public const string IdempotencyKey = "Idempotency-Key";

    /// <summary>The transaction's id in <c>Idempotency-Key</c>, bare or in quotes; null if there is none, or an error.</summary>
    public static TransactionId? ReadKey(HttpContext httpContext, InputErrors errors)
    {
        if (!httpContext.Request.Headers.TryGetValue(IdempotencyKey, out var values))
        {
            return null;
        }

        if (values.Count == 1 && TransactionId.TryParse(Unquote(values[0]!), out var id))
        {
            return id;
        }

        errors.AddAt("header." + IdempotencyKey, FieldRules.TransactionId + ". Send the header only once, with or without quotes.");
        return null;
    }

    /// <summary>True if <c>Idempotency-Key</c> is present, and holds anything but this id.</summary>
    public static bool HasKeyOtherThan(HttpContext httpContext, TransactionId? id) =>
        httpContext.Request.Headers.ContainsKey(IdempotencyKey) && (id is null || ReadKey(httpContext, new InputErrors()) != id);

    /// <summary>
    /// True if <c>Accept</c> names the other type, and does not prefer JSON. A header that names neither is not refused.
    /// </summary>
    public static bool Prefers(HttpRequest request, string other) =>
        MediaTypeHeaderValue.TryParseList(request.Headers.Accept, out var accepted)
        && accepted.Any(range => range.MediaType.Equals(other, StringComparison.OrdinalIgnoreCase))
        && QualityOf(accepted, other) is var quality && quality > 0 && quality >= QualityOf(accepted, "application/json");

    /// <summary>
    /// True if the client already has the version with this ETag, so that it need not be sent again (RFC 9110, section 13.1.2).
    /// </summary>
    public static bool IsKnown(HttpRequest request, string tag) =>
        request.Headers.IfNoneMatch is { Count: > 0 } known && Matches(known, tag);

    // In quotes it is a string of RFC 9651, section 3.3.3. Escapes need no handling: no id has such characters.
    private static string? Unquote(string value) =>
        !value.StartsWith('"') ? value
        : value.IndexOf('"', 1) == value.Length - 1 ? value[1..^1]
        : QuotedWithParameters().Match(value) is { Success: true, Groups: var groups } ? groups[1].Value
        : null;

    // Parameters mean nothing here.
    [GeneratedRegex("""^"([^"\\]*)"(?:; *[a-z*][a-z0-9_.*-]*(?:=(?:%?"(?:[^"\\]|\\.)*"|[^ ",;]+))?)*$""", RegexOptions.CultureInvariant)]
    private static partial Regex QuotedWithParameters();

    // The narrowest range that includes a type gives its quality (RFC 9110, section 12.5.1).
    private static double QualityOf(IList<MediaTypeHeaderValue> accepted, string type) => accepted
        .Where(range => range.MatchesMediaType(type))
        .OrderBy(range => range.MatchesAllTypes ? 2 : range.MatchesAllSubTypes ? 1 : 0)
        .Select(range => range.Quality ?? 1)
        .FirstOrDefault(0);

    private static bool Matches(StringValues tags, string tag) =>
        tags == tag
        || (EntityTagHeaderValue.TryParseList(tags, out var list)
            && list.Any(one => one.Equals(EntityTagHeaderValue.Any)
                || one.Compare(new EntityTagHeaderValue(tag), useStrongComparison: false)));
}
