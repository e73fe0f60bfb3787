namespace Synod.Index;

/// <content>
/// Publishing: upload the new pieces, list the folders of files, write the manifest if it is unchanged, and delete the listed folders that
/// it does not name. Another holder's uploads may be among them: that holder's write of the manifest is bound to fail.
/// </content>
internal sealed partial class BlobShard
{
    // Each conflict means that another holder has published.
    private const int MaxConflicts = 8;

    // A standby that publishes makes the leader abandon its merge. So it first gives the leader this much time.
    private static readonly TimeSpan PatienceForSnapshot = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PatienceForRoom = TimeSpan.FromSeconds(2);

    private readonly string _id;

    // Guarded by _turn: the folders of uploads that a manifest may name, since the answer to its write was lost or is pending.
    private readonly List<string> _uploads = [];

    // Guarded by _turn: how often, and since when, this standby has left publishing to the leader without seeing a new manifest.
    private (int Snapshots, long? SnapshotSince, long? RoomSince) _deferred;

    /// <inheritdoc cref="ISharedIndex.SetRole"/>
    public bool IsStandby { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    private bool LeavesItToLeader => IsStandby && _version is not null && _manifest.Writer != _id;

    /// <summary>Publishes the appended blocks with a snapshot, unless there is a newer one or the leader is expected to.</summary>
    /// <exception cref="StoreException">It may or may not be published.</exception>
    public async Task SaveSnapshotAsync(ulong height, Action<Stream> write)
    {
        using var turn = await TakeTurnAsync();
        ObjectDisposedException.ThrowIf(_isClosed, this);
        await AdoptNewestAsync();

        // Both holders are due at about the same blocks, so two of the standby's turns may fall between two manifests of the leader.
        if (LeavesItToLeader && (IsPatient(ref _deferred.SnapshotSince, PatienceForSnapshot) | ++_deferred.Snapshots <= 2))
        {
            return;
        }

        var snapshot = new ResidentFile(_blobs);
        write(snapshot.AsStream());
        await PublishAsync((height, snapshot));
    }

    /// <summary>Makes the appended blocks evictable: adopts a manifest that has them, or publishes them without a snapshot.</summary>
    /// <param name="needsMore">True while the cache still has too many unpublished pages.</param>
    /// <exception cref="StoreException">They may or may not be published.</exception>
    public async Task MakeRoomAsync(Func<bool> needsMore)
    {
        using var turn = await TakeTurnAsync();
        if (!_isClosed && needsMore())
        {
            await AdoptNewestAsync();
            if (needsMore() && !(LeavesItToLeader && IsPatient(ref _deferred.RoomSince, PatienceForRoom)))
            {
                await PublishAsync(null);
            }
        }
    }

    private static PublishedRun EntryOf(IRun run, string folder)
    {
        var (first, last) = run is RunFile facts ? facts.Positions : (0, ((CorrectionRun)run).Newest);
        return new PublishedRun(run.File.Seed, run.Records, first, last, new BlobFile(folder, run.File.Length))
        {
            Shape = (run as RunFile)?.Shape ?? default,
        };
    }

    private bool IsPatient(ref long? since, TimeSpan patience) =>
        _options.Time.GetElapsedTime(since ??= _options.Time.GetTimestamp()) < patience;

    private Task PublishAsync((ulong Height, ResidentFile Bytes)? snapshot) => ChangeAsync(async () =>
    {
        // A snapshot must not be ahead of its index: a shard replays only the blocks after it.
        if (LacksBlocks && snapshot?.Height > Height)
        {
            throw Incomplete();
        }

        if (snapshot?.Height < _manifest.Snapshot?.Height)
        {
            snapshot = null;
        }

        return (snapshot is null && Height == _manifest.Height) || await TryPublishAsync(snapshot);
    });

    // Repeats a change on top of the newest manifest, until it returns true. The caller has the turn.
    private async Task ChangeAsync(Func<Task<bool>> tryChange)
    {
        // Each try writes a small run, and runs are merged only once they are published.
        await _blobs.Requests.RequireWritableAsync();
        BlobManifest? failed = null;
        for (var conflicts = 0; conflicts < MaxConflicts; conflicts++)
        {
            var manifest = _manifest;
            try
            {
                if (await tryChange())
                {
                    return;
                }
            }
            catch (Exception e) when (e is MissingBlobException or CorruptRecordException)
            {
                // It is damage only if the manifest is still the newest after the second failure.
                await AdoptNewestAsync();
                failed = !ReferenceEquals(failed, _manifest) ? manifest
                    : throw NoteDamage(e as CorruptRecordException ?? _blobs.Damaged(e.Message));
                continue;
            }

            await AdoptNewestAsync();
        }

        throw new StoreException($"Other processes keep changing the index of {_blobs.Shard}.") { IsOfBlobs = true };
    }

    private async Task<bool> TryPublishAsync((ulong Height, ResidentFile Bytes)? snapshot)
    {
        var before = _manifest;
        var cut = await CutAsync();
        var pack = new Pack(NewUpload(), cut.Heads, cut.Logs, snapshot?.Bytes, _options);
        IRun[] runs = [.. cut.Facts, .. cut.Corrections];
        var entries = Array.ConvertAll(runs, run => EntryOf(run, NewUpload()));
        await UploadAsync(
        [
            .. PiecesOf(pack.File, pack.Read),
            .. runs.Zip(entries).SelectMany(run => PiecesOf(run.Second.File, (bytes, at) => run.First.File.Read(bytes, at))),
            .. cut.Logs.SelectMany(log => NewPiecesOf(log.Name, log.File, log.Length)),
        ]);
        var next = before with
        {
            Newest = cut.Newest is null ? null : PublishedRow.Of(cut.Newest),
            Facts = [.. before.Facts, .. entries[..cut.Facts.Length]],
            Corrections = [.. before.Corrections, .. entries[cut.Facts.Length..]],
            Logs = [.. pack.Logs],
            Heads = pack.Heads,
            Snapshot = snapshot is { } saved ? new PublishedSnapshot(saved.Height, pack.Snapshot!) : before.Snapshot,
            Checkpoints = before.Checkpoints.SetItems(cut.Checkpoints),
        };
        return await TryCommitAsync(next, new Uploaded(runs, cut));
    }

    // Ends the local runs and the journal at the newest block. Later blocks are appended during the upload.
    private async Task<Cut> CutAsync()
    {
        using var writing = await BeginWriteAsync(CancellationToken.None);

        // A holder that starts from the manifest cannot sign this row for a change of the key.
        await SignNewestAsync();
        WriteFacts();
        WriteCorrections();
        var logs = _rows.Logs.Append((Name: ShardFiles.Lines, Length: Lines.Files.End))
            .Concat(Hashes.Parts.Select(part => (Name: ShardFiles.Hashes(part.Level), Length: part.Count * HashFiles.RecordBytes)));
        var cut = new Cut(
            _rows.Newest, _rows.Checkpoints, [.. Facts.Runs], [.. Past.Runs], _journals,
            HeadsFile.Write(_files, new SegmentName(SegmentKind.Heads, 0, 0, 0), Lines.Heads),
            [.. logs.Select(log => (log.Name, _files.Log(log.Name), log.Length))]);
        Write(() => _journals = [.. _journals, new Journal(_files.Create())]);
        return cut;
    }

    /// <summary>Writes a manifest, and adopts it. The caller has the turn.</summary>
    /// <param name="next">The manifest. All its pieces are uploaded.</param>
    /// <param name="own">Its local parts.</param>
    /// <param name="mustDelete">True to fail unless all files that it does not name are deleted.</param>
    /// <returns>False after a conflict.</returns>
    private async Task<bool> TryCommitAsync(BlobManifest next, Uploaded own, bool mustDelete = false)
    {
        var before = _manifest;
        next = next with { Writer = _id, Replaced = mustDelete ? next.Replaced : [] };
        await _blobs.DeleteAsync(before.Replaced);

        // Listed first: once the manifest is written, another holder may adopt it and upload files for a later one.
        var listed = await _blobs.ListAsync(next.FilesFolder);
        if (await _blobs.WriteManifestAsync(_manifestName, next, _version) is not { } version)
        {
            return false;
        }

        await AdoptAsync(next, own);
        _version = version;
        _uploads.Clear();
        string[] garbage = [.. listed.Except(next.Folders).Except(_job?.Folders ?? []), .. next.Replaced];
        BeginJob();
        BeginLoadingFilters();
        try
        {
            await _blobs.DeleteAsync(garbage.SelectMany(name => PiecesIn(name, before)));
        }
        catch (StoreException) when (!mustDelete)
        {
            // The status shows the failure, and the next manifest's list has the rest.
        }

        return true;
    }

    // The pieces of a file that a manifest names are known without a further list.
    private IEnumerable<string> PiecesIn(string folder, BlobManifest manifest) =>
        manifest.Files.FirstOrDefault(file => file.Folder == folder) is { } known
            ? Enumerable.Range(0, (int)_blobs.PiecesOf(known.Length)).Select(piece => $"{folder}{piece}")
            : [folder];

    // After another manifest was adopted, no write of an earlier one can succeed. It may be this holder's own, whose answer was lost.
    private async Task DeleteUploadsAsync()
    {
        try
        {
            await _blobs.DeleteAsync(_uploads.Except(_manifest.Folders));
            _uploads.Clear();
        }
        catch (StoreException)
        {
            // They are deleted after the next manifest.
        }
    }

    private string NewFolder() => $"{_manifest.FilesFolder}{_options.DrawName()}/";

    private string NewUpload()
    {
        _uploads.Add(NewFolder());
        return _uploads[^1];
    }

    private IEnumerable<Piece> PiecesOf(BlobFile file, Action<byte[], long> read) =>
        Enumerable.Range(0, (int)_blobs.PiecesOf(file.Length)).Select(number => PieceOf(file, number, read));

    private Piece PieceOf(BlobFile file, long number, Action<byte[], long> read)
    {
        var offset = number * _options.PieceBytes;
        return new Piece(file.PieceAt(number), offset, (int)Math.Min(_options.PieceBytes, file.Length - offset), read);
    }

    private IEnumerable<Piece> NewPiecesOf(string name, PagedFile log, long length)
    {
        var published = _manifest.Logs.FirstOrDefault(one => one.Name == name)?.Length ?? 0;
        for (var number = published / _options.PieceBytes; number < length / _options.PieceBytes; number++)
        {
            yield return new Piece(
                _manifest.PieceOf(name, number), number * _options.PieceBytes, _options.PieceBytes, (bytes, at) => log.Read(bytes, at));
        }
    }

    private Task UploadAsync(Piece[] pieces) =>
        ShardBlobs.EachAsync(pieces, async piece => await await _parts.Uploads.BeginAsync(() => UploadAsync(piece)));

    private async Task UploadAsync(Piece piece)
    {
        using var loader = new PageLoader();
        var bytes = new byte[piece.Length];
        await _blobs.WriteAsync(piece.Name, await loader.ReadAsync(() => piece.Fill(bytes), resumes: false, default));
        _parts.Room.NoteUpload(piece.Length);
    }

    /// <summary>A blob to be written, and the source of its bytes.</summary>
    private sealed record Piece(string Name, long Offset, int Length, Action<byte[], long> Read)
    {
        public byte[] Fill(byte[] bytes)
        {
            Read(bytes, Offset);
            return bytes;
        }
    }

    /// <summary>The unpublished parts of the index, up to a block.</summary>
    private sealed record Cut(
        BlockRow? Newest, IReadOnlyDictionary<ulong, string> Checkpoints, RunFile[] Facts, CorrectionRun[] Corrections, Journal[] Journals,
        IndexFile Heads, (string Name, PagedFile File, long Length)[] Logs);

    /// <summary>The local parts of a new manifest: the runs that were uploaded for it, and its cut if it has new blocks.</summary>
    private sealed record Uploaded(IRun[] Runs, Cut? Cut = null);
}
