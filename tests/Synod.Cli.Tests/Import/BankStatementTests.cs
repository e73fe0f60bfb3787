using System.Globalization;
using System.Text;
using Synod.Ledger;

namespace Synod.Import.Tests;

/// <summary>The references and balances that a reconciliation reads from a file.</summary>
public sealed class BankStatementTests
{
    private const string Euro = "--asset EUR --positive in";
    private const string Full = "Payment for the goods on bill ";
    private const string Table = "Date,Text,Amount\n2025-03-18,Tea,-4.00\n2025-03-20,Bus,-2.00\n";
    private const string Card = "Date,Text,Amount,Balance\n2025-03-18,Tea,4.00,14.00\n2025-03-20,Bus,2.00,16.00\n";

    [Theory]
    [InlineData("ofx", "<CHECKNUM>0005512", "5512")]
    [InlineData("ofx", "<NAME>Cheque<CHECKNUM>2025", "2025")]
    [InlineData("ofx", "<REFNUM>B-51<SRVRTID>B-52<EXTDNAME>B-53<FITID>B-54", "B-51|B-52|B-53|B-54")]
    [InlineData("ofx", "<NAME>" + Full + "55<MEMO>12 thanks", "5512")]
    [InlineData("mt940", "B-51//B-52\nB-53\n:86:Goods\n:86:B-54", "B-51|B-52|B-53|B-54")]
    [InlineData("mt940", "\n:86:051?20KREF+B-51?21MREF+B-52?22B-53?23Goods", "B-51|B-52|B-53")]
    [InlineData("mt940", "\n:86:051?20SVWZ+Goods on the bill B-55?2112?22Thanks", "B-5512")]
    [InlineData("mt940", "\n:86:020~20B-51~21B-\n52", "B-51|B-52")]
    [InlineData("mt940", "\n:86:" + Full + "55\n12", "5512")]
    [InlineData("mt940", "\n:86:" + Full + "5512\n5513", "5512|5513")]
    [InlineData("mt940", "\n:86:" + Full + "B\n-51", "B-51")]
    [InlineData("camt", "<NtryRef>B-51</NtryRef><AcctSvcrRef>B-52</AcctSvcrRef><Btch><PmtInfId>B-53</PmtInfId></Btch>", "B-51|B-52|B-53")]
    [InlineData("camt", "<Refs><ChqNb>5512</ChqNb><InstrId>B-51</InstrId><Prtry><Ref>B-52</Ref></Prtry></Refs>", "5512|B-51|B-52")]
    [InlineData("camt", "<TxDtls><Ustrd>" + Full + "55</Ustrd><Ustrd>12</Ustrd><AddtlTxInf>B-51</AddtlTxInf></TxDtls>", "5512|B-51")]
    [InlineData("Transaction ID", "ch_5512", "ch_5512")]
    [InlineData("csv", "EREF+B-51SVWZ+Goods", "B-51")]
    [InlineData("csv", Full + "55\n12", "5512")]
    public async Task Every_field_for_a_reference_names_a_posting(string format, string fields, string references)
    {
        var line = (await ReadAsync(BankFormats.Of(format, fields))).Lines.Single();

        Assert.All(references.Split('|'), reference => Assert.True(Names(line, reference), reference));
    }

    [Theory]
    [InlineData("RF18539007547034", "RF18 5390 0754 7034", true)]
    [InlineData("paid rf18 5390 0754 7034.", "RF18539007547034", true)]
    [InlineData("+++123/4567/89002+++", "123456789002", true)]
    [InlineData("00000000001234567897", "12345 67897", true)]
    [InlineData("bills 5512,5513", "5512", true)]
    [InlineData("takings 2025-03-17", "2025-03-17", true)]
    [InlineData("Cheque no. 2025", "2025", true)]
    [InlineData("Ref 2025/0017", "2025", false)]
    [InlineData("paid on 17.03.2025", "2025", false)]
    [InlineData("born 17.03.1987", "1987", false)]
    [InlineData("rent March 2025", "2025", false)]
    [InlineData("paid on 2025-03-17", "2025-03", false)]
    [InlineData("USD 5512.40", "5512", false)]
    [InlineData("RF18 5390 0754 7034", "5390", false)]
    [InlineData("bill 55\n12 boxes", "5512", false)]
    public void Groups_do_not_matter_and_a_part_of_another_number_names_nothing(string text, string reference, bool names) =>
        Assert.Equal(names, Names(new BankLine(TransactionId.Parse("l"), new(2025, 3, 18), 1) { Text = text }, reference));

    [Fact]
    public async Task A_column_that_was_empty_in_the_sample_counts_and_a_counter_does_not()
    {
        const string start = "Date,ID,Amount,Check Number\n2025-03-18,7001,-4.00,";

        var line = (await ReadAsync(start + "5512", sample: start)).Lines.Single();

        Assert.Equal((true, false), (Names(line, "5512"), Names(line, "7001")));
    }

