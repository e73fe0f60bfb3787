using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Lists the signed statements that link each former signing key of a shard to the next key, shard by shard in order
/// (docs/reference/formats.md, "Change of key").
/// </summary>
[WireName("list-key-changes")]
public sealed record ListKeyChanges : ShardOperation<IReadOnlyList<string>>, ILedgerQuery<IReadOnlyList<string>>
{
    /// <inheritdoc/>
    public string Kind => "list-key-changes";

    async ValueTask<IReadOnlyList<string>> ILedgerQuery<IReadOnlyList<string>>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken) =>
        [.. (await ledger.RunOnEachAsync(this, cancellationToken)).SelectMany(notes => notes)];

    internal override async ValueTask<IReadOnlyList<string>> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        return [.. shard.Read(state => state.Signers).Notes().Select(note => note.ToString())];
    }
}
