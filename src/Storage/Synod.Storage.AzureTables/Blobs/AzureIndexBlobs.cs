using Azure;
using Azure.Core;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using Synod.Index;

namespace Synod.Storage.AzureTables;

/// <summary>The container <c>synod-index</c> of a storage account, or of an emulator. The first write creates it.</summary>
internal sealed class AzureIndexBlobs : IIndexBlobs
{
    private const string ContainerName = "synod-index";

    private readonly BlobContainerClient _container;

    /// <summary>Connects to a service; nothing is sent yet.</summary>
    /// <param name="connection">A connection string, <c>UseDevelopmentStorage=true</c>, or the https address of a blob service.</param>
    /// <exception cref="TableStoreException">The connection is invalid. The message does not quote it: it may hold a key.</exception>
    public AzureIndexBlobs(string connection)
    {
        var (text, isAddress) = TableServices.Normalize(BlobConnection.Normalize(connection));
        try
        {
            var address = isAddress ? new Uri(text.TrimEnd('/')) : new BlobServiceClient(text).Uri;
            if (TableServices.ProblemOf(address, isAddress) is { } fault)
            {
                throw Wrong(fault);
            }

            // The SDK's default is newer than emulators accept.
            var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2024_08_04)
            {
                Transport = TableServices.Network(address),
                Retry = { Mode = RetryMode.Exponential, MaxRetries = 3, Delay = TimeSpan.FromMilliseconds(50) },
                Diagnostics = { IsLoggingEnabled = false, IsTelemetryEnabled = false, IsDistributedTracingEnabled = false },
            };
            var service = isAddress ? new BlobServiceClient(address, TableServices.Credential.Value, options) : new(text, options);
            _container = service.GetBlobContainerClient(ContainerName);
        }
        catch (Exception error) when (error is FormatException or ArgumentException or InvalidOperationException)
        {
            throw Wrong("it is not in the form name=value;name=value, or lacks AccountName or AccountKey", error);
        }
    }

    public string Location => _container.Uri.AbsoluteUri;

    public Task<StoredBlob?> ReadAsync(string name, (int Offset, int Length)? range, CancellationToken cancellationToken) => SendAsync(
        async () =>
        {
            try
            {
                var options = new BlobDownloadOptions { Range = range is var (offset, length) ? new HttpRange(offset, length) : default };
                var blob = (await _container.GetBlobClient(name).DownloadContentAsync(options, cancellationToken)).Value;
                return new StoredBlob(blob.Content.ToMemory(), blob.Details.ETag.ToString("H"));
            }
            catch (RequestFailedException error) when (IsMissing(error) || error.Status == 416)
            {
                // A blob that ends before the range is damaged, which its reader finds out.
                return IsMissing(error) ? null : new StoredBlob(default, "");
            }
        });

    public Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        SendAsync(() => PutAsync(name, bytes, null, cancellationToken));

    public Task<string?> WriteIfAsync(string name, ReadOnlyMemory<byte> bytes, string? version, CancellationToken cancellationToken) =>
        SendAsync<string?>(async () =>
        {
            try
            {
                return await PutAsync(
                    name, bytes, version is null ? new() { IfNoneMatch = ETag.All } : new() { IfMatch = new ETag(version) },
                    cancellationToken);
            }
            catch (RequestFailedException error) when (error.ErrorCode is "ConditionNotMet" or "BlobAlreadyExists" or "BlobNotFound")
            {
                return null;
            }
        });

    public Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken cancellationToken) => SendAsync<IReadOnlyList<string>>(
        async () =>
        {
            try
            {
                return await _container.GetBlobsByHierarchyAsync(BlobTraits.None, BlobStates.None, "/", folder, cancellationToken)
                    .Select(item => item.Prefix ?? item.Blob.Name).ToListAsync(cancellationToken);
            }
            catch (RequestFailedException error) when (IsMissing(error))
            {
                return [];
            }
        });

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => SendAsync(
        () => _container.DeleteBlobIfExistsAsync(name, DeleteSnapshotsOption.IncludeSnapshots, null, cancellationToken));

    // Any other 404, such as that of a proxy, says nothing about the blob.
    private static bool IsMissing(RequestFailedException error) => error.ErrorCode is "BlobNotFound" or "ContainerNotFound";

    private static async Task<T> SendAsync<T>(Func<Task<T>> send)
    {
        try
        {
            return await send();
        }
        catch (Exception error) when (error is not OperationCanceledException
            && (TableErrors.IsOfService(error) || error is System.Xml.XmlException or FormatException))
        {
            throw new StoreException(Describe(error), error);
        }
    }

    // The texts have no request ids, so that a warning stays the same while its cause lasts.
    private static string Describe(Exception error) => error switch
    {
        RequestFailedException { Status: 401 or 403 } refusal =>
            $"the service refuses this caller (HTTP {refusal.Status} {refusal.ErrorCode}). It needs the account's key, or the role "
            + "Storage Blob Data Contributor.",
        RequestFailedException { Status: >= 400 } refusal => $"the service answers HTTP {refusal.Status} {refusal.ErrorCode}.",
        AuthenticationFailedException => "Microsoft Entra ID gives no token. Check this process's identity.",
        AggregateException { InnerExceptions: [.., var last] } => Describe(last),
        _ => $"the service cannot be reached: {error.GetBaseException().Message.TrimEnd('.')}.",
    };

    private static TableStoreException Wrong(string message, Exception? inner = null) => new(
        $"The connection of --index-blobs (IndexBlobs in .NET) cannot be used: {message}. "
            + "It must be UseDevelopmentStorage=true, "
        + "an account's connection string, or the https address of an account's blob service.", inner);

    private async Task<string> PutAsync(
        string name, ReadOnlyMemory<byte> bytes, BlobRequestConditions? conditions, CancellationToken cancellationToken)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                using var content = new BinaryData(bytes).ToStream();
                var options = new BlobUploadOptions { Conditions = conditions };
                var written = await _container.GetBlockBlobClient(name).UploadAsync(content, options, cancellationToken);
                return written.Value.ETag.ToString("H");
            }
            catch (RequestFailedException error) when (isFirst && error.ErrorCode == "ContainerNotFound")
            {
                await _container.CreateIfNotExistsAsync(cancellationToken: cancellationToken);
            }
        }
    }
}
