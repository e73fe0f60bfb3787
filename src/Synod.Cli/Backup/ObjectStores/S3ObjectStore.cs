using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Synod.Cli;

/// <summary>Objects in a bucket of Amazon S3, or of a server with its API.</summary>
internal sealed class S3ObjectStore(BucketAddress address, S3Connection connection, CancellationToken cancellationToken) : IObjectStore
{
    private S3Connection _connection = connection;
    private AmazonS3Client? _client;

    // What the server's responses have shown: Ceph compares a tag without its quotes, and Cloudflare R2 has no list of versions.
    private bool _wantsBareTags;
    private bool _lacksVersions;

    public string Location => address.ToString();

    /// <summary>The clock of the requests' limits.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    private AmazonS3Client Client => _client ??= _connection.Connect();

    public (byte[] Bytes, string Tag)? Read(string name) => Send<(byte[], string)?>(async limit =>
    {
        try
        {
            using var response = await Client.GetObjectAsync(address.Bucket, address.Prefix + name, limit.Token);
            return (await limit.ReadAsync(response.ResponseStream, response.ContentLength), response.ETag);
        }
        catch (AmazonS3Exception e) when (e.ErrorCode == "NoSuchKey")
        {
            return null;
        }
    });

    public string? Write(string name, byte[] bytes, string? expected)
    {
        var tag = Put(name, bytes, _wantsBareTags ? expected?.Trim('"') : expected);
        if (tag is null && expected is not null && _connection.Endpoint is not null && !_wantsBareTags && Read(name)?.Tag == expected)
        {
            tag = Put(name, bytes, expected.Trim('"'));
            _wantsBareTags = tag is not null;
        }

        return tag;
    }

    public IReadOnlyList<ObjectVersion> List(string prefix)
    {
        var versions = _lacksVersions ? null : ListVersions(prefix);
        _lacksVersions = versions is null;
        return versions ?? ListObjects(prefix);
    }

    public void Delete(ObjectVersion version) =>
        Send(limit => Client.DeleteObjectAsync(address.Bucket, address.Prefix + version.Name, version.Id, limit.Token));

    public void Dispose() => _client?.Dispose();

    private static bool IsNotImplemented(AmazonServiceException e) =>
        e.StatusCode == HttpStatusCode.NotImplemented || e.ErrorCode == "NotImplemented";

    private static bool IsWrongRegion(AmazonServiceException e) =>
        e.ErrorCode is "AuthorizationHeaderMalformed" or "InvalidRegion" or "InvalidRegionName";

    [SuppressMessage("Security", "CA5351", Justification = "A bucket with object lock demands this checksum. Nothing relies on it.")]
    private string? Put(string name, byte[] bytes, string? expected) => Send<string?>(async limit =>
    {
        limit.Allow(bytes.Length);
        try
        {
            var request = new PutObjectRequest
            {
                BucketName = address.Bucket,
                Key = address.Prefix + name,
                InputStream = new MemoryStream(bytes),
                IfMatch = expected,
                IfNoneMatch = expected is null ? "*" : null,
                UseChunkEncoding = _connection.Endpoint is null,
                MD5Digest = _connection.Endpoint is null ? null : Convert.ToBase64String(MD5.HashData(bytes)),
            };
            return (await Client.PutObjectAsync(request, limit.Token)).ETag;
        }
        catch (AmazonS3Exception e)
            when (e.StatusCode == HttpStatusCode.PreconditionFailed || e.ErrorCode is "ConditionalRequestConflict" or "NoSuchKey")
        {
            return null;
        }
        catch (AmazonS3Exception e) when (IsNotImplemented(e))
        {
            throw Refusal("has no conditional writes (If-Match and If-None-Match), which a backup needs: use another server", e);
        }
    });

