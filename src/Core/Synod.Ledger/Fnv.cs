using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>FNV-1a with 64 bits: a hash that is the same in every process, and that a client can compute too.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Fnv
{
    private const ulong OffsetBasis = 14695981039346656037;
    private const ulong Prime = 1099511628211;

    /// <summary>The hash of some bytes.</summary>
    public static ulong Of(ReadOnlySpan<byte> bytes)
    {
        var hash = OffsetBasis;
        foreach (var b in bytes)
        {
            hash = unchecked((hash ^ b) * Prime);
        }

        return hash;
    }
}
