using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.S3;

namespace Synod.Cli;

/// <summary>Where a request names the bucket.</summary>
internal enum S3Addressing
{
    /// <summary><c>https://server/bucket</c>.</summary>
    Path,

    /// <summary><c>https://bucket.server</c>.</summary>
    Host,
}

/// <summary>How an S3 server is reached.</summary>
/// <param name="Endpoint">Null for Amazon S3.</param>
/// <param name="Addressing">Null for the default: the host name at Amazon, and the path elsewhere.</param>
/// <param name="Environment">Reads an environment variable.</param>
internal sealed record S3Connection(Uri? Endpoint, S3Addressing? Addressing, Func<string, string?> Environment)
{
    /// <summary>False to ignore the region of the AWS profile, which may be meant for Amazon and not for <see cref="Endpoint"/>.</summary>
    public bool UsesProfileRegion { get; init; } = Endpoint is not null;

    public AmazonS3Client Connect()
    {
        // Many other servers lack the SDK's trailing checksums. The request's signature and Content-MD5 cover the payload there.
        var config = Endpoint is null ? new AmazonS3Config() : new AmazonS3Config
        {
            ServiceURL = Endpoint.AbsoluteUri,
            AuthenticationRegion = Variable("AWS_REGION") ?? ProfileRegion() ?? "us-east-1",
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        config.ForcePathStyle = Addressing is null ? Endpoint is not null : Addressing == S3Addressing.Path;
        return (Variable("AWS_ACCESS_KEY_ID"), Variable("AWS_SECRET_ACCESS_KEY"), Variable("AWS_SESSION_TOKEN")) switch
        {
            ({ } id, { } secret, { } token) => new AmazonS3Client(id, secret, token, config),
            ({ } id, { } secret, _) => new AmazonS3Client(id, secret, config),
            _ => new AmazonS3Client(config),
        };
    }

    // The SDK's own search for a region would also ask the EC2 metadata service, which says nothing about another server.
    private string? ProfileRegion() =>
        UsesProfileRegion && new CredentialProfileStoreChain().TryGetProfile(Variable("AWS_PROFILE") ?? "default", out var profile)
            ? profile.Region?.SystemName
            : null;

    private string? Variable(string name) => Environment(name) is { Length: > 0 } value ? value : null;
}
