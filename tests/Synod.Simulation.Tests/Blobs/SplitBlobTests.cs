using Synod.Index;
using Synod.Storage.Contract;

namespace Synod.Simulation.Tests;

/// <summary>An index in blobs whose runs are full at a few dozen facts, and whose filters get no memory.</summary>
public sealed class SplitBlobTests
{
    private const int Payments = 40;

    private static readonly ShardKey Shard = Sample.Shard;

    private readonly ShopChain _shop = new(customers: 10);
    private readonly CountedBlobs _blobs = new()
    {
        Options = new BlobIndexOptions("store", new byte[32]) { PageBytes = 4_096, PieceBytes = 16 << 10 },
    };

    private BlobChecker Contents => new(_blobs.Stored, _blobs.Options);

    [SimulatedFact]
    [Trait("Tier", "Thorough")]
    public async Task Through_three_depths_every_id_is_known_and_terms_are_found_until_they_are_erased()
    {
        await using (var first = Open())
        {
            await GrowAsync(first, blocks: 70);
        }

        await using var index = Open();
        Assert.Contains(Contents.Manifest!.Facts, run => run.Shape is { Contents: RunContents.Ids, Depth: 3 });
        Assert.Contains(Contents.Manifest.Facts, run => run.Shape is { Contents: RunContents.Terms, Depth: 3 });
        TermFact[] erased = [new(new("ref 100"), 100), new(new("order 200"), 200)];
        Assert.NotEmpty(Contents.With(erased[..1]));
        Assert.NotEmpty(Contents.With(erased[1..]));

        await index.EraseTermsAsync(Shard, erased[..1], default);
        await index.EraseOtherTermsAsync(Shard, [new(ShopChain.IdOf(200), 200, [new("ref 200")])], default);

        Assert.Empty(Contents.With(erased));
        await RequireIdsAsync(index);
        foreach (var payment in new ulong[] { 0, 99, 200, 1_000, _shop.Size - 1 })
        {
            Assert.Equal([payment], (await index.FindEntriesAsync(Shard, new($"ref {payment}"), _shop.Size, 10, default)).Entries);
        }
    }

    [SimulatedFact]
    public async Task An_index_that_an_older_version_has_left_unsplit_is_split_and_gets_another_seal()
    {
        await using (var older = Open(fullRun: 1 << 25))
        {
            await GrowAsync(older, blocks: 8);
        }

        Assert.DoesNotContain("Shape", System.Text.Encoding.UTF8.GetString(OpenAsOlderProgram()![0]), StringComparison.Ordinal);

        await using var index = Open();
        await GrowAsync(index, blocks: 1);

        Assert.Null(OpenAsOlderProgram());
        await RequireIdsAsync(index);

        List<byte[]>? OpenAsOlderProgram() =>
            new BlobSeals(_blobs.Options).Open(Contents.Root + "manifest", 0, _blobs.Stored.All[Contents.Root + "manifest"].Bytes.Span);
    }

    private BlobShardIndex Open(int fullRun = 64)
    {
        _blobs.Options = _blobs.Options with { Segments = new SegmentOptions { FullRun = fullRun, Filters = new FilterBudget(0, 0) } };
        return _blobs.Open();
    }

    private async Task GrowAsync(BlobShardIndex index, int blocks)
    {
        for (var i = 0; i < blocks; i++)
        {
            await _shop.GrowAsync(index, blocks: 1, Payments);
            await _shop.SaveAsync(index);
            await (await index.OpenAsync(Shard, default)).WhenIdleAsync();
        }
    }

    private async Task RequireIdsAsync(BlobShardIndex index)
    {
        var ids = Enumerable.Range(0, (int)_shop.Size + 100).Select(payment => ShopChain.IdOf((ulong)payment)).ToArray();
        var places = await index.FindTransactionsAsync(Shard, ids, default);
        Assert.Equal(ids[..^100], places.OrderBy(place => place.Value.Creation).Select(place => place.Key));
    }
}
