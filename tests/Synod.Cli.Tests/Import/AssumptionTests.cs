using System.Text;

namespace Synod.Import.Tests;

/// <summary>A running balance proves only the amounts. The dates, the currency, the first row and the end need other proofs.</summary>
public sealed class AssumptionTests
{
    private const string Euro = "--asset EUR";
    private const string Header = "Date,Text,Amount,Balance\n";
    private const string Lines = "2026-03-05,Grocer,-20.00,780.00\n2026-03-09,Rent,-300.00,480.00\n";
    private const string Carried = Header + "2026-03-01,DEVİR,800.00,800.00\n" + Lines;
    private const string Untold = "Date,Amount,Balance\n2026-03-01,800.00,800.00\n2026-03-05,-20.00,780.00\n2026-03-09,-30.00,750.00\n";
    private const string TwoDays = "Statement Date,Entry Date,Text,Amount\n"
        + "2026-01-02,2025-12-18,Tea,-4.00\n2026-01-02,2025-12-22,Bus,-2.00\n";

    private const string Fund = "Date,Asset Name,Asset Currency,Amount,Balance\n"
        + "2026-03-02,Bond fund,USD,-70.00,130.00\n2026-03-09,Gold fund,USD,-25.00,105.00\n";

    private const string Abroad = "Date,Text,Amount,Currency,Balance\n2026-03-02,Tea,-4.00,CHF,96.00\n2026-03-03,Bus,-2.00,USD,94.00\n";
    private const string Sides = "Date,Text,Debit,Debit currency,Credit,Credit currency\n2026-03-02,Tea,-4.00,CHF,,\n";
    private const string Totals = "Date,Text,Income,Expenses,Amount\n2026-03-02,Pay,90.00,34.00,90.00\n"
        + "2026-03-03,Tea,90.00,34.00,-4.00\n2026-03-04,Gas,90.00,34.00,-30.00\n";

