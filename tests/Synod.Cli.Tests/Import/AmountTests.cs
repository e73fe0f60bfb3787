using System.Text;

namespace Synod.Import.Tests;

/// <summary>Which column is the amount, which way it went, and what a fee takes: proved by other columns, or asked.</summary>
public class AmountTests
{
    private const string Euro = "--asset EUR/2";
    private const string Card = "Date,Merchant,Amount\n2026-03-02,Garage,70.00\n2026-03-03,Bakery,5.00\n2026-03-09,Thank you,-50.00\n";
    private const string Fees = "Date,Text,Amount,Fee\n2026-03-02,Abroad,-50.00,1.50\n2026-03-03,Kiosk,-4.00,0.00\n";
    private const string Unknown = "Date,Text,Amount,Type\n2026-03-02,Wages,90.00,Mapato\n2026-03-03,Kiosk,4.00,Matumizi\n";
    private const string TwoAmounts = "Date,Text,Amount,Total\n2026-03-02,Dinner,-40.00,-44.00\n2026-03-03,Lunch,-10.00,-11.00\n";
    private const string Tip = "Date,Text,Amount,Zz\n2026-03-02,Dinner,-40.00,4.00\n2026-03-03,Bus,-2.00,\n";
    private const string Settled = "Date,Gross Debit,Gross Credit,Net Debit,Net Credit\n2026-03-02,,9.00,,8.00\n2026-03-03,,,5.00,\n";
    private const string Wallet =
        "Date,To,Amount,Funding Source\n2026-03-02,Ana,-40.00,Visa\n2026-03-03,Bo,-2.00,My balance\n2026-03-04,Me,9.00,\n";

    private const string Unnamed = "Date,Text,Charges,Repaid\n2026-03-02,Garage,70.00,\n2026-03-09,Thank you,,50.00\n";

