using System.CommandLine;

namespace Synod.Cli;

/// <summary>The options that say how a backup's bucket is reached.</summary>
internal sealed class ObjectStoreOptions
{
    public const string Forms = "a folder, s3://BUCKET/PREFIX or azure://CONTAINER/PREFIX";

    public Option<string> S3Endpoint { get; } = Parsed.Option(
        "--s3-endpoint", "URL", "For s3://: the address of an S3-compatible server. Default: Amazon S3.", text => text);

    public Option<S3Addressing?> Addressing { get; } = Parsed.OneOf<S3Addressing?>(
        "--s3-addressing", "For s3://: where requests name the bucket. Default: path with --s3-endpoint, otherwise host.",
        [("path", S3Addressing.Path), ("host", S3Addressing.Host)]);

    public Option<string> Blobs { get; } = Parsed.Option(
        "--blobs", "CONNECTION", "For azure://: a connection string, or the https address of the blob service. Default: SYNOD_BLOBS.",
        text => text);

    /// <summary>Checks a folder's path. An address is checked by <see cref="Open"/>, since the parser's messages quote the text.</summary>
    public static string Parse(string text) => IsAddress(text) ? text : Parsed.Path(text);

    /// <summary>Opens a place; nothing is sent yet.</summary>
    public IObjectStore Open(CommandSession session, string text)
    {
        var address = IsAddress(text) ? BucketAddress.Parse(text) : null;
        if ((session.Has(S3Endpoint) && address?.Scheme != "s3") || (session.Has(Blobs) && address?.Scheme != "azure"))
        {
            throw CliException.Usage("--s3-endpoint needs a backup at s3://, and --blobs needs one at azure://.");
        }

        if (session.Has(Addressing) && address?.Scheme != "s3")
        {
            throw CliException.Usage("--s3-addressing needs a backup at s3://.");
        }

        return address is null ? new FolderObjectStore(text, session.Cancel)
            : address.Scheme == "s3" ? new S3ObjectStore(address, ConnectionOf(session), session.Cancel)
            : new BlobObjectStore(address, session.Get(Blobs) ?? session.Host.Environment("SYNOD_BLOBS") ?? "", session.Cancel);
    }

    private static bool IsAddress(string text) => text.Contains("://", StringComparison.Ordinal);

    private static Uri? EndpointOf(string? text) => text is null ? null
        : Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "", Query: "" } ? url
        : throw CliException.Usage("--s3-endpoint must be an HTTP or HTTPS URL without credentials.");

    private S3Connection ConnectionOf(CommandSession session)
    {
        var endpoint = EndpointOf(session.Get(S3Endpoint));
        var addressing = session.Get(Addressing);
        return addressing == S3Addressing.Host && endpoint is { HostNameType: not UriHostNameType.Dns }
            ? throw CliException.Usage("--s3-addressing host needs a host name in --s3-endpoint, not an IP address.")
            : new S3Connection(endpoint, addressing, session.Host.Environment);
    }
}
