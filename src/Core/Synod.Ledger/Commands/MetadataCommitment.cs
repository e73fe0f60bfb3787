using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Synod.Ledger;

/// <summary>The salted hash by which a leaf commits to metadata that can be erased (docs/reference/formats.md, "Metadata").</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class MetadataCommitment
{
    // 'M'. RFC 6962 uses 0x00 for leaves and 0x01 for nodes.
    private const byte Domain = 0x4D;

    /// <summary>SHA-256(0x4D || salt || metadata bytes).</summary>
    /// <exception cref="ArgumentException">The metadata is empty: it has no commitment.</exception>
    public static Hash256 Of(Metadata metadata, MetadataSalt salt)
    {
        if (metadata.IsEmpty)
        {
            throw new ArgumentException("Empty metadata has no commitment.", nameof(metadata));
        }

        var writer = new ByteWriter(stackalloc byte[512]);
        Span<byte> saltBytes = stackalloc byte[MetadataSalt.Size];
        salt.CopyTo(saltBytes);
        WriteInput(ref writer, metadata, saltBytes);
        return Hash256.Of(writer.Written);
    }

    /// <summary>True if an entry commits to this metadata with this salt, or to none if it is empty.</summary>
    /// <param name="salt">The salt's 32 bytes; empty for none.</param>
    public static bool Holds(Entry entry, Metadata metadata, ReadOnlySpan<byte> salt)
    {
        return metadata.IsEmpty ? In(entry) is null : salt.Length == MetadataSalt.Size && In(entry) == Of(metadata, new MetadataSalt(salt));
    }

    /// <summary>The entry's commitment; null if it has no metadata.</summary>
    public static Hash256? In(Entry entry) => entry switch
    {
        TransactionEntry transaction => transaction.MetadataCommitment,
        AccountOpened opened => opened.MetadataCommitment,
        AccountChanged changed => changed.Metadata?.Commitment,
        MetadataChanged changed => changed.MetadataCommitment,
        _ => null,
    };

    /// <summary>Writes the bytes that a commitment hashes.</summary>
    internal static void WriteInput(ref ByteWriter writer, Metadata metadata, scoped ReadOnlySpan<byte> salt)
    {
        writer.U8(Domain);
        writer.Bytes(salt);
        writer.Bytes(metadata.Bytes);
    }
}

/// <summary>
/// 32 random bytes in a metadata commitment, never used twice. Without them, the holder of a receipt could find short metadata, such as a
/// name, by guessing.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct MetadataSalt
{
    /// <summary>The length in bytes.</summary>
    public const int Size = 32;

    private readonly Hash256 _bytes;

    /// <summary>The salt with these 32 bytes.</summary>
    /// <exception cref="ArgumentException">There are not 32 bytes.</exception>
    public MetadataSalt(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Size)
        {
            throw new ArgumentException("A metadata salt has 32 bytes.", nameof(bytes));
        }

        _bytes = new Hash256(bytes);
    }

    /// <summary>True if executing the command uses a salt.</summary>
    public static bool IsNeededFor(Command command) => command switch
    {
        SubmitTransaction submit => !submit.Metadata.IsEmpty,
        ReverseTransaction reverse => !reverse.Metadata.IsEmpty,
        OpenAccount open => !open.Metadata.IsEmpty,
        ChangeAccount change => change.Metadata is { IsEmpty: false },
        ChangeMetadata => true,
        DecideTransaction decide => IsNeededFor(decide.Transaction),
        _ => false,
    };

    /// <summary>Reads the 44 base64 characters of a salt; false for anything else.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out MetadataSalt salt)
    {
        salt = default;
        if (text?.Length != 44 || !Hash256.TryParse(text, out var bytes))
        {
            return false;
        }

        salt = new MetadataSalt(bytes.ToArray());
        return true;
    }

    /// <summary>Writes the 32 bytes.</summary>
    public void CopyTo(Span<byte> destination) => _bytes.CopyTo(destination);

    /// <summary>The 32 bytes.</summary>
    public byte[] ToArray() => _bytes.ToArray();

    /// <summary>The salt in base64, as the API shows it.</summary>
    public override string ToString() => _bytes.ToBase64();
}