    [Theory]
    [InlineData(Card, "", "? positive in | positive out")]
    [InlineData(Card, "--positive out", "bank -2500 in 3")]
    [InlineData(Card + "2026-03-10,Returned goods,-5.00\n", "", "bank 2000 in 4")]
    [InlineData("Date,Text,Voucher,Amount\n2026-03-02,Wages,-,90.00\n", "", "? positive in | positive out")]
    [InlineData("Date,Text,Amount,Balance\n2026-03-02,Wages,90.00,100.00\n2026-03-03,Gift,5.00,105.00\n", "",
        "? balances funds | balances debt")]
    [InlineData("2026-03-02,Kiosk,4.00,96.00\n2026-03-03,Bus,2.00,94.00\n2026-03-04,Bus,2.50,91.50\n", "", "bank -850 in 3")]
    [InlineData("Date,Text,Amount,Balance\n2026-03-02,Bus,-4.00,104.00\n2026-03-03,Bus,-2.00,106.00\n", "", "? positive in | positive out")]
    [InlineData("Opening balance,100.00\nClosing balance,25.00\nDate,Text,Amount\n2026-03-02,Garage,70.00\n2026-03-03,Tea,5.00\n", "",
        "bank -7500 in 2")]
    [InlineData("Date,Type,Amount\n2026-03-02,Debit,70.00\n2026-03-03,Credit,-5.00\n2026-03-04,Credit,-6.00\n", "", "bank -5900 in 3")]
    [InlineData("Date,Text,Amount\n2026-03-02,Garage,70.00\n2026-03-09,Thank you,50.00 CR\n", "", "bank -2000 in 2")]
    [InlineData("Date,Text,Amount\n2026-03-02,Garage,70.00 Dr\n2026-03-09,Wages,50.00 Cr\n", "", "bank -2000 in 2")]
    public async Task Signs_count_if_half_of_the_lines_have_one_or_another_column_proves_them(
        string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"{Euro} {answers}"));

    [Theory]
    [InlineData("K", "D")]
    [InlineData("C", "D")]
    [InlineData("D", "W")]
    [InlineData("H", "S")]
    [InlineData("Bij", "Af")]
    [InlineData("+", "-")]
    [InlineData("收入", "支出")]
    [InlineData("入金", "出金")]
    [InlineData("입금", "출금")]
    [InlineData("Пополнение", "Списание")]
    public async Task Words_of_many_languages_say_the_direction(string received, string spent) => Assert.Equal(
        "bank 8600 in 2",
        await Downloads.OutcomeAsync($"Date,Text,Amount,Typ\n2026-03-02,Wages,90.00,{received}\n2026-03-03,Kiosk,4.00,{spent}\n", Euro));

    [Theory]
    [InlineData(Unknown, "", "? in Mapato | out Mapato | not-booked Mapato; in Matumizi | out Matumizi | not-booked Matumizi")]
    [InlineData(Unknown, "--in Mapato --out matumizi", "bank 8600 in 2")]
    [InlineData("Date,Payee,Amount\n2026-03-02,A,4.00\n2026-03-03,B,5.00\n", "", "? positive in | positive out")]
    [InlineData("Date,Zz,Amount\n2026-03-02,A,4.00\n2026-03-03,B,5.00\n", "--out A --in B", "bank 100 in 2")]
    [InlineData("Data;Suma;D/K\n2026-03-02;4,00;D\n", "", "bank -400 in 1")]
    [InlineData("Date,Amount,Type\n2026-03-02,4.00,D\n", "", "? positive in | positive out")]
    [InlineData("Date,Amount,Type\n2026-03-02,9.00,Credit\n2026-03-03,4.00,Debit\n2026-03-04,1.00,Fee\n", "",
        "? in Fee | out Fee | not-booked Fee")]
    [InlineData(
        "Date,Amount,Type,Balance\n2026-03-02,9.00,Sale,9.00\n2026-03-03,4.00,Payout,5.00\n2026-03-04,1.00,Sale,6.00\n", "--balances funds",
        "bank 600 in 3")]
    public async Task Other_words_are_proved_or_asked(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"{Euro} {answers}"));

    [Theory]
    [InlineData("Date,Debit,Credit\n2026-03-02,4.00,-\n2026-03-03,--,9.00\n", "", "bank 500 in 2")]
    [InlineData("Date,Debit,Credit\n2026-03-02,-4.00,\n2026-03-03,,9.00\n", "", "bank 500 in 2")]
    [InlineData("Date,Debit,Credit\n2026-03-02,4.00,\n2026-03-03,,-9.00\n", "", "bank 500 in 2")]
    [InlineData("Date,Debit,Credit\n2026-03-02,4.00,\n2026-03-03,6.00,\n2026-03-04,-1.00,\n2026-03-05,,9.00\n", "", "bank 0 in 4")]
    [InlineData("Date,Outflow,Inflow\n2026-03-02,€4.00,€0.00\n2026-03-03,€0.00,\"€1,009.00\"\n", "", "bank 100500 in 2")]
    [InlineData("Date,Debit,Credit,Balance\n2026-03-02,4.00,,14.00\n2026-03-03,,9.00,5.00\n", "", "? in Credit | in Debit")]
    [InlineData("Date,Debit,Credit,Balance\n2026-03-02,4.00,,14.00\n2026-03-03,,9.00,5.00\n", "--in Credit", "bank 500 in 2")]
    [InlineData(Unnamed, "", "? in Charges | in Repaid")]
    [InlineData(Unnamed, "--in Repaid", "bank -2000 in 2")]
    [InlineData("2026-03-02,Garage,70.00,,30.00\n2026-03-09,Wages,,50.00,80.00\n2026-03-10,Tea,2.00,,78.00\n", "", "bank -2200 in 3")]
    public async Task Two_columns_are_read_with_the_signs_that_most_lines_have(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"{Euro} {answers}"));

    [Theory]
    [InlineData("Date,Order,Charged\n2026-03-02,88100231,-4.00\n2026-03-03,88100377,-5.00\n", "", "bank -900 in 2")]
    [InlineData(
        "Date,Zz,Paid,In/Out\n2026-03-02,88100231,4.00,Out\n2026-03-03,88100377,5.00 (2.00 back),Out\n", "", "bank -400 in 1, refused 3")]
    [InlineData("Date,Aa,Bb\n2026-03-02,-1.00,-4.00\n2026-03-03,-7.00,-5.00\n", "", "? amount Aa | amount Bb")]
    [InlineData("Date,Amount,Running total\n2026-03-02,-4.00,6.00\n2026-03-03,-5.00,1.00\n", "", "bank -900 in 2")]
    [InlineData(TwoAmounts, "", "? amount Amount | amount Total")]
    [InlineData(TwoAmounts, "--amount total", "bank -5500 in 2")]
    [InlineData("Date,Original amount,Amount\n2026-03-02,-900,-6.00\n2026-03-03,-5.00,-5.00\n", "", "bank -1100 in 2")]
    [InlineData("Date,Text,\n2026-03-02,Tea,-4.00\n2026-03-03,Bus,-2.00\n", "", "bank -600 in 2")]
    [InlineData(",Date,Name,Amount\nChecking,,,\n,2026-03-02,Tea,-4.00\nTotal for Checking,,,-4.00\n", "", "bank -400 in 1")]
    public async Task The_amount_is_the_one_column_that_can_be_it(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"{Euro} {answers}"));

    [Theory]
    [InlineData("Date,Zz,Exchange rate,Total quantity\n2026-03-02,-4.00,1.08,2.5\n", "", "bank -400 in 1")]
    [InlineData("Date,Amount,Fee %\n2026-03-02,-4.00,1.50\n", "", "bank -400 in 1")]
    [InlineData("Date,Fee,Amount (after fees),Rate\n2026-03-02,0.50,-4.00,1.0\n", "--fee extra", "bank -450, fees 50 in 1")]
    [InlineData("2026-03-02,Cheque,122,-76.00,\n2026-03-03,Wages,,,90.00\n", "", "bank 1400 in 2")]
    [InlineData("Date,Sales,Rebates,Fees,Other,Total\n2026-03-02,9.00,-1.00,-2.00,0,6.00\n2026-03-03,0,0,0,-5.00,-5.00\n", "",
        "bank 100 in 2")]
    [InlineData("Date,Text,Amount,\n2026-03-02,Garage,70.00,\n2026-03-09,Thank you,50.00,CR\n", "", "bank -2000 in 2")]
    [InlineData("Date,SKU,Amount\n2026-03-02,CUP,-4.00\n", "", "bank -400 in 1")]
    [InlineData(Settled, "", "? amount Net Credit | amount Gross Credit")]
    [InlineData(Settled, "--amount Net_Credit", "bank 300 in 2")]
    [InlineData(Tip, "", "? unrelated Zz | deduct Zz | add Zz")]
    [InlineData(Tip, "--unrelated Zz", "bank -4200 in 2")]
    [InlineData(Tip, "--deduct Zz", "bank -4600 in 2")]
    [InlineData(Tip, "--add zz", "bank -3800 in 2")]
    [InlineData("Date,Amount,Tip,Balance\n2026-03-02,-2.00,,98.00\n2026-03-03,-40.00,-4.00,54.00\n", "", "bank -4600 in 2")]
    [InlineData(Wallet, "", "? not-booked Visa | booked Visa")]
    [InlineData(Wallet, "--not-booked Visa", "bank 700 in 2")]
    public async Task Counts_are_no_money_and_other_columns_are_proved_or_asked(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"{Euro} {answers}"));

    [Theory]
    [InlineData("Date;Amount;Text\n2026-03-02;-4,00;Tea;green\n2026-03-03;-2,00;Bus;to;town\n", "bank -600 in 2")]
    [InlineData("Date,Amount,Text\n2026-03-02,-4.00,Tea\n2026-03-03,-1,200.00,Rent\n", "bank -400 in 1, refused 3")]
    [InlineData("2026-03-02;Tea;-4,00\n2026-03-03;Bus, tram;-2,00\n", "bank -600 in 2")]
    [InlineData("20260302\tTea\t-4,00\n20260303\tBus\t-2,00\n", "bank -600 in 2")]
    public async Task The_amount_is_found_under_a_short_header_or_none(string file, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, Euro));

    [Fact]
    public async Task Numbers_of_orders_are_never_the_amount()
    {
        var failure = await Assert.ThrowsAsync<FormatException>(
            () => Downloads.OutcomeAsync("Date,Text,Zz\n2026-03-02,Tea,88100231\n2026-03-03,Bus,88100377\n", Euro));

        Assert.Contains("--amount", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Fees, "", "? fee extra | fee included")]
    [InlineData(Fees, "--fee extra", "bank -5550, fees 150 in 2")]
    [InlineData(Fees, "--fee included", "bank -5400 in 2")]
    [InlineData("Date,Amount,Fee,Balance\n2026-03-02,-4.00,0.00,96.00\n2026-03-03,-50.00,-1.50,44.50\n", "", "bank -5550, fees 150 in 2")]
    [InlineData("Date,Amount,Fee,Balance\n2026-03-02,-4.00,0.00,96.00\n2026-03-03,-50.00,1.50,46.00\n", "", "bank -5400 in 2")]
    [InlineData("Date,Gross,Fee,Net\n2026-03-02,80.00,-2.00,78.00\n2026-03-03,10.00,0.00,10.00\n", "", "bank 8800, fees 200 in 2")]
    [InlineData("Date,Gross,Fee,Net\n2026-03-02,80.00,2.00,78.00\n2026-03-03,-80.00,-2.00,-78.00\n", "", "bank 0, fees 0 in 2")]
    [InlineData("Datum;Brutto;Abzug;Netto\n2026-03-02;80,00;-2,00;78,00\n", "", "bank 7800, fees 200 in 1")]
    [InlineData("Date,Gross,Fee,Fee tax,Net\n2026-03-02,80.00,2.00,0.40,77.60\n", "", "bank 7760, fees 240 in 1")]
    [InlineData("Datum;Netto;MwSt;Brutto\n2026-03-02;-100,00;-19,00;-119,00\n", "--unrelated MwSt", "bank -11900 in 1")]
    [InlineData("Date,Gross,Net\n2026-03-02,-80.00,-78.00\n", "", "? amount Gross | amount Net")]
    public async Task A_fee_is_proved_by_the_net_amount_or_the_balance_or_asked(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"{Euro} {answers}"));

    [Theory]
    [InlineData("Date,Gross,Fee,Net\n", "2026-03-02,-5.00,0.00,-5.00", "2026-04-02,80.00,-2.00,78.00", "bank 7800, fees 200 in 1")]
    [InlineData("Date,Amount,Fee\n", "2026-03-02,-5.00,0.00", "2026-04-02,80.00,-2.00", " in 0, refused 2")]
    [InlineData("Date,Debit,Credit\n", "2026-03-02,,5.00", "2026-04-02,-4.00,", "bank -400 in 1")]
    [InlineData("Date,Amount,Status\n", "2026-03-02,-5.00,Completed", "2026-04-02,-4.00,Denied\n2026-04-02,-4.00,Hmm", " in 0, refused 3")]
    public async Task A_mapping_does_not_guess_what_its_own_file_did_not_show(string header, string first, string next, string outcome) =>
        Assert.Equal(
            outcome, await Downloads.OutcomeAsync(await Downloads.MapOfAsync(header + first, Euro), Encoding.UTF8.GetBytes(header + next)));

    [Fact]
    public async Task A_question_says_what_each_answer_makes_of_a_line()
    {
        var suggestion = await Downloads.SuggestAsync(Encoding.UTF8.GetBytes(Card), Euro);

        Assert.Equal(
            "Is a positive amount in 'Amount' incoming or outgoing money? "
            + "With --positive in, line 2 brings 70.00 EUR into bank; with --positive out, line 2 takes 70.00 EUR out of bank.",
            Assert.Single(suggestion.Questions).Text);
    }
}
