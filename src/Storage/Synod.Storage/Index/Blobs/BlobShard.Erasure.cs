namespace Synod.Index;

/// <content>Erasure: the pieces that have a term are written again under new names, and the old ones are deleted.</content>
internal sealed partial class BlobShard
{
    /// <summary>Erases search terms from the blobs, and from this holder. Other holders drop them when they adopt the manifest.</summary>
    /// <exception cref="StoreException">Some may be left.</exception>
    public Task EraseTermsAsync(IReadOnlyList<TermFact> terms)
    {
        var erased = RecordsOf(terms);
        return EraseAsync(_ => Task.FromResult(erased));
    }

    /// <summary>Erases the search terms of transactions, except some. It reads each run that covers one of their entries.</summary>
    /// <exception cref="StoreException">Some may be left.</exception>
    public async Task EraseOtherTermsAsync(IReadOnlyList<KeptTerms> kept)
    {
        var others = OtherThan(kept);
        var scanned = new Dictionary<ulong, FactRecord[]>();

        // The scan may take long, so it comes before the turn. With the turn, only newer runs are left to read.
        await RepeatAsync(async () =>
        {
            foreach (var run in Read(() => Facts.Published))
            {
                await ScanAsync(run);
            }

            return true;
        });
        await EraseAsync(ScanAsync);

        async Task<FactRecord[]> ScanAsync(RunFile run) => scanned.TryGetValue(run.File.Seed, out var found)
            ? found
            : scanned[run.File.Seed] = [.. await FindInAsync(run, others)];
    }

    private static async Task<List<FactRecord>> FindInAsync(RunFile run, OtherTerms others)
    {
        var pages = others.PagesOf(run);
        if (pages == 0)
        {
            return [];
        }

        using var loader = new PageLoader();
        var found = new List<FactRecord>();
        var page = 0L;
        return await loader.ScanAsync(() =>
        {
            // After a missing page, the next call continues there.
            for (; page < pages; page++)
            {
                others.Find(run, page, found);
            }

            return found;
        });
    }

    private async Task EraseAsync(Func<RunFile, Task<FactRecord[]>> erased)
    {
        // A merge that has read the old records would bring them back.
        await StopJobsAsync();
        using var turn = await TakeTurnAsync();
        try
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            await AdoptNewestAsync();
            await ChangeAsync(() => TryEraseAsync(erased));
        }
        finally
        {
            _stops--;
        }

        BeginJob();
    }

    private async Task<bool> TryEraseAsync(Func<RunFile, Task<FactRecord[]>> erased)
    {
        if (LacksBlocks)
        {
            throw Incomplete();
        }

        // The manifest must cover the terms' blocks, so that no holder publishes them later from its journal.
        if (Height > _manifest.Height && !await TryPublishAsync(null))
        {
            return false;
        }

        // The count of erasures keeps these generations from ever being used: they are of rebuilds that have begun before.
        var before = _manifest;
        var folders = await _blobs.ListAsync("");
        var entries = before.Facts.ToArray();
        var replaced = new List<string>();
        foreach (var (at, run) in Facts.Published.Index())
        {
            var entry = entries[at];
            var changed = await PatchAsync(run, await erased(run));
            var pieces = changed.Offsets.Select(offset => offset / _options.PieceBytes).Distinct().ToArray();
            var file = entry.File with
            {
                Replacements = entry.File.Replacements.SetItems(pieces.Select(piece => KeyValuePair.Create(piece, NewUpload()))),
            };
            await UploadAsync([.. pieces.Select(piece => PieceOf(file, piece, (bytes, offset) => changed.Read(bytes, offset)))]);
            replaced.AddRange(pieces.Select(entry.File.PieceAt));
            entries[at] = entry with { File = file };
        }

        var next = before with { Facts = [.. entries], Replaced = [.. replaced], Erasures = before.Erasures + 1 };
        if (!await TryCommitAsync(next, new Uploaded([]), mustDelete: true))
        {
            return false;
        }

        await _blobs.DeleteAsync(folders.Except([ShardBlobs.Manifest, $"{next.Generation}/"]));
        return true;
    }

    private static async Task<PatchedFile> PatchAsync(RunFile run, FactRecord[] erased)
    {
        using var loader = new PageLoader();
        return await loader.ReadAsync(Patch, resumes: false, default);

        PatchedFile Patch()
        {
            var file = new PatchedFile(run.File);
            var erasure = new RunErasure(new RunFile(file, run.Records, null) { Shape = run.Shape }, file);
            foreach (var record in erased.Where(run.MayHave))
            {
                erasure.Erase(record);
            }

            // A fence is a copy of the first eight bytes of its page, and so may be a part of an erased key.
            const int GroupBytes = RunPage.PagesPerFence * RunPage.Bytes;
            foreach (var offset in file.Offsets.Where(offset => offset % GroupBytes == 0).ToArray())
            {
                var fence = new byte[sizeof(ulong)];
                file.Read(fence, offset);
                file.Write(fence, RunPage.FileBytes(run.Records) + (offset / GroupBytes * fence.Length));
            }

            return file;
        }
    }

    /// <summary>A run's file with some pages or fences changed in memory. A read begins at one of them, or before it.</summary>
    private sealed class PatchedFile(IndexFile file) : IndexFile(file.Name, file.Seed)
    {
        private readonly SortedDictionary<long, byte[]> _changed = [];

        public IEnumerable<long> Offsets => _changed.Keys;

        public override long Length => file.Length;

        public override int Read(Span<byte> bytes, long offset)
        {
            var count = file.Read(bytes, offset);
            foreach (var (at, page) in _changed.Where(page => page.Key >= offset && page.Key < offset + count))
            {
                page.AsSpan(0, (int)Math.Min(page.Length, offset + count - at)).CopyTo(bytes[(int)(at - offset)..]);
            }

            return count;
        }

        public override void Write(ReadOnlySpan<byte> bytes, long offset) => _changed[offset] = bytes.ToArray();

        public override CorruptRecordException Damaged(string message) => file.Damaged(message);

        public override void Dispose()
        {
        }
    }
}
