using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <summary>
/// An external merge sort of records by key. Each full buffer is sorted and written to scratch space as a run, and the runs are merged when
/// they are read.
/// </summary>
/// <param name="scratch">Gives an empty stream for the runs, which the caller disposes.</param>
/// <param name="bufferBytes">How many bytes of records are sorted at a time.</param>
internal sealed class SortedRuns(Func<Stream> scratch, int bufferBytes)
{
    // Most ledgers are smaller, and need no scratch space.
    private const int MaxInMemory = 1 << 20;

    private const int MinBuffer = 1 << 12;

    private readonly List<SortedRun> _runs = [];
    private Stream? _stream;
    private int _inMemory;

    // Records in the order in which they came, and room to sort them.
    private byte[] _buffer = [];
    private byte[] _sorted = [];
    private int _used;

    // A record's key in the upper half and its place in the buffer in the lower, so that records with one key keep their order.
    private readonly List<ulong> _order = [];

    /// <summary>Adds a record. Those with one key are read in the order in which they were added.</summary>
    public void Add(SortedRecord record)
    {
        var size = SortedRecord.HeaderBytes + record.Bytes.Length;
        if (_used > 0 && _used + size > bufferBytes)
        {
            EndRun();
        }

        if (_used + size > _buffer.Length)
        {
            Array.Resize(ref _buffer, Math.Max(_used + size, Math.Clamp(2 * _buffer.Length, MinBuffer, bufferBytes)));
        }

        _order.Add(((ulong)record.Key << 32) | (uint)_used);
        record.Write(_buffer.AsSpan(_used));
        _used += size;
    }

    /// <summary>The runs that hold all records, the oldest first.</summary>
    public IReadOnlyList<SortedRun> Runs()
    {
        if (_used > 0)
        {
            EndRun();
            _buffer = [];
            _sorted = [];
        }

        return _runs;
    }

    private void EndRun()
    {
        if (_sorted.Length < _used)
        {
            _sorted = new byte[_buffer.Length];
        }

        var order = CollectionsMarshal.AsSpan(_order);
        order.Sort();
        var target = _sorted.AsSpan();
        foreach (var place in order)
        {
            var record = _buffer.AsSpan((int)(uint)place);
            record = record[..SortedRecord.SizeOf(record)];
            record.CopyTo(target);
            target = target[record.Length..];
        }

        _runs.Add(Write(_sorted, _used));
        _order.Clear();
        _used = 0;
    }

    private SortedRun Write(byte[] records, int length)
    {
        if (_stream is null && _inMemory + length <= MaxInMemory)
        {
            _inMemory += length;
            return new SortedRun(new MemoryStream(records[..length]), 0, length);
        }

        _stream ??= scratch();
        var start = _stream.Seek(0, SeekOrigin.End);
        _stream.Write(records, 0, length);
        return new SortedRun(_stream, start, length);
    }
}

/// <summary>Records in the order of their keys, in a part of a stream.</summary>
/// <param name="Start">Where they begin.</param>
/// <param name="Length">How many bytes they have.</param>
internal readonly record struct SortedRun(Stream Stream, long Start, long Length);

/// <summary>An entry as <see cref="SortedRuns"/> keep it: key, position, role, length, and its bytes.</summary>
/// <param name="Key">The hash of the transaction's id that it is filed under. Other ids may have the same.</param>
/// <param name="Position">The entry's position in the tree.</param>
/// <param name="Role">Its role in the transaction.</param>
/// <param name="Bytes">The entry's bytes.</param>
internal readonly record struct SortedRecord(uint Key, ulong Position, EntryRole Role, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Bytes of a record beside its entry's.</summary>
    public const int HeaderBytes = 4 + 8 + 1 + 4;

    private const int LengthAt = HeaderBytes - 4;

    /// <summary>How many bytes the record has that begins here, if its header is there.</summary>
    public static int SizeOf(ReadOnlySpan<byte> record) => HeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(record[LengthAt..]);

    /// <summary>Reads the record that begins here; its bytes are not copied.</summary>
    public static SortedRecord Read(ReadOnlyMemory<byte> record)
    {
        var header = record.Span;
        return new SortedRecord(
            BinaryPrimitives.ReadUInt32LittleEndian(header),
            BinaryPrimitives.ReadUInt64LittleEndian(header[4..]),
            (EntryRole)header[12],
            record[HeaderBytes..SizeOf(header)]);
    }

    /// <summary>Writes the record.</summary>
    public void Write(Span<byte> target)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(target, Key);
        BinaryPrimitives.WriteUInt64LittleEndian(target[4..], Position);
        target[12] = (byte)Role;
        BinaryPrimitives.WriteInt32LittleEndian(target[LengthAt..], Bytes.Length);
        Bytes.Span.CopyTo(target[HeaderBytes..]);
    }
}

