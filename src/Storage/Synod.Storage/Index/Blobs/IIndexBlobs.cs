namespace Synod.Index;

/// <summary>The container that is the home of a <see cref="BlobShardIndex"/>. Slashes in names separate folders.</summary>
/// <remarks>
/// Every failure is a <see cref="StoreException"/>, and leaves the outcome of a write unknown: it may even take effect later. A request
/// sees all writes that were answered before it began.
/// </remarks>
public interface IIndexBlobs
{
    /// <summary>The container's address, for an operator.</summary>
    string Location { get; }

    /// <summary>Reads a blob, or a range of it; null if the blob does not exist. A range may end after the blob.</summary>
    Task<StoredBlob?> ReadAsync(string name, (int Offset, int Length)? range, CancellationToken cancellationToken);

    /// <summary>Creates or replaces a blob, atomically.</summary>
    Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken);

    /// <summary>Replaces a blob if it still has a version. With a null version, creates it if it does not exist.</summary>
    /// <returns>The new version; null after a conflict, which may be one with an earlier try of this write.</returns>
    Task<string?> WriteIfAsync(string name, ReadOnlyMemory<byte> bytes, string? version, CancellationToken cancellationToken);

    /// <summary>The full names of the blobs and folders directly in a folder. The name of a folder ends with a slash.</summary>
    Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Deletes a blob, if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancellationToken);
}

/// <summary>The answer to a read.</summary>
/// <param name="Bytes">The bytes that were asked for.</param>
/// <param name="Version">The blob's ETag. No two writes have the same one.</param>
public sealed record StoredBlob(ReadOnlyMemory<byte> Bytes, string Version);
