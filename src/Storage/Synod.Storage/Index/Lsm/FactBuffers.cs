using System.Buffers;
using System.Numerics;

namespace Synod.Index;

/// <summary>
/// The pool of buffers for facts, which all shards of a process share. A memtable lives for tens of blocks, and as garbage it would wait
/// for a full collection. The pool of .NET would keep buffers for each thread, whatever the heap's size.
/// </summary>
internal static class FactBuffers
{
    private const int BuffersPerSize = 4;
    private const int SmallestPooled = 16;

    // Sizes are powers of two, so the buffers of all sizes take twice as much as those of the largest.
    private const int PooledBytesPerRecord = 2 * BuffersPerSize * FactRecord.Bytes;

    private static readonly ArrayPool<FactRecord> Pool =
        ArrayPool<FactRecord>.Create(LargestPooled(MemtableBudget.PoolBytes), BuffersPerSize);

    /// <summary>A buffer for at least this many records, with arbitrary contents.</summary>
    /// <remarks>Its size depends only on that number, so that other shards do not decide when a memtable is flushed.</remarks>
    public static FactRecord[] Rent(int records)
    {
        var size = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(records, SmallestPooled));
        var buffer = Pool.Rent(size);
        if (buffer.Length == size)
        {
            return buffer;
        }

        // The pool has run out of this size, and has taken the next one.
        Pool.Return(buffer);
        return GC.AllocateUninitializedArray<FactRecord>(size);
    }

    /// <summary>Gives a buffer back, and replaces it by an empty one.</summary>
    public static void Return(ref FactRecord[] buffer)
    {
        Pool.Return(buffer);
        buffer = [];
    }

    private static int LargestPooled(long poolBytes)
    {
        var records = Math.Clamp(poolBytes / PooledBytesPerRecord, 1, SegmentOptions.DefaultTableRecords);
        return 1 << BitOperations.Log2((uint)records);
    }
}
