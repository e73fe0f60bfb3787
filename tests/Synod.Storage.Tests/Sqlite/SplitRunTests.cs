using Synod.Index;
using Synod.Storage.Contract;
using static Synod.Storage.Sqlite.Tests.GrowingIndex;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>A local index whose runs are full at a few hundred facts.</summary>
public sealed class SplitRunTests : IDisposable
{
    private const int Payments = 100;
    private const int FullRun = 256;

    private readonly Scratch _scratch = new();

    private string Version => Scratch.Scalar<string>(_scratch["index.db"], "SELECT value FROM meta WHERE name = 'format'");

    public void Dispose() => _scratch.Delete();

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(0)]
    [InlineData(1 << 20)]
    public async Task Through_three_depths_every_id_is_known_no_run_outgrows_its_filter_and_a_key_meets_few_runs(int smallFilter)
    {
        const int Blocks = 200;
        await using (var index = Open(smallFilter))
        {
            await index.GrowAsync(Blocks, Payments);
            await SettleAsync(index);
            await index.EraseTermsAsync(Sample.Shard, [ReferenceOf(700), ReferenceOf(7_000), ReferenceOf(19_999)], default);
        }

        await using var again = Open(smallFilter);
        await again.RequireAsync(Blocks * Payments, erased: [700, 7_000, 19_999]);

        var runs = ManifestIn(_scratch).Runs;
        Assert.Equal(2 * Blocks * Payments, runs.Sum(run => run.Records));
        Assert.Contains(runs, run => run.Shape is { Contents: RunContents.Ids, Depth: 3 });
        Assert.Contains(runs, run => run.Shape is { Contents: RunContents.Terms, Depth: 3 });
        Assert.All(runs, run => Assert.InRange(run.Records, 1, 2 * FullRun));
        Assert.All(runs.Where(run => run.Shape.Depth > 0).GroupBy(run => run.Shape), band => Assert.InRange(band.Count(), 1, 3));
    }

    [Fact]
    public async Task An_overfilled_run_of_an_older_version_is_split()
    {
        await using (var index = GrowingIndex.Open(_scratch, Options with { FullRun = 1L << 25 }))
        {
            await index.GrowAsync(19, Payments);
        }

        Assert.Equal(("6", true), (Version, PassesOlderChecksum()));
        Assert.Contains(ManifestIn(_scratch).Runs, run => run.Records > 4 * FullRun);

        await using (var index = Open())
        {
            await index.GrowAsync(20, Payments);
            await SettleAsync(index);
            await index.RequireAsync(20 * Payments);
        }

        Assert.Equal(("7", false), (Version, PassesOlderChecksum()));
        Assert.All(ManifestIn(_scratch).Runs, run => Assert.InRange(run.Records, 1, FullRun * 5 / 4));
    }

    [Fact]
    public async Task A_small_ledger_keeps_the_older_version_of_the_index()
    {
        await using (var index = Open())
        {
            await index.GrowAsync(1, Payments);
        }

        Assert.Equal(("6", true), (Version, PassesOlderChecksum()));
    }

    [Fact]
    public async Task A_process_that_ends_between_a_split_and_its_save_loses_no_id()
    {
        await using (var index = GrowingIndex.Open(_scratch, Options with { FullRun = 1L << 25 }))
        {
            await index.GrowAsync(19, Payments);
        }

        await using var ended = Open();
        await ended.GrowAsync(21, Payments);
        await using var next = Open();

        Assert.Equal(19UL, await next.HeightAsync(Sample.Shard, default));
        await next.RequireAsync(19 * Payments);
        await next.GrowAsync(24, Payments);
        await next.RequireAsync(24 * Payments);
    }

    [Fact]
    public async Task A_split_that_fails_is_reported_and_leaves_the_runs_as_they_were()
    {
        await using (var index = GrowingIndex.Open(_scratch, Options with { FullRun = 1L << 25 }))
        {
            await index.GrowAsync(19, Payments);
        }

        var files = Directory.GetFiles(_scratch["index"], "*.run").Order().ToArray();
        await using var full = GrowingIndex.Open(_scratch, Options with { MaxFileBytes = 2 * RunPage.Bytes });
        await full.AppendAsync(Sample.Shard, Sample.Empty(20, Payments), default);

        // The split may have failed before that append ended. Otherwise this wait throws, and the next append notes the failure.
        await full.WhenIdleAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await full.AppendAsync(Sample.Shard, Sample.Empty(21, Payments), default);

        Assert.Contains("the disk is full", Assert.Single(full.Warnings), StringComparison.Ordinal);
        Assert.Equal(files, Directory.GetFiles(_scratch["index"], "*.run").Order());
        await full.RequireAsync(19 * Payments);
    }

    [Fact]
    public async Task A_term_that_is_erased_during_a_split_stays_erased()
    {
        await using (var index = GrowingIndex.Open(_scratch, Options with { FullRun = 1L << 25 }))
        {
            await index.GrowAsync(19, Payments);
        }

        await using var splitting = Open();
        await splitting.AppendAsync(Sample.Shard, Block(20, Payments), default);

        await splitting.EraseTermsAsync(Sample.Shard, [ReferenceOf(7)], default);

        await SettleAsync(splitting);
        await splitting.RequireAsync(20 * Payments, erased: 7);
    }

    private static SegmentOptions Options => new(TableRecords: 2 * Payments) { FullRun = FullRun };

    // A split begins with a block, after the save of the previous one.
    private async Task SettleAsync(SqliteShardIndex index)
    {
        for (SavedRun[] before = []; !before.SequenceEqual(ManifestIn(_scratch).Runs);)
        {
            before = [.. ManifestIn(_scratch).Runs];
            var height = await index.HeightAsync(Sample.Shard, default);
            await index.AppendAsync(Sample.Shard, Sample.Empty(height + 1, Payments), default);
            await index.WhenIdleAsync();
            await index.AppendAsync(Sample.Shard, Sample.Empty(height + 2, Payments), default);
            await index.SaveSnapshotAsync(Sample.Shard, height + 2, new byte[] { 1 }, default);
        }
    }

    private bool PassesOlderChecksum()
    {
        var key = Convert.FromHexString(Scratch.Scalar<string>(_scratch["index.db"], "SELECT value FROM meta WHERE name = 'key'"));
        var manifest = Scratch.Scalar<byte[]>(_scratch["index.db"], "SELECT content FROM manifest");
        return Checksum.Matches(ShardManifest.Seed(SipKey.Read(key), 1), manifest);
    }

    private SqliteShardIndex Open(int smallFilter = 0) =>
        GrowingIndex.Open(_scratch, Options with { Filters = new FilterBudget(smallFilter == 0 ? 0 : 1 << 30, smallFilter) });
}
