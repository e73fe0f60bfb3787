using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Synod.Cli;

/// <summary>Objects in a bucket of Amazon S3, or of a server with its API.</summary>
internal sealed class S3ObjectStore(
    BucketAddress address, Uri? endpoint, Func<string, string?> environment, CancellationToken cancellationToken)
    : IObjectStore
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(10);

    private AmazonS3Client? _client;

    public string Location => address.ToString();

    private AmazonS3Client Client => _client ??= Connect();

    public (byte[] Bytes, string Tag)? Read(string name) => Send<(byte[], string)?>(async token =>
    {
        try
        {
            using var response = await Client.GetObjectAsync(address.Bucket, address.Prefix + name, token);
            using var bytes = new MemoryStream();
            await response.ResponseStream.CopyToAsync(bytes, token);
            return (bytes.ToArray(), response.ETag);
        }
        catch (AmazonS3Exception e) when (e.ErrorCode == "NoSuchKey")
        {
            return null;
        }
    });

    public string? Write(string name, byte[] bytes, string? expected) => Send<string?>(async token =>
    {
        try
        {
            var request = new PutObjectRequest
            {
                BucketName = address.Bucket,
                Key = address.Prefix + name,
                InputStream = new MemoryStream(bytes),
                IfMatch = expected,
                IfNoneMatch = expected is null ? "*" : null,
                UseChunkEncoding = endpoint is null,
            };
            return (await Client.PutObjectAsync(request, token)).ETag;
        }
        catch (AmazonS3Exception e)
            when (e.StatusCode == HttpStatusCode.PreconditionFailed || e.ErrorCode is "ConditionalRequestConflict" or "NoSuchKey")
        {
            return null;
        }
    });

    public IReadOnlyList<ObjectVersion> List(string prefix)
    {
        var request = new ListVersionsRequest { BucketName = address.Bucket, Prefix = address.Prefix + prefix };
        var found = new List<ObjectVersion>();
        while (true)
        {
            var page = Send(token => Client.ListVersionsAsync(request, token));
            found.AddRange((page.Versions ?? [])
                .Select(one => new ObjectVersion(one.Key[address.Prefix.Length..], one.VersionId, one.IsLatest != false)));
            if (page.IsTruncated != true)
            {
                return found;
            }

            (request.KeyMarker, request.VersionIdMarker) = (page.NextKeyMarker, page.NextVersionIdMarker);
        }
    }

    public void Delete(ObjectVersion version) =>
        Send(token => Client.DeleteObjectAsync(address.Bucket, address.Prefix + version.Name, version.Id, token));

    public void Dispose() => _client?.Dispose();

    private AmazonS3Client Connect()
    {
        // Many other servers lack the SDK's trailing checksums. The request's signature covers the payload there.
        var config = endpoint is null ? new AmazonS3Config() : new AmazonS3Config
        {
            ServiceURL = endpoint.AbsoluteUri,
            ForcePathStyle = true,
            AuthenticationRegion = environment("AWS_REGION") ?? "us-east-1",
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        return (environment("AWS_ACCESS_KEY_ID"), environment("AWS_SECRET_ACCESS_KEY"), environment("AWS_SESSION_TOKEN")) switch
        {
            ({ Length: > 0 } id, { Length: > 0 } secret, { Length: > 0 } token) => new AmazonS3Client(id, secret, token, config),
            ({ Length: > 0 } id, { Length: > 0 } secret, _) => new AmazonS3Client(id, secret, config),
            _ => new AmazonS3Client(config),
        };
    }

    // The SDK has no blocking calls, and no time limit for reading a response's body.
    private T Send<T>(Func<CancellationToken, Task<T>> request)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(RequestTimeout);
        try
        {
            return Task.Run(() => request(limit.Token), limit.Token).GetAwaiter().GetResult();
        }
        catch (AmazonServiceException e)
        {
            throw address.Failure((int)e.StatusCode, e.ErrorCode);
        }
        catch (AmazonClientException e)
        {
            throw new CliException(
                ExitCode.Unavailable, $"The AWS SDK cannot use '{address}': check AWS_REGION, and the access key, profile or role.", e);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or TimeoutException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw address.Failure(0, null);
        }
    }
}
