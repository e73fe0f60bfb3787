using System.Text;

namespace Synod.Import.Tests;

/// <summary>An import says whether anything confirms its reading, and explains a figure that differs.</summary>
public class CheckTests
{
    private const string Checked = "the file's own sums agree";
    private const string Uncovered = "not checked: no balances in the file cover its lines";
    private const string Misfit = "not checked: the file's balances do not fit its lines";
    private const string Plain = "Date,Text,Amount (EUR)\n2026-03-02,Rent,-1200.00\n2026-03-03,Bus,-34.00\n";
    private const string Running = "Date,Text,Amount (EUR),Balance\n2026-03-02,Tea,-4.00,96.00\n2026-03-03,Bus,-2.00,94.00\n";
    private const string Swift = ":20:X\n:25:1\n:60F:C260202EUR10,00\n:61:2602030203D4,00NTRFNONREF\n:86:Tea\n:62F:C260203EUR";
    private const string Wallet = "Date,Text,Amount,Currency\n2026-03-02,Tea,-4.00,EUR\n2026-03-03,Bus,-2.00,CHF\n";
    private const string Sales = "Date,Text,Amount (EUR),Status\n2026-03-02,Hat,40.00,Paid\n2026-03-03,Cap,9.00,Paid\n";
    private const string Waiting = Sales + "2026-03-04,Bag,7.00,Pending\n2026-03-05,Pin,1.00,Pending\n2026-03-06,Box,3.00,Failed\n";
    private const string Royalties = "Date,Gross amount,Tax withheld,Payment\n2026-03-02,€80.00,€8.00,€72.00\n2026-03-03,€9.00,€1.00,€8.00";
    private const string Settled = "Date,Text,Amount (EUR)\n2026-03-02,Sale,244100\n2026-03-03,Sale,78112\n2026-03-04,Payout,-322212\n";
    private const string Card = "Date,Text,Amount (EUR)\n2026-03-02,Tea,4.00\n2026-03-03,Hat,40.00\n2026-03-04,Repaid,-9.00\n";
    private const string Abroad = " currency,Currency\n2026-03-02,4.00,Hat,NOK,EUR\n2026-03-03,2.00,Cap,EUR,EUR\n";

    [Theory]
    [InlineData(Plain, Uncovered)]
    [InlineData("Opening balance,2000.00\n" + Plain + ",Closing balance,766.00\n", Checked)]
    [InlineData("Opening balance,2000.00\n" + Plain + ",Closing balance,700.00\n", Misfit)]
    [InlineData("Opening balance,9.00\n" + Plain + "2026-03-04,Pay,1234.00\n,Closing balance,9.00\n",
        "not checked: equal opening and closing balances fit any unit and sign")]
    [InlineData(Running, Checked)]
    [InlineData(Running + "2026-03-04,Tea,-4.00,50.00\n", Misfit)]
    [InlineData(Running + "2026-03-04,Tea,-4.00,\n", "not checked: the file's balances cover only 2 of its 3 lines")]
    [InlineData(Running + "2026-03-04,Tea,much,90.00\n", "not checked: the file has refused lines")]
    [InlineData(Swift + "6,00\n", Checked)]
    [InlineData(Swift + "5,00\n", Misfit)]
    [InlineData("Date,Amount,Currency,Balance\n2026-03-02,-4.00,EUR,6.00\n2026-03-03,-2.00,CHF,8.00\n2026-03-04,-1.00,EUR,5.00\n",
        Uncovered, Checked)]
    public async Task An_account_is_checked_only_if_balances_cover_all_its_lines(string file, params string[] details) =>
        Assert.Equal(details, (await RunAsync(file, "--gaps allow")).Checks.Select(check => check.Detail));

