using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Orleans;

/// <summary>The states of one service's grains, as bytes. No two keys share a row, and every change is conditional.</summary>
/// <remarks>A failure is an <see cref="OrleansException"/>: it reaches the grain's caller, which may lack the backend's types.</remarks>
internal interface IStateRows
{
    /// <summary>Reads a state; null if there is none.</summary>
    Task<StoredBytes?> ReadAsync(StateKey key);

    /// <summary>Returns the new row's ETag; null if the key has a row already.</summary>
    Task<string?> InsertAsync(StateKey key, byte[] data);

    /// <summary>Returns the row's new ETag; null if it no longer has the given one.</summary>
    Task<string?> UpdateAsync(StateKey key, string etag, byte[] data);

    /// <summary>Returns false if the row no longer has the given ETag.</summary>
    Task<bool> DeleteAsync(StateKey key, string etag);
}

internal sealed record StoredBytes(byte[] Data, string ETag);

/// <summary>Identifies a state or a reminder of a grain.</summary>
internal readonly record struct StateKey(GrainId Grain, string Name)
{
    /// <summary>The SHA-256 of the grain's type, its key and the name, each after its length, in hex. It is stored.</summary>
    public string Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, Grain.Type.AsSpan());
        Append(hash, Grain.Key.AsSpan());
        Append(hash, Encoding.UTF8.GetBytes(Name));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    public override string ToString() => $"'{Name}' of {Grain}";

    private static void Append(IncrementalHash hash, ReadOnlySpan<byte> part)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, part.Length);
        hash.AppendData(length);
        hash.AppendData(part);
    }
}
