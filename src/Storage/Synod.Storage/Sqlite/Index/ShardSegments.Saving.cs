namespace Synod.Storage.Sqlite;

/// <content>Saving: data that must survive a crash is written to files, flushed, and named by a manifest.</content>
internal sealed partial class ShardSegments
{
    private readonly SemaphoreSlim _saving = new(1, 1);

    // Files that a saved manifest may still name: those to delete after the save under way, and those to delete after the next one.
    private readonly List<SegmentName> _retiring = [];
    private readonly List<SegmentName> _retired = [];

    // Runs that the manifest under way names, which must not be merged until it is saved. Null if no save is under way.
    private IRun[]? _savedRuns;
    private IndexFile? _headsFile;
    private (uint Epoch, uint Sequence, long Length)? _heads;
    private (uint Epoch, uint Sequence, long Length)? _newHeads;
    private SnapshotFile? _snapshot;
    private SnapshotFile? _newSnapshot;
    private ShardManifest _saved;

    // True from the start of a manifest's commit until a commit is known to have succeeded.
    private bool _isInDoubt;

    /// <summary>True if there are blocks after the last saved manifest, and they can be saved.</summary>
    public bool HasUnsaved => !IsTorn && Height != _saved.Height;

    /// <summary>
    /// Waits until no other save is under way, and begins one. Disposing of the result ends it, whether it succeeded or not.
    /// </summary>
    public async ValueTask<IDisposable> BeginSaveAsync(CancellationToken cancellationToken)
    {
        // Allocated first: a failure after the wait would never release the semaphore.
        var lease = new Lease(() =>
        {
            Interlocked.Exchange(ref _headsFile, null)?.Dispose();
            Volatile.Write(ref _savedRuns, null);
            _saving.Release();
        });
        await _saving.WaitAsync(cancellationToken);
        return lease;
    }

    /// <summary>True if the saved snapshot is newer than this block.</summary>
    public bool HasNewerSnapshot(ulong height) => Volatile.Read(ref _snapshot)?.Height > height;

    /// <summary>Writes a snapshot and flushes it. It takes effect when a manifest names it.</summary>
    /// <exception cref="StoreException">The disk is full, or failed. The file is deleted.</exception>
    public SnapshotFile WriteSnapshot(ulong height, Action<Stream> write)
    {
        var name = NextName(SegmentKind.Snapshot);
        var file = _directory.Create(name);
        try
        {
            return _directory.RunIo(name, () =>
            {
                using var stream = file.AsStream();
                write(stream);
                stream.Flush();
                var length = stream.Length;
                _directory.RequireRoom(length);
                Disk.Sync(stream.SafeFileHandle);
                return new SnapshotFile(height, name.Epoch, name.Sequence, length);
            });
        }
        catch (ArgumentOutOfRangeException error) when (error.ParamName == "value")
        {
            // This is how a stream reports that its file has reached the limit of its size (EFBIG).
            file.Discard();
            throw _directory.Failed(name, error);
        }
        catch
        {
            file.Discard();
            throw;
        }
    }

    /// <summary>Deletes a snapshot whose save failed, unless the manifest that names it may have been committed.</summary>
    public void Discard(SnapshotFile snapshot)
    {
        if (_newSnapshot != snapshot)
        {
            _directory.Delete(snapshot.Name(Shard));
        }
    }

    /// <summary>Opens the saved snapshot; null if there is none.</summary>
    /// <exception cref="CorruptRecordException">The file is missing, or has another length.</exception>
    public Stream? OpenSnapshot() => Read(() =>
        _snapshot is { } snapshot ? _directory.OpenToRead(snapshot.Name(Shard), snapshot.Length).AsStream() : null);

