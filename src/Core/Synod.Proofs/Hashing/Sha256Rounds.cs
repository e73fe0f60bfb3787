using System.Runtime.CompilerServices;

namespace Synod.Proofs;

/// <summary>The compression function of SHA-256 (FIPS 180-4 §6.2.2), on one message in each lane of a vector.</summary>
internal static class Sha256Rounds<TLanes, TVector>
    where TLanes : ILanes<TVector>
    where TVector : unmanaged
{
    private const int Rounds = 64;

    // The loop is unrolled by eight rounds, after which each variable is back in its original role.
    private const int Unrolled = 8;

    // K, for all lanes.
    private static readonly TVector[] Constants = [.. Sha256Block.RoundConstants.ToArray().Select(TLanes.Create)];

    /// <summary>Compresses one block of each lane into its state.</summary>
    /// <param name="state">The eight words of each lane.</param>
    /// <param name="words">The block's sixteen words of each lane; they are overwritten.</param>
    // Skips tiered compilation, so that the first hashes are fast too.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Compress(Span<TVector> state, Span<TVector> words)
    {
        var a = state[0];
        var b = state[1];
        var c = state[2];
        var d = state[3];
        var e = state[4];
        var f = state[5];
        var g = state[6];
        var h = state[7];

        // The schedule is a ring of 16 words: those of these eight rounds, and those of the next.
        var now = words[..Unrolled];
        var next = words.Slice(Unrolled, Unrolled);
        for (var t = 0; t < Rounds; t += Unrolled)
        {
            var constants = Constants.AsSpan(t, Unrolled);
            Round(a, b, c, ref d, e, f, g, ref h, TLanes.Add(now[0], constants[0]));
            Round(h, a, b, ref c, d, e, f, ref g, TLanes.Add(now[1], constants[1]));
            Round(g, h, a, ref b, c, d, e, ref f, TLanes.Add(now[2], constants[2]));
            Round(f, g, h, ref a, b, c, d, ref e, TLanes.Add(now[3], constants[3]));
            Round(e, f, g, ref h, a, b, c, ref d, TLanes.Add(now[4], constants[4]));
            Round(d, e, f, ref g, h, a, b, ref c, TLanes.Add(now[5], constants[5]));
            Round(c, d, e, ref f, g, h, a, ref b, TLanes.Add(now[6], constants[6]));
            Round(b, c, d, ref e, f, g, h, ref a, TLanes.Add(now[7], constants[7]));
            if (t < Rounds - Sha256Block.Words)
            {
                Extend(now, next);
            }

            var last = now;
            now = next;
            next = last;
        }

        state[0] = TLanes.Add(state[0], a);
        state[1] = TLanes.Add(state[1], b);
        state[2] = TLanes.Add(state[2], c);
        state[3] = TLanes.Add(state[3], d);
        state[4] = TLanes.Add(state[4], e);
        state[5] = TLanes.Add(state[5], f);
        state[6] = TLanes.Add(state[6], g);
        state[7] = TLanes.Add(state[7], h);
    }

    /// <summary>
    /// One round. After it, <paramref name="d"/> is the next round's e, and <paramref name="h"/> its a. Adding one term at a time
    /// takes the fewest registers.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Round(
        TVector a, TVector b, TVector c, ref TVector d, TVector e, TVector f, TVector g, ref TVector h, TVector word)
    {
        h = TLanes.Add(h, word);
        h = TLanes.Add(h, TLanes.Choose(e, f, g));
        h = TLanes.Add(h, TLanes.Xor(TLanes.RotateRight(e, 6), TLanes.RotateRight(e, 11), TLanes.RotateRight(e, 25)));
        d = TLanes.Add(d, h);
        h = TLanes.Add(h, TLanes.Majority(a, b, c));
        h = TLanes.Add(h, TLanes.Xor(TLanes.RotateRight(a, 2), TLanes.RotateRight(a, 13), TLanes.RotateRight(a, 22)));
    }

    /// <summary>Overwrites eight used words with those that follow the next eight in the schedule.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Extend(Span<TVector> used, Span<TVector> next)
    {
        // The newest two words stay in registers: reading them back at once would wait for their store.
        var even = used[0] = Extend(used[0], used[1], next[1], next[6]);
        var odd = used[1] = Extend(used[1], used[2], next[2], next[7]);
        even = used[2] = Extend(used[2], used[3], next[3], even);
        odd = used[3] = Extend(used[3], used[4], next[4], odd);
        even = used[4] = Extend(used[4], used[5], next[5], even);
        odd = used[5] = Extend(used[5], used[6], next[6], odd);
        used[6] = Extend(used[6], used[7], next[7], even);
        used[7] = Extend(used[7], next[0], used[0], odd);
    }

    /// <summary>The word 16 places after <paramref name="first"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static TVector Extend(TVector first, TVector second, TVector tenth, TVector fifteenth)
    {
        var small = TLanes.Xor(TLanes.RotateRight(second, 7), TLanes.RotateRight(second, 18), TLanes.ShiftRight(second, 3));
        var large = TLanes.Xor(TLanes.RotateRight(fifteenth, 17), TLanes.RotateRight(fifteenth, 19), TLanes.ShiftRight(fifteenth, 10));
        return TLanes.Add(TLanes.Add(first, tenth), TLanes.Add(small, large));
    }
}
