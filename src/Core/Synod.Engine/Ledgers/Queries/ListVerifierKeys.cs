using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>The verifier keys of the ledger's shards, in the order of the shards.</summary>
[WireName("list-verifier-keys")]
public sealed record ListVerifierKeys : ShardOperation<string>, ILedgerQuery<IReadOnlyList<string>>
{
    /// <inheritdoc/>
    public string Kind => "list-keys";

    /// <summary>False: an audit sends this query to every ledger, and that must not keep idle ledgers awake.</summary>
    public override bool IsUse => false;

    async ValueTask<IReadOnlyList<string>> ILedgerQuery<IReadOnlyList<string>>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken) => await ledger.RunOnEachAsync(this, cancellationToken);

    internal override async ValueTask<string> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var signer = shard.Read(state => state.Signers.Newest!);
        return VerifierKey.For(signer.Origin, signer.Key).ToString();
    }
}
