using System.Text.Json;

namespace Synod.Import.Tests;

/// <summary>An import keeps all that a file says.</summary>
public sealed class LostDataTests
{
    private const string Answers = "--asset USD --positive in";

    [Theory]
    [InlineData("Amount,Fees & Taxes,Net", "$35.00,--,$35.00", "--,-$1.40,-$1.40", "", "bank 3360 in 2")]
    [InlineData("Amount,Fees & Taxes,Net", "$35.00,--,$35.00", "--,--,--", "", "bank 3500 in 1, refused 3")]
    [InlineData("Amount,Fee", "35.00,", ",1.40", "--fee extra", "bank 3360, fees 140 in 2")]
    [InlineData("Amount,Fee", "35.00,", ",0.00", "--fee extra", "bank 3500 in 1, refused 3")]
    [InlineData("Amount,Paid out", "35.00,", ",30.00", "--amount Amount --deduct Paid_out", "bank 500 in 2")]
    public async Task A_line_with_other_money_needs_no_amount(string header, string sale, string line, string answers, string outcome) =>
        Assert.Equal(
            outcome, await Downloads.OutcomeAsync($"Date,{header}\n2026-03-14,{sale}\n2026-03-15,{line}\n", $"{Answers} {answers}"));

    [Fact]
    public async Task A_payout_with_only_a_net_amount_is_no_fee()
    {
        var map = await Downloads.MapOfAsync("Date,Amount,Fees & Taxes,Net\n2026-03-14,$35.00,-$1.00,$34.00\n", Answers);
        var next = "Date,Amount,Fees & Taxes,Net\n2026-04-14,$35.00,-$1.00,$34.00\n2026-04-15,--,--,-$30.00\n"u8.ToArray();

        Assert.Equal("bank 400, fees 100 in 2", await Downloads.OutcomeAsync(map, next));
    }

    [Fact]
    public async Task A_fee_does_not_hide_an_amount_in_an_unread_column()
    {
        var map = await Downloads.MapOfAsync("Date,Amount,Fee\n2026-03-14,35.00,1.00\n", $"{Answers} --fee extra");

        Assert.Equal(
            "stopped by Paid out", await Downloads.OutcomeAsync(map, "Date,Amount,Fee,Paid out\n2026-04-14,,1.00,30.00\n"u8.ToArray()));
    }

    [Fact]
    public async Task Two_accounts_in_a_Hungarian_file_are_asked_about() => Assert.Equal(
        "? accounts Számlaszám | accounts none",
        await Downloads.OutcomeAsync(
            "Számlaszám;Dátum;Összeg\n1177301600000001;2026-03-14;-1200\n1177301600000002;2026-03-15;-900\n", "--asset HUF"));

    [Fact]
    public async Task Every_property_of_a_row_survives_the_reversal_of_its_file()
    {
        var row = new TableRow(0, "", [], "");
        foreach (var property in typeof(TableRow).GetProperties().Where(property => property.CanWrite))
        {
            object[] values = [7L, true, property.Name, new[] { property.Name, "two\nlines" }];
            property.SetValue(row, values.Single(property.PropertyType.IsInstanceOfType));
        }

        TableRow[] rows = [row, new(8, "", [], "")];
        using var scratch = new MemoryStream();
        var reversed = await ReversedRows.ReadAsync(rows.ToAsyncEnumerable(), scratch).ToArrayAsync();

        Assert.Equal(JsonSerializer.Serialize(rows.Reverse()), JsonSerializer.Serialize(reversed));
    }
}