/// <summary>Reads a run from its beginning, a buffer at a time.</summary>
/// <param name="shard">The number of the shard whose entries are in it.</param>
/// <param name="bufferBytes">How many bytes are read at a time.</param>
internal sealed class SortedRunReader(SortedRun run, int shard, int bufferBytes)
{
    // A buffer is never reused, so records stay valid for callers that keep them.
    private ReadOnlyMemory<byte> _buffer;
    private long _read;

    /// <summary>The number of the shard whose entries are in it.</summary>
    public int Shard => shard;

    /// <summary>The record that was read last.</summary>
    public SortedRecord Current { get; private set; }

    /// <summary>Reads the next record; false if there is none.</summary>
    public bool Next()
    {
        if (_buffer.IsEmpty && _read == run.Length)
        {
            return false;
        }

        Need(SortedRecord.HeaderBytes);
        var size = SortedRecord.SizeOf(_buffer.Span);
        Need(size);
        Current = SortedRecord.Read(_buffer);
        _buffer = _buffer[size..];
        return true;
    }

    private void Need(int bytes)
    {
        if (_buffer.Length >= bytes)
        {
            return;
        }

        var more = (int)Math.Min(run.Length - _read, Math.Max(bytes, bufferBytes) - _buffer.Length);
        var next = new byte[_buffer.Length + more];
        _buffer.CopyTo(next);
        run.Stream.Position = run.Start + _read;
        run.Stream.ReadExactly(next, _buffer.Length, more);
        _read += more;
        _buffer = next;
    }
}

/// <summary>Reads several runs together, in the order of their keys.</summary>
internal sealed class SortedMerge
{
    // Ordered by key and then by run, so that a shard's records of one key come in the order in which they were added.
    private readonly PriorityQueue<(SortedRunReader Reader, int Run), ulong> _queue = new();

    private readonly List<(int Shard, SortedRecord Record)> _sameKey = [];

    /// <summary>Begins to read.</summary>
    /// <param name="runs">The runs: shard after shard, and those of a shard from the oldest to the newest.</param>
    public SortedMerge(IReadOnlyList<SortedRunReader> runs)
    {
        for (var run = 0; run < runs.Count; run++)
        {
            if (runs[run].Next())
            {
                _queue.Enqueue((runs[run], run), PriorityOf(runs[run], run));
            }
        }
    }

    /// <summary>All records with the next key; empty at the end. Each call reuses the list.</summary>
    public IReadOnlyList<(int Shard, SortedRecord Record)> Next()
    {
        _sameKey.Clear();
        while (_queue.TryPeek(out var next, out _) && (_sameKey.Count == 0 || _sameKey[0].Record.Key == next.Reader.Current.Key))
        {
            var (reader, run) = next;
            _sameKey.Add((reader.Shard, reader.Current));
            if (reader.Next())
            {
                _queue.DequeueEnqueue(next, PriorityOf(reader, run));
            }
            else
            {
                _queue.Dequeue();
            }
        }

        return _sameKey;
    }

    private static ulong PriorityOf(SortedRunReader reader, int run) => ((ulong)reader.Current.Key << 32) | (uint)run;
}
