using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Storage: the index in blobs.</summary>
internal static class BlobBugs
{
    private const string Shard = "Synod.Storage.BlobShard";
    private const string Seals = "Synod.Storage.BlobSeals";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Bug(
            "lower-manifest-adopted", AcknowledgedOnce, "The runs of a manifest that has fallen leave a gap before the holder's own.",
            new SourceEdit(
                Shard, "var falls = next.Height < _manifest.Height", "var falls = next.Height < _manifest.Height && next.Height == 0"),
            new SourceEdit(Shard, "opened is null ? next.Newest?.ToRow() : null", "null")),
        Bug(
            "vanished-manifest-taken-for-empty", AcknowledgedOnce, "A holder whose blobs are gone answers from an empty index.",
            new SourceEdit(Shard, "var answer = LacksBlocks ? throw Incomplete() : read();", "var answer = read();")),
        Bug(
            "snapshot-published-ahead-of-its-index", IndexFollowsTheChain, "A new holder skips blocks that the index has lost.",
            new SourceEdit(Shard, "LacksBlocks && snapshot?.Height > Height", "false")),
        Bug(
            "failed-read-taken-for-unknown", AcknowledgedOnce, "A retry during an outage is booked again.",
            new SourceEdit(
                Shard, "var known = await FindAsync(sought, cancellationToken);",
                """
                var known = new FoundFacts[sought.Length];
                try { known = await FindAsync(sought, cancellationToken); } catch (StoreException) { }
                """)),
        Bug(
            "missing-filter-taken-for-empty", AcknowledgedOnce, "A retry is booked again while a filter is still loading.",
            new SourceEdit("Synod.Storage.RunFile", "loaded is null || loaded.MayHave", "loaded is not null && loaded.MayHave")),
        Bug(
            "failed-filter-page-taken-for-no", AcknowledgedOnce, "A retry is booked again if a cold filter's page cannot be read.",
            new SourceEdit(
                "Synod.Storage.FilterProbe", "_run.ReadPages(RunPage.RecordPages(_run.Records) + number, _page);",
                "try { _run.ReadPages(RunPage.RecordPages(_run.Records) + number, _page); } catch (System.Exception) { return false; }")),
        Bug(
            "key-not-rotated", AcknowledgedOnce, "A retry is booked again once its id is in a band.",
            new SourceEdit("Synod.Storage.RunFile", "var stored = Shape.Stored(keys[i]);", "var stored = keys[i];")),
        Bug(
            "split-loses-a-quarter", AcknowledgedOnce, "A quarter of the ids of a split look new.",
            new SourceEdit(
                "Synod.Storage.MergePlans", "Enumerable.Range(0, RunShape.Quarters)", "Enumerable.Range(0, RunShape.Quarters - 1)")),
        Bug(
            "manifest-adopted-without-its-hash", IndexFollowsTheChain, "The ids of a copied store are taken for known.",
            new SourceEdit(Shard, "row is not null && row.Hash != own.Hash", "false")),
        Bug(
            "journal-cut-by-position", IndexFollowsTheChain, "A search misses an old entry whose metadata has changed since the manifest.",
            new SourceEdit(
                Shard, "facts.Stage(block.Facts);",
                "facts.Stage(Array.FindAll(block.Facts, fact => fact.Position >= _rows.WithoutCheckpointAt(height + 1).FirstIndex));")),
        Bug(
            "journal-cut-a-block-early", PastAddsUp, "The corrections of a manifest's newest block count twice.",
            new SourceEdit(Shard, "block.Height > height", "block.Height >= height")),
        Bug(
            "journal-cut-a-block-late", AcknowledgedOnce, "The ids of the block after a manifest look new.",
            new SourceEdit(Shard, "block.Height > height", "block.Height > height + 1")),
        Bug(
            "listed-after-the-manifest", NamedPiecesExist, "A holder deletes what another has uploaded for the next manifest.",
            new SourceEdit(
                Shard, "_uploads.Clear(); string[] garbage", "listed = await _blobs.ListAsync(next.FilesFolder); string[] garbage")),
        Bug(
            "manifest-written-without-a-condition", NamedPiecesExist, "A manifest names uploads that its rival has deleted.",
            new SourceEdit(
                Shard, "WriteManifestAsync(_manifestName, next, _version)",
                "WriteManifestAsync(_manifestName, next, (await _blobs.ReadManifestAsync(_manifestName)).Version)")),
        Bug(
            "merge-kept-after-adopting", NamedPiecesExist, "A merge is published although another holder has deleted its pieces.",
            new SourceEdit(Shard + ".AdoptNewestAsync", "AbandonJob();", "")),
        Bug(
            "all-uploads-deleted-after-a-conflict", NamedPiecesExist, "A write whose answer was lost has won, and its pieces are deleted.",
            new SourceEdit(Shard, "_uploads.Except(_manifest.Folders)", "_uploads")),
        Bug(
            "erasure-ends-at-a-conflict", ErasedIsGone, "An erasure is reported as done although another holder's manifest has won.",
            new SourceEdit(
                Shard, "ChangeAsync(() => TryEraseAsync(erased))", "ChangeAsync(async () => await TryEraseAsync(erased) || true)")),
        Bug(
            "merge-outlives-an-erasure", ErasedIsGone, "A merge that has read a term before its erasure publishes it again.",
            new SourceEdit(Shard + ".EraseAsync", "await StopJobsAsync();", "_stops++;")),
        Bug(
            "rebuild-outlives-an-erasure", ErasedIsGone, "A rebuild that has read a term before its erasure publishes it again.",
            new SourceEdit(Shard, "before.Erasures + 1", "before.Erasures"),
            new SourceEdit(Shard, "await _blobs.ListAsync(\"\")", "Array.Empty<string>()")),
        Bug(
            "seal-without-the-name", SealsHold, "Two pieces of a snapshot are swapped, and accepted.",
            new SourceEdit(Seals, "\"blob \" + name", "\"blob\"")),
        Bug(
            "seal-without-the-page", SealsHold, "Two pages of a snapshot are swapped, and accepted.",
            new SourceEdit(Seals, "[(byte)page, (byte)(page >> 8), (byte)(page >> 16), (byte)(page >> 24)]", "[]")),
        Bug(
            "page-fetched-under-the-lock", Progress, "A payment waits for a statement.",
            new SourceEdit(
                Shard, "using var loader = new PageLoader(WaitAsync);",
                "using var loader = new PageLoader(WaitAsync); using var writing = await BeginWriteAsync(default);")),
        Bug(
            "outage-taken-for-a-failed-disk", DemotesFew, "An outage of the blobs demotes each silo in turn.",
            new SourceEdit("Synod.Storage.BlobRequests", "{ IsOfBlobs = true }", "")),
    ];

    private static SeededBug Bug(string name, string checker, string harm, params SourceEdit[] edits) =>
        new() { Name = name, Checker = checker, MaxSeeds = 500, Kind = SimulationKind.Blobs, Harm = harm, Edits = edits };
}
