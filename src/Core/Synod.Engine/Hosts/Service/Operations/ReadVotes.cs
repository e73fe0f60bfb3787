using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>Reads the stored votes of a slot; null if it has none. This needs no majority, and wakes no ledger.</summary>
public sealed record ReadVotes(ShardKey Shard, ulong Height) : LedgerOperation<BlockVotes?>("read-votes", Shard.Ledger)
{
    internal override async ValueTask<BlockVotes?> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        service.ThrowIfDeleted(Ledger);
        return await service.Inspector.ReadAsync(Shard, new Slot(Height)).WaitAsync(cancellationToken);
    }
}
