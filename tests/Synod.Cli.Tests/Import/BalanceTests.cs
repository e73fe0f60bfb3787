using System.Text;

namespace Synod.Import.Tests;

/// <summary>A table is held to its own balances, and a row that states one is no booking.</summary>
public class BalanceTests
{
    private const string Euro = "--asset EUR";
    private const string Header = "Date,Text,Amount,Balance\n";
    private const string Whole = Header + "2026-03-02,Tea,-4.00,2096.00\n2026-03-03,Bus,-2.00,2094.00\n";
    private const string Gap = Whole + "2026-03-05,Tea,-4.00,590.00\n";
    private const string Missing = "1,500.00 is missing before line 4: its balance is 590.00, and the lines lead to 2,090.00";
    private const string Card = Header + "2026-03-02,Tea,4.00,104.00\n2026-03-03,Hat,40.00,144.00\n2026-03-04,Repaid,-9.00,135.00\n";
    private const string Plain = "Date,Text,Amount\n";
    private const string Lines = "2026-03-02,Tea,-4.00\n2026-03-03,Bus,-2.00\n";

    [Theory]
    [InlineData(Whole, null)]
    [InlineData(Gap, Missing)]
    [InlineData("Date,Text,Amount,Zz\n2026-03-05,Tea,-4.00,80.00\n2026-03-03,Bus,-2.00,94.00\n2026-03-02,Tea,-4.00,96.00\n",
        "10.00 is missing after line 2: its balance is 80.00, and the lines lead to 90.00")]
    [InlineData("Opening balance,100.00\n" + Plain + Lines + ",Closing balance,94.00\n", null)]
    [InlineData("Opening balance,100.00\n" + Plain + Lines + ",Closing balance,90.00\n",
        "4.00 is missing between the balances in lines 1 and 5: the lines come to -6.00, the balances to -10.00")]
    [InlineData("Date,Text,Debit,Credit\n2026-03-01,Opening balance,,1.00\n2026-03-02,Tea,4.00,\n2026-03-31,Closing balance,3.00,\n", null)]
    public async Task A_refusal_names_the_missing_amount_and_its_place(string file, string? warning) =>
        Assert.Equal(warning, await Downloads.ObjectionAsync(await Downloads.MapOfAsync(file, Euro), file));

    [Fact]
    public async Task A_gap_stops_an_import_unless_the_mapping_allows_gaps()
    {
        var map = await Downloads.MapOfAsync(Whole, Euro);

        Assert.Equal(Missing, await Downloads.ObjectionAsync(map, Gap));
        Assert.Equal(Missing, await Downloads.ObjectionAsync(map with { Balance = null }, Gap));
        Assert.Equal(Missing, (await Downloads.RunAsync(map with { AllowsGaps = true }, Encoding.UTF8.GetBytes(Gap))).Warning);
    }

    [Fact]
    public async Task An_answer_that_the_balances_contradict_stops_the_import() => Assert.Contains(
        "in and out are swapped", await Downloads.ObjectionAsync(await Downloads.MapOfAsync(Whole, Euro + " --positive out"), Whole));

    [Theory]
    [InlineData(Card, "--positive out", -3500)]
    [InlineData(Card, "--balances debt", -3500)]
    [InlineData(Card + "2026-03-05,Repaid,-140.00,5.00 CR\n", "--positive out", 10500)]
    [InlineData(Header + "2026-03-02,Tea,-4.00,104.00\n2026-03-03,Bus,-2.00,106.00\n", "--positive in", -600)]
    [InlineData(Header + "2026-03-02,Tea,4.00,-104.00\n2026-03-03,Bus,2.00,-106.00\n", "--positive out", -600)]
    [InlineData("Opening balance,100.00\n" + Plain + "2026-03-02,Tea,4.00\n,Closing balance,104.00\n", "--positive out", -400)]
    [InlineData(Whole, "--positive out --balances debt", 600)]
    public async Task The_balances_of_a_card_prove_its_mapping(string file, string answers, int change)
    {
        var (_, run) = await Downloads.TryAsync(Encoding.UTF8.GetBytes(file), $"{Euro} {answers}");

        Assert.Equal((null, null), (run!.Confirmation, run.Warning));
        Assert.Equal(($"{change}", "balances"), (run.Checks[0].NetChange, run.Checks[0].CheckedBy));
    }

    [Fact]
    public async Task A_debt_is_checked_for_gaps_and_for_a_change_of_signs()
    {
        const string Gapped = Card + "2026-03-05,Bus,2.00,150.00\n";
        var map = await Downloads.MapOfAsync(Card, Euro + " --positive out");

        Assert.Equal("? gaps allow", await Downloads.OutcomeAsync(Gapped, Euro + " --positive out"));
        Assert.Equal(
            "13.00 is missing before line 5: its balance is 150.00, and the lines lead to 137.00",
            await Downloads.ObjectionAsync(map, Gapped));
        Assert.Contains(
            "in and out are swapped",
            await Downloads.ObjectionAsync(map, Header + "2026-04-02,Tea,-4.00,139.00\n2026-04-03,Bus,-2.00,141.00\n"));
    }

