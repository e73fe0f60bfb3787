using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The index of a store whose votes are elsewhere: a directory with <c>index.db</c> and <c>index/</c>, or with <c>cache/</c>.
/// </summary>
public static class IndexDirectory
{
    /// <summary>The file in which a process remembers the store that it has served.</summary>
    public const string MemoryName = "store.json";

    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(250);

    /// <summary>A directory of this machine that may be lost: its index is then written anew from the votes.</summary>
    /// <param name="storeId">The store's id: two stores never share it.</param>
    /// <param name="process">Distinguishes the processes of one machine that serve the same store; empty if there is only one.</param>
    public static string Scratch(string storeId, string process = "") =>
        Path.Combine(Path.GetTempPath(), "synod-index-" + storeId + process);

    /// <summary>True if a directory is one of these, and not a data directory that has lost its <c>synod.json</c>.</summary>
    public static bool IsAt(string path) =>
        StoreFiles.In(path) is var files && !File.Exists(files.Manifest)
        && (File.Exists(files.Index) || Directory.Exists(files.Cache) || File.Exists(Path.Combine(files.Root, MemoryName)))
        && files.OwnVotes.Length == 0;

    /// <summary>Waits until no other process owns a directory, and owns it until the result is disposed of or the process ends.</summary>
    /// <param name="path">The directory, which is made if it is missing.</param>
    /// <param name="reportWait">Is called once, with a sentence, if another process owns it.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    public static async Task<IDisposable> OwnAsync(string path, Action<string> reportWait, CancellationToken cancellationToken)
    {
        var root = StoreFiles.In(path).Root;
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                DurableFile.CreateDirectory(root, secret: true);
                return File.OpenHandle(Path.Combine(root, "owner.lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException error) when (DirectoryLock.IsHeld(error))
            {
                if (isFirst)
                {
                    reportWait($"Waiting for another process to release the index in '{root}'");
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw Unusable(root, error);
            }

            await Task.Delay(LockPause, TimeProvider.System, cancellationToken);
        }
    }

    /// <summary>Opens the index in a directory, which is made if it is missing.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="storeId">The store's id: 32 hex digits.</param>
    /// <param name="isExclusive">True after <see cref="OwnAsync"/>. An I/O error of SQLite then ends the process.</param>
    /// <exception cref="StoreDirectoryException">The directory belongs to another store, or cannot be used.</exception>
    public static SqliteShardIndex Open(string path, string storeId, bool isExclusive = false) => Use(path, storeId, files =>
    {
        using var held = DirectoryLock.Take(files.Lock);
        return SqliteShardIndex.Open(
            files.Index, storeId, SqliteShardIndex.Options with { IsExclusive = isExclusive }, new SegmentOptions());
    });

    /// <summary>Opens an index in blobs, with its cache in a directory, which is made if it is missing.</summary>
    /// <exception cref="StoreDirectoryException">The directory belongs to another store, or cannot be used.</exception>
    public static BlobShardIndex OpenCache(string path, IIndexBlobs blobs, BlobIndexOptions options) =>
        OpenCache(path, blobs, options, draft: null);

    /// <summary>Writes a shard's index in blobs anew, while other processes may use it.</summary>
    /// <returns>The height of the new index.</returns>
    /// <exception cref="StoreException">The blobs or the votes fail, or the index is ahead of the votes and not forced.</exception>
    public static Task<ulong> RebuildAsync(
        string path, IIndexBlobs blobs, BlobIndexOptions options, ShardKey shard, Func<IShardIndex, BlockRow?, Task> replay, bool force) =>
        new IndexRebuild(draft => OpenCache(path, blobs, options, draft), options).RunAsync(shard, replay, force);

    /// <summary>The size of the files in a directory and below it; 0 if they cannot be listed.</summary>
    public static long SizeOf(string path)
    {
        try
        {
            return new DirectoryInfo(path).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    /// <summary>Deletes the local index of a directory that is now a cache, since erasures and purges no longer reach it.</summary>
    /// <returns>A warning if the index is still there; otherwise null.</returns>
    public static string? DeleteLeftIndex(string path)
    {
        var files = StoreFiles.In(path);
        try
        {
            using var held = DirectoryLock.Take(files.Lock);
            return File.Exists(files.Index) && !SqliteShardIndex.TryDelete(files.Index) ? Explain("Another process has it open.") : null;
        }
        catch (Exception error) when (error is StoreDirectoryException || NoteFile.IsOfTheDisk(error))
        {
            return Explain(error.Message);
        }

        string Explain(string cause) =>
            $"'{files.Root}' still has a local index, which erasures and purges no longer reach. {cause} The next start deletes it.";
    }

    private static BlobShardIndex OpenCache(string path, IIndexBlobs blobs, BlobIndexOptions options, string? draft)
    {
        return Use(path, options.StoreId, files => new BlobShardIndex(blobs, new CacheDirectory(files), options, draft));
    }

    private static T Use<T>(string path, string storeId, Func<StoreFiles, T> open)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        var files = StoreFiles.In(path);
        try
        {
            // The index has the ledger's data: other users of the machine must not read it.
            DurableFile.CreateDirectory(files.Root, secret: true);
            if (StoreManifest.Read(files.Manifest) is { } other)
            {
                throw new StoreDirectoryException(
                    $"'{files.Root}' is the data directory of store {other.StoreId}, and this is store {storeId}. "
                    + "Name another directory for the index, or none.");
            }

            FileOwner.HideFromOthers(files.Root);
            return open(files);
        }
        catch (Exception error) when (error is StoreException or IOException or UnauthorizedAccessException)
        {
            throw Unusable(files.Root, error);
        }
    }

    private static StoreDirectoryException Unusable(string root, Exception error) =>
        new($"The index cannot be kept in '{root}': {error.Message}", error);
}
