namespace Synod.Cli.Tests;

public sealed class MonthStatementTests : IDisposable
{
    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_statement_has_what_counts_in_the_month_whenever_it_was_recorded()
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();
        foreach (var day in new[] { "2025-10-31", "2025-11-30", "2025-11-01", "2025-12-01" })
        {
            var paid = await server.RunAsync($"transfer --debit cash --credit customers:42 --amount 1.00 --id {day} --effective {day}");
            Assert.True(paid.Code == ExitCode.Ok, paid.Error);
        }

        var shown = await server.RunAsync("statement show customers:42 --month 2025-11 --json");
        var csv = await server.RunAsync("statement show customers:42 --month 2025-11 --csv");

        Assert.Equal(
            [("2025-11-30", "300"), ("2025-11-01", "200")],
            shown.Json.GetProperty("entries").EnumerateArray().Select(
                line => (line.GetProperty("transaction").GetString(), line.GetProperty("balance").GetString())));
        Assert.Equal(3, csv.Out.Split("\r\n", StringSplitOptions.RemoveEmptyEntries).Length);
        foreach (var month in new[] { "november", "1969-12", "9999-12" })
        {
            Assert.Equal(ExitCode.Usage, (await server.RunAsync($"statement show customers:42 --month {month}")).Code);
        }
    }
}
