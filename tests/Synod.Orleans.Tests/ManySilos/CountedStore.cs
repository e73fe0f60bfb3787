using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Storage.Memory;
using Synod.Storage.Tables;
using Synod.Storage.Tables.Tests;

namespace Synod.Orleans.Tests;

/// <summary>A store on tables, with an account in memory for each acceptor. Its slots are grains.</summary>
internal sealed class CountedStore : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly MemoryAccount[] _accounts;
    private readonly PemCheckpointSigner _signer;

    public CountedStore(int accounts, Action<string, int> count)
    {
        _accounts = [.. Enumerable.Range(1, accounts).Select(number => new MemoryAccount($"account{number}") { OnRequest = count })];
        _signer = SigningKeyFile.Open(_scratch["signing.key"], storeIsNew: true);
    }

    /// <summary>Opens the store for one silo. The first call creates it.</summary>
    public async Task<SiloStore> OpenAsync(CancellationToken cancellationToken)
    {
        var tables = await SharedTables.OpenOrCreateAsync(
            new MemoryBackend(_accounts), [.. _accounts.Select(one => one.Name)], _accounts.Length, null, null, _ => _signer,
            TimeProvider.System, cancellationToken);
        return new SiloStore(new OfSilo(tables, _signer));
    }

    public void Dispose()
    {
        _signer.Dispose();
        _scratch.Dispose();
    }

    private sealed class OfSilo(SharedTables tables, ICheckpointSigner signer) : Store
    {
        public override string Id => tables.StoreId;

        public override string Origin => tables.Origin;

        public override StoreAcceptors Acceptors => tables.Sets;

        public override IShardIndex Index { get; } = new MemoryShardIndex();

        public override ICheckpointSigner Signer => signer;

        public override IAccessStore Keys => tables.Access;

        public override IStoreFormat Format => tables.Format;

        public override ICheckpointLog Checkpoints => tables.Checkpoints;

        public override ValueTask DisposeAsync() => default;
    }
}
