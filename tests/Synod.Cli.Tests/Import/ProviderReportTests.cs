using System.Text;

namespace Synod.Import.Tests;

/// <summary>Reports of payment providers: minor units, statuses of other things, lines that are only a fee, and rows of sums.</summary>
public sealed class ProviderReportTests
{
    private const string Dollars = "--asset USD --positive in";
    private const string Whole = "\n2025-11-13,1999\n2025-11-14,499\n";
    private const string Pending = "\n2025-11-13,40.00,pending\n2025-11-14,-0.12,\n";
    private const string Settlement = "Type,Date,Gross,Deduction,Net\n";

    [Theory]
    [InlineData("Date,Amount" + Whole, "", "bank 249800 in 2")]
    [InlineData("Date,Amount" + Whole, "--units minor", "bank 2498 in 2")]
    [InlineData("Date,amount_cents" + Whole, "", "bank 2498 in 2")]
    [InlineData("Date,amount_cents" + Whole, "--units major", "bank 249800 in 2")]
    [InlineData("Date,Amount" + Whole + "2025-11-15,\"1,000\"\n", "--units minor", "bank 3498 in 3")]
    [InlineData("Date,Amount" + Whole + "2025-11-15,20.00\n", "--units minor", "bank 2498 in 2, refused 4")]
    [InlineData("Date,Gross,Fee,Net,Balance\n2025-11-13,1999,58,1941,2941\n2025-11-14,499,14,485,3426\n", "--units minor",
        "bank 2426, fees 72 in 2")]
    public async Task Minor_units_are_named_by_the_column_or_by_an_answer(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"{Dollars} {answers}"));

    [Theory]
    [InlineData(Dollars, true)]
    [InlineData(Dollars + " --units major", false)]
    [InlineData("--asset JPY --positive in", false)]
    public async Task Balances_do_not_prove_the_unit_of_whole_amounts(string answers, bool isAsked)
    {
        var file = Encoding.UTF8.GetBytes("Date,Amount,Balance\n2025-11-13,1999,1999\n2025-11-14,499,2498\n2025-11-15,-98,2400\n");

        var suggestion = await Downloads.SuggestAsync(file, answers);

        Assert.Equal(isAsked, suggestion.Questions.Any(question => question.Text.Contains("minor units", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(Whole, Dollars, true)]
    [InlineData(Whole, Dollars + " --units major", false)]
    [InlineData(Whole, "--asset JPY --positive in", false)]
    [InlineData(Whole + "2025-11-15,4.50\n", Dollars, false)]
    public async Task Whole_amounts_in_a_currency_with_decimals_bring_a_remark(string lines, string answers, bool isRemarked)
    {
        var suggestion = await Downloads.SuggestAsync(Encoding.UTF8.GetBytes("Date,Amount" + lines), answers);

        Assert.Equal(isRemarked, suggestion.Remarks.Values.Any(remark => remark.Contains("add --units minor", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Unknown_units_are_refused()
    {
        var text = MapText.Write(await Downloads.SuggestAsync(Encoding.UTF8.GetBytes("Date,amount_cents" + Whole), Dollars));

        var failure = Assert.Throws<FormatException>(
            () => ImportMap.Parse(text.Replace("\"minor\"", "\"cents\"", StringComparison.Ordinal)));

        Assert.Equal("'units' must be 'major' or 'minor'", failure.Message);
    }

    [Theory]
    [InlineData("trace_id_status" + Pending, "", "bank 3988 in 2")]
    [InlineData("Fulfillment Status" + Pending, "", "bank 3988 in 2")]
    [InlineData("Status" + Pending, "", "bank -12 in 1")]
    [InlineData("Payout status" + Pending, "", "? not-booked pending | booked pending")]
    [InlineData("Payout status" + Pending, "--booked pending", "bank 3988 in 2")]
    [InlineData("Payment status" + Pending + "2025-11-15,5.00,paid\n", "", "bank 488 in 2")]
    public async Task Only_a_lines_own_status_leaves_it_out(string rest, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync("Date,Amount," + rest, $"{Dollars} {answers}"));

    [Fact]
    public async Task A_saved_mapping_with_the_status_of_something_else_stops_the_import()
    {
        var text = MapText.Write(await Downloads.SuggestAsync(Encoding.UTF8.GetBytes("Date,Amount,Status" + Pending), Dollars));
        var saved = ImportMap.Parse(text.Replace("\"Status\"", "\"trace_id_status\"", StringComparison.Ordinal));

        var objection = await Downloads.ObjectionAsync(saved with { IsConfirmed = null }, "Date,Amount,trace_id_status" + Pending);

        Assert.Contains("leaves out lines by 'trace_id_status'", objection, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Charge,2025-11-13,45,-1.35,43.65\nUpdater,2025-11-14,0,-0.35,-0.35\n", "", "bank 4330, fees 170 in 2")]
    [InlineData("Credit,2025-11-13,45,-1.35,43.65\nDebit,2025-11-14,5,0,5\nDebit,2025-11-14,0,-0.35,-0.35\n", "",
        "bank 3830, fees 170 in 3")]
    [InlineData("Charge,2025-11-13,0.10,-0.30,-0.20\nRefund,2025-11-14,5,0,5\n", "--in Charge --out Refund", "bank -520, fees 30 in 2")]
    public async Task A_negative_net_amount_is_outgoing_money(string lines, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(Settlement + lines, $"--asset USD {answers}"));

    [Fact]
    public async Task Rows_of_another_record_type_are_left_out_even_if_they_outnumber_the_lines()
    {
        const string file = """
            CH,Transaction ID,Transaction Date,Debit or Credit,Gross Amount,Gross Currency
            SB,7AA1,2025/11/13 09:15:00 -0800,CR,42.00,USD
            SB,7AA3,2025/11/13 11:25:00 -0800,DR,5.00,EUR
            SF,USD,CR,42.00,0,1
            SF,EUR,DR,0,5.00,1
            RF,USD,CR,42.00,0,1
            RF,EUR,DR,0,5.00,1
            RC,2
            """;

        Assert.Equal("bank:EUR -500, bank:USD 4200 in 2", await Downloads.OutcomeAsync(file, ""));
    }

    [Fact]
    public async Task A_column_with_too_few_dates_names_a_value_that_is_none()
    {
        const string file = "Date,Amount\n2025-11-13,-4.00\n25W12,-1.00\n25W13,-1.00\n25W14,-1.00\n";

        var failure = await Assert.ThrowsAsync<FormatException>(() => Downloads.OutcomeAsync(file, Dollars));

        Assert.Contains("'25W12' in line 3", failure.Message, StringComparison.Ordinal);
    }
}
