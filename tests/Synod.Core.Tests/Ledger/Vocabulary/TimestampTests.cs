namespace Synod.Ledger.Tests;

public class TimestampTests
{
    [Fact]
    public void A_time_is_microseconds_since_1970()
    {
        var time = new DateTimeOffset(2026, 1, 31, 12, 0, 0, TimeSpan.FromHours(1)).AddTicks(12_345_678);
        Assert.Equal("2026-01-31T11:00:01.234567Z", Timestamp.From(time).ToString());
        Assert.Equal("1970-01-01T00:00:00.000000Z", default(Timestamp).ToString());
        Assert.Equal(new Timestamp(1), Timestamp.From(Timestamp.From(time).ToDateTimeOffset()) with { Microseconds = 1 });
        Assert.Equal(Timestamp.From(time), Timestamp.From(Timestamp.From(time).ToDateTimeOffset()));
    }

    [Fact]
    public void Times_out_of_range_are_moved_to_the_nearest_end()
    {
        Assert.Equal(default, Timestamp.From(DateTimeOffset.MinValue));
        Assert.Equal(Timestamp.Max, Timestamp.From(DateTimeOffset.MaxValue));
        Assert.Equal((1L << 53) - 1, Timestamp.Max.Microseconds);
        Assert.StartsWith("2255-", Timestamp.Max.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Times_are_ordered()
    {
        Timestamp early = new(1), late = new(2);
        Assert.True(early < late && late > early && early <= late && late >= early && early.CompareTo(late) < 0);
    }

    [Fact]
    public void A_timestamp_is_given_as_a_DateTimeOffset_and_compared_with_one()
    {
        var noon = new DateTimeOffset(2026, 1, 31, 12, 0, 0, TimeSpan.FromHours(1));
        Timestamp time = noon;
        var post = new PostPending(Make.Id("t"), null) { EffectiveAt = noon };

        Assert.Equal("2026-01-31T11:00:00.000000Z", time.ToString());
        Assert.True(time == noon && post.EffectiveAt == time);
        Assert.True(time < noon.AddSeconds(1) && noon.AddSeconds(-1) < time);
    }

    [Fact]
    public void A_TimeSpan_is_added_to_a_timestamp_and_lies_between_two()
    {
        var span = TimeSpan.FromSeconds(3);

        Assert.Equal(Make.At(8), Make.At(5) + span);
        Assert.Equal(Make.At(2), Make.At(5) - span);
        Assert.Equal(-span, Make.At(5) - Make.At(8));
        Assert.Equal(Timestamp.Max, Make.At(5) + TimeSpan.MaxValue);
        Assert.Equal(Make.At(0), Make.At(5) - TimeSpan.MaxValue);
    }

    [Theory]
    [InlineData(60_000, 60L)]
    [InlineData(60_001, 61L)]
    [InlineData(1, 1L)]
    [InlineData(Timeout.Infinite, null)]
    public void A_timeout_is_never_shorter_than_its_TimeSpan(double milliseconds, long? seconds) =>
        Assert.Equal(new PendingTerms(seconds), new PendingTerms(TimeSpan.FromMilliseconds(milliseconds)));

    [Fact]
    public void A_TimeSpan_that_is_no_timeout_is_refused()
    {
        TimeSpan[] spans = [TimeSpan.Zero, TimeSpan.FromSeconds(-0.5), TimeSpan.MinValue, TimeSpan.MaxValue];

        Assert.All(spans, span => Assert.NotNull(new PendingTerms(span).Problem()));
    }

    [Fact]
    public void A_reservation_expires_after_its_time_out_and_never_past_the_end_of_time()
    {
        Assert.Null(new PendingTerms(null).ExpiryAfter(Make.At(5)));
        Assert.Equal(Make.At(8), new PendingTerms(3).ExpiryAfter(Make.At(5)));
        Assert.Equal(
            Timestamp.Max, new PendingTerms(PendingTerms.MaxTimeoutSeconds).ExpiryAfter(new Timestamp(Timestamp.Max.Microseconds - 1)));
    }
}
