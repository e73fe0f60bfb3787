using System.Text;

namespace Synod.Import.Tests;

/// <summary>What a mapping of version 2 can say.</summary>
public class StatementMapTests
{
    private const string Map = """
        {
          "version": 2,
          "file": { "encoding": "utf-8" },
          "assets": ["EUR/2"],
          "dates": { "Day": { "format": "d/M/yyyy" } },
          "transaction": {
            "id": "bank:{#}", "same": ["Day", "Text"],
            "account": "bank",
            "amount": { "column": "Amount", "decimal": "." },
            "effectiveAt": "Day",
            "metadata": { "text": "{Text}" }
          },
          "ignore": ["zero", { "State": ["pending"] }],
          "accounts": [{ "match": "*", "normalSide": "debit", "overdraft": "unlimited" }],
          "rules": [
            { "when": { "Text": { "contains": ["rent", "lease"] } }, "to": "home" },
            { "when": { "Text": { "pattern": "^inv \\d+$" } }, "from": "customers:{Text}" },
            { "from": "income", "to": "expenses" }
          ]
        }
        """;

    private const string Header = "Day,Text,Amount,State,Balance\n";

    [Theory]
    [InlineData("1/2/2026,The RENT,-9.00,,", "home", "bank")]
    [InlineData("1/2/2026,Rent back,9.00,,", "bank", "income")]
    [InlineData("1/2/2026,Inv 7,9.00,,", "bank", "customers:Inv_207")]
    [InlineData("1/2/2026,Inv 7x,9.00,,", "bank", "income")]
    [InlineData("1/2/2026,Tea,-9.00,,", "expenses", "bank")]
    public async Task Rules_name_the_other_side_by_a_part_of_a_text_or_a_pattern(string line, string debit, string credit)
    {
        var row = Assert.Single(await ReadAsync(line));

        Assert.Equal("", row.Problem);
        Assert.Equal((debit, credit), (row.Transaction!.Transfers[0].Debit.Value, row.Transaction.Transfers[0].Credit.Value));
    }

    [Theory]
    [InlineData("1/2/2026,Tea,-9.00,Pending,", "State is 'Pending'")]
    [InlineData(",Tea,,PENDING,", "State is 'PENDING'")]
    [InlineData("1/2/2026,Tea,0.00,,", "zero")]
    public async Task Lines_are_left_out_on_purpose(string line, string reason)
    {
        var row = Assert.Single(await ReadAsync(line));

        Assert.True(row.IsIgnored);
        Assert.Contains(reason, row.Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("31/2/2026,Tea,-9.00,,", "Day: '31/2/2026' is not a date written as d/M/yyyy")]
    [InlineData("31/12/1969,Tea,-9.00,,", "Day: 1969-12-31 is before 1970")]
    [InlineData("1/2/2026,Tea,nine,,", "Amount: 'nine' is not a number such as 1,234.05")]
    [InlineData("1/2/2026,Tea,\"9,00\",,", "Amount: '9,00' has the decimal mark ',', but the mapping has '.'")]
    [InlineData("1/2/2026,Tea", "2 columns")]
    [InlineData("1/2/2026,Tea,-9.00,,,,x", "7 columns")]
    public async Task A_refused_line_says_which_value_and_what_was_expected(string line, string reason) =>
        Assert.Contains(reason, Assert.Single(await ReadAsync(line)).Problem, StringComparison.Ordinal);

    [Fact]
    public async Task The_header_may_be_written_otherwise_and_stand_lower_and_twice()
    {
        const string header = " amount ;STATE;day;TEXT;Balance;\n";
        var rows = await ReadAsync(
            "my bank\n\n" + header + "-9.00;;1/2/2026;Tea;;\n;;;;;\n" + header + "-8.00;;1/2/2026;Tea;;;\n", header: "");

        Assert.Equal([900, 800], rows.Select(r => (int)r.Transaction!.Transfers[0].Amount.Value));
    }

    // An id depends on a line's values, not on their format. So a file that a spreadsheet has saved again adds no transactions.
    [Fact]
    public async Task Lines_without_ids_are_known_again_however_they_are_written()
    {
        var one = Assert.Single(await ReadAsync("1/2/2026,Tea  room,-9.00,,"));
        var other = Assert.Single(await ReadAsync("01/02/2026,\" tea room \",(9),,77"));
        var third = Assert.Single(await ReadAsync("1/2/2026,Tea room,-9.01,,"));

        Assert.Equal(one.Transaction!.Id, other.Transaction!.Id);
        Assert.NotEqual(one.Transaction.Id, third.Transaction!.Id);
    }

    [Theory]
    [InlineData("\"version\": 2,", "\"version\": 2, \"csv\": {},", "csv")]
    [InlineData("[\"EUR/2\"]", "[]", "'assets'")]
    [InlineData("[\"EUR/2\"]", "[\"EUR/2\", \"USD/2\"]", "'currency'")]
    [InlineData("[\"EUR/2\"]", "[\"?\"]", "open question")]
    [InlineData("\"d/M/yyyy\"", "\"?\"", "open question")]
    [InlineData("\"utf-8\"", "\"klingon\"", "klingon")]
    [InlineData("\"encoding\": \"utf-8\"", "\"format\": \"pdf\"", "'pdf'")]
    [InlineData("\"encoding\": \"utf-8\"", "\"order\": \"random\"", "'random'")]
    [InlineData("\"same\": [\"Day\", \"Text\"],", "", "'same'")]
    [InlineData("{#}", "{Text}", "'same'")]
    [InlineData("\"decimal\": \".\"", "\"decimal\": \"'\"", "'decimal'")]
    [InlineData("\"column\": \"Amount\",", "\"column\": \"Amount\", \"in\": \"a\", \"out\": \"b\",", "an amount needs")]
    [InlineData("\"column\": \"Amount\",", "\"column\": \"Amount\", \"positive\": \"up\",", "'positive'")]
    [InlineData("\"zero\"", "\"pending\"", "'ignore'")]
    [InlineData("\"contains\"", "\"like\"", "'Text'")]
    [InlineData("^inv", "(", "cannot be used")]
    [InlineData("\"to\": \"home\"", "\"when\": {}", "when")]
    [InlineData(", \"to\": \"home\"", "", "'from'")]
    public void A_mapping_that_makes_no_sense_is_refused_with_the_place(string old, string changed, string reason)
    {
        Assert.Contains(old, Map, StringComparison.Ordinal);

        var exception = Assert.Throws<FormatException>(() => ImportMap.Parse(Map.Replace(old, changed, StringComparison.Ordinal)));

        Assert.Contains(reason, exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_of_another_format_is_called_by_its_name()
    {
        var exception = await Assert.ThrowsAsync<FormatException>(() => Maps.ReadAsync(ImportMap.Parse(Map), "%PDF-1.7"u8.ToArray()));

        Assert.Contains("this is a PDF, and the mapping is for a table of text", exception.Message, StringComparison.Ordinal);
    }

    private static Task<IReadOnlyList<MappedRow>> ReadAsync(string lines, string header = Header) =>
        Maps.ReadAsync(ImportMap.Parse(Map), Encoding.UTF8.GetBytes(header + lines));
}
