using System.Text;

namespace Synod.Import.Tests;

/// <summary>A mapping accounts for the whole file. An unread part raises a question for a new mapping, and stops a later import.</summary>
public sealed class WholeFileTests
{
    private const string Wallet = """
        取引日,出金金額（円）,入金金額（円）,取引内容,取引方法
        2026/04/13 09:00:00,-,"10,000",チャージ,ウォレット残高
        2026/04/14 12:10:00,"1,500",-,支払い,ウォレット残高
        2026/04/16 18:30:00,"4,800",-,支払い,VISA
        2026/04/20 08:15:00,"2,000",-,支払い,ウォレット残高

        """;

    private const string Dashes =
        "Date,Text,Paid in,Paid out,Instalment type\n2026-04-13,Top-up,100.00,-,-\n2026-04-14,Diner,-,43.00,one\n";

    private const string Trades = """
        Date,Type,CCY,Gross Amount,Fee,Net Amt.
        13/04/2026,Deposit,EUR,1000.00,0.00,1000.00
        15/04/2026,Buy,EUR,504.00,4.00,500.00
        22/04/2026,Sell,EUR,212.00,2.00,210.00
        """;

    private const string Period = """
        Fra dato;;01.04.2026;;
        ;;;;
        Salgsdato;Salgssted;Brutto;Gebyr;Netto
        14.04.2026;Kiosk;500,00;-7,50;492,50
        15.04.2026;Kiosk;250,00;-3,75;246,25
        """;

    private const string LastLine = """
        Date,Text,Paid out,Paid in,Balance
        2026-04-13,Salary,,900.00,1000.00
        2026-04-14,Rent,450.00,,550.00
        2026-04-20,Fee,,,538.00
        """;

    private const string Report = """
        Summary,SettlementDate,Gross,Fee,Net
        Summary,22.04.2026,750.00,-11.25,738.75
        Sale,SalesDate,Order,Gross,Fee,Net
        Sale,14.04.2026,A-1,500.00,-7.50,492.50
        Sale,15.04.2026,A-2,250.00,-3.75,246.25
        """;

    private const string Broker = """
        Action,Time,Total,Currency (Total)
        Deposit,2026-01-13 08:00:00,1000.00,EUR
        Market buy,2026-01-15 09:30:12,340.00,EUR
        Market buy,2026-01-19 10:05:00,290.00,EUR
        Limit sell,2026-02-20 15:00:00,180.00,EUR
        Withdrawal,2026-03-02 12:00:00,-100.00,EUR
        """;

    private const string Records = """
        DATE,RECORD_TYPE,DESCRIPTION,NET_CREDIT_AMOUNT,NET_DEBIT_AMOUNT
        2026-05-14,carry,,4200.00,0.00
        2026-05-14,release,payout,0.00,4000.00
        2026-05-15,release,payment,180.00,0.00
        2026-05-18,release,payment,120.00,0.00
        """;

    private const string Taxed = """
        date,name,amount,fee,tax,currency
        2026-03-02,Ada,1000.00,,,EUR
        2026-03-04,Acme,-530.00,-1.00,,EUR
        2026-03-16,Acme,40.00,,-10.00,EUR
        2026-03-23,Acme,380.00,-1.00,-26.00,EUR
        """;

