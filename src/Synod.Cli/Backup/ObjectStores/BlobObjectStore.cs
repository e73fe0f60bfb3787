using Azure;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;

namespace Synod.Cli;

/// <summary>Objects in a container of Azure Blob Storage.</summary>
internal sealed class BlobObjectStore(BucketAddress address, string connection, CancellationToken cancellationToken) : IObjectStore
{
    private readonly BlobContainerClient _container = Connect(connection.Trim()).GetBlobContainerClient(address.Bucket);

    public string Location => address.ToString();

    public (byte[] Bytes, string Tag)? Read(string name) => Send<(byte[], string)?>(() =>
    {
        try
        {
            var blob = BlobOf(name).DownloadContent(cancellationToken).Value;
            return (blob.Content.ToArray(), blob.Details.ETag.ToString("H"));
        }
        catch (RequestFailedException e) when (e.ErrorCode == "BlobNotFound")
        {
            return null;
        }
    });

    public string? Write(string name, byte[] bytes, string? expected) => Send(() =>
    {
        try
        {
            var options = new BlobUploadOptions
            {
                Conditions = expected is null ? new() { IfNoneMatch = ETag.All } : new() { IfMatch = new ETag(expected) },
            };
            return BlobOf(name).Upload(new BinaryData(bytes), options, cancellationToken).Value.ETag.ToString("H");
        }
        catch (RequestFailedException e) when (e.ErrorCode is "ConditionNotMet" or "BlobAlreadyExists")
        {
            return null;
        }
    });

    public IReadOnlyList<ObjectVersion> List(string prefix) => Send(() => _container
        .GetBlobs(BlobTraits.None, BlobStates.Version | BlobStates.Deleted, address.Prefix + prefix, cancellationToken)
        .Select(blob => new ObjectVersion(
            blob.Name[address.Prefix.Length..], blob.VersionId, !blob.Deleted && (blob.VersionId is null || blob.IsLatestVersion == true))
        {
            IsRetained = blob.Deleted,
        })
        .ToList());

    public void Delete(ObjectVersion version)
    {
        // The current version cannot be deleted by its id. Deleting the blob makes it a previous version.
        if (version.IsCurrent)
        {
            Send(() => BlobOf(version.Name).DeleteIfExists(DeleteSnapshotsOption.IncludeSnapshots, null, cancellationToken));
        }

        if (version.Id is not null)
        {
            Send(() => BlobOf(version.Name).WithVersion(version.Id).DeleteIfExists(cancellationToken: cancellationToken));
        }
    }

    public void Dispose()
    {
    }

    private static BlobServiceClient Connect(string connection)
    {
        const string Forms = "--blobs or SYNOD_BLOBS must be a storage account's connection string, or the https address of its blob "
            + "service. http is for an emulator on this machine.";
        try
        {
            // The SDK's default is newer than emulators accept.
            var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2024_08_04) { Retry = { MaxRetries = 2 } };
            var service = connection.Contains('=', StringComparison.Ordinal)
                ? new BlobServiceClient(connection, options)
                : new BlobServiceClient(new Uri(connection), new DefaultAzureCredential(), options);
            return service.Uri.Scheme == "https" || service.Uri.IsLoopback ? service : throw CliException.Usage(Forms);
        }
        catch (Exception e) when (e is FormatException or ArgumentException or InvalidOperationException)
        {
            throw CliException.Usage(Forms);
        }
    }

    private BlobClient BlobOf(string name) => _container.GetBlobClient(address.Prefix + name);

    private T Send<T>(Func<T> request)
    {
        try
        {
            return request();
        }
        catch (RequestFailedException e)
        {
            throw address.Failure(e.Status, e.ErrorCode);
        }
        catch (AuthenticationFailedException e)
        {
            throw new CliException(ExitCode.Unavailable,
                $"Cannot get a Microsoft Entra ID token for '{address}'. Check this process's Azure identity.", e);
        }
        catch (Exception e) when (e is AggregateException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw address.Failure(0, null);
        }
    }
}
