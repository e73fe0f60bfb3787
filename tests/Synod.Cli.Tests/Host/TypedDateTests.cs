namespace Synod.Cli.Tests;

public class TypedDateTests
{
    [Theory]
    [InlineData("2025-01-31T23:59:59.999999999Z", "2025-01-31T23:59:59.999999Z")]
    [InlineData("2025-01-31t12:00:00-15:00", "2025-02-01T03:00:00.000000Z")]
    [InlineData("2025-01-31T12:00:00+0100", "2025-01-31T11:00:00.000000Z")]
    [InlineData("2025/1/31 9:30 +01:00", "2025-01-31T08:30:00.000000Z")]
    [InlineData("2025-01-31T12:00Z", "2025-01-31T12:00:00.000000Z")]
    [InlineData("2025-01-31T12:00:01.5", "2025-01-31T12:00:01.500000Z")]
    [InlineData("2025-01-31 12:00", "2025-01-31T12:00:00.000000Z")]
    public void A_time_is_cut_to_microseconds_in_UTC(string typed, string moment) =>
        Assert.Equal(moment, TypedDate.Parse(typed).Moment.ToString());

    [Theory]
    [InlineData("2025-4-3")]
    [InlineData("2025/04/03")]
    [InlineData("2025.04.03")]
    public void A_day_has_the_month_after_the_year(string typed) => Assert.Equal(new TypedDate("2025-04-03", null), TypedDate.Parse(typed));

    [Theory]
    [InlineData("03.04.2025")]
    [InlineData("03/04/2025")]
    [InlineData("03-04-25")]
    [InlineData("25-04-03")]
    [InlineData("3.4")]
    [InlineData("3 April")]
    [InlineData("12:00")]
    [InlineData("03.04.2025 12:00Z")]
    [InlineData("2025-13-01")]
    [InlineData("1969-12-31T23:59:59Z")]
    public void A_date_must_begin_with_the_year(string typed) =>
        Assert.Contains("year comes first", Assert.Throws<FormatException>(() => TypedDate.Parse(typed)).Message, StringComparison.Ordinal);
}