    /// <summary>Null if the server does not implement the request.</summary>
    private List<ObjectVersion>? ListVersions(string prefix)
    {
        var request = new ListVersionsRequest { BucketName = address.Bucket, Prefix = address.Prefix + prefix };
        var found = new List<ObjectVersion>();
        while (Send(NextPageAsync) is { } page)
        {
            found.AddRange((page.Versions ?? []).Select(VersionOf));
            if (page.IsTruncated != true)
            {
                return found;
            }

            request.KeyMarker = RequireMarker(page.NextKeyMarker);
            request.VersionIdMarker = page.NextVersionIdMarker;
        }

        return null;

        async Task<ListVersionsResponse?> NextPageAsync(RequestLimit limit)
        {
            try
            {
                return await Client.ListVersionsAsync(request, limit.Token);
            }
            catch (AmazonS3Exception e) when (IsNotImplemented(e))
            {
                return null;
            }
        }
    }

    private ObjectVersion VersionOf(S3ObjectVersion listed) =>
        new(listed.Key[address.Prefix.Length..], listed.VersionId, IsCurrent: listed.IsLatest != false && listed.IsDeleteMarker != true)
        {
            IsDeleteMarker = listed.IsDeleteMarker == true,
        };

    private List<ObjectVersion> ListObjects(string prefix)
    {
        var request = new ListObjectsV2Request { BucketName = address.Bucket, Prefix = address.Prefix + prefix };
        var found = new List<ObjectVersion>();
        while (true)
        {
            var page = Send(limit => Client.ListObjectsV2Async(request, limit.Token));
            found.AddRange((page.S3Objects ?? [])
                .Select(one => new ObjectVersion(one.Key[address.Prefix.Length..], null, IsCurrent: true)));
            if (page.IsTruncated != true)
            {
                return found;
            }

            request.ContinuationToken = RequireMarker(page.NextContinuationToken);
        }
    }

    private string RequireMarker(string? marker) => marker is { Length: > 0 } ? marker : throw new CliException(
        ExitCode.Refused, $"'{address}' truncates its list of objects without a continuation token. Use another server.");

    private CliException Refusal(string fault, AmazonServiceException e) =>
        new(ExitCode.Refused, $"'{address}' {fault} ({$"{(int)e.StatusCode} {e.ErrorCode}".TrimEnd()}).");

    private CliException FailureOf(AmazonServiceException e) => e.ErrorCode switch
    {
        "PathStyleDomainForbidden" or "SecondLevelDomainForbidden" or "VirtualHostDomainRequired" =>
            Refusal("wants the bucket's name in the host name: add --s3-addressing host", e),
        _ when IsNotImplemented(e) => Refusal("does not implement a request that a backup needs: use another server", e),
        _ when IsWrongRegion(e) => new(ExitCode.Unavailable, $"'{address}' is in another region: set AWS_REGION ({e.ErrorCode})."),
        _ => address.Failure((int)e.StatusCode, e.ErrorCode),
    };

    // The SDK repeats a request that fails, but has no time limit of its own.
    private T Send<T>(Func<RequestLimit, Task<T>> request)
    {
        try
        {
            return RequestLimit.Send(request, Time, cancellationToken);
        }
        catch (AmazonServiceException e) when (IsWrongRegion(e) && _connection.UsesProfileRegion)
        {
            _client?.Dispose();
            _client = null;
            _connection = _connection with { UsesProfileRegion = false };
            return Send(request);
        }
        catch (AmazonServiceException e)
        {
            throw FailureOf(e);
        }
        catch (Exception e) when (e is AmazonClientException or InvalidDataException)
        {
            throw new CliException(
                ExitCode.Unavailable,
                $"The AWS SDK cannot use '{address}': check AWS_REGION, and the access key, profile or role. An SSO session may need "
                + "'aws sso login'. For a profile of 'aws login', set the variables of 'aws configure export-credentials --format env'.",
                e);
        }
        catch (TimeoutException)
        {
            throw address.Silence();
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw address.Failure(0, null);
        }
    }
}
