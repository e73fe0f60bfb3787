using System.Buffers.Binary;
using System.Security.Cryptography;
using Synod.Consensus;

namespace Synod.Engine.Ports;

/// <summary>
/// Lets acceptors compare their votes without transferring them (docs/reference/formats.md, "Protocol between nodes"). A span of slots is
/// divided into up to 16 parts, and the values in each part are hashed with SHA-256. Ballots are not hashed, because the same block under
/// different ballots needs no repair.
/// </summary>
public static class VoteDigests
{
    /// <summary>The maximum number of slots that one request for digests may cover.</summary>
    public const int MaxSpan = 1024;

    private const int Parts = 16;
    private const int NoVote = -1;

    /// <summary>Reads the votes in a span of slots, and returns the digests of the span's parts, concatenated.</summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    public static async ValueTask<byte[]> ReadAsync(
        ISlotStore votes, ShardKey shard, Slot first, int span, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(span);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(span, MaxSpan);
        using var digests = new Builder(span);
        while (digests.Count < span)
        {
            var next = new Slot(first.Number + (ulong)digests.Count);
            var sound = await ReadSoundAsync(votes, shard, next, span - digests.Count, cancellationToken);
            foreach (var record in sound.DefaultIfEmpty())
            {
                digests.Add(record?.State.Vote);
            }
        }

        return digests.Bytes;
    }

    /// <summary>Computes the digests, by which acceptors' votes are compared, from records that are already in memory.</summary>
    internal static byte[] Of(IReadOnlyList<StoredSlot> records)
    {
        using var digests = new Builder(records.Count);
        foreach (var record in records)
        {
            digests.Add(record.State.Vote);
        }

        return digests.Bytes;
    }

    /// <summary>
    /// Reads consecutive records like <see cref="ISlotStore.ReadRangeAsync"/>, but stops before a damaged record instead of throwing.
    /// </summary>
    /// <exception cref="StoreException">The store cannot be read now, or is damaged outside of its records.</exception>
    internal static async ValueTask<IReadOnlyList<StoredSlot>> ReadSoundAsync(
        ISlotStore votes, ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
    {
        while (limit > 0)
        {
            try
            {
                return await votes.ReadRangeAsync(shard, first, limit, cancellationToken);
            }
            catch (CorruptRecordException e) when (e.Record is { } damaged)
            {
                limit = (int)(damaged.Slot.Number - first.Number);
            }
        }

        return [];
    }

    /// <summary>Compares several acceptors' digests of a span of slots, and returns the ranges of slots in which they differ.</summary>
    internal static IEnumerable<(Slot First, int Span)> Differences(Slot first, int span, IReadOnlyList<byte[]> digests)
    {
        var width = WidthOf(span);
        for (var part = 0; part * width < span; part++)
        {
            var ofPart = digests.Select(all => Convert.ToHexString(all, part * SHA256.HashSizeInBytes, SHA256.HashSizeInBytes));
            if (ofPart.Distinct().Count() > 1)
            {
                yield return (new Slot(first.Number + (ulong)(part * width)), Math.Min(width, span - (part * width)));
            }
        }
    }

    /// <summary>Returns the total length in bytes of the digests for a span of this many slots.</summary>
    public static int LengthOf(int span) => (span + WidthOf(span) - 1) / WidthOf(span) * SHA256.HashSizeInBytes;

    private static int WidthOf(int span) => (span + Parts - 1) / Parts;

    private sealed class Builder(int span) : IDisposable
    {
        private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        private readonly int _width = WidthOf(span);

        public byte[] Bytes { get; } = new byte[LengthOf(span)];

        public int Count { get; private set; }

        public void Add(Vote? vote)
        {
            Span<byte> length = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(length, vote?.Value.Length ?? NoVote);
            _hash.AppendData(length);
            _hash.AppendData(vote is null ? [] : vote.Value.Span);
            var part = Count++ / _width;
            if (Count % _width == 0 || Count == span)
            {
                _hash.GetHashAndReset(Bytes.AsSpan(part * SHA256.HashSizeInBytes));
            }
        }

        public void Dispose() => _hash.Dispose();
    }
}
