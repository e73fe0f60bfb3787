using System.Net;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/ledgers.md: the names of time zones.</summary>
public class TimeZoneTests
{
    private const string Shop = "/v1/ledgers/shop";

    private static readonly CreateLedger Creation = new(LedgerName.Parse("shop"), 1);

    [Theory]
    [InlineData("europe/lisbon", "Europe/Lisbon")]
    [InlineData("posix/Europe//Lisbon", "Europe/Lisbon")]
    [InlineData("AMERICA/ARGENTINA/SALTA", "America/Argentina/Salta")]
    [InlineData("Etc/GMT+5", "Etc/GMT+5")]
    [InlineData("utc", "UTC")]
    public async Task The_exact_name_is_stored(string typed, string exact)
    {
        await using var ledgers = await RealLedgers.StartAsync();

        await ledgers.Service.CreateLedgerAsync(Creation with { TimeZone = typed }, default);

        var repeat = await ledgers.ShardOf(LedgerName.Directory).SubmitAsync([Creation with { Shards = 2 }], default, default);
        Assert.EndsWith($"the time zone {exact}.", Assert.IsType<CommandResult.Refused>(repeat[0]).Why.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("localtime")]
    [InlineData("posixrules")]
    [InlineData("Europe")]
    [InlineData("PST")]
    [InlineData("UTC-11")]
    public async Task A_name_outside_the_database_is_refused(string zone)
    {
        await using var ledgers = await RealLedgers.StartAsync();
        await using var host = await GatewayHost.StartAsync(service: ledgers.Service);

        Assert.Equal(["$.timeZone"], await (await host.PutAsync(Shop, $$"""{"timeZone":"{{zone}}"}""")).MalformedAsync());
        await Assert.ThrowsAsync<ArgumentException>(
            async () => await ledgers.Service.CreateLedgerAsync(Creation with { TimeZone = zone }, default));
    }

    [Fact]
    public async Task A_zone_that_only_a_newer_version_knows_fails_dates_with_its_name_and_the_remedy()
    {
        await using var ledgers = await RealLedgers.StartAsync();
        await using var host = await GatewayHost.StartAsync(service: ledgers.Service);
        await ledgers.ShardOf(LedgerName.Directory).SubmitAsync([Creation with { TimeZone = "Mars/Utopia" }], default, default);

        var closed = await host.PutAsync(Shop + "/closed", """{"before":"2025-02"}""");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, closed.StatusCode);
        Assert.Matches("Mars/Utopia.*upgrade", await closed.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("asia/thimphu", "Asia/Thimphu")]
    [InlineData("right/Asia/Dhaka", "Asia/Dhaka")]
    [InlineData("LocalTime", null)]
    public async Task A_ledger_that_an_older_version_stored_with_another_spelling_takes_dates(string stored, string? exact)
    {
        await using var ledgers = await RealLedgers.StartAsync();
        await using var host = await GatewayHost.StartAsync(service: ledgers.Service);
        await ledgers.ShardOf(LedgerName.Directory).SubmitAsync([Creation with { TimeZone = stored }], default, default);

        var closed = await host.PutAsync(Shop + "/closed", """{"before":"2025-02"}""");

        closed.EnsureSuccessStatusCode();
        var ledger = await closed.JsonAsync();
        if (LedgerCalendar.TryFindName(ledger.GetProperty("timeZone").GetString(), out var shown))
        {
            Assert.Equal(HttpStatusCode.OK, (await host.PutAsync(Shop, $$"""{"timeZone":"{{shown}}"}""")).StatusCode);
        }

        if (exact is not null)
        {
            Assert.Equal("2025-01-31T18:00:00.000000Z", ledger.GetProperty("closedBefore").GetString());
            Assert.Equal(exact, ledger.GetProperty("timeZone").GetString());
            Assert.Equal(HttpStatusCode.OK, (await host.PutAsync(Shop, $$"""{"timeZone":"{{stored}}"}""")).StatusCode);
        }
    }
}
