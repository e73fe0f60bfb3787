using Synod.Engine.Ports;
using Synod.Index;
using Synod.Storage.Contract;
using static Synod.Storage.Sqlite.Tests.GrowingIndex;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>A local index whose filters do not fit their budget.</summary>
public sealed class ColdRunTests : IDisposable
{
    private const int Payments = 500;

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Delete();

    [Fact]
    public async Task Ten_times_the_history_takes_no_more_memory_than_the_budget_and_no_more_reads_at_a_start()
    {
        const int Bytes = 32 << 10;
        var reads = new List<long>();
        foreach (var height in new[] { 8UL, 80UL })
        {
            var budget = new FilterBudget(Bytes, smallBytes: 0);
            await using (var index = Open(budget))
            {
                await index.GrowAsync(height, Payments);
                Assert.InRange(budget.Used, 1, Bytes);
                await index.RequireAsync((int)height * Payments);
            }

            Assert.Equal(0, budget.Used);
            await using var cold = Open(NoMemory());
            await cold.HeightAsync(Sample.Shard, default);
            reads.Add(cold.Segments.Reads);
            await cold.RequireAsync((int)height * Payments);
        }

        Assert.Equal(reads[0], reads[1]);
    }

    [Fact]
    public async Task A_filter_that_was_written_by_pages_is_loaded_when_memory_is_released()
    {
        await MakeColdAsync();
        var budget = new FilterBudget(1 << 20, smallBytes: 0);
        var others = new List<BloomFilter>();
        while (budget.TryCreate(256) is { } other)
        {
            others.Add(other);
        }

        await using var index = Open(budget);
        await index.GrowAsync(9, Payments);
        Assert.InRange(await ReadsForNewIdsAsync(index), 100, 1_000);

        others.ForEach(other => other.Dispose());
        await index.GrowAsync(10, Payments);

        Assert.InRange(await ReadsForNewIdsAsync(index), 0, 30);
        await index.RequireAsync(10 * Payments);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1 << 20)]
    public async Task A_damaged_filter_is_an_error_and_never_an_unknown_id(int budget)
    {
        await MakeColdAsync();
        foreach (var run in ManifestIn(_scratch).Runs)
        {
            using var file = File.OpenHandle(Path.Combine(_scratch["index"], run.Name(1).FileName), access: FileAccess.Write);
            var zeros = new byte[RunPage.FilterPages(run.Records) * RunPage.Bytes];
            RandomAccess.Write(file, zeros, RunPage.RecordPages(run.Records) * RunPage.Bytes);
        }

        await using var index = Open(new FilterBudget(budget, smallBytes: 0));

        await Assert.ThrowsAsync<CorruptRecordException>(async () => await index.FindTransactionsAsync(Sample.Shard, [IdOf(1)], default));
        await Assert.ThrowsAsync<CorruptRecordException>(() => index.RequireAsync(8 * Payments));
        await index.WhenIdleAsync();
        Assert.Equal(budget > 0, index.Warnings.Any(warning => warning.Contains("is damaged", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(TransactionFactKind.Created, 1, "has made already")]
    [InlineData(TransactionFactKind.Resolved, 1_000_000, "is not in the index")]
    public async Task The_block_of_another_party_is_checked_against_cold_runs(TransactionFactKind kind, ulong named, string refusal)
    {
        await MakeColdAsync();
        await using var index = Open(NoMemory());
        var block = Sample.Empty(9, Payments) with { Transactions = [new(IdOf(named), kind, 8 * Payments)], IsUntrusted = true };

        var error = await Assert.ThrowsAsync<CorruptRecordException>(async () => await index.AppendAsync(Sample.Shard, block, default));

        Assert.Contains(refusal, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_transaction_of_a_cold_run_can_be_resolved(bool isUntrusted)
    {
        await MakeColdAsync();
        await using var index = Open(NoMemory());
        TransactionFact[] facts = [new(IdOf(1), TransactionFactKind.Resolved, 8 * Payments)];

        await index.AppendAsync(Sample.Shard, Sample.Empty(9, Payments) with { Transactions = facts, IsUntrusted = isUntrusted }, default);

        var place = Assert.Single(await index.FindTransactionsAsync(Sample.Shard, [IdOf(1)], default)).Value;
        Assert.Equal(new TransactionPlace(1, 8 * Payments, null), place);
    }

    [Fact]
    public async Task After_a_restart_a_search_asks_only_the_runs_that_cover_its_range()
    {
        await MakeColdAsync();
        await using var index = Open(NoMemory());
        await index.HeightAsync(Sample.Shard, default);
        var before = index.Segments.Reads;

        var found = await index.FindEntriesAsync(Sample.Shard, ReferenceOf(7).Term, 8 * Payments, 1UL << 30, 10, default);

        Assert.Equal((0, before), (found.Entries.Count, index.Segments.Reads));
    }

    [Fact]
    public async Task A_term_is_erased_from_a_cold_run()
    {
        await MakeColdAsync();
        await using var index = Open(NoMemory());

        await index.EraseTermsAsync(Sample.Shard, [ReferenceOf(0), ReferenceOf(3_999)], default);

        await index.RequireAsync(8 * Payments, erased: [0, 3_999]);
    }

    private static FilterBudget NoMemory() => new(0, smallBytes: 0);

    private static async Task<long> ReadsForNewIdsAsync(SqliteShardIndex index)
    {
        var before = index.Segments.Reads;
        foreach (var entry in Entries(1_000_000, 100))
        {
            Assert.Empty(await index.FindTransactionsAsync(Sample.Shard, [IdOf(entry)], default));
        }

        return index.Segments.Reads - before;
    }

    private async Task MakeColdAsync()
    {
        await using var index = Open(NoMemory());
        await index.GrowAsync(8, Payments);
    }

    private SqliteShardIndex Open(FilterBudget budget) =>
        GrowingIndex.Open(_scratch, new SegmentOptions(TableRecords: 2 * Payments) { Filters = budget });
}
