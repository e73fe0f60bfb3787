namespace Synod.Storage.Tables;

/// <summary>Where a store on tables keeps its index: the options <c>--index-blobs</c> and <c>--index-cache-mib</c>.</summary>
/// <param name="Blobs">
/// The connection to blob storage, or null to keep the index on the local disk. It may contain a secret, so never display it.
/// </param>
/// <param name="CacheMib">
/// The limit, in MiB, of the index's cache on the local disk, or null for the default. An index that is entirely on the local disk can
/// exceed the limit, and then only warns.
/// </param>
public sealed record IndexSettings(string? Blobs = null, int? CacheMib = null)
{
    // Replaces the record's generated ToString output, which would reveal the connection and any secret in it.
    private bool PrintMembers(System.Text.StringBuilder builder) => builder.Append(CacheMib).Length > 0;
}
