using System.Text;

namespace Synod.Import.Tests;

/// <summary>MT940, camt and OFX as banks write them, and their opening and closing balances.</summary>
public class DialectTests
{
    private const string Opening = ":20:A\n:25:77\n:60F:C260301EUR1,00\n";
    private const string Paid = Opening + ":61:260302D4,00NTRFNONREF\n";
    private const string March = Paid + ":62F:D260331EUR3,00\n-\n";
    private const string Entry = "<Ntry><Amt Ccy='EUR'>5</Amt><CdtDbtInd>CRDT</CdtDbtInd><ValDt><Dt>2026-03-02</Dt></ValDt><TxDtls>"
        + "<Refs><EndToEndId>E-1</EndToEndId></Refs><RmtInf><Strd><CdtrRefInf><Ref>RF18</Ref></CdtrRefInf></Strd></RmtInf></TxDtls></Ntry>";

    [Theory]
    [InlineData("260302D4,00NIT NONREF")]
    [InlineData("2603020302DR4,00//5501")]
    [InlineData("260302    DR4,NMSCNONREF//")]
    [InlineData("260302D000000000004.00NMSC17")]
    [InlineData("2603020302D4NTRF02-03-2026 10:05")]
    [InlineData("260302D3,00NTRF03-02-2026 10:05\n:61:260302D1,00N105NONREF//K7", 2)]
    [InlineData("2603020302DR4,00S   X\n:NS:01Tea")]
    [InlineData("2603020302DR\n4,00N062NONREF")]
    [InlineData("260302RC4,00NTRFNONREF\n:61:260303EC9,00NTRFNONREF")]
    public async Task A_line_of_MT940_needs_only_date_direction_and_amount(string line, int lines = 1) =>
        Assert.Equal($"bank -400 in {lines}", await Downloads.OutcomeAsync($"{Opening}:61:{line}\n:86:Tea\n", "--gaps allow"));

    [Theory]
    [InlineData("260302D4")]
    [InlineData("260302D1.004,00NTRF")]
    [InlineData("2603024,00NTRF")]
    public async Task A_line_of_MT940_with_a_doubtful_amount_is_refused(string line) =>
        Assert.Contains(line, (await Assert.ThrowsAsync<FormatException>(() => Downloads.OutcomeAsync($"{Paid}:61:{line}", ""))).Message);

    [Theory]
    [InlineData("\r")]
    [InlineData("@@")]
    [InlineData("\r\n ")]
    public async Task Fields_of_MT940_are_parted_in_several_ways(string parting) =>
        Assert.Equal("bank -400 in 1", await Downloads.OutcomeAsync(("940\n" + March).Replace("\n", parting), ""));

    [Theory]
    [InlineData(March, null)]
    [InlineData(Paid + ":86:At 16\n:25:37 Card\n:62F:D260331EUR4,00",
        "1.00 is missing in the statement of 77 up to 2026-03-31 (line 1): the lines come to -4.00, the balances to -5.00")]
    [InlineData(":25:77\n:60F:C260401EUR7,00\n:62F:C260430EUR7,00\n" + March, null)]
    [InlineData(Paid + ":62F:D260331EUR9,00",
        "6.00 is missing in the statement of 77 up to 2026-03-31 (line 1): the lines come to -4.00, the balances to -10.00")]
    [InlineData(March + ":60F:C260501EUR7,00\n:62F:C260531EUR7,00",
        "10.00 is missing before the statement of 77 up to 2026-05-31 (no lines): it opens with 7.00, "
        + "and the one before closes with -3.00")]
    [InlineData(Paid, "the statement of 77 from 2026-03-01 (line 1) has no closing balance: it may be cut off")]
    public async Task MT940_is_held_to_its_balances(string file, string? warning) => Assert.Equal(warning, await ObjectionAsync(file));