    [Fact]
    public async Task A_debt_whose_lines_mostly_come_in_is_a_question() =>
        Assert.Equal("? balances debt", await Downloads.OutcomeAsync(Whole, Euro + " --positive out"));

    [Fact]
    public async Task A_marked_figure_in_a_row_of_balances_proves_the_mapping()
    {
        const string File = "Date;Debit;Credit;Text\n2026-03-01;;1.100,00|;Opening balance\n2026-03-02;4,00;;Tea\n2026-03-03;;9,00;Gift\n"
            + "2026-03-31;;1.105,00;Closing balance\n";

        var (_, run) = await Downloads.TryAsync(Encoding.UTF8.GetBytes(File), Euro);

        Assert.Equal((null, "500", "balances"), (run!.Confirmation, run.Checks[0].NetChange, run.Checks[0].CheckedBy));
    }

    [Fact]
    public async Task Gaps_in_most_lines_are_a_question_and_a_short_refusal()
    {
        var file = Header + string.Concat(Enumerable.Repeat("2026-03-02,Tea,-4.00,1.00\n", 100));

        var map = await Downloads.MapOfAsync(file, Euro + " --unrelated Balance");
        var places = (await Downloads.ObjectionAsync(map with { Unrelated = null }, file))!.Split("; ");

        Assert.Equal("? unrelated Balance", await Downloads.OutcomeAsync(file, Euro));
        Assert.Equal(["the balances do not fit in 99 places altogether"], places[5..]);
        Assert.Null(await Downloads.ObjectionAsync(map, file));
    }

    [Theory]
    [InlineData(Header + "2026-03-02,Tea,4.00,96.00\n2026-03-03,Bus,2.00,94.00\n2026-03-05,Tea,4.00,50.00\n", "bank -1000 in 3")]
    [InlineData("Date,Amount,Zz,Balance\n2026-03-02,-5.00,-4.00,96.00\n2026-03-03,-2.50,-2.00,94.00\n", "bank -600 in 2")]
    [InlineData("Date,Aa,Bb,Balance\n2026-03-02,-5.00,-4.00,96.00\n2026-03-03,-2.00,-2.00,94.00\n", "? amount Aa | amount Bb")]
    public async Task Balances_choose_the_reading_despite_a_gap_or_a_name(string file, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, Euro + " --gaps allow"));

    [Theory]
    [InlineData("SALDO INIZIALE", "|SALDO FINALE", "", "bank -600 in 2")]
    [InlineData("Kontostand am 1.3.", "Kontostand am 31.3.", "", "bank -600 in 2")]
    [InlineData("Mwanzo", "Mwisho", "", "? not-booked Mwisho | booked Mwisho; not-booked Mwanzo | booked Mwanzo")]
    [InlineData("Mwanzo", "Mwisho", "--not-booked Mwanzo --not-booked Mwisho", "bank -600 in 2")]
    [InlineData("Mwanzo", "Closing balance", "", "? not-booked Mwanzo | booked Mwanzo")]
    [InlineData("Wages", "Gift", "--booked Wages --booked Gift", "bank 18800 in 4")]
    public async Task A_row_that_repeats_the_sum_is_left_out_or_asked(string first, string last, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(Month(first, last), $"{Euro} {answers}"));

    [Theory]
    [InlineData(Whole + "2026-03-31,Mwisho,2094.00,2094.00\n", "? not-booked Mwisho | booked Mwisho")]
    [InlineData(Whole + "2026-03-31,New Balance,-94.00,2000.00\n", "bank -10000 in 3")]
    [InlineData(Plain + Lines + "2026-03-31,Saldo,500.00\n", "? not-booked Saldo | booked Saldo")]
    [InlineData(Plain + Lines + "Saldo al 31/03,,500.00\n", "bank -600 in 2")]
    [InlineData(Plain + Lines + "2026-03-31,Cake,-6.00\n", "bank -1200 in 3")]
    [InlineData("Own account," + Header + "A,2026-03-02,Tea,-4.00,-4.00\nB,2026-03-02,Tea,-4.00,-4.00\n", "bank:A -400, bank:B -400 in 2")]
    public async Task Neither_a_word_nor_a_sum_alone_drops_a_dated_line(string file, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, Euro));

    [Fact]
    public async Task The_mapping_leaves_out_the_balances_of_the_next_month_too()
    {
        var map = await Downloads.MapOfAsync(Month("Saldo al 1 marzo", "Saldo al 31 marzo"), Euro);

        Assert.Equal(
            "bank -600 in 2", await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes(Month("Saldo al 1 aprile", "Saldo al 30 aprile"))));
    }

    private static string Month(string first, string last) => $"{Plain}2026-03-01,{first},100.00\n{Lines}2026-03-31,{last},94.00\n";
}
