using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Synod.Index;

/// <summary>
/// The pages of a run: 4 KiB each, with a checksum at the end over the page, the file and the page's number. The pages of the
/// records come first, then those of the filter. The number of records, which the manifest has, implies how many there are of
/// both.
/// </summary>
internal static class RunPage
{
    public const int Bytes = 4096;
    public const int Records = (Bytes - Checksum.Bytes) / FactRecord.Bytes;
    public const int FilterBlocks = (Bytes - Checksum.Bytes) / BloomFilter.BlockBytes;
    public const int FilterBytes = FilterBlocks * BloomFilter.BlockBytes;

    /// <summary>A run in blobs ends with a fence for each group of this many pages of records: see <see cref="RunFile.Fences"/>.</summary>
    public const int PagesPerFence = 16;

    /// <summary>How many pages the records take.</summary>
    public static long RecordPages(long records) => (records + Records - 1) / Records;

    /// <summary>How many pages the filter takes.</summary>
    public static long FilterPages(long records) => (BloomFilter.Blocks(records) + FilterBlocks - 1) / FilterBlocks;

    /// <summary>The length of the file.</summary>
    public static long FileBytes(long records) => (RecordPages(records) + FilterPages(records)) * Bytes;

    /// <summary>How many records are on a page: all pages but the last are full.</summary>
    public static int RecordsOn(long page, long records) => (int)Math.Min(Records, records - (page * Records));

    public static FactRecord Record(ReadOnlySpan<byte> page, int at) => FactRecord.Read(page[(at * FactRecord.Bytes)..]);

    public static void Seal(ulong seed, long page, Span<byte> bytes) => Checksum.Seal(SeedOf(seed, page), bytes);

    public static bool IsSound(ulong seed, long page, ReadOnlySpan<byte> bytes) => Checksum.Matches(SeedOf(seed, page), bytes);

    private static ulong SeedOf(ulong seed, long page) => BitOperations.RotateLeft(seed, 17) ^ (ulong)page;
}

/// <summary>Converts words to and from little-endian bytes.</summary>
internal static class LittleEndian
{
    public static void Copy(ReadOnlySpan<ulong> words, Span<byte> bytes)
    {
        if (BitConverter.IsLittleEndian)
        {
            MemoryMarshal.AsBytes(words).CopyTo(bytes);
            return;
        }

        BinaryPrimitives.ReverseEndianness(words, MemoryMarshal.Cast<byte, ulong>(bytes)[..words.Length]);
    }

    public static void Copy(ReadOnlySpan<byte> bytes, Span<ulong> words)
    {
        bytes[..(words.Length * sizeof(ulong))].CopyTo(MemoryMarshal.AsBytes(words));
        if (!BitConverter.IsLittleEndian)
        {
            BinaryPrimitives.ReverseEndianness(words, words);
        }
    }
}