    [Theory]
    [InlineData("BkToCstmrStmt", "Stmt", "OPBD 1|CLBD 6|CLAV 9", null)]
    [InlineData("BkToCstmrStmt", "Stmt", "CLBD 8|PRCD 1", "2.00")]
    [InlineData("BkToCstmrAcctRpt", "Rpt", "ITBD 1|ITBD 9", "3.00")]
    [InlineData("BkToCstmrAcctRpt", "Rpt", "OPBD 1", null)]
    [InlineData("BkToCstmrDbtCdtNtfctn", "Ntfctn", "", null)]
    public async Task All_three_kinds_of_camt_are_read_and_held_to_their_balances(string root, string part, string balances, string? gap)
    {
        var stated = balances.Split('|', StringSplitOptions.RemoveEmptyEntries).Select(balance =>
            $"<Bal><Tp><CdOrPrtry><Cd>{balance[..4]}</Cd></CdOrPrtry></Tp><Amt Ccy='EUR'>{balance[5..]}</Amt></Bal>");
        var pending = Entry.Replace("<ValDt>", "<Sts>PDNG</Sts><ValDt>");
        var file = $"<Document><{root}><{part}>{string.Concat(stated)}{Entry}{pending}</{part}></{root}></Document>";

        Assert.Equal("bank 500 in 1", await Downloads.OutcomeAsync(file, "--gaps allow"));
        Assert.Equal(gap, (await ObjectionAsync(file))?.Split(' ')[0]);
        Assert.Equal(["E-1", "RF18"], (await FirstAsync(file)).Line.References);
    }

    [Theory]
    [InlineData("6.00", "20260331", null)]
    [InlineData("5.00", "20260331", "1.00")]
    [InlineData("5.00", "20260415", null)]
    public async Task OFX_is_held_to_a_balance_of_its_last_day(string balance, string day, string? gap)
    {
        var file = Ofx.Of("a -4.00").Replace(
            "</STMTRS>",
            $"<DTEND>20260331<LEDGERBAL><BALAMT>{balance}<DTASOF>{day}</LEDGERBAL><BAL><NAME>Opening balance<VALUE>10</BAL></STMTRS>");

        Assert.Equal(gap, (await ObjectionAsync(file))?.Split(' ')[0]);
    }

    [Theory]
    [InlineData("JPY", "bank 280000 in 1", false)]
    [InlineData("EUR", " in 0, refused 2", true)]
    public async Task Three_digits_after_a_mark_are_remarked_only_if_they_are_refused(string asset, string outcome, bool isRemarked)
    {
        const string file = "Date,Text,Withdrawal,Deposit\n2026/03/13,Salary,,\"280,000\"\n";

        var remarks = (await Downloads.SuggestAsync(Encoding.UTF8.GetBytes(file), $"--asset {asset}")).Remarks.Values;

        Assert.Equal(isRemarked, remarks.Any(remark => remark.Contains("two ways", StringComparison.Ordinal)));
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"--asset {asset}"));
    }

    [Fact]
    public async Task CDATA_in_OFX_is_text() => Assert.Contains(
        "A & <b>&amp;[1] Co", (await FirstAsync(Ofx.Of("a -4.00").Replace("Shop", "A &amp; <![CDATA[<b>&amp;[1]]]> Co"))).Texts);

    [Theory]
    [InlineData("</STMTTRN>", "bank -600 in 2")]
    [InlineData("</STMTTRN>\n</STMTRS></OFX>", "bank -400 in 1, refused 2")]
    public async Task A_transaction_of_OFX_without_its_end_is_not_lost(string missing, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(Ofx.Of("a -4.00|b -2.00").Replace(missing, ""), ""));

    private static async Task<string?> ObjectionAsync(string file) =>
        await Downloads.ObjectionAsync(await Downloads.MapOfAsync(file, ""), file);

    private static async Task<MappedRow> FirstAsync(string file) =>
        (await Maps.ReadAsync(await Downloads.MapOfAsync(file, ""), Encoding.UTF8.GetBytes(file)))[0];
}
