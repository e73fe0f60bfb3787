namespace Synod.Import.Tests;

/// <summary>A camt, MT940 or OFX file has records with an amount that are no statement lines.</summary>
public sealed class UnreadRecordTests
{
    private static readonly string[] Formats = ["ofx", "camt", "mt940"];

    [Fact]
    public async Task The_trades_and_dividends_of_a_broker_are_named()
    {
        const string Buy = "<BUYSTOCK><INVBUY><INVTRAN><FITID>b</INVTRAN><UNITS>10<TOTAL>-600.00</INVBUY><BUYTYPE>BUY</BUYSTOCK>";
        const string File = "OFXHEADER:100\n\n<OFX><INVSTMTRS><CURDEF>USD<INVACCTFROM><ACCTID>1</INVACCTFROM><INVTRANLIST>"
            + "<INVBANKTRAN><STMTTRN><DTPOSTED>20251103<TRNAMT>1000.00<FITID>a</STMTTRN><SUBACCTFUND>CASH</INVBANKTRAN>"
            + Buy + Buy + "<INCOME><INVTRAN><FITID>c</INVTRAN><TOTAL>12.00</INCOME></INVTRANLIST>"
            + "<INV401KBAL><TOTAL>412.00</INV401KBAL></INVSTMTRS></OFX>";

        var objection = await Downloads.ObjectionAsync(await Downloads.MapOfAsync(File, ""), File);

        Assert.Equal(
            "2 records of the kind 'BUYSTOCK' have amounts such as -600.00, and only statement lines are read\n"
            + "a record of the kind 'INCOME' has the amount 12.00, and only statement lines are read",
            objection);
        Assert.Equal("? skip INCOME", await Downloads.OutcomeAsync(File, "--skip BUYSTOCK"));
        Assert.Equal("bank 100000 in 1", await Downloads.OutcomeAsync(File, "--skip BUYSTOCK --skip INCOME"));
    }

    [Theory]
    [InlineData("camt", "<Ntry>", "<TxsSummry><TtlNtries><TtlNetNtry><Amt>7</Amt></TtlNetNtry></TtlNtries></TxsSummry>")]
    [InlineData("camt", "<Ntry>", "<Intrst><Tax><Amt Ccy='EUR'>1.00</Amt></Tax></Intrst>")]
    [InlineData("mt940", "-\n", ":64:C250331EUR107,\n:65:C250401EUR107,\n:90C:1EUR7,\n:86:EUR7,00 were received\n")]
    [InlineData("ofx", "</STMTRS>", "<AVAILBAL><BALAMT>107<DTASOF>20250331</AVAILBAL>")]
    public async Task Balances_and_sums_stop_no_import(string format, string before, string record)
    {
        var file = BankFormats.Of(format, "").Replace(before, record + before, StringComparison.Ordinal);

        Assert.Null(await Downloads.ObjectionAsync(await Downloads.MapOfAsync(file, ""), file));
    }

    [Fact]
    public async Task No_unknown_record_with_an_amount_passes_in_silence()
    {
        for (var seed = 1; seed <= Effort.Of(45, 1_500); seed++)
        {
            var random = new Random(seed);
            var format = Formats[seed % Formats.Length];
            var plain = BankFormats.Of(format, "");
            var (euros, cents) = (random.Next(1, 10_000), random.Next(10, 100));
            var name = "X" + new string(random.GetItems<char>("ABCDEFGH", 5));
            string Any(params string[] texts) => texts[random.Next(texts.Length)];
            var (before, record) = format switch
            {
                "ofx" => (Any("<STMTTRN>", "</BANKTRANLIST>"), $"<{name}><FITID>y<{Any("TRNAMT", "TOTAL")}>{euros}.{cents}</{name}>"),
                "camt" => (Any("<Acct>", "<Ntry>", "</Stmt>"), $"<{name}><Dtls><Amt Ccy='EUR'>{euros}.{cents}</Amt></Dtls></{name}>"),
                _ => (Any(":61:", ":62F:"), $":{random.Next(66, 80)}:{Any("250318C", "250318EUR", "D", "")}{euros},{cents}\n"),
            };
            var file = plain.Replace(before, record + before, StringComparison.Ordinal);

            var objection = await Downloads.ObjectionAsync(await Downloads.MapOfAsync(plain, ""), file);

            Assert.Matches($"^a record of the kind '({name}|:..:)' has the amount {euros}[.,]{cents},", objection);
        }
    }
}
