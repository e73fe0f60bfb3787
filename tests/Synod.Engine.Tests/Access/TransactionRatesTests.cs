using static Synod.Engine.Access.TransactionRates;

namespace Synod.Engine.Tests;

/// <summary>The token buckets of callers.</summary>
public class TransactionRatesTests
{
    private readonly TransactionRates _rates = new(Simulated.Time, usual: 10);

    [Fact]
    public async Task A_refused_batch_costs_nothing_and_passes_after_the_time_that_it_was_told()
    {
        Assert.Null(_rates.Charge("a", null, Burst));
        Assert.All(Enumerable.Range(0, 100), other => Assert.Null(_rates.Charge($"{other}", null, 1)));

        Assert.Equal(3, _rates.Charge("a", null, 25)?.Seconds);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(2));
        Assert.Equal(1, _rates.Charge("a", null, 25)?.Seconds);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Null(_rates.Charge("a", null, 25));
    }

    [Fact]
    public async Task The_rate_of_a_key_counts_instead_and_an_idle_time_saves_only_one_bucket()
    {
        Assert.Null(_rates.Charge("a", 20_000, 1));
        await Simulated.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Null(_rates.Charge("a", 20_000, 10_000) ?? _rates.Charge("a", 20_000, 10_000));
        Assert.Contains("20000 items a second (the key's rate)", _rates.Charge("a", 20_000, 1)?.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void A_batch_larger_than_the_bucket_leaves_a_debt()
    {
        Assert.Null(_rates.Charge("a", null, Burst + 90));
        Assert.Equal(10, _rates.Charge("a", null, 10)?.Seconds);
    }
}
