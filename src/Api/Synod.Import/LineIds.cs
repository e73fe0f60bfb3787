using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Synod.Proofs;

namespace Synod.Import;

/// <summary>
/// A table with a number for each transaction id of a file. It is keyed by half of the id's SHA-256, for which collisions cannot be found.
/// A large table is in a temporary file, so that a file of any length costs little memory.
/// </summary>
internal sealed class LineIds(ScratchFiles scratch)
{
    private const int FirstSlots = 1 << 16;
    private const int Growth = 4;

    // 24 MiB, for the ids of 524,288 transactions.
    private const int SlotsInMemory = 1 << 20;

    // The slots fetched by one read. An id is nearly always in the first slots after its home slot.
    private const int SlotsRead = 8;

    private Stream _table = NewTable(FirstSlots, scratch);
    private long _slots = FirstSlots;
    private long _count;

    /// <summary>Gives an id its number, unless it has one; returns the number that it has.</summary>
    public long Add(TransactionId id, long number)
    {
        var (key, at, found) = Find(id.AsSpan());
        if (found == 0)
        {
            Write(at, new Slot(key.Low, key.High, number));
            GrowIfNeeded();
        }

        return found == 0 ? number : found;
    }

    /// <summary>Counts an id once more; returns how often it came, this time included.</summary>
    public long Count(TransactionId id) => Count(id.AsSpan());

    /// <summary>Counts any text in the same way.</summary>
    public long Count(string text) => Count(MemoryMarshal.AsBytes(text.AsSpan()));

    /// <summary>True if an id has a number.</summary>
    public bool Has(TransactionId id) => Find(id.AsSpan()).Number != 0;

    private long Count(ReadOnlySpan<byte> id)
    {
        var (key, at, found) = Find(id);
        Write(at, new Slot(key.Low, key.High, found + 1));
        if (found == 0)
        {
            GrowIfNeeded();
        }

        return found + 1;
    }

    private static Stream NewTable(long slots, ScratchFiles scratch) =>
        slots <= SlotsInMemory ? new MemoryStream((int)slots * Slot.Bytes) : scratch.Create();

    private ((ulong Low, ulong High) Key, long At, long Number) Find(ReadOnlySpan<byte> id)
    {
        Span<byte> hash = stackalloc byte[Hash256.Size];
        Hash256.Of(id).CopyTo(hash);
        var key = (BinaryPrimitives.ReadUInt64LittleEndian(hash), BinaryPrimitives.ReadUInt64LittleEndian(hash[8..]));
        var (at, number) = Find(key);
        return (key, at, number);
    }

    // Open addressing: an id is in the first free slot from its place on. A slot without a number is free.
    private (long At, long Number) Find((ulong Low, ulong High) key)
    {
        Span<Slot> slots = stackalloc Slot[SlotsRead];
        for (var at = (long)(key.Low % (ulong)_slots); ; at = (at + SlotsRead) % _slots)
        {
            slots.Clear();
            _table.Position = at * Slot.Bytes;
            _table.ReadAtLeast(MemoryMarshal.AsBytes(slots), slots.Length * Slot.Bytes, throwOnEndOfStream: false);
            for (var i = 0; i < SlotsRead && at + i < _slots; i++)
            {
                if (slots[i].Number == 0 || (slots[i].Low == key.Low && slots[i].High == key.High))
                {
                    return (at + i, slots[i].Number);
                }
            }
        }
    }

    private void Write(long at, Slot slot)
    {
        _table.Position = at * Slot.Bytes;
        _table.Write(MemoryMarshal.AsBytes(new ReadOnlySpan<Slot>(in slot)));
    }

    private void GrowIfNeeded()
    {
        if (++_count * 2 < _slots)
        {
            return;
        }

        var old = _table;
        var oldSlots = _slots;
        _table = NewTable(_slots * Growth, scratch);
        _slots *= Growth;
        var slots = new Slot[4_096];
        old.Position = 0;
        for (long read = 0; read < oldSlots; read += slots.Length)
        {
            Array.Clear(slots);
            old.ReadAtLeast(MemoryMarshal.AsBytes(slots.AsSpan()), slots.Length * Slot.Bytes, throwOnEndOfStream: false);
            foreach (var slot in slots.Where(s => s.Number != 0))
            {
                Write(Find((slot.Low, slot.High)).At, slot);
            }
        }

        old.Dispose();
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Slot(ulong Low, ulong High, long Number)
    {
        public const int Bytes = 24;
    }
}
