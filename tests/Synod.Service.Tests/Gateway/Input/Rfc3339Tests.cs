using System.Text.Json;
using Synod.Ledger;

namespace Synod.Gateway.Tests;

/// <summary>Every time of RFC 3339 is the same moment in UTC, cut to microseconds.</summary>
public class Rfc3339Tests
{
    [Theory]
    [InlineData("2025-01-31T12:00:00+00:00", "2025-01-31T12:00:00.000000Z")]
    [InlineData("2025-01-31T12:00:00-00:00", "2025-01-31T12:00:00.000000Z")]
    [InlineData("2025-02-01T00:30:00.5+05:45", "2025-01-31T18:45:00.500000Z")]
    [InlineData("2025-01-31T12:00:00-23:59", "2025-02-01T11:59:00.000000Z")]
    [InlineData("2025-01-31T23:59:59.999999999Z", "2025-01-31T23:59:59.999999Z")]
    [InlineData("2025-01-31t12:00:00z", "2025-01-31T12:00:00.000000Z")]
    [InlineData("2025-01-31 12:00:00+01:00", "2025-01-31T11:00:00.000000Z")]
    [InlineData("2016-12-31T23:59:60.5Z", "2016-12-31T23:59:59.999999Z")]
    [InlineData("1969-12-31T23:00:00-01:00", "1970-01-01T00:00:00.000000Z")]
    [InlineData("0001-01-01T00:00:00+01:00", "1970-01-01T00:00:00.000000Z")]
    public void A_timestamp_reads_it(string text, string utc) =>
        Assert.Equal(utc, JsonSerializer.Deserialize<Timestamp>($"\"{text}\"").ToString());

    [Theory]
    [InlineData("")]
    [InlineData("2025-01-31T12:00:00")]
    [InlineData("2025-01-31T12:00:00.5")]
    [InlineData("2025-01-31T12:00:00.")]
    [InlineData("2025-02-30T12:00:00Z")]
    [InlineData("2025-01-31T24:00:00Z")]
    [InlineData("2025-01-31T12:60:00Z")]
    [InlineData("2025-01-31T12:00:61Z")]
    [InlineData("2025-01-31T1 :00:00Z")]
    [InlineData("2025-01-31T12:00:00+01:60")]
    [InlineData("2025-01-31T12:00:00 01:00")]
    [InlineData("2025-01-31T12:00:00Z ")]
    public void Other_texts_are_refused(string text) => Assert.False(Rfc3339.TryParse(text, out _));
}
