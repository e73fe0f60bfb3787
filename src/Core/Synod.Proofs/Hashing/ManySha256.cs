using System.Runtime.Intrinsics;

namespace Synod.Proofs;

/// <summary>
/// SHA-256 of many messages, by the fastest way that the processor has. A call of the platform's SHA-256 has the fixed cost of
/// some blocks, and hashes one message at a time.
/// The lanes gain on batches, also on a processor with SHA instructions.
/// </summary>
internal static class ManySha256
{
    // With fewer messages, too many lanes would idle.
    private const int MinForLanes = 3;
    private const int StackBytes = 512;

    /// <summary>Hashes messages.</summary>
    /// <param name="digests">Receives their digests, in order.</param>
    public static void Hash<TItem, TForm>(Messages<TItem, TForm> messages, Span<Hash256> digests)
        where TForm : struct, IMessageForm<TItem>
    {
        if (Lanes16.IsSupported && messages.Count > Vector256<uint>.Count)
        {
            LaneSha256<Lanes16, Vector512<uint>>.Hash(messages, digests);
        }
        else if (Lanes8.IsSupported && messages.Count >= MinForLanes)
        {
            LaneSha256<Lanes8, Vector256<uint>>.Hash(messages, digests);
        }
        else
        {
            OneByOne(messages, digests);
        }
    }

    /// <summary>Hashes messages with the platform's SHA-256.</summary>
    public static void OneByOne<TItem, TForm>(Messages<TItem, TForm> messages, Span<Hash256> digests)
        where TForm : struct, IMessageForm<TItem>
    {
        for (var i = 0; i < messages.Count; i++)
        {
            digests[i] = One(messages, i);
        }
    }

    /// <summary>Hashes a message with the platform's SHA-256.</summary>
    public static Hash256 One<TItem, TForm>(Messages<TItem, TForm> messages, int message)
        where TForm : struct, IMessageForm<TItem>
    {
        var length = messages.LengthOf(message);
        var input = length <= StackBytes ? stackalloc byte[length] : new byte[length];
        messages.CopyTo(message, input);
        return Hash256.Of(input);
    }
}
