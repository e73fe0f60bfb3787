using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>One acceptor's record of a slot. The state is null if it is missing or damaged.</summary>
internal sealed record AcceptorRecord(ISlotStore Votes, SlotState? State, SlotVersion Version, bool IsDamaged)
{
    public static async Task<AcceptorRecord> ReadAsync(ISlotStore votes, ShardKey shard, Slot slot, CancellationToken cancellationToken)
    {
        try
        {
            var stored = await votes.ReadAsync(shard, slot, cancellationToken);
            return new(votes, stored?.State, stored?.Version ?? SlotVersion.None, IsDamaged: false);
        }
        catch (CorruptRecordException e) when (e.Record is { } damaged)
        {
            return new(votes, null, damaged.Version, IsDamaged: true);
        }
    }
}
