using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>
/// Reads all acceptors' records of a shard, slot by slot from slot 1. It prefetches many slots per request, and continues past damaged and
/// missing records.
/// </summary>
internal sealed class RecordReader(ISlotStore[] acceptors, ShardKey shard, CancellationToken cancellationToken)
{
    private const int SlotsAtOnce = 64;

    private readonly Queue<StoredSlot>[] _ahead = Array.ConvertAll(acceptors, _ => new Queue<StoredSlot>());
    private ulong _last;

    /// <summary>Advances to the next slot, and returns each acceptor's record of it.</summary>
    public Task<AcceptorRecord[]> NextAsync()
    {
        var slot = new Slot(++_last);
        return Task.WhenAll(acceptors.Zip(_ahead, (votes, ahead) => ReadAsync(votes, ahead, slot)));
    }

    private async Task<AcceptorRecord> ReadAsync(ISlotStore votes, Queue<StoredSlot> ahead, Slot slot)
    {
        if (ahead.Count == 0)
        {
            foreach (var sound in await VoteDigests.ReadSoundAsync(votes, shard, slot, SlotsAtOnce, cancellationToken))
            {
                ahead.Enqueue(sound);
            }
        }

        return ahead.TryDequeue(out var stored)
            ? new AcceptorRecord(votes, stored.State, stored.Version, IsDamaged: false)
            : await AcceptorRecord.ReadAsync(votes, shard, slot, cancellationToken);
    }
}
