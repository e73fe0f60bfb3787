using System.Text;

namespace Synod.Import.Tests;

/// <summary>A skipped table ends at the next header, and a row of texts among the lines is no header.</summary>
public sealed class SeveralTablesTests
{
    private const string Summary = "Account,Statement date,Balance\nGiro,2026-03-31,950.00\n";
    private const string Answers = "--asset EUR --skip Account,_Statement_date,_Balance";
    private const string Header = "Date,Text,Amount,Balance\n";
    private const string Lines = "2026-03-02,Tea,-4.00,996.00\n2026-03-03,Hat,-46.00,950.00\n";

    [Theory]
    [InlineData("")]
    [InlineData(",,,,,\n")]
    public async Task A_row_of_texts_between_lines_begins_no_table(string below)
    {
        var file = "Date,Payee,Type,Country,Amount,Balance\n2026-03-02,Tea,,,-4.00,96.00\n2026-03-03,Cafe,,,-2.00,94.00\n"
            + $",Cafe Ltd,Card payment,Germany,,\n{below}2026-03-04,Hat,,,-40.00,54.00\n";

        Assert.Equal("bank -4600 in 3", await Downloads.OutcomeAsync(file, "--asset EUR"));
    }

    [Theory]
    [InlineData(",Opening balance,,1000.00\n")]
    [InlineData("Opening balance,,,1000.00\n")]
    [InlineData(",,,\nMarch,,,\n")]
    public async Task A_skipped_table_ends_at_a_header_above_undated_rows(string undated) =>
        Assert.Equal("bank -5000 in 2", await Downloads.OutcomeAsync(Summary + Header + undated + Lines, Answers));

    [Fact]
    public async Task The_lines_below_a_skipped_table_in_the_middle_are_booked()
    {
        var map = await Downloads.MapOfAsync(Summary + Header + Lines, Answers);
        var file = Header + Lines + Summary + Header + ",Brought forward,,950.00\n2026-04-01,Bus,-2.00,948.00\n";

        Assert.Equal("bank -5200 in 3", await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes(file)));
    }

    [Theory]
    [InlineData("Day,Order,Sum,Rest\n,Opening balance,,950.00\n", "Day, Order, Sum, Rest")]
    [InlineData(",Order,Sum,Rest\n", "Order, Sum, Rest")]
    public async Task Another_table_is_found_above_an_undated_row_and_without_a_name_for_its_date(string header, string name)
    {
        var map = await Downloads.MapOfAsync(Header + Lines, "--asset EUR");
        var file = Header + Lines + header + "2026-04-01,Bus,-2.00,948.00\n";

        Assert.Equal($"stopped by {name}", await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes(file)));
    }

    [Theory]
    [InlineData("Holder,Ada,Giro\n,,\nPrinted,2026-03-31,950.00\n" + Header + Lines)]
    [InlineData("Holder,Ada,Giro\nDate,Amount\n2026-03-02,-4.00\n2026-03-03,-46.00\n")]
    public async Task A_title_begins_no_table(string file) =>
        Assert.Equal("bank -5000 in 2", await Downloads.OutcomeAsync(file, "--asset EUR --positive in"));
}
