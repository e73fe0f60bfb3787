using Synod.Storage.Sqlite;

namespace Synod.Orleans;

/// <summary>A data directory, which the silos of one machine share. <c>synod serve</c> and the embedded ledger open it too.</summary>
internal sealed class DiskSiloStore(SqliteStoreDirectory directory, SiloSeat seat, SqliteShardIndex? ownIndex) : SiloStore
{
    private const string DefaultData = "./data";

    public override string Id => $"{directory.StoreId}/{seat.Group}";

    public override string Origin => directory.Origin;

    public override StoreAcceptors Acceptors => directory.Sets;

    public override IShardIndex Index => ownIndex ?? directory.Index;

    public override ICheckpointSigner Signer => directory.Signer;

    public override IAccessStore Keys { get; } = new AccessFile(directory.Root);

    public override IStoreFormat Format => directory.Format;

    public override MendingPorts Mending => directory.Mending(ownIndex);

    public override IReadOnlyList<string> Warnings => directory.Warnings;

    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    public static async Task<SiloStore> OpenAsync(SynodSiloOptions options)
    {
        var directory = SqliteStoreDirectory.OpenOrCreate(
            options.Data ?? DefaultData, options.Acceptors, options.Origin, TimeProvider.System);
        SiloSeat? seat = null;
        try
        {
            seat = SiloSeat.Take(directory.Root);
            return new DiskSiloStore(directory, seat, seat.Index is { } index ? IndexDirectory.Open(index, directory.StoreId) : null);
        }
        catch
        {
            seat?.Dispose();
            await directory.DisposeAsync();
            throw;
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await (ownIndex?.DisposeAsync() ?? default);
        await directory.DisposeAsync();
        seat.Dispose();
    }
}
