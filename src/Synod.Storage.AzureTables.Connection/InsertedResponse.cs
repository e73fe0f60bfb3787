using System.Diagnostics.CodeAnalysis;
using Azure;
using Azure.Core;

namespace Synod.Storage.AzureTables;

/// <summary>The response to a successful insert, with the only header that matters to its caller: the row's version.</summary>
internal sealed class InsertedResponse(string version) : Response
{
    private const string ETagHeader = "ETag";

    public override int Status => 204;

    public override string ReasonPhrase => "No Content";

    public override Stream? ContentStream { get; set; }

    public override string ClientRequestId { get; set; } = "";

    public override void Dispose()
    {
    }

    protected override bool ContainsHeader(string name) => name.Equals(ETagHeader, StringComparison.OrdinalIgnoreCase);

    protected override IEnumerable<HttpHeader> EnumerateHeaders() => [new HttpHeader(ETagHeader, version)];

    protected override bool TryGetHeader(string name, [NotNullWhen(true)] out string? value)
    {
        value = ContainsHeader(name) ? version : null;
        return value is not null;
    }

    protected override bool TryGetHeaderValues(string name, [NotNullWhen(true)] out IEnumerable<string>? values)
    {
        values = ContainsHeader(name) ? [version] : null;
        return values is not null;
    }
}
