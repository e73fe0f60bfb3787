using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>A member's journal of one ledger, as files of a directory (docs/reference/formats.md, "Journal of a member").</summary>
/// <param name="directory">The directory, which exists.</param>
public sealed class MemberJournal(string directory) : IMemberJournal
{
    private const int Number = sizeof(int);

    // A length, the signature, and a checksum. The size is fixed, so any block's decision takes one read.
    private const int DecisionSize = Number + MembersSignature.MaxSize + Number;

    private SafeFileHandle? _ballots;
    private volatile SafeFileHandle? _decisions;
    private long _end;

    /// <inheritdoc/>
    public IReadOnlyList<byte[]> Recover() => Use(() =>
    {
        if (!File.Exists(PathOf("ballots")))
        {
            Write(IMemberJournal.FirstSlot, null);
        }

        _ballots ??= File.OpenHandle(PathOf("ballots"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        _decisions ??= File.OpenHandle(PathOf("decisions"), FileMode.OpenOrCreate, FileAccess.ReadWrite);
        DurableFile.SyncDirectory(directory);
        var bytes = new byte[RandomAccess.GetLength(_ballots)];
        var records = new List<byte[]>();
        for (var read = 0; read < bytes.Length;)
        {
            read += RandomAccess.Read(_ballots, bytes.AsSpan(read), read);
        }

        _end = ReadFrames(bytes, records);
        RandomAccess.SetLength(_ballots, _end);

        // A process that was killed before its flush, or whose flush failed, has left bytes that are not on the disk.
        DurableFile.WriteAgain(_ballots, 0);
        DurableFile.WriteAgain(_decisions, Math.Max(0, RandomAccess.GetLength(_decisions) - DecisionSize));
        return records;
    });

    /// <inheritdoc/>
    public void Append(IReadOnlyList<byte[]> records) => Use(() =>
    {
        var frame = new byte[(3 * Number) + records.Sum(record => Number + record.Length)];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length);
        Checksum.Seal((ulong)_end, frame.AsSpan(0, 2 * Number));
        var at = 2 * Number;
        foreach (var record in records)
        {
            BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(at), record.Length);
            record.CopyTo(frame, at + Number);
            at += Number + record.Length;
        }

        Checksum.Seal((ulong)_end, frame);
        DurableFile.Write(_ballots!, frame, _end);
        Disk.Sync(_ballots!);
        _end += frame.Length;
    });

    /// <inheritdoc/>
    public void Clear() => Use(() => RandomAccess.SetLength(_ballots!, _end = 0));

    /// <inheritdoc/>
    public void KeepDecision(ulong height, byte[] signature) => Use(() =>
    {
        var record = new byte[DecisionSize];
        BinaryPrimitives.WriteInt32BigEndian(record, signature.Length);
        signature.CopyTo(record, Number);
        Checksum.Seal(height, record);
        DurableFile.Write(_decisions!, record, (long)height * DecisionSize);
        Disk.Sync(_decisions!);
    });

    /// <inheritdoc/>
    public byte[]? FindDecision(ulong height) => Use(() =>
    {
        var record = new byte[DecisionSize];
        return _decisions is { } file && RandomAccess.Read(file, record, (long)height * DecisionSize) == DecisionSize
            && Checksum.Matches(height, record) && BinaryPrimitives.ReadInt32BigEndian(record) is > 0 and var length
            ? record[Number..(Number + length)]
            : null;
    });

    /// <inheritdoc/>
    public byte[]? Read(string name) => Use(() => File.Exists(PathOf(name)) ? SharedFile.ReadAllBytes(PathOf(name)) : null);

    /// <inheritdoc/>
    public void Write(string name, byte[]? content) => Use(() =>
    {
        if (content is null)
        {
            File.Delete(PathOf(name));
            DurableFile.SyncDirectory(directory);
            return;
        }

        using (var file = File.OpenHandle(PathOf(name + ".new"), FileMode.Create, FileAccess.Write))
        {
            DurableFile.Write(file, content, 0);
        }

        DurableFile.Publish(PathOf(name + ".new"), PathOf(name));
    });

    /// <inheritdoc/>
    public void Dispose()
    {
        _ballots?.Dispose();
        _decisions?.Dispose();
    }

    /// <summary>The length of the frame at an offset; 0 if there is no intact one.</summary>
    private static int FrameAt(ReadOnlySpan<byte> file, int at) =>
        file.Length - at >= 3 * Number && BinaryPrimitives.ReadInt32BigEndian(file[at..]) is >= 3 * Number and var length
        && length <= file.Length - at && Checksum.Matches((ulong)at, file.Slice(at, 2 * Number))
        && Checksum.Matches((ulong)at, file.Slice(at, length))
            ? length
            : 0;

    /// <summary>Reads all intact frames, and returns where they end.</summary>
    private int ReadFrames(byte[] file, List<byte[]> records)
    {
        var end = 0;
        for (; FrameAt(file, end) is > 0 and var length; end += length)
        {
            for (var at = end + (2 * Number); at < end + length - Number; at += Number + records[^1].Length)
            {
                records.Add(file.AsSpan(at + Number, BinaryPrimitives.ReadInt32BigEndian(file.AsSpan(at))).ToArray());
            }
        }

        // A crash tears only the last frame, which was never sent. A damaged frame before an intact one was flushed and may have been sent,
        // so it cannot be dropped.
        return Enumerable.Range(end, file.Length - end).Any(at => FrameAt(file, at) > 0)
            ? throw new CorruptRecordException(
                $"'{PathOf("ballots")}' is damaged at byte {end}. Delete it: the member then abstains until that is safe.")
            : end;
    }

    private string PathOf(string name) => Path.Combine(directory, name);

    private void Use(Action use) => Use(() =>
    {
        use();
        return true;
    });

    private T Use<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"The journal in '{directory}' cannot be used: {error.Message}", error);
        }
    }
}
