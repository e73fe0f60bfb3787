using System.Text;

namespace Synod.Import.Tests;

/// <summary>A mapping meets a later file that has money where its own file had none.</summary>
public sealed class NextMonthTests
{
    private const string Answers = "--asset EUR --positive out";

    // As version 1.5 suggested it for a month in which 'Mapato' was all 0.00.
    private const string Saved = """
        { "version": 2, "assets": ["EUR/2"], "dates": { "Date": { "format": "yyyy-MM-dd" } }, "ignore": ["zero", "headings"],
          "transaction": { "id": "bank:{#}", "texts": [], "account": "bank", "effectiveAt": "Date",
                           "amount": { "column": "Matumizi", "positive": "out" } },
          "accounts": [{ "match": "*", "normalSide": "debit", "overdraft": "unlimited" }],
          "rules": [{ "from": "income", "to": "expenses" }] }
        """;

    [Theory]
    [InlineData("Приход,Разход", "0.00,12.40", "250.00,0.00", "", "bank 25000 in 1")]
    [InlineData("Mapato,Matumizi", "0.00,12.40", "250.00,0.00", "", "stopped by Mapato")]
    [InlineData("Mapato,Matumizi", "0,1240", "25000,0", "", "stopped by Mapato")]
    [InlineData("Income,Matumizi", "0,12.40", "250,0", "", "stopped by Income")]
    [InlineData("Mapato,Matumizi", "0.00,12.40", "250.00,0.00", "--add Mapato", "bank 25000 in 1")]
    [InlineData("Amount,Refunded", "12.40,0.00", "30.00,10.00", "", "stopped by Refunded")]
    [InlineData("Amount,Refunded", "12.40,0.00", "30.00,0.00", "", "bank -3000 in 1")]
    [InlineData("Amount,Refunded", "12.40,0.00", "30.00,10.00", "--unrelated Refunded", "bank -3000 in 1")]
    [InlineData("Amount,Tip", "12.40,", "30.00,3.00", "", "stopped by Tip")]
    [InlineData("Amount,Fee", "12.40,", "30.00,1.50", "", "stopped by Fee")]
    [InlineData("Amount,Refund reason", "12.40,", "30.00,Late", "", "bank -3000 in 1")]
    [InlineData("Amount,VAT", "12.40,0.00", "30.00,5.00", "", "stopped by VAT")]
    [InlineData("Amount,Instalments", "12.40,0", "30.00,3", "", "bank -3000 in 1")]
    public async Task Money_in_a_column_that_had_none_is_booked_or_stops_the_import(
        string header, string first, string next, string answers, string outcome)
    {
        var map = await Downloads.MapOfAsync($"Date,{header}\n2025-10-14,{first}\n", $"{Answers} {answers}");

        Assert.Equal(outcome, await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes($"Date,{header}\n2025-11-18,{next}\n")));
    }

    [Theory]
    [InlineData("Mapato", "0.00", "250.00", "bank -1100 in 1, refused 3")]
    [InlineData("Credit", "", "250.00", "bank -1100 in 1, refused 3")]
    [InlineData("Mapato", "0.00", "0.00", "bank -1100 in 1")]
    [InlineData("Salio", "89.00", "89.00", "bank -1100 in 1")]
    [InlineData("Original amount", "", "1.00", "bank -1100 in 1")]
    [InlineData("Discount", "", "5.00", "bank -1100 in 1")]
    [InlineData("Hundi", "", "122", "bank -1100 in 1")]
    public async Task A_saved_mapping_refuses_a_line_whose_only_amount_it_does_not_read(
        string column, string besideAmount, string besideZero, string outcome)
    {
        var file = $"Date,{column},Matumizi\n2025-11-14,{besideAmount},11.00\n2025-11-18,{besideZero},0.00\n";

        Assert.Equal(outcome, await Downloads.OutcomeAsync(ImportMap.Parse(Saved), Encoding.UTF8.GetBytes(file)));
    }

    [Theory]
    [InlineData("", "? unrelated Mapato | deduct Mapato | add Mapato")]
    [InlineData("--add Mapato", "bank 23900 in 2")]
    [InlineData("--unrelated Mapato", "bank -1100 in 1")]
    public async Task A_column_that_has_a_lines_only_amount_is_asked_about(string answers, string outcome) => Assert.Equal(
        outcome,
        await Downloads.OutcomeAsync("Date,Mapato,Amount\n2025-11-14,0.00,11.00\n2025-11-18,250.00,0.00\n", $"{Answers} {answers}"));

    [Fact]
    public async Task A_line_whose_parts_cancel_out_is_left_out() => Assert.Equal(
        "bank -1100 in 1",
        await Downloads.OutcomeAsync(
            ImportMap.Parse(Saved), "Date,Gross,Fee,Matumizi\n2025-11-14,11.00,0.00,11.00\n2025-11-18,5.00,-5.00,0.00\n"u8.ToArray()));

    [Fact]
    public async Task A_line_keeps_its_id_under_a_mapping_that_reads_more_columns()
    {
        const string file = "Date,Mapato,Matumizi\n2025-10-14,0.00,12.40\n";
        var content = Encoding.UTF8.GetBytes(file);

        var before = Assert.Single(await Maps.ReadAsync(ImportMap.Parse(Saved), content));
        var now = Assert.Single(await Maps.ReadAsync(await Downloads.MapOfAsync(file, Answers), content));

        Assert.Equal(before.Transaction!.Id, now.Transaction!.Id);
    }

    [Theory]
    [InlineData("2 May 2026", "2 June 2026")]
    [InlineData("2 mar 2026", "2 giu 2026")]
    public async Task A_months_name_that_fits_two_formats_does_not_decide_the_next(string first, string next)
    {
        var map = await Downloads.MapOfAsync($"Date,Amount\n{first},4.00\n", Answers);

        var row = Assert.Single(await Maps.ReadAsync(map, Encoding.UTF8.GetBytes($"Date,Amount\n{next},4.00\n")));

        Assert.Equal(Ledger.Timestamp.From(new DateTimeOffset(2026, 6, 2, 0, 0, 0, TimeSpan.Zero)), row.Transaction?.EffectiveAt);
    }
}