    // The ids are those that f1e92d2 gives these lines.
    [Theory]
    [InlineData("mt940", "B-51//B-52\nB-53\n:86:051?20EREF+B-51?21SVWZ+Goods\n:86:More", "bank:c1b8aaeab8304c297b74")]
    [InlineData("mt940", "\n:86:" + Full + "55\n12 B\n-51", "bank:05a2cfb2364352513f7c")]
    [InlineData("ofx", "<NAME>Cheque<CHECKNUM>5512<FITID>", "bank:1dd6c19bf8bfd870136d")]
    [InlineData("camt", "<TxDtls><Refs><ChqNb>5512</ChqNb></Refs><Ustrd>55</Ustrd><Ustrd>12</Ustrd></TxDtls>", "bank:889c4f9ccad5505b19a7")]
    public async Task References_do_not_change_the_id_of_a_line(string format, string fields, string id) =>
        Assert.Equal(id, (await ReadAsync(BankFormats.Of(format, fields))).Lines.Single().Id.Value);

    [Theory]
    [InlineData("csv")]
    [InlineData("ofx")]
    [InlineData("mt940")]
    [InlineData("camt")]
    public async Task A_statement_gives_the_balances_of_its_own_days_even_without_lines(string format)
    {
        var file = BankFormats.Of(format, "");
        var (busy, idle) = (await ReadAsync(file), await ReadAsync(BankFormats.Of(format, null), sample: file));

        Assert.Equal("? 10000 10700 10700 ?", BalancesOf(busy, "02-20 03-05 03-18 03-31 04-01"));
        Assert.Equal("10000 ?", BalancesOf(idle, "03-31 04-01"));
        Assert.All([busy, idle], each => Assert.Equal((new(2025, 3, 1), new(2025, 3, 31)), (each.Begin, each.ClosingDate)));
    }

    [Fact]
    public async Task No_balance_is_derived_across_days_that_the_file_lacks()
    {
        var late = await ReadAsync(BankFormats.Of("ofx", "").Replace("ASOF>20250331", "ASOF>20250409", StringComparison.Ordinal));
        var gap = await ReadAsync(BankFormats.Of("mt940", "") + ":20:3\n:25:77\n:60F:C250501EUR50,\n:62F:C250531EUR50,\n-\n");

        Assert.Equal("? 10700", BalancesOf(late, "03-31 04-09"));
        Assert.Contains("lines end on 2025-03-31", late.Warning, StringComparison.Ordinal);
        Assert.Equal("10000 10700 ? 5000", BalancesOf(gap, "03-10 03-31 04-15 05-15"));
    }

    [Theory]
    [InlineData(Table + ",Closing balance,94.00\n", Euro, "9600 9400")]
    [InlineData(Table + ",Closing balance,94\n", Euro, "9600 9400")]
    [InlineData("Closing balance as of 2025-03-25,94.00\n" + Table, Euro, "9600 ?")]
    [InlineData(Table + ",Carried forward,94.00\n2025-03-21,Tea,-4.00\n", Euro, "? ?")]
    [InlineData("Opening balance,10.00\n" + Table + ",Closing balance,16.00\n", Euro, "-1400 -1600")]
    [InlineData(Card, "--asset EUR --positive out", "-1400 -1600")]
    [InlineData(Card + "2025-03-21,Tea,4.00,1.00\n2025-03-22,Tea,4.00,9.00\n", Euro + " --unrelated Balance", "? ?")]
    [InlineData("Transaction Date,Post Date,Amount,Balance\n2025-03-17,2025-03-18,-4.00,6.00\n2025-03-18,2025-03-21,-2.00,4.00\n",
        Euro + " --date-column Transaction_Date", "600 400")]
    public async Task A_table_gives_its_balance_in_a_row_or_a_column(string file, string answers, string balances) =>
        Assert.Equal(balances, BalancesOf(await ReadAsync(file, answers), "03-19 03-31"));

    private static string BalancesOf(BankStatement statement, string days) => string.Join(' ', days.Split(' ').Select(
        day => statement.BalanceOn(LedgerDays.FromIso("2025-" + day)!.Value)?.ToString(CultureInfo.InvariantCulture) ?? "?"));

    private static bool Names(BankLine line, string reference)
    {
        Naming.Link([line], [new Posting(TransactionId.Parse("p"), line.Day, line.Amount) { Reference = reference }]);
        return line.Names.Length > 0;
    }

    private static async Task<BankStatement> ReadAsync(string text, string answers = Euro, string? sample = null)
    {
        var map = await Downloads.MapOfAsync(sample ?? text, answers);
        using var scratch = new ScratchFiles(Path.GetTempPath(), "", CancellationToken.None);
        await using var file = await MappedFile.OpenAsync(map, new(new MemoryStream(Encoding.UTF8.GetBytes(text)), default), scratch);
        return (await BankStatement.ReadAsync(map, file, scratch, new ImportTally(), new Choices([]), 100)).Single();
    }
}
