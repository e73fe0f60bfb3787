using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Synod.Proofs;

/// <summary>
/// SHA-256 of many messages, one in each lane of a vector. Only messages with the same number of blocks are hashed together, so
/// that no lane idles.
/// </summary>
internal static class LaneSha256<TLanes, TVector>
    where TLanes : ILanes<TVector>
    where TVector : unmanaged
{
    // For longer messages the platform's SHA-256 is as fast. AVX-512 has a rotation, so its lanes stay ahead for longer.
    private static int MaxBlocks => Avx512F.IsSupported ? 16 : 8;

    private static int LaneCount => Unsafe.SizeOf<TVector>() / sizeof(uint);

    /// <summary>Hashes messages.</summary>
    /// <param name="digests">Receives their digests, in order.</param>
    public static void Hash<TItem, TForm>(Messages<TItem, TForm> messages, Span<Hash256> digests)
        where TForm : struct, IMessageForm<TItem>
    {
        // For each number of blocks: the messages that wait for a full vector, and their count.
        Span<int> waiting = stackalloc int[MaxBlocks * LaneCount];
        Span<int> counts = stackalloc int[MaxBlocks];
        for (var i = 0; i < messages.Count; i++)
        {
            var blocks = Sha256Block.CountFor(messages.LengthOf(i));
            if (blocks > MaxBlocks)
            {
                digests[i] = ManySha256.One(messages, i);
                continue;
            }

            var group = waiting.Slice((blocks - 1) * LaneCount, LaneCount);
            ref var count = ref counts[blocks - 1];
            group[count++] = i;
            if (count == LaneCount)
            {
                HashGroup(messages, group, blocks, digests);
                count = 0;
            }
        }

        for (var i = 0; i < MaxBlocks; i++)
        {
            if (counts[i] > 0)
            {
                HashGroup(messages, waiting.Slice(i * LaneCount, counts[i]), i + 1, digests);
            }
        }
    }

    /// <summary>Hashes messages with the same number of blocks, at most one for each lane.</summary>
    private static void HashGroup<TItem, TForm>(
        Messages<TItem, TForm> messages, ReadOnlySpan<int> group, int blocks, Span<Hash256> digests)
        where TForm : struct, IMessageForm<TItem>
    {
        Span<TVector> state = stackalloc TVector[Sha256Block.StateWords];
        Span<TVector> words = stackalloc TVector[Sha256Block.Words];
        Span<Hash256> hashes = stackalloc Hash256[LaneCount];
        var size = blocks * Sha256Block.Size;
        Span<byte> padded = stackalloc byte[LaneCount * size];
        for (var i = 0; i < group.Length; i++)
        {
            Sha256Block.Pad(messages, group[i], padded.Slice(i * size, size));
        }

        for (var i = 0; i < state.Length; i++)
        {
            state[i] = TLanes.Create(Sha256Block.InitialState[i]);
        }

        for (var start = 0; start < size; start += Sha256Block.Size)
        {
            Sha256Block.ToLanes(padded[start..], size, MemoryMarshal.Cast<TVector, uint>(words));
            Sha256Rounds<TLanes, TVector>.Compress(state, words);
        }

        Sha256Block.FromLanes(MemoryMarshal.Cast<TVector, uint>(state), MemoryMarshal.AsBytes(hashes));
        for (var i = 0; i < group.Length; i++)
        {
            digests[group[i]] = hashes[i];
        }
    }
}
