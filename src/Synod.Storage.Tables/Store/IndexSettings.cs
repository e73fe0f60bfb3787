namespace Synod.Storage.Tables;

/// <summary>Where a store on tables keeps its index: the options <c>--index-blobs</c> and <c>--index-cache-mib</c>.</summary>
/// <param name="Blobs">The connection of the blobs; null for the local disk. It may hold a key: never show it.</param>
/// <param name="CacheMib">The most that the index takes of the local disk; null for the default. A local index only warns above it.</param>
public sealed record IndexSettings(string? Blobs = null, int? CacheMib = null)
{
    // A record would print the connection.
    private bool PrintMembers(System.Text.StringBuilder builder) => builder.Append(CacheMib).Length > 0;
}
