using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Synod.Storage.Sqlite;

/// <summary>
/// One file of values. Only the instance that made it appends to it, and only while it is open. So two processes never write into one file,
/// and bytes that a crash left at the end are never read.
/// </summary>
internal sealed class ValueFile : IDisposable
{
    /// <summary>
    /// Values begin at multiples of this many bytes, so that no write touches a page, in the cache or on disk, of an acknowledged value.
    /// The file's header takes the first page.
    /// </summary>
    public const int Alignment = 4096;

    private const int MaxHeaderBytes = 256;

    private readonly SafeFileHandle _handle;
    private readonly long _room;

    private ValueFile(string path, long number, long room, SafeFileHandle handle)
    {
        Path = path;
        Number = number;
        _room = room;
        _handle = handle;
    }

    public string Path { get; }

    public long Number { get; }

    /// <summary>Where the next value goes.</summary>
    public long End { get; private set; } = Alignment;

    /// <summary>True after a failed flush. Nothing more can be appended.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Creates a file, and makes it and its name durable; null if the name is taken.</summary>
    /// <param name="path">The file.</param>
    /// <param name="owner">The acceptor that owns the file.</param>
    /// <param name="room">The bytes at which the disk counts as full. For tests.</param>
    /// <exception cref="IOException">It cannot be made.</exception>
    public static ValueFile? TryCreate(string path, long number, AcceptorIdentity owner, long room)
    {
        SafeFileHandle handle;
        try
        {
            handle = File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (IOException) when (File.Exists(path))
        {
            return null;
        }

        var file = new ValueFile(path, number, room, handle);
        try
        {
            FileOwner.Inherit(path);
            file.Write(Header(owner, number), 0);
            DurableFile.SyncDirectory(System.IO.Path.GetDirectoryName(path)!);
            return file;
        }
        catch
        {
            file.Discard();
            throw;
        }
    }

    /// <summary>Reads a value.</summary>
    /// <exception cref="FormatException">The value is damaged.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static byte[] Read(SafeFileHandle handle, string path, in ValueLocation place)
    {
        // The length is checked before the allocation: a damaged length could exhaust memory.
        var value = RandomAccess.GetLength(handle) - place.Offset >= place.Length
            ? GC.AllocateUninitializedArray<byte>(place.Length) : [];
        return Fill(handle, value, place.Offset) == place.Length && place.Matches(value)
            ? value
            : throw new FormatException(string.Create(
                CultureInfo.InvariantCulture,
                $"The {place.Length} bytes of its value, at {place.Offset} of '{path}', are cut off or do not match their checksum."));
    }

    /// <summary>Reads two parts of a value, one after the other. Their bytes are not checked.</summary>
    /// <exception cref="FormatException">The file ends before them.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static byte[] Read(SafeFileHandle handle, string path, in ValueLocation place, in ValueParts parts)
    {
        var first = parts.First.GetOffsetAndLength(place.Length);
        var second = parts.Second.GetOffsetAndLength(place.Length);
        var bytes = new byte[first.Length + second.Length];
        return Fill(handle, bytes.AsSpan(0, first.Length), place.Offset + first.Offset)
            + Fill(handle, bytes.AsSpan(first.Length), place.Offset + second.Offset) == bytes.Length
                ? bytes
                : throw new FormatException($"'{path}' ends in its value.");
    }

    /// <summary>Durably overwrites everything but the given locations with zeros.</summary>
    /// <param name="path">The file.</param>
    /// <param name="kept">The places.</param>
    /// <param name="zeroed">The result of an earlier call for this file. These ranges are not written again.</param>
    /// <param name="end">Nothing from here on is touched.</param>
    /// <returns>The ranges that are durably zero.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    public static IReadOnlyList<(long From, long End)> DestroyOthers(
        string path, IEnumerable<ValueLocation> kept, IReadOnlyList<(long From, long End)> zeroed, long end)
    {
        using var handle = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        var written = new List<(long, long)>();
        var from = (long)Alignment;
        end = Math.Min(end, RandomAccess.GetLength(handle));
        var skipped = kept.Select(place => (From: place.Offset, End: place.Offset + place.Length)).Concat(zeroed);
        foreach (var range in skipped.Where(range => range.From < end).Order().Append((From: end, End: end)))
        {
            if (Destroy(handle, from, range.From))
            {
                written.Add((from, range.From));
            }

            from = Math.Max(from, range.End);
        }

        if (written.Count > 0)
        {
            Disk.Sync(handle);
        }

        return [.. zeroed, .. written];
    }

    /// <summary>Checks that a file exists and has the expected identity.</summary>
    /// <exception cref="FormatException">The file is missing, or has another identity.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void Check(string path, AcceptorIdentity owner, long number) => OpenToRead(path, owner, number).Dispose();

    /// <summary>Appends a value; it is durable when this returns.</summary>
    /// <exception cref="IOException">The disk is full, or failed.</exception>
    /// <remarks>
    /// After a failed write, the next value overwrites the failed one. A failed flush harms no earlier value, since none shares its pages.
    /// </remarks>
    public ValueLocation Append(ReadOnlySpan<byte> value)
    {
        var place = ValueLocation.Of(Number, End, value);
        try
        {
            Write(value, End);
        }
        catch (IOException)
        {
            GiveRoomBack();
            throw;
        }

        End += (value.Length + (long)Alignment - 1) / Alignment * Alignment;
        return place;
    }

