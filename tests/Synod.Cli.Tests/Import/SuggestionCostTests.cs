using System.Text;

namespace Synod.Import.Tests;

/// <summary>A file that no reading fits has all readings tried. Those trials take only its first rows.</summary>
public sealed class SuggestionCostTests
{
    [Fact]
    public async Task Rows_past_the_first_thousand_are_not_read_again_for_each_trial()
    {
        await AllocatedForAsync(rows: 10);

        var ofSample = await AllocatedForAsync(rows: 1_000);

        Assert.InRange(await AllocatedForAsync(rows: 4_000), ofSample / 2, 2 * ofSample);
    }

    private static async Task<long> AllocatedForAsync(int rows)
    {
        var random = new Random(1);
        var lines = Enumerable.Range(0, rows).Select(_ => $"2026-03-18,Sale,{Money()},{Money()},{Money()},{Money()}\n");
        var file = Encoding.UTF8.GetBytes("Date,Description,Amount A,Amount B,Fee,Balance\n" + string.Concat(lines));

        var before = GC.GetAllocatedBytesForCurrentThread();
        var suggesting = Downloads.SuggestAsync(file, "--asset EUR");
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.True(suggesting.IsCompleted, "Some of the work ran on another thread, and was not counted.");
        Assert.NotEmpty((await suggesting).Questions);
        return allocated;

        string Money() => FormattableString.Invariant($"{random.Next(-9_999, 10_000) / 100m:0.00}");
    }
}