    /// <summary>
    /// Writes the facts, corrections and heads in memory to files, and returns the manifest of the current state. It may be saved after
    /// <see cref="FlushSaved"/>. The caller must hold the write and save locks.
    /// </summary>
    /// <param name="snapshot">The snapshot to name; null for the saved one.</param>
    /// <exception cref="StoreException">The disk is full, or failed. The saved manifest stays valid.</exception>
    public ShardManifest WriteManifest(SnapshotFile? snapshot)
    {
        Retire(_newSnapshot, _retired);
        _newSnapshot = null;
        WriteFacts();
        WriteCorrections();
        WriteHeads();
        _retiring.AddRange(_retired);
        _retired.Clear();
        Volatile.Write(ref _savedRuns, [.. Facts.Runs, .. Past.Runs]);
        return new ShardManifest(
            Height,
            [.. Facts.Runs.Select(SavedRun.Of)],
            [.. Lines.Files.Parts],
            [.. Hashes.Parts],
            _newHeads,
            snapshot ?? _snapshot,
            TermsFrom)
        {
            Corrections = [.. Past.Runs.Select(run => (run.Name.Epoch, run.Name.Sequence, run.Records))],
        };
    }

    /// <summary>
    /// Flushes the files that the manifest under way names. Blocks may be appended meanwhile. The caller must hold the save lock.
    /// </summary>
    /// <exception cref="StoreException">The disk failed.</exception>
    public void FlushSaved()
    {
        foreach (var run in _savedRuns!)
        {
            run.Flush();
        }

        Lines.Files.Flush();
        Hashes.Flush();
        _headsFile?.Flush();
        _directory.Flush();
    }

    /// <summary>
    /// Call this before committing a manifest that names this snapshot: the commit may take effect even if it reports a failure. The caller
    /// must hold the write and save locks.
    /// </summary>
    public void MayBeNamed(SnapshotFile? snapshot)
    {
        _newSnapshot = snapshot;
        _isInDoubt = true;
    }

    /// <summary>Notes that the manifest is durable. The caller must hold the write and save locks.</summary>
    public void Saved(ShardManifest manifest)
    {
        Retire(_heads, _retiring);
        _heads = _newHeads;
        _newHeads = null;
        _saved = manifest;
        _isInDoubt = false;
        Facts.Runs.NoteSave();
        if (_snapshot != manifest.Snapshot)
        {
            Retire(_snapshot, _retiring);
        }

        Write(() => _snapshot = manifest.Snapshot);
        _newSnapshot = null;
    }

    /// <summary>
    /// Deletes files that no manifest names any more, after <see cref="Saved"/>. This may take a while; blocks may be appended meanwhile.
    /// The caller must hold the save lock.
    /// </summary>
    public void DeleteRetired()
    {
        _retiring.ForEach(_directory.Delete);
        _retiring.Clear();
    }

    /// <summary>Deletes the files that were made since the shard was opened and that no manifest names, after it is disposed of.</summary>
    public void DeleteUnsaved()
    {
        var made = _directory.TakeCreated(Shard);
        foreach (var name in _isInDoubt ? [] : made.Except(_saved.Files(Shard)))
        {
            _directory.Delete(name);
        }
    }

    private void WriteHeads()
    {
        // A file that is still noted here belongs to a manifest whose commit failed or has an unknown outcome.
        Retire(_newHeads, _retired);
        _newHeads = null;
        if (Lines.Heads.Count > 0)
        {
            var name = NextName(SegmentKind.Heads);
            _headsFile = HeadsFile.Write(_directory, name, Lines.Heads);
            _newHeads = (name.Epoch, name.Sequence, _headsFile.Length);
        }
    }

    private void Retire((uint Epoch, uint Sequence, long Length)? heads, List<SegmentName> files)
    {
        if (heads is { } file)
        {
            files.Add(HeadsName(file));
        }
    }

    private void Retire(SnapshotFile? snapshot, List<SegmentName> files)
    {
        if (snapshot is not null)
        {
            files.Add(snapshot.Name(Shard));
        }
    }

    private SegmentName HeadsName((uint Epoch, uint Sequence, long Length) heads) =>
        new(SegmentKind.Heads, Shard, heads.Epoch, heads.Sequence);
}