    /// <summary>Closes and deletes a file that no row names.</summary>
    public void Discard()
    {
        Dispose();
        try
        {
            File.Delete(Path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The file remains, but is never read or written.
        }
    }

    public void Dispose() => _handle.Dispose();

    /// <summary>Opens a file of values to read it.</summary>
    /// <exception cref="FormatException">The file is missing, or is another one.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static SafeFileHandle OpenToRead(string path, AcceptorIdentity owner, long number)
    {
        if (!File.Exists(path))
        {
            throw new FormatException($"The file of values '{path}' is missing.");
        }

        var handle = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        try
        {
            var expected = Header(owner, number);
            var found = new byte[MaxHeaderBytes];
            var count = Fill(handle, found, 0);
            return found.AsSpan(0, count).StartsWith(expected)
                ? handle
                : throw new FormatException($"The file '{path}' is not the one that belongs there: {Describe(found.AsSpan(0, count))}.");
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    }

    private static byte[] Header(AcceptorIdentity owner, long number) => Encoding.ASCII.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"synod values 1\nstore {owner.StoreId}\nacceptor {owner.Number}\nfile {number}\n"));

    // For an operator, to compare with the headers of the other files.
    private static string Describe(ReadOnlySpan<byte> found)
    {
        var end = found.IndexOf((byte)0);
        var text = Encoding.ASCII.GetString(end < 0 ? found : found[..end]).Trim();
        return text.StartsWith("synod values", StringComparison.Ordinal) && text.All(c => c == '\n' || !char.IsControl(c))
            ? $"it says '{text.Replace("\n", ", ", StringComparison.Ordinal)}'"
            : "it is not a value file";
    }

    // Whole pages are overwritten even if they read as zeros: after a failed flush, the zeros may be in the cache only. The padding
    // behind a value shares its last page, and is written only if it has other bytes.
    private static bool Destroy(SafeFileHandle handle, long from, long end)
    {
        var padding = new byte[Math.Clamp(end - from, 0, -from & (Alignment - 1))];
        _ = Fill(handle, padding, from);
        from += padding.AsSpan().ContainsAnyExcept((byte)0) ? 0 : padding.Length;
        var zeros = new byte[Math.Clamp(end - from, 0, 1 << 20)];
        for (; from < end; from += zeros.Length)
        {
            DurableFile.Write(handle, zeros.AsSpan(0, (int)Math.Min(zeros.Length, end - from)), from);
        }

        return zeros.Length > 0;
    }

    private static int Fill(SafeFileHandle handle, Span<byte> bytes, long offset)
    {
        var count = 0;
        while (count < bytes.Length && RandomAccess.Read(handle, bytes[count..], offset + count) is > 0 and var read)
        {
            count += read;
        }

        return count;
    }

    // Frees the space of a partly written large value, which would otherwise leave no room for small ones.
    private void GiveRoomBack()
    {
        try
        {
            RandomAccess.SetLength(_handle, End);
        }
        catch (IOException)
        {
            // The partial value remains until the next one overwrites it.
        }
    }

    private void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        if (offset + bytes.Length > _room)
        {
            throw new IOException("no room", ValueLog.DiskFull);
        }

        DurableFile.Write(_handle, bytes, offset);
        try
        {
            Disk.Sync(_handle);
        }
        catch (IOException)
        {
            HasFailed = true;
            throw;
        }
    }
}

/// <summary>
/// The location and checksum of a value stored outside its row (docs/reference/formats.md, "Values beside SQLite").
/// </summary>
/// <param name="File">The number of its file.</param>
/// <param name="Offset">Its first byte there.</param>
/// <param name="Length">How many bytes it has.</param>
/// <param name="Checksum">CRC-32C of its place and its bytes.</param>
internal readonly record struct ValueLocation(long File, long Offset, int Length, uint Checksum)
{
    private const int Size = 8 + 8 + 4 + 4;

    /// <summary>The location of a value that is about to be written.</summary>
    public static ValueLocation Of(long file, long offset, ReadOnlySpan<byte> value) =>
        new(file, offset, value.Length, Sum(file, offset, value));

    /// <summary>Parses the output of <see cref="ToBytes"/>.</summary>
    /// <exception cref="FormatException">The bytes are not a valid location.</exception>
    public static ValueLocation Parse(ReadOnlySpan<byte> bytes)
    {
        var place = bytes.Length != Size ? default : new ValueLocation(
            BinaryPrimitives.ReadInt64BigEndian(bytes),
            BinaryPrimitives.ReadInt64BigEndian(bytes[8..]),
            BinaryPrimitives.ReadInt32BigEndian(bytes[16..]),
            BinaryPrimitives.ReadUInt32BigEndian(bytes[20..]));
        return place is { File: > 0, Offset: >= 0, Length: >= 0 }
            ? place
            : throw new FormatException("The place of its value is malformed.");
    }

    public byte[] ToBytes()
    {
        var bytes = new byte[Size];
        BinaryPrimitives.WriteInt64BigEndian(bytes, File);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(8), Offset);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(16), Length);
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(20), Checksum);
        return bytes;
    }

    /// <summary>True if these are the bytes that were written here.</summary>
    public bool Matches(ReadOnlySpan<byte> value) => value.Length == Length && Sum(File, Offset, value) == Checksum;

    // The location is the seed, so that an intact value from another location does not match. No file is 2^40 bytes long.
    private static uint Sum(long file, long offset, ReadOnlySpan<byte> value) =>
        Index.Checksum.Of(unchecked(((ulong)file << 40) + (ulong)offset), value);
}
