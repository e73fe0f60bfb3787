using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Synod.Index;

/// <summary>
/// A blocked Bloom filter (Putze, Sanders and Singler 2007). All bits of a key are in one cache line of 64 bytes, one bit in each
/// of its eight words.
/// </summary>
internal sealed class BloomFilter : IDisposable
{
    public const int BlockBytes = CacheLines.Bytes;

    private const int BlockWords = BlockBytes / sizeof(ulong);

    /// <summary>One unknown key in about 1,200 passes, and costs the read of a page. With 12 bits it would be one in 250.</summary>
    private const int BitsPerKey = 16;

    /// <summary>
    /// A filter takes at most 64 MiB, and a shard has few runs. Beyond 33 million records a key has fewer bits, and more unknown
    /// keys pass.
    /// </summary>
    private const long MaxBlocks = (64 << 20) / BlockBytes;

    // Six bits of the key select one of the 64 bits of a word.
    private const int BitsPerChoice = 6;
    private const int HalfWords = BlockWords / 2;

    private static Vector256<ulong> Shifts => Vector256.CreateSequence(0UL, (ulong)BitsPerChoice);

    private readonly CacheLines _lines;
    private readonly uint _blocks;
    private Action? _freed;

    /// <summary>An empty filter.</summary>
    /// <param name="keys">How many keys will be added.</param>
    /// <param name="freed">Is called once, when the filter is disposed of.</param>
    public BloomFilter(long keys, Action? freed = null)
    {
        _freed = freed;
        Capacity = keys;
        _blocks = (uint)Blocks(keys);
        _lines = new CacheLines((int)_blocks);
    }

    /// <summary>How many keys the filter was made for.</summary>
    public long Capacity { get; }

    /// <summary>The filter's words.</summary>
    public Span<ulong> Words => _lines.Words;

    /// <summary>The number of blocks in a filter for this many keys.</summary>
    public static long Blocks(long keys) => Math.Clamp(((keys * BitsPerKey) + (BlockBytes * 8) - 1) / (BlockBytes * 8), 1, MaxBlocks);

    /// <summary>The size of a filter for this many keys.</summary>
    public static long BytesFor(long keys) => Blocks(keys) * BlockBytes;

    /// <summary>
    /// The number of a key's block. The high bits of a key choose its block, and the low ones the bits in it. Sorted keys, such as those of
    /// a run, therefore access the filter from its beginning to its end.
    /// </summary>
    public static long BlockOf(in IdKey key, long blocks) => (long)(((key.High >> 32) * (ulong)blocks) >> 32);

