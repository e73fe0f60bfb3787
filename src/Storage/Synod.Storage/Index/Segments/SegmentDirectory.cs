using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Synod.Index;

/// <summary>The directory of the files beside <c>index.db</c>. A file is valid only if <c>index.db</c> names it.</summary>
/// <param name="path">The directory.</param>
/// <param name="key">The index's key.</param>
/// <param name="options">Sizes.</param>
/// <param name="adviceOnDamage">The advice to operators about a damaged file: whole sentences.</param>
internal sealed class SegmentDirectory(string path, SipKey key, SegmentOptions options, string adviceOnDamage)
    : IndexFiles(key, options)
{
    // The files that this process has created and not deleted, by shard.
    private readonly ConcurrentDictionary<long, ImmutableHashSet<SegmentName>> _created = new();

    private long _reads;

    // The names of the files that were there when the first shard was taken over, by their prefixes. Used by the index's writer only.
    private Dictionary<string, string[]>? _inherited;

    /// <summary>Those of its files that are open now.</summary>
    public OpenFiles OpenFiles { get; } = new(options.MaxOpenFiles);

    /// <summary>How many reads of files there were, for tests.</summary>
    public long Reads => Interlocked.Read(ref _reads);

    /// <summary>Deletes the files of an index that is gone.</summary>
    /// <exception cref="StoreException">They cannot be deleted.</exception>
    public static void Clear(string path)
    {
        try
        {
            if (Directory.Exists(path))
            {
                foreach (var file in Directory.EnumerateFiles(path).Where(SegmentName.IsName))
                {
                    File.Delete(file);
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"The files of a lost index in '{path}' cannot be deleted: {error.Message}", error);
        }
    }

    /// <inheritdoc/>
    public override SegmentFile Create(SegmentName name)
    {
        var file = new SegmentFile(this, name, FileAccess.ReadWrite);
        OpenFiles.Open(file, FileMode.CreateNew);
        _created.AddOrUpdate(name.Shard, _ => [name], (_, names) => names.Add(name));
        FileOwner.Inherit(PathOf(name));
        return file;
    }

    /// <summary>Returns the files that were created for a shard and still exist, and forgets them.</summary>
    public IEnumerable<SegmentName> TakeCreated(long shard) => _created.TryRemove(shard, out var names) ? names : [];

    /// <inheritdoc/>
    public override SegmentFile OpenToRead(SegmentName name, long length, bool mayBeLonger = false) =>
        OpenNamed(name, length, mayBeLonger, FileAccess.Read);

    /// <inheritdoc/>
    public override SegmentFile OpenToAppend(SegmentName name, long length) =>
        OpenNamed(name, length, mayBeLonger: true, FileAccess.ReadWrite);

    /// <summary>Makes the creation of files durable.</summary>
    public void Flush() => RunIo(null, () =>
    {
        DurableFile.SyncDirectory(path);
        return true;
    });

    /// <summary>Deletes the files of a shard that earlier processes have left, except those named. Creates a missing directory.</summary>
    /// <remarks>The directory is listed once for all shards. What another process leaves after that is deleted by the next one.</remarks>
    /// <exception cref="StoreException">The directory cannot be written.</exception>
    public void DeleteOthers(long shard, IEnumerable<SegmentName> named) => RunIo(null, () =>
    {
        DurableFile.CreateDirectory(path);
        _inherited ??= Directory.EnumerateFiles(path).Select(file => Path.GetFileName(file))
            .GroupBy(name => name[..(name.IndexOf('-', StringComparison.Ordinal) + 1)])
            .ToDictionary(names => names.Key, names => names.ToArray());
        var prefix = SegmentName.Prefix(shard);
        foreach (var name in _inherited.GetValueOrDefault(prefix, []).Except(named.Select(name => name.FileName)))
        {
            File.Delete(Path.Combine(path, name));
        }

        return _inherited.Remove(prefix);
    });

    /// <summary>Durably deletes all files of a shard.</summary>
    /// <exception cref="StoreException">Some may remain.</exception>
    public void DeleteAll(long shard) => RunIo(null, () =>
    {
        DurableFile.CreateDirectory(path);
        Array.ForEach(Directory.GetFiles(path, SegmentName.Prefix(shard) + "*"), File.Delete);
        DurableFile.SyncDirectory(path);
        return true;
    });

    /// <summary>Deletes a file. One that cannot be deleted is left for the next opening.</summary>
    public void Delete(SegmentName name)
    {
        if (_created.ContainsKey(name.Shard))
        {
            _created.AddOrUpdate(name.Shard, _ => [], (_, names) => names.Remove(name));
        }

        try
        {
            File.Delete(PathOf(name));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // No manifest names the file any more.
        }
    }

    /// <summary>Runs a disk operation, and converts its errors to those of the ports.</summary>
    /// <exception cref="StoreException">The operation failed.</exception>
    public T RunIo<T>(SegmentName? name, Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Failed(name, error);
        }
    }

    /// <summary>Opens a file's handle.</summary>
    /// <exception cref="StoreException">It cannot be opened.</exception>
    public SafeFileHandle Open(SegmentName name, FileMode mode, FileAccess access) =>
        RunIo(name, () => File.OpenHandle(PathOf(name), mode, access, FileShare.ReadWrite | FileShare.Delete));

    public StoreException Failed(SegmentName? name, Exception error) =>
        new($"The index's file '{PathOf(name)}' cannot be read or written: {error.Message}", error);

    public CorruptRecordException Damaged(SegmentName name, string message) =>
        new($"The index's file '{PathOf(name)}' is damaged: {message}. {adviceOnDamage}");

    public void CountRead() => Interlocked.Increment(ref _reads);

    /// <summary>Fails like a full disk if a file would be longer than the options allow.</summary>
    public void RequireRoom(long length)
    {
        if (length > Options.MaxFileBytes)
        {
            throw new IOException("the disk is full");
        }
    }

    private SegmentFile OpenNamed(SegmentName name, long length, bool mayBeLonger, FileAccess access)
    {
        if (!File.Exists(PathOf(name)))
        {
            throw Damaged(name, "it is missing");
        }

        var file = new SegmentFile(this, name, access);
        try
        {
            var actual = file.Length;
            return actual == length || (actual > length && mayBeLonger)
                ? file
                : throw file.Damaged(string.Create(CultureInfo.InvariantCulture, $"it has {actual} bytes and should have {length}"));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private string PathOf(SegmentName? name) => name is { } file ? Path.Combine(path, file.FileName) : path;
}

/// <summary>Sizes of the files beside <c>index.db</c>.</summary>
/// <param name="TableRecords">
/// How many facts are kept in memory before they are written as a run. With more, there are fewer runs to search. 131,072 take 3
/// MiB for each busy shard, and as much again during a merge.
/// </param>
/// <param name="MaxFileBytes">The most bytes of a file, for tests of a full disk.</param>
internal sealed record SegmentOptions(int TableRecords = SegmentOptions.DefaultTableRecords, long MaxFileBytes = long.MaxValue)
{
    public const int DefaultTableRecords = 128 << 10;

    /// <summary>The memory for those facts, and for the other data that a flush frees.</summary>
    public MemtableBudget Memtables { get; init; } = MemtableBudget.Shared;

    /// <summary>The memory for the filters of runs.</summary>
    public FilterBudget Filters { get; init; } = FilterBudget.Shared;

    /// <summary>The most records that a bounded merge writes into one run. The facts of a larger run would overfill its filter.</summary>
    public long FullRun { get; init; } = 1L << 25;

    /// <summary>The maximum number of open files. Each shard uses several.</summary>
    public int MaxOpenFiles { get; init; } = ProcessLimits.IndexFiles;

    /// <summary>How a file is flushed; tests let it fail.</summary>
    public Action<SafeFileHandle> Sync { get; init; } = file => Disk.Sync(file);
}

/// <summary>The kinds of files beside <c>index.db</c>.</summary>
internal enum SegmentKind
{
    /// <summary>Sorted facts, never changed.</summary>
    Run,

    /// <summary>Statement lines, appended to by one process.</summary>
    Lines,

    /// <summary>The positions of each account's newest lines, never changed.</summary>
    Heads,

    /// <summary>A shard's state after a block, never changed.</summary>
    Snapshot,

    /// <summary>Hashes of a level of the Merkle tree, appended to by all processes.</summary>
    Hashes,

    /// <summary>Sorted corrections of accounts, never changed.</summary>
    Corrections,
}

/// <summary>The name of a file beside <c>index.db</c>. No name is ever used twice.</summary>
/// <param name="Kind">The kind of file.</param>
/// <param name="Shard">The shard's number in <c>index.db</c>.</param>
/// <param name="Epoch">The epoch of the process that created it: see <see cref="ShardManifest"/>.</param>
/// <param name="Sequence">Distinguishes the files of a kind, shard and epoch.</param>
internal readonly record struct SegmentName(SegmentKind Kind, long Shard, uint Epoch, uint Sequence)
{
    private static readonly string[] Extensions = [".run", ".lines", ".heads", ".snapshot", ".hashes", ".corrections"];

    public string FileName => string.Create(CultureInfo.InvariantCulture, $"{Shard}-{Epoch}-{Sequence}{Extensions[(int)Kind]}");

    /// <summary>True if a file has one of these extensions.</summary>
    public static bool IsName(string path) => Extensions.Contains(Path.GetExtension(path));

    /// <summary>The beginning of the names of all files of a shard.</summary>
    public static string Prefix(long shard) => string.Create(CultureInfo.InvariantCulture, $"{shard}-");

    /// <summary>
    /// The seed of the file's checksums. It differs for every file and index, so that a renamed file or one of another index does
    /// not match.
    /// </summary>
    public ulong Seed(SipKey key) => SipHash128.Hash(key, Encoding.ASCII.GetBytes(FileName)).First;
}
