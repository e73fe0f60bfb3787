using System.Security.Cryptography;

namespace Synod.Proofs;

/// <summary>The public keys that a thread has imported last. With OpenSSL 3, an import costs several times a verification.</summary>
internal static class ImportedKeys
{
    private const int MaxKeys = 16;

    // For each thread, since an ECDsa is not thread-safe.
    [ThreadStatic]
    private static Queue<(byte[] Spki, ECDsa Key)>? Recent;

    /// <summary>Imports a valid key, which the caller uses at once and does not dispose of.</summary>
    public static ECDsa Of(ReadOnlySpan<byte> spki)
    {
        Recent ??= [];
        foreach (var (known, key) in Recent)
        {
            if (spki.SequenceEqual(known))
            {
                return key;
            }
        }

        var imported = ECDsa.Create();
        imported.ImportSubjectPublicKeyInfo(spki, out _);
        Recent.Enqueue((spki.ToArray(), imported));
        if (Recent.Count > MaxKeys)
        {
            Recent.Dequeue().Key.Dispose();
        }

        return imported;
    }
}
