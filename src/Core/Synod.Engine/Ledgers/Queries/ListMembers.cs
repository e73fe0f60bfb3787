using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>The members of a consortium ledger, as this process sees them; null for a ledger of one organisation.</summary>
public sealed record ListMembers : ILedgerQuery<ConsortiumView?>
{
    /// <inheritdoc/>
    public string Kind => "list-members";

    ValueTask<ConsortiumView?> ILedgerQuery<ConsortiumView?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        new((ledger.Shards[0] as Shard)?.Consortium);
}