    [Fact]
    public async Task A_foreign_line_in_a_statement_brings_a_warning()
    {
        static string Money(string currency) => $"<Amt Ccy='{currency}'>5.00</Amt><CdtDbtInd>CRDT</CdtDbtInd>";
        static string Balance(string code) =>
            $"<Bal><Tp><CdOrPrtry><Cd>{code}</Cd></CdOrPrtry></Tp>{Money("EUR")}<Dt><Dt>2026-03-02</Dt></Dt></Bal>";

        var run = await RunAsync(
            "<?xml version='1.0'?><Document xmlns='urn:iso:std:iso:20022:tech:xsd:camt.053.001.02'><BkToCstmrStmt><Stmt>"
            + $"{Balance("OPBD")}{Balance("CLBD")}<Ntry>{Money("CHF")}<Sts>BOOK</Sts><BookgDt><Dt>2026-03-02</Dt></BookgDt></Ntry>"
            + "</Stmt></BkToCstmrStmt></Document>", "--gaps allow");

        Assert.EndsWith("cannot be checked: its balances are in EUR, and it has a line in CHF", run.Warning, StringComparison.Ordinal);
        Assert.Null(Assert.Single(run.Checks).CheckedBy);
    }

    [Fact]
    public async Task Lines_that_the_mapping_leaves_out_are_not_added_up()
    {
        var file = Swift.Replace(":62F:", ":61:2602030203C6,00NTRFNONREF\n:86:Info\n:62F:", StringComparison.Ordinal) + "6,00\n";
        var content = Encoding.UTF8.GetBytes(file);
        var document = MapChanges.Ignore(MapChanges.Condition("text", ["Info"]))((await Downloads.SuggestAsync(content, "")).Document);

        var run = await Downloads.RunAsync(MapVersion2.Read(document), content);

        Assert.Null(run.Warning);
        Assert.Equal(Checked, Assert.Single(run.Checks).Detail);
    }

    [Theory]
    [InlineData(Plain, "-1234", "-1,234", "-1.234", "-1,234.00", "−1.234,00 €", "EUR -1'234.00", "1 234,0-", "(1,234.00)", "bank = -1234")]
    [InlineData(Wallet, "-4 EUR", "bank:CHF=-2")]
    [InlineData("Date,Journal,Account,Debit (EUR),Credit (EUR)\n2026-03-02,1,Bank,9.00,\n2026-03-02,1,Rent,,9.00\n", "Bank=+9", "Rent=9")]
    public async Task Figures_are_read_as_people_type_them(string file, params string[] figures) =>
        Assert.All((await RunAsync(file, "", figures)).Checks, check => Assert.Equal("net-change", check.CheckedBy));

