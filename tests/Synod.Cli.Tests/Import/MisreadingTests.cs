using System.Text;

namespace Synod.Import.Tests;

/// <summary>Layouts that are easy to misread, or to refuse without need.</summary>
public sealed class MisreadingTests
{
    private const string Answers = "--asset EUR --positive in --fee extra";
    private const string Fees = "\n2025-03-18,50.00,1.00,2.00,3.00\n2025-03-19,50.00,1.00,4.00,";
    private const string TwoAccounts = "\n2025-03-18,-4.00,Current\n2025-03-19,-2.00,Savings\n";

    [Theory]
    [InlineData("Date,Amount,Fixed Fee,Card Fee,Total Fees" + Fees + "6.00", "bank 9100, fees 900 in 2")]
    [InlineData("Date,Amount,Fixed Fee,Card Fee,Fee" + Fees + "5.00", "bank 9200, fees 800 in 2")]
    [InlineData("Date,Amount,Fixed Fee,Card Fee,Bank Fee" + Fees + "6.00", "bank 8300, fees 1700 in 2")]
    [InlineData("Date,Amount,Source Account" + TwoAccounts, "? accounts Source Account | accounts none")]
    [InlineData("Date,Amount,Bank Account Name" + TwoAccounts, "? accounts Bank Account Name | accounts none")]
    [InlineData("Date,Amount,Payee Bank Account" + TwoAccounts, "bank -600 in 2")]
    [InlineData("Date,Amount\n2025:03:18 09:30:00,-4.00\n", "bank -400 in 1")]
    [InlineData("Date,Amount\n18:03:2025,-4.00\n", "bank -400 in 1")]
    [InlineData("Date,Amount\n04:03:2025,-4.00\n", "? dates dmy | dates mdy")]
    [InlineData("Date,Amount\n6/12/2025 17:42,-4.00\n30/11/2025 23:38:11,-2.00\n", "bank -600 in 2")]
    [InlineData("Date,Amount\n30/11/2025 23:38:11,-2.00\n6/12/2025 9:05,-4.00\n", "bank -600 in 2")]
    [InlineData("Date,Amount\n11/30/2025 11:38:11 PM,-2.00\n12/6/2025 9:05 AM,-4.00\n", "bank -600 in 2")]
    public async Task A_file_is_read_rightly_or_brings_a_question(string file, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, Answers));

    [Fact]
    public async Task An_unknown_format_of_dates_is_named() => Assert.Contains(
        "'25W12' in line 2",
        (await Assert.ThrowsAsync<FormatException>(() => Downloads.OutcomeAsync("Date,Amount\n25W12,-4.00\n", Answers))).Message);

    [Fact]
    public async Task A_mapping_that_merges_accounts_or_adds_a_total_stops_the_import()
    {
        const string fees = "Date,Amount,Fixed Fee,Card Fee,Total Fees" + Fees + "1.00";
        var one = BankFormats.Of("mt940", "");
        var (map, two) = (await Downloads.MapOfAsync(one, ""), one + one.Replace(":25:77", ":25:78", StringComparison.Ordinal));

        Assert.Contains("'77' and '78' in 'account' go to one account", await Downloads.ObjectionAsync(map, two));
        Assert.Null(await Downloads.ObjectionAsync(await Downloads.MapOfAsync(two, ""), two));
        var saved = await Downloads.MapOfAsync(fees, Answers) with { IsConfirmed = null };
        Assert.Contains("adds 'Total Fees'", await Downloads.ObjectionAsync(saved, fees));
    }

    [Theory]
    [InlineData("camt", "<TxDtls><Ustrd>Dues 😀</Ustrd></TxDtls>")]
    [InlineData("csv", "会费😀")]
    public async Task A_long_text_is_cut_in_the_metadata_only(string format, string part)
    {
        var file = BankFormats.Of(format, string.Concat(Enumerable.Repeat(part, 1_000)));

        var row = (await Maps.ReadAsync(await Downloads.MapOfAsync(file, Answers), Encoding.UTF8.GetBytes(file))).Single(r => !r.IsIgnored);

        Assert.Contains(row.Transaction!.Metadata.Pairs, pair => pair.Value.EndsWith('…'));
        Assert.Equal(1_000, row.Texts.Single().Count(char.IsHighSurrogate));
    }
}
