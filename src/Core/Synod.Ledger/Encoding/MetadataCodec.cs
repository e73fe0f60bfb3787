using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The binary form of metadata (docs/reference/formats.md, "Metadata"), which commitments hash.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class MetadataCodec
{
    /// <summary>The bytes of metadata.</summary>
    /// <exception cref="ArgumentException">The metadata is empty: it has no bytes and no commitment.</exception>
    public static byte[] Encode(Metadata metadata)
    {
        if (metadata.IsEmpty)
        {
            throw new ArgumentException("Empty metadata has no binary form.", nameof(metadata));
        }

        return metadata.Bytes.ToArray();
    }

    /// <summary>Reads metadata.</summary>
    /// <exception cref="FormatException">The bytes are not valid metadata: the message says what is wrong.</exception>
    public static Metadata Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, "metadata");
        var metadata = ReadPairs(ref reader, reader.U16());
        reader.End();
        return metadata;
    }

    /// <summary>Reads the pairs, which follow their count.</summary>
    internal static Metadata ReadPairs(ref ByteReader reader, int count)
    {
        if (count is 0 or > Metadata.MaxPairs)
        {
            throw reader.Fault($"it has {count} pairs");
        }

        var pairs = new MetadataBuilder(stackalloc byte[MetadataBuilder.UsualBytes]);
        for (var i = 0; i < count; i++)
        {
            pairs.Add(reader.Bytes16(), reader.Bytes16());
        }

        if (!pairs.TryBuild(out var metadata, out var problem))
        {
            throw reader.Fault(problem);
        }

        // Another order would be another encoding of the same map.
        return pairs.WasUnsorted ? throw reader.Fault("its keys are not in order") : metadata;
    }
}
