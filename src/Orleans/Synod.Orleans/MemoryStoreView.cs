using Synod.Hosting;
using Synod.Storage.Memory;

namespace Synod.Orleans;

/// <summary>One silo's view of a store in memory. The votes and keys outlive the silo, and its index ends with it.</summary>
internal sealed class MemoryStoreView(MemoryStore shared) : Store
{
    public override string Id => shared.Id;

    public override string Origin => shared.Origin;

    public override StoreAcceptors Acceptors { get; } = StoreAcceptors.Fixed(shared.Acceptors);

    public override IShardIndex Index { get; } = new MemoryShardIndex();

    public override ICheckpointSigner Signer => shared.Signer;

    public override IAccessStore Keys => shared.Keys;

    public override ValueTask DisposeAsync() => default;
}
