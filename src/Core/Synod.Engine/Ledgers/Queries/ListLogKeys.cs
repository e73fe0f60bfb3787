using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Returns the <c>log</c> lines that a witness policy file needs for this ledger: one for each shard and signing key. For a consortium
/// ledger the query throws a <see cref="RefusedException"/>.
/// </summary>
[WireName("list-log-keys")]
public sealed record ListLogKeys : ShardOperation<string>, ILedgerQuery<string>
{
    internal const string NotInConsortium = "The ledger of a consortium has no witnesses: its members cosign each block.";

    /// <inheritdoc/>
    public string Kind => "list-log-keys";

    async ValueTask<string> ILedgerQuery<string>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger.Info.Members is null
            ? string.Concat(await ledger.RunOnEachAsync(this, cancellationToken))
            : throw new RefusedException(new(RefusalCode.LedgerConflict, NotInConsortium));

    internal override async ValueTask<string> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        return string.Concat(shard.Reads.LogSigners().Select(signer => $"log {signer.Key}\n"));
    }
}