    [Theory]
    [InlineData(Wallet, "--asset JPY", "? booked VISA | not-booked VISA")]
    [InlineData(Wallet, "--asset JPY --not-booked VISA", "bank 6500 in 3")]
    [InlineData(Dashes, "--asset EUR", "bank 5700 in 2")]
    [InlineData(Trades, "--out Buy --in Sell", "? outgoing gross | outgoing net")]
    [InlineData(Trades, "--out Buy --in Sell --outgoing gross", "bank 70600, fees 600 in 3")]
    [InlineData(Trades, "--out Buy --in Sell --outgoing net", "bank 71000, fees -200 in 3")]
    [InlineData(Period, "--asset NOK", "bank 73875, fees 1125 in 2")]
    [InlineData(LastLine, "--asset EUR", "? gaps allow")]
    [InlineData(Report, "--asset NOK", "? skip Sale, SalesDate, Order, Gross, Fee, Net | skip Summary, SettlementDate, Gross, Fee, Net")]
    [InlineData(Report, "--asset NOK --skip Summary,_SettlementDate,_Gross,_Fee,_Net", "bank 73875, fees 1125 in 2")]
    [InlineData(Broker, "--positive in", "? booked Market buy | in Market buy | out Market buy | not-booked Market buy")]
    [InlineData(Broker, "--positive in --out Market_buy", "bank 45000 in 5")]
    [InlineData(Records, "--asset ARS", "? booked carry | not-booked carry")]
    [InlineData(Records, "--asset ARS --not-booked carry", "bank -370000 in 3")]
    [InlineData(Taxed, "--positive in --fee extra", "? unrelated tax | deduct tax | add tax")]
    [InlineData(Taxed, "--positive in --fee extra --deduct tax", "bank 85200, fees 200 in 4")]
    public async Task A_file_is_right_or_gets_a_question_that_names_the_cause(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, answers));

    [Theory]
    [InlineData("2026/05/02 09:00:00,500,-,返却,ウォレット残高\n", "bank 6000 in 4")]
    [InlineData("2026/05/02 09:00:00,500,-,支払い,VISA\n", "bank 6500 in 3")]
    [InlineData("2026/05/02 09:00:00,500,-,支払い,JCB\n", "stopped by JCB")]
    [InlineData("取引日,返金,理由\n2026/05/02,500,破損\n", "stopped by 取引日, 返金, 理由")]
    public async Task A_later_file_stops_only_for_something_new(string more, string outcome)
    {
        var map = await Downloads.MapOfAsync(Wallet, "--asset JPY --not-booked VISA");

        Assert.Equal(outcome, await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes(Wallet + more)));
    }

    [Fact]
    public async Task Balances_that_prove_a_later_file_account_for_its_new_kinds()
    {
        const string First = "Date,Type,Text,Amount,Balance\n2026-03-02,Card,Tea,-4.00,96.00\n2026-03-03,Card,Bus,-2.00,94.00\n";
        var map = await Downloads.MapOfAsync(First, "--asset EUR");

        Assert.Equal("bank -700 in 3", await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes(First + "2026-03-04,Fee,,-1.00,93.00\n")));
    }

    [Theory]
    [InlineData("2026-04-01,Zorp,,950.00,950.00\n", "stopped by Zorp")]
    [InlineData("2026-04-01,Zorp,,50.00,950.00\n", "stopped by Zorp")]
    [InlineData("2026-04-01,Zorp,,50.00,900.00\n2026-04-01,Zorp,,50.00,950.00\n", "bank 9600 in 3")]
    [InlineData(",,Opening balance,,900.00\n2026-04-01,Zorp,,50.00,950.00\n", "bank 4600 in 2")]
    [InlineData("2026-04-01,Card purchase,,-50.00,950.00\n", "bank -5400 in 2")]
    public async Task A_new_kind_in_the_first_line_needs_a_balance_that_checks_it(string start, string outcome)
    {
        const string Header = "Date,Type,Text,Amount,Balance\n";
        var map = await Downloads.MapOfAsync(Header + "2026-03-02,Card,Tea,-4.00,96.00\n2026-03-03,Card,Bus,-2.00,94.00\n", "--asset EUR");
        var file = Header + start + "2026-04-02,Card,Tea,-4.00,946.00\n";

        Assert.Equal(outcome, await Downloads.OutcomeAsync(map, Encoding.UTF8.GetBytes(file)));
    }

    [Fact]
    public async Task A_net_change_answers_the_questions_that_it_can()
    {
        var (suggestion, _) = await Downloads.TryAsync(Encoding.UTF8.GetBytes(Taxed), "--positive in", netChange: "852.00");

        Assert.Empty(suggestion.Questions);
        Assert.Equal("tax", Assert.Single(suggestion.Document.Transaction.Extras!).Column);
    }

    [Theory]
    [InlineData("IST", "+05:30", "2026-03-31T20:30:00")]
    [InlineData("CST", "+08:00", "2026-03-31T18:00:00")]
    public async Task An_ambiguous_time_zone_is_a_question(string zone, string offset, string utc)
    {
        var file = $"Date,Amount\n2026-04-01 02:00:00 {zone},-4.00\n";

        var map = await Downloads.MapOfAsync(file, $"--asset EUR --zone {zone}={offset}");
        var row = Assert.Single(await Maps.ReadAsync(map, Encoding.UTF8.GetBytes(file)));

        Assert.Equal("? zone", await Downloads.OutcomeAsync(file, "--asset EUR"));
        Assert.StartsWith(utc, row.Transaction!.EffectiveAt.ToString(), StringComparison.Ordinal);
    }
}