    [Theory]
    [InlineData(Carried, "", "? booked DEVİR | not-booked DEVİR")]
    [InlineData(Carried, "--booked DEVİR", "bank 48000 in 3")]
    [InlineData(Carried, "--not-booked DEVİR", "bank -32000 in 2")]
    [InlineData("Opening balance,0.00\n" + Carried, "", "bank 48000 in 3")]
    [InlineData(Header + "2026-03-01,Rent,800.00,800.00\n" + Lines, "", "bank 48000 in 3")]
    [InlineData(Header + "2026-03-01,B/F,,800.00\n" + Lines, "", "? booked B/F | not-booked B/F")]
    [InlineData(Header + "2026-03-01,B/F,,800.00\n" + Lines, "--not-booked B/F", "bank -32000 in 2")]
    [InlineData(Header + "2026-03-05,Tea,-4.00,-94.00\n2026-03-01,Primo,-90.00,-90.00\n", "", "? booked Primo | not-booked Primo")]
    [InlineData(Untold, "", "? booked line 2 | not-booked line 2")]
    [InlineData(Untold, "--not-booked line_2", "bank -5000 in 2")]
    public async Task A_first_row_that_only_brings_the_balance_to_its_amount_is_asked_about(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"{Euro} {answers}"));

    [Theory]
    [InlineData(Carried, "--not-booked DEVİR", "2026-04-01,DEVİR,480.00,480.00", "bank -1000 in 1")]
    [InlineData(Carried, "--not-booked DEVİR", "2026-04-01,NİSAN DEVRİ,480.00,480.00", "stopped by NİSAN DEVRİ")]
    [InlineData(Carried, "--not-booked DEVİR", "2026-04-01,DEVİR,0.00,0.00\n2026-04-02,Pay,480.00,480.00", "bank 47000 in 2")]
    [InlineData(Carried, "--booked DEVİR", "2026-04-01,Pay,480.00,480.00", "bank 47000 in 2")]
    [InlineData(Header + Lines, "", "2026-04-01,DEVİR,480.00,480.00", "stopped by DEVİR")]
    [InlineData(Header + Lines, "", "April,,,\n2026-04-01,DEVİR,480.00,480.00", "stopped by DEVİR")]
    [InlineData(Header + Lines, "", "2026-04-01,Tea,480.00,480.00", "bank 47000 in 2")]
    public async Task Next_months_carried_balance_is_left_out_or_stops_the_import(string file, string answers, string rows, string outcome)
    {
        var map = await Downloads.SavedMapOfAsync(file, $"{Euro} {answers}");
        var next = $"{Header}{rows}\n2026-04-03,Tea,-10.00,470.00\n";

        Assert.Equal(outcome, await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes(next)));
    }

    [Theory]
    [InlineData("26-03-02 26-03-25", "? dates dmy | dates ymd")]
    [InlineData("26.03.20 26.03.27 26.04.02", "? dates dmy | dates ymd")]
    [InlineData("11/03/02 11/03/04", "? dates dmy | dates mdy | dates ymd")]
    [InlineData("020326 250326", "? dates dmy | dates ymd")]
    [InlineData("03022026 03042026", "? dates dmy | dates mdy")]
    [InlineData("03.04.2026 03.09.2026", "? dates dmy | dates mdy")]
    [InlineData("26-Mar-02 26-Mar-25", "? dates dmy | dates ymd")]
    [InlineData("26MAR02 26MAR25", "? dates dmy | dates ymd")]
    public async Task Two_orders_that_fit_are_a_question_and_the_only_one(string dates, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(DatedBy(dates), Euro));

    [Theory]
    [InlineData("26-03-02 26-03-25", "--dates ymd", "2026-03-02 2026-03-25")]
    [InlineData("26.03.20 26.03.27 26.04.02", "--dates ymd", "2026-03-20 2026-03-27 2026-04-02")]
    [InlineData("02.03.26 25.03.26", "--dates dmy", "2026-03-02 2026-03-25")]
    [InlineData("26-03-02 26-03-31", "", "2026-03-02 2026-03-31")]
    [InlineData("02.03.26 31.03.26", "", "2026-03-02 2026-03-31")]
    [InlineData("03/02/26 03/25/26", "", "2026-03-02 2026-03-25")]
    [InlineData("03.04.2026 03.25.2026", "", "2026-03-04 2026-03-25")]
    [InlineData("26-Mar-02 26-Mar-25", "--dates ymd", "2026-03-02 2026-03-25")]
    [InlineData("02-Mar-26 31-Mar-26", "", "2026-03-02 2026-03-31")]
    public async Task The_order_is_given_or_is_the_only_one_that_fits(string dates, string answers, string days) =>
        Assert.Equal(days, await DaysOfAsync(DatedBy(dates), answers));

    [Fact]
    public async Task A_second_column_of_dates_is_a_question_unless_it_agrees()
    {
        const string Agreeing = "Value date,Date,Amount\n2026-03-02,2026-03-02 10:00,-4.00\n";

        Assert.Equal("? date-column Statement Date | date-column Entry Date", await Downloads.OutcomeAsync(TwoDays, Euro));
        Assert.Equal("2025-12-18 2025-12-22", await DaysOfAsync(TwoDays, "--date-column entry_date"));
        Assert.Equal("Date", (await Downloads.MapOfAsync(Agreeing, Euro)).EffectiveAt);
    }

    [Fact]
    public async Task A_statement_of_one_day_does_not_show_which_column_dates_the_lines() => Assert.Equal(
        "? date-column Statement Date | date-column Entry Date",
        await Downloads.OutcomeAsync("Statement Date,Entry Date,Text,Amount\n2026-03-02,2026-03-02,Tea,-4.00\n", Euro));

    [Theory]
    [InlineData("--date-column Text", "none of its columns is the date 'Text' of --date-column")]
    [InlineData("--date-column Day", "none of its columns is the date 'Day' of --date-column")]
    [InlineData("--dates ydm", "Use dmy, mdy or ymd.")]
    public async Task An_answer_that_names_no_dates_is_refused(string answers, string message) => Assert.StartsWith(
        message, (await Assert.ThrowsAsync<FormatException>(() => Downloads.MapOfAsync(TwoDays, answers))).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData(Fund, "", "? asset")]
    [InlineData(Fund, "--asset CHF", "? unrelated Asset Currency | asset USD")]
    [InlineData(Fund, "--asset CHF --unrelated Asset_Currency", "bank -9500 in 2")]
    [InlineData(Fund, "--asset USD", "bank -9500 in 2")]
    [InlineData(Abroad, "--asset CHF", "? unrelated Currency | asset USD")]
    [InlineData(Abroad, "--asset CHF --unrelated Currency", "bank -600 in 2")]
    [InlineData(Abroad, "--asset CHF --asset USD", "bank:CHF -400, bank:USD -200 in 2")]
    [InlineData("Date,Amount,Currency,Account currency\n2026-03-02,-4.00,USD,CHF\n", "",
        "? unrelated Currency | unrelated Account currency")]
    public async Task A_column_with_another_currency_than_the_accounts_is_asked_about(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, answers));

    [Theory]
    [InlineData("2026-03-03,Pay,,,90.00,CHF\n", "bank 8600 in 2", "bank 8600 in 2")]
    [InlineData("2026-03-03,Pay,,,90.00,USD\n", "bank:CHF -400, bank:USD 9000 in 2", "bank -400 in 1, refused 3")]
    [InlineData("2026-03-03,Bus,-2.00,USD,,\n", "bank:CHF -400, bank:USD -200 in 2", "bank -400 in 1, refused 3")]
    public async Task Debit_and_credit_may_each_have_a_column_for_their_currency(string line, string suggested, string bySavedMapping)
    {
        var saved = await Downloads.MapOfAsync(Sides, "");

        Assert.Equal(suggested, await Downloads.OutcomeAsync(Sides + line, ""));
        Assert.Equal(bySavedMapping, await Downloads.OutcomeAsync(saved, Encoding.UTF8.GetBytes(Sides + line)));
    }

    [Theory]
    [InlineData("\"Opening Balance: 800.00 EUR\"\n\"Closing Balance: 1,180.00 EUR\"\n", "700.00 is missing between the balances")]
    [InlineData("Closing Balance: 1,180.00 EUR\n", "700.00 is missing at the end: the closing balance is 1,180.00 in line 1")]
    [InlineData("Closing balance 180.00\n", "300.00 is missing at the end")]
    [InlineData("Closing balance,180.00\n", "300.00 is missing at the end")]
    public async Task Lines_that_do_not_reach_the_closing_balance_stop_the_import(string titles, string objection) => Assert.StartsWith(
        objection, await Downloads.ObjectionAsync(await Downloads.MapOfAsync(Header + Lines, Euro), titles + Header + Lines),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("Closing balance: 480.00 EUR\n", true)]
    [InlineData("Opening balance: 800.00\n", true)]
    [InlineData("Mwanzo: 800.00\nMwisho: 480.00\n", true)]
    [InlineData("Mwanzo: 800.00\nMwisho: 180.00\n", false)]
    [InlineData("Giro\nClosing balance on 2026-04-20: 180.00\n", false)]
    public async Task A_figure_above_the_table_that_the_lines_do_not_reach_needs_a_yes(string titles, bool isProved)
    {
        var (_, run) = await Downloads.TryAsync(Encoding.UTF8.GetBytes(titles + Header + Lines), Euro);

        Assert.Equal(isProved, run!.Confirmation is null);
        Assert.Equal(isProved, !run.Checks[0].Detail.EndsWith("do not end at the 180.00 in line 2", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Mwisho: 480.00\n" + Header + Lines)]
    [InlineData("Mwanzo: 800.00\nMwisho: 480.00\n" + Header + Lines)]
    [InlineData("Closing balance on 2026-03-31: 480.00\n" + Header + Lines)]
    [InlineData("Mwanzo: 800.00\nMwisho: 480.00\nDate,Text,Amount\n2026-03-05,Grocer,-20.00\n2026-03-09,Rent,-300.00\n")]
    [InlineData("Mwanzo: 900.00\nMwisho: 480.00\n" + Header
        + "2026-03-09,Rent,-300.00,480.00\n2026-03-05,Grocer,-20.00,780.00\n2026-03-02,Gas,-100.00,800.00\n")]
    public async Task A_later_file_that_is_cut_off_stops_whatever_its_figures_are_called(string file)
    {
        var map = await Downloads.SavedMapOfAsync(file, Euro);
        var cutOff = string.Join('\n', file.Split('\n')[..^2]);

        Assert.Null(await Downloads.ObjectionAsync(map, file));
        Assert.StartsWith("the lines do not end at the ", await Downloads.ObjectionAsync(map, cutOff), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_figure_that_the_first_file_did_not_reach_stops_no_later_one()
    {
        const string Limited = "Kikomo: 2,000.00\n" + Header + Lines;

        Assert.Null(await Downloads.ObjectionAsync(await Downloads.SavedMapOfAsync(Limited, Euro), Limited));
    }

    [Fact]
    public async Task A_debt_in_the_text_of_a_title_does_not_stop_a_saved_mapping()
    {
        const string Card = "Date,Text,Amount\n2026-03-02,Tea,4.00\n";
        var saved = await Downloads.MapOfAsync(Card, Euro + " --positive out");

        Assert.Null(await Downloads.ObjectionAsync(saved, "Previous balance: 10.00\nClosing balance: 14.00\n" + Card));
    }

    [Theory]
    [InlineData("", "? amount Income | amount Expenses | amount Amount")]
    [InlineData("--amount Amount", "bank 5600 in 3")]
    public async Task Columns_that_would_refuse_every_line_bring_the_question_for_the_amount(string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(Totals, $"{Euro} {answers}"));

    [Fact]
    public async Task A_mapping_that_books_nothing_does_not_ask_for_a_yes()
    {
        var (_, run) = await Downloads.TryAsync("Date,Amount\n2026-03-02,-4.00 USD\n"u8.ToArray(), Euro);

        Assert.Contains("is not in the currency EUR", run!.Confirmation!.Text, StringComparison.Ordinal);
        Assert.Equal("amount", Assert.Single(run.Confirmation.Readings).Option);
    }

    [Theory]
    [InlineData("Deposit,60.00,", "Purchase,-15.00,", "wallet 4500 in 2")]
    [InlineData("Deposit,-15.00,", "Purchase,60.00,", "wallet 4500 in 2")]
    [InlineData("Deposit,60.00,", "Purchase,15.00,", "stopped by Purchase")]
    [InlineData("Deposit,60.00,", "Gift,15.00,", "wallet 7500 in 2")]
    [InlineData("Ada,60.00,CR", "Shoes,-15.00,", "wallet 4500 in 2")]
    [InlineData("Shoes,60.00,", "Shoes,15.00,CR", "stopped by CR")]
    public async Task The_words_of_a_credit_normal_account_fit_a_wallet_or_a_debt(string first, string second, string outcome)
    {
        var map = ImportMap.Parse("""
            { "version": 2, "assets": ["EUR/2"], "dates": { "Date": { "format": "yyyy-MM-dd" } },
              "transaction": { "id": "w:{#}", "texts": ["Text"], "account": "wallet",
                               "amount": { "column": "Amount" }, "effectiveAt": "Date" },
              "accounts": [{ "match": "*", "overdraft": "unlimited" }], "rules": [{ "from": "income", "to": "expenses" }] }
            """);
        var file = $"Date,Text,Amount,Mark\n2026-03-02,{first}\n2026-03-03,{second}\n";

        Assert.Equal(outcome, await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes(file)));
    }

    // Each line takes one more euro than the line before, so the balances fit only one order of the lines.
    private static string DatedBy(string dates) =>
        Header + string.Concat(dates.Split(' ').Select((date, i) => $"{date},Tea,-{i + 1}.00,{100 - ((i + 1) * (i + 2) / 2)}.00\n"));

    private static async Task<string> DaysOfAsync(string file, string answers)
    {
        var rows = await Maps.ReadAsync(await Downloads.MapOfAsync(file, $"{Euro} {answers}"), Encoding.UTF8.GetBytes(file));
        return string.Join(' ', rows.Select(row => row.Transaction!.EffectiveAt.ToString()![..10]));
    }
}
