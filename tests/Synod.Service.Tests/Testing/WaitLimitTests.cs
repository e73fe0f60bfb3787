namespace Synod.Testing.Tests;

/// <summary>The limits of the test kit's own waits.</summary>
public sealed class WaitLimitTests
{
    [Fact]
    public void A_test_of_each_commit_waits_for_seconds() =>
        Assert.Equal(Effort.IsLong ? null : TimeSpan.FromSeconds(40), Eventually.Limit.Value);

    [Fact]
    [Trait("Tier", "Long")]
    public void A_long_test_waits_for_a_recovery() => Assert.Null(Eventually.Limit.Value);

    [Fact]
    public async Task A_wait_that_fails_names_its_condition_and_the_last_value()
    {
        Eventually.Limit.Value = TimeSpan.Zero;

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => Eventually.ReadAsync(() => Task.FromResult(7), n => n > 7));

        Assert.EndsWith("for n => n > 7. The last value: 7", failure.Message, StringComparison.Ordinal);
    }
}
