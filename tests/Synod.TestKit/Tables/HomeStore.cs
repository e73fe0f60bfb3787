using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Storage.AzureTables;
using Synod.Storage.Tables;

namespace Synod.TestKit;

/// <summary>Stores with a home on any number of accounts, as versions before 3.0 have left them.</summary>
internal static class HomeStore
{
    /// <summary>
    /// Opens a store as <see cref="SharedTables.OpenOrCreateAsync"/> does. A new one has a home, and by default the oldest format that
    /// this program writes.
    /// </summary>
    public static Task<SharedTables> OpenAsync(
        ITableBackend backend, IReadOnlyList<string> connections, Func<bool, ICheckpointSigner> signerOf, TimeProvider clock,
        int? acceptors = null, string? origin = null, string? serviceId = null, bool isRestore = false, int? format = null)
    {
        var opening = new StoreOpening(StoreTables.Of(backend, connections), acceptors, origin, serviceId, signerOf, clock, isRestore)
        {
            CreatesHome = true,
            NewFormat = format ?? StoreFormats.OldestWritten,
        };
        return opening.OpenAsync(default);
    }

    /// <summary>Creates an empty store of the newest format on Azurite, and its signing key, for a server or silo to start on.</summary>
    public static async Task CreateAsync(
        IReadOnlyList<string> connections, string key, int? acceptors = null, string? origin = null, string? serviceId = null)
    {
        using var signer = SigningKeyFile.Open(key, storeIsNew: true);
        await OpenAsync(
            new AzureBackend(), connections, _ => signer, TimeProvider.System, acceptors, origin, serviceId, format: StoreFormats.Newest);
    }
}