    [Theory]
    [InlineData(Settled, "--positive in", null, "a sum of zero fits any unit and sign", "0")]
    [InlineData(Settled, "--positive out", null, "a sum of zero fits any unit and sign", "--closing-balance 0")]
    [InlineData(Settled, "--positive in --units minor", null, "confirms the unit, but", "--money-in 3222.12", "--money-out 3222.12")]
    [InlineData(Plain, "", null, "a figure of zero fits any unit", "--money-in 0")]
    [InlineData(Plain, "", "money-out", "checked against your money out", "--money-in 0", "--money-out -1234")]
    [InlineData(Card, "--positive out", null, "does not cover the money out", "--money-in 9")]
    [InlineData(Card, "--positive out", "money-in-and-out", "against your money in and out", "--money-in 9", "--money-out 44")]
    [InlineData(Card, "--positive in", "closing-balance", "unless that is a card's debt", "--closing-balance 35")]
    public async Task A_figure_confirms_only_what_no_other_reading_meets(
        string file, string answers, string? by, string detail, params string[] figures)
    {
        var check = Assert.Single((await RunAsync(file, answers, figures)).Checks);

        Assert.Equal(by, check.CheckedBy);
        Assert.Contains(detail, check.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Settled, "--positive in", "--money-in 3222.12", "--units minor")]
    [InlineData(Card, "--positive in", "--money-out 44", "add up to 9.00 EUR, not 44.00 EUR. The difference is 35.00 EUR. The figure fits")]
    [InlineData(Card, "--positive out", "--closing-balance 35", "keep the mapping and give it as -35.00.")]
    [InlineData(Plain + "2026-03-04,Tea,#VALUE!\n", "", "-1238", "Line 4 is refused (Amount (EUR): '#VALUE!'")]
    [InlineData(Plain + "2026-03-04,Tea,#VALUE!\n2026-03-05,Tea,#REF!\n", "", "--money-out 1242", "Line 4 and 1 more are refused")]
    [InlineData(Plain, "", "-1234.01", "add up to -1,234.00 EUR, not -1,234.01 EUR. The difference is 0.01 EUR. Check the figure")]
    [InlineData(Plain, "", "1234", "opposite sign")]
    [InlineData(Plain, "", "-1200", "Line 3 has that amount.")]
    [InlineData(Plain, "", "-1234 USD", "not an amount in EUR")]
    [InlineData(Plain, "", "1.2 3", "not an amount in EUR")]
    [InlineData(Plain, "", "", "not an amount in EUR")]
    [InlineData(Plain, "", "cash=-1234", "as in 'bank=-1234'")]
    [InlineData(Wallet, "", "-4", "'bank:CHF' by -2.00 CHF, 'bank:EUR' by -4.00 EUR")]
    [InlineData(Wallet, "", "-6 EUR", "The lines of 'bank:CHF' add up to -2.00 CHF.")]
    [InlineData(Waiting, "--positive in", "56", "Line 4 has that amount, and is left out because Status is 'Pending'.")]
    [InlineData(Waiting, "--positive in", "57", "Lines 4, 5 add up to the difference, and are left out because Status is 'Pending'.")]
    [InlineData(Waiting + "End\n", "--positive in", "60", "Lines 4, 5, 6 add up to the difference, and are not booked.")]
    [InlineData(Royalties, "--positive in --unrelated Tax_withheld --unrelated Payment", "80",
        "The column 'Tax withheld' adds up to the difference. The column 'Payment' fits as the amount.")]
    public async Task A_figure_that_does_not_fit_is_explained(string file, string answers, string figure, string message) =>
        Assert.Contains(message, (await Assert.ThrowsAsync<ChoiceException>(() => RunAsync(file, answers, figure))).Message);

    [Theory]
    [InlineData("Date,Amount,Text,Presentment" + Abroad, "", "bank 600 in 2")]
    [InlineData("Date,Amount,Text,Buyer" + Abroad, "", "? unrelated Buyer currency | unrelated Currency")]
    [InlineData("Date,Amount,Text,Buyer" + Abroad, "--unrelated Buyer_currency", "bank 600 in 2")]
    [InlineData(Royalties, "--unrelated Payment", "? unrelated Tax withheld | deduct Tax withheld | add Tax withheld")]
    [InlineData(Royalties, "--unrelated Payment --deduct Tax_withheld", "bank 8000 in 2")]
    [InlineData(Sales + "2026-03-04,Torn,-5.00,Refunded\n", "", "? booked Refunded | not-booked Refunded")]
    [InlineData(Sales + "2026-03-04,Torn,-5.00,Refunded\n", "--booked Refunded", "bank 4400 in 3")]
    public async Task A_sellers_report_is_read_right_or_asked_about(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, "--positive in " + answers));

    [Fact]
    public async Task A_payment_is_dated_by_its_completion_if_the_file_shows_no_difference() => Assert.Equal(
        "Completed Date",
        (await Downloads.MapOfAsync("Started Date,Completed Date,Amount\n2026-03-02,2026-03-02,-€4.00\n", "")).EffectiveAt);

    private static async Task<Rehearsal> RunAsync(string file, string answers, params string[] figures) =>
        await Downloads.RunAsync(await Downloads.MapOfAsync(file, answers), Encoding.UTF8.GetBytes(file), figures);
}
