namespace Synod.Cli.Tests;

public class TypedDateTests
{
    [Theory]
    [InlineData("2025-01-31T23:59:59.999999999Z", "2025-01-31T23:59:59.999999Z")]
    [InlineData("2025-01-31t12:00:00-15:00", "2025-02-01T03:00:00.000000Z")]
    [InlineData("2025-01-31 12:00", "2025-01-31T12:00:00.000000Z")]
    public void A_time_is_cut_to_microseconds_in_UTC(string typed, string moment) =>
        Assert.Equal(moment, TypedDate.Parse(typed).Moment.ToString());
}
