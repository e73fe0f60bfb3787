using System.Text;

namespace Synod.Import.Tests;

/// <summary>A row without a date is left out only if it moves no money.</summary>
public class UndatedRowTests
{
    private const string ByTrade = "--date-column Trade_date";
    private const string Trades = "Trade date,Settlement date,Description,Amount (EUR)\n"
        + "2026-09-14,2026-09-16,Sale,500.00\n2026-09-21,2026-09-23,Purchase,-300.00\n2026-09-27,2026-09-29,Purchase,-100.00\n";

    [Theory]
    [InlineData("-,2026-09-30,Custody fee,-12.00")]
    [InlineData("-,2026-09-30,Dividend of Total,-12.00")]
    [InlineData("-,,Custody fee,-12.00")]
    [InlineData("N/A,2026-09-30,Custody fee,-12.00")]
    [InlineData("unknown,,Custody fee,-12")]
    public async Task A_line_with_an_amount_is_refused(string row) =>
        Assert.Equal("bank 10000 in 3, refused 5", await Downloads.OutcomeAsync(Trades + row, ByTrade));

    [Theory]
    [InlineData("Pending,,Purchase,-12.00")]
    [InlineData("Total,,,100.00")]
    [InlineData("-,-,Total,100.00")]
    [InlineData("N/A,2026-09-30,Change of address,")]
    [InlineData("Prices are as of 30 September 2026 and are not an offer to buy or sell.")]
    [InlineData("Copyright 2026 by the broker and its partners, who give no advice, no warranty, and no guarantee")]
    public async Task Other_rows_are_left_out(string row) =>
        Assert.Equal("bank 10000 in 3", await Downloads.OutcomeAsync(Trades + row, ByTrade));

    [Theory]
    [InlineData("-")]
    [InlineData("N/A")]
    public async Task A_mapping_does_not_hide_next_months_line(string date)
    {
        var map = await Downloads.MapOfAsync($"{Trades}{date},,Change of address,", ByTrade);

        var outcome = await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes($"{Trades}{date},,Custody fee,-12.00"));

        Assert.Equal("bank 10000 in 3, refused 5", outcome);
    }
}
