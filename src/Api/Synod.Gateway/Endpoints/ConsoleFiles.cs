using System.ComponentModel;
using System.IO.Compression;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Gateway;

/// <summary>The web console (docs/guides/console.md): the embedded files of <c>clients/console</c> and <c>clients/verify</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ConsoleFiles
{
    private const string Page = "console/index.html";
    private const string ServerTag = "<meta name=\"synod-server\" content=\"";
    private const string LacksTag = "<meta name=\"synod-lacks\" content=\"";
    private const string SignInTag = "<meta name=\"synod-sign-in\" content=\"";
    private const string SignOutTag = "<meta name=\"synod-sign-out\" content=\"";
    private const int BrotliQuality = 9;
    private const int BrotliWindow = 18;

    // The module's id changes with any embedded file. The page names its files below it, so that browsers need not ask for them again.
    private static readonly string Build = typeof(ConsoleFiles).Module.ModuleVersionId.ToString("N")[..16];

    // The files have nothing of any ledger, and so need no key.
    private static readonly OperationDoc Open = new() { Id = "GetConsole", Tag = "Console", Summary = "The console", IsLocal = true };

    private static readonly Dictionary<string, string> Types = new()
    {
        [".html"] = "text/html; charset=utf-8",
        [".js"] = "text/javascript; charset=utf-8",
        [".css"] = "text/css; charset=utf-8",
        [".svg"] = "image/svg+xml",
    };

    /// <summary>The routes of the console's pages.</summary>
    internal static IReadOnlyList<string> Pages { get; } = ["/", "/status", "/keys", "/ledgers/{**page}"];

    /// <summary>Serves the console at <c>/</c>, and at the other addresses of its pages.</summary>
    /// <param name="routes">The application.</param>
    /// <param name="issuer">The provider at which people sign in: the only other host that the page may ask. Null for none.</param>
    /// <param name="server">The service that the application passes the API on to; null if it is the service itself.</param>
    public static void MapSynodConsole(this IEndpointRouteBuilder routes, Uri? issuer, string? server = null)
    {
        var policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + $"connect-src 'self'{(issuer is null ? "" : $" {issuer.Scheme}://{issuer.Authority}")}; "
            + "form-action 'none'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";
        var lacks = routes.ServiceProvider.GetService<GatewayOptions>()?.IsInOwnSilo == true ? "previews" : "";
        var files = typeof(ConsoleFiles).Assembly.GetManifestResourceNames().ToDictionary(
            resource => resource, resource => new Lazy<ConsoleFile>(() => Load(resource, server, lacks)));
        var group = routes.MapGroup("").WithMetadata(Open).ExcludeFromDescription();
        foreach (var address in Pages)
        {
            group.MapGet(address, http => SendAsync(http, PageFor(http, files[Page].Value), policy));
        }

        foreach (var folder in (string[])["console", "verify"])
        {
            foreach (var prefix in (string[])["", "/console/build/{build}"])
            {
                group.MapGet($"{prefix}/{folder}/{{**file}}", http =>
                    files.TryGetValue($"{folder}/{http.GetRouteValue("file")}", out var file)
                        ? SendAsync(http, file.Value, policy)
                        : TypedResults.NotFound().ExecuteAsync(http));
            }
        }
    }

    // The page names its files relative to the requested address, so that it works below any path that a proxy adds.
    private static ConsoleFile PageFor(HttpContext http, ConsoleFile page)
    {
        var up = string.Concat(Enumerable.Repeat("../", Math.Max(http.Request.Path.Value.AsSpan().Count('/') - 1, 0)));
        var text = Encoding.UTF8.GetString(page.Bytes).Replace("=\"./", $"=\"./{up}", StringComparison.Ordinal);
        if (http.Features.Get<ConsoleLogin>() is { } login)
        {
            text = text.Replace(SignInTag, SignInTag + (login.HasSignIn ? "true" : ""), StringComparison.Ordinal)
                .Replace(SignOutTag, SignOutTag + WebUtility.HtmlEncode(login.SignOut), StringComparison.Ordinal);
        }

        var bytes = Encoding.UTF8.GetBytes(text);
        return new ConsoleFile(page.Type, bytes, Brotli: null, HashOf(bytes));
    }

    private static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes), 0, 8);

    private static ConsoleFile Load(string resource, string? server, string lacks)
    {
        using var reader = new StreamReader(typeof(ConsoleFiles).Assembly.GetManifestResourceStream(resource)!);
        var text = reader.ReadToEnd();
        if (resource == Page)
        {
            text = text.Replace(ServerTag, ServerTag + WebUtility.HtmlEncode(server), StringComparison.Ordinal)
                .Replace(LacksTag, LacksTag + lacks, StringComparison.Ordinal)
                .Replace("./console/", $"./console/build/{Build}/console/", StringComparison.Ordinal);
        }

        var bytes = Encoding.UTF8.GetBytes(text);
        var packed = new byte[BrotliEncoder.GetMaxCompressedLength(bytes.Length)];
        return new ConsoleFile(
            Types[Path.GetExtension(resource)], bytes,
            BrotliEncoder.TryCompress(bytes, packed, out var length, BrotliQuality, BrotliWindow) ? packed[..length] : null,
            HashOf(bytes));
    }

    private static Task SendAsync(HttpContext http, ConsoleFile file, string policy)
    {
        var packed = http.Request.GetTypedHeaders().AcceptEncoding.Any(one => one.Value == "br" && one.Quality != 0) ? file.Brotli : null;
        var headers = http.Response.Headers;
        var tag = $"\"{file.Hash}{(packed is null ? "" : "-br")}\"";

        // During an upgrade a page may name another build. It gets this build's file, which must not stay under that name.
        var caching = http.GetRouteValue("build") as string == Build ? "private, max-age=31536000, immutable" : "no-cache";
        headers.ETag = tag;
        headers.CacheControl = caching;
        headers.Vary = "Accept-Encoding";
        headers.ContentSecurityPolicy = policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";

        // The 401 of an application's login must reach the browser, even if that has the page already.
        if (http.Response.StatusCode == StatusCodes.Status200OK && HeaderInput.IsKnown(http.Request, tag))
        {
            return TypedResults.StatusCode(StatusCodes.Status304NotModified).ExecuteAsync(http);
        }

        headers.ContentEncoding = packed is null ? null : "br";
        return TypedResults.Bytes(packed ?? file.Bytes, file.Type).ExecuteAsync(http);
    }

    private sealed record ConsoleFile(string Type, byte[] Bytes, byte[]? Brotli, string Hash);
}