    /// <summary>Adds a key to its block as a run stores it.</summary>
    public static void Add(Span<byte> block, in IdKey key)
    {
        var choices = key.Low;
        for (var at = 0; at < BlockBytes; at += sizeof(ulong), choices >>= BitsPerChoice)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(block[at..], BinaryPrimitives.ReadUInt64LittleEndian(block[at..]) | Choice(choices));
        }
    }

    /// <summary>False if a key was never added to its block, as a run stores it.</summary>
    public static bool MayHave(ReadOnlySpan<byte> block, in IdKey key)
    {
        var choices = key.Low;
        for (var at = 0; at < BlockBytes; at += sizeof(ulong), choices >>= BitsPerChoice)
        {
            if ((BinaryPrimitives.ReadUInt64LittleEndian(block[at..]) & Choice(choices)) == 0)
            {
                return false;
            }
        }

        return true;
    }

    public void Clear() => Words.Clear();

    /// <summary>Frees the memory. The filter must not be in use.</summary>
    public void Dispose()
    {
        _lines.Dispose();
        Interlocked.Exchange(ref _freed, null)?.Invoke();
    }

    public void Add(IdKey key)
    {
        var block = _lines.Words.Slice(FirstWordOf(key), BlockWords);
        if (Avx2.IsSupported)
        {
            ref var words = ref block[0];
            (Vector256.LoadUnsafe(ref words) | Choices(key.Low)).StoreUnsafe(ref words);
            ref var others = ref block[HalfWords];
            (Vector256.LoadUnsafe(ref others) | Choices(key.Low >> (HalfWords * BitsPerChoice))).StoreUnsafe(ref others);
            GC.KeepAlive(_lines);
            return;
        }

        var choices = key.Low;
        foreach (ref var word in block)
        {
            word |= Choice(choices);
            choices >>= BitsPerChoice;
        }

        GC.KeepAlive(_lines);
    }

    /// <summary>Adds the keys of facts.</summary>
    public void Add(ReadOnlySpan<FactRecord> records)
    {
        foreach (ref readonly var record in records)
        {
            Add(record.Key);
        }
    }

    /// <summary>False if the key was never added.</summary>
    public bool MayHave(IdKey key)
    {
        var may = MayHave(_lines.Words, key);
        GC.KeepAlive(_lines);
        return may;
    }

    /// <summary>Marks the keys that may have been added, and leaves the other marks as they are.</summary>
    public void MayHave(ReadOnlySpan<IdKey> keys, Span<bool> marks)
    {
        // A ledger of many shards asks all their filters for every new transaction.
        var words = _lines.Words;
        marks = marks[..keys.Length];
        for (var i = 0; i < keys.Length; i++)
        {
            if (MayHave(words, keys[i]))
            {
                marks[i] = true;
            }
        }

        GC.KeepAlive(_lines);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool MayHave(ReadOnlySpan<ulong> words, in IdKey key)
    {
        var block = words.Slice(FirstWordOf(key), BlockWords);
        if (Avx2.IsSupported)
        {
            // The first half of the words rules out nearly all unknown keys.
            ref var first = ref MemoryMarshal.GetReference(block);
            return Vector256.AndNot(Choices(key.Low), Vector256.LoadUnsafe(ref first)) == Vector256<ulong>.Zero
                && Vector256.AndNot(Choices(key.Low >> (HalfWords * BitsPerChoice)), Vector256.LoadUnsafe(ref first, HalfWords))
                    == Vector256<ulong>.Zero;
        }

        var choices = key.Low;
        var has = true;
        foreach (var word in block)
        {
            has &= (Choice(choices) & ~word) == 0;
            choices >>= BitsPerChoice;
        }

        return has;
    }

    // The bits of a key in half a block. Without branches, the processor can load the blocks of many keys at the same time.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<ulong> Choices(ulong choices) => Avx2.ShiftLeftLogicalVariable(
        Vector256<ulong>.One,
        Avx2.ShiftRightLogicalVariable(Vector256.Create(choices), Shifts) & Vector256.Create((1UL << BitsPerChoice) - 1));

    private int FirstWordOf(in IdKey key) => (int)BlockOf(key, _blocks) * BlockWords;

    // The shift uses only the six lowest bits.
    private static ulong Choice(ulong choices) => 1UL << (int)choices;
}

/// <summary>
/// Native memory for a large table, aligned to cache lines. It is freed as soon as it is disposed of; an array of megabytes would
/// wait for a full garbage collection.
/// </summary>
internal sealed unsafe class CacheLines : IDisposable
{
    /// <summary>The bytes of a line.</summary>
    public const int Bytes = 64;

    // Below 32 MiB, glibc comes to serve requests from heaps that keep freed memory. A large table therefore asks for that much, which is
    // mapped by itself. Its untouched pages take no memory.
    private const nuint LargeBytes = 1 << 20;
    private const nuint MappedBytes = 32 << 20;

    private readonly int _words;
    private ulong* _memory;

    /// <summary>Allocates zeroed memory.</summary>
    /// <param name="lines">How many lines.</param>
    public CacheLines(int lines)
    {
        _words = lines * (Bytes / sizeof(ulong));
        var size = (nuint)lines * Bytes;
        var asked = size > LargeBytes && OperatingSystem.IsLinux() ? Math.Max(size, MappedBytes) : size;
        _memory = (ulong*)NativeMemory.AlignedAlloc(asked, Bytes);
        Words.Clear();
    }

    ~CacheLines() => Free();

    /// <summary>The memory. The caller must keep this object reachable while using it.</summary>
    /// <exception cref="ObjectDisposedException">The memory was freed.</exception>
    public Span<ulong> Words
    {
        get
        {
            ObjectDisposedException.ThrowIf(_memory is null, this);
            return new Span<ulong>(_memory, _words);
        }
    }

    /// <summary>Frees the memory, which must not be in use.</summary>
    public void Dispose()
    {
        Free();
        GC.SuppressFinalize(this);
    }

    private void Free()
    {
        NativeMemory.AlignedFree(_memory);
        _memory = null;
    }
}
