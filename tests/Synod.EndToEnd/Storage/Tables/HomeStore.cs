using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Storage.Tables.Tests;

/// <summary>Stores with a home on any number of accounts, as versions before 1.7 created them, and as a store that has grown is.</summary>
internal static class HomeStore
{
    /// <summary>Opens a store as <see cref="SharedTables.OpenOrCreateAsync"/> does. A new one has a home, and format 11.</summary>
    public static Task<SharedTables> OpenAsync(
        ITableBackend backend, IReadOnlyList<string> connections, Func<bool, ICheckpointSigner> signerOf, TimeProvider clock,
        int? acceptors = null, string? origin = null, string? serviceId = null, bool isRestore = false)
    {
        var opening = new StoreOpening(StoreTables.Of(backend, connections), acceptors, origin, serviceId, signerOf, clock, isRestore)
        {
            NewFormat = StoreFormats.OldestWritten,
        };
        return opening.OpenAsync(default);
    }
}
