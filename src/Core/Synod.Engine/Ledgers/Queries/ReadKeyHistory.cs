using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// A file of trusted keys that verifies every checkpoint of the ledger, old or new (docs/reference/formats.md, "Change of key").
/// </summary>
[WireName("read-key-history")]
public sealed record ReadKeyHistory : ShardOperation<string>, ILedgerQuery<string>
{
    /// <inheritdoc/>
    public string Kind => "read-key-history";

    async ValueTask<string> ILedgerQuery<string>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        string.Concat(await ledger.RunOnEachAsync(this, cancellationToken));

    internal override async ValueTask<string> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        return shard.Read(state => state.Signers.ToTrustedKeys());
    }
}
