using System.Text;

namespace Synod.Import.Tests;

/// <summary>Which lines happened, on which account, and in which currency.</summary>
public class LineTests
{
    private const string Euro = "--asset EUR/2";
    private const string Rent = "Date,Text,Amount,Status\n2026-03-02,Rent,-500.00,Completed\n";
    private const string Two = "Date,Account,Text,Amount\n2026-03-02,Giro,Tea,-4.00\n2026-03-03,Card,Bus,-2.00\n";
    private const string Opening = "Date,Text,Amount\n2026-03-01,Opening balance,100.00\n2026-03-02,Tea,-4.00\n";

    [Theory]
    [InlineData("Completed", "Pending")]
    [InlineData("Succeeded", "Payment failed")]
    [InlineData("Completed", "Not completed")]
    [InlineData("Completed", "REVERTED")]
    [InlineData("Gebucht", "Vorgemerkt")]
    [InlineData("Abgeschlossen", "Storniert")]
    [InlineData("Terminé", "Refusé")]
    [InlineData("Completado", "Rechazada")]
    [InlineData("Zrealizowana", "Odrzucona")]
    [InlineData("Выполнена", "Отклонена")]
    [InlineData("交易成功", "交易关闭")]
    [InlineData("完了", "キャンセル")]
    [InlineData("정상", "승인취소")]
    public async Task A_line_that_did_not_happen_is_left_out(string booked, string notBooked)
    {
        var lines = $"\n2026-03-02,Rent,-500.00,{booked}\n2026-03-03,Shop,-20.00,{notBooked}\n";

        Assert.Equal("bank -50000 in 1", await Downloads.OutcomeAsync("Date,Text,Amount,Status" + lines, Euro));
        Assert.Equal("bank -50000 in 1", await Downloads.OutcomeAsync("Date,Text,Amount,Zz" + lines, Euro));
    }

    [Theory]
    [InlineData(Rent + "2026-03-03,Shop,-20.00,Reversed\n2026-03-05,Shop,20.00,Completed\n", "", "bank -50000 in 3")]
    [InlineData(Rent + "2026-03-03,Shop,-20.00,Reversed\n2026-03-05,Reversal,20.00,Completed\n", "", "bank -50000 in 3")]
    [InlineData(Rent + "2026-03-03,Shop,-20.00,Reversed\n2026-03-05,Ana,20.00,Completed\n", "", "bank -48000 in 2")]
    [InlineData(
        Rent + "2026-03-03,Shop,-2.00,Reversed\n2026-03-04,Shop,-2.00,Reversed\n2026-03-05,Shop,2.00,Completed\n", "", "bank -50000 in 3")]
    [InlineData(Rent + "2026-03-03,Shop,-20.00,Limbo\n", "", "? booked Limbo | not-booked Limbo")]
    [InlineData(Rent + "2026-03-03,Shop,-20.00,Limbo\n", "--not-booked Limbo", "bank -50000 in 1")]
    [InlineData(Rent + "2026-03-03,Shop,-20.00,Pending\n", "--booked Pending", "bank -52000 in 2")]
    [InlineData(Rent + "2026-03-03,Shop,-20.00,Partially refunded\n", "", "? booked Partially refunded | not-booked Partially refunded")]
    [InlineData("Date,Amount,Status,Balance\n2026-03-02,-5.00,OK,95.00\n2026-03-03,-2.00,Limbo,93.00\n", "", "bank -700 in 2")]
    [InlineData("Date,Amount,Status,Balance\n2026-03-02,-5.00,OK,95.00\n2026-03-03,-2.00,Refunded,93.00\n", "", "bank -700 in 2")]
    [InlineData("Date,Amount,Balance Impact\n2026-03-02,-5.00,Debit\n2026-03-03,-2.00,Memo\n", "", "bank -500 in 1")]
    [InlineData("Date,Amount,Type\n2026-03-02,-5.00,Card\n2026-03-03,-2.00,Draft\n", "", "? not-booked Draft | booked Draft")]
    [InlineData("Date,Amount,Pending\n2026-03-02,-5.00,false\n2026-03-03,-2.00,true\n", "", "bank -500 in 1")]
    [InlineData("Date,Amount,State\n2026-03-02,-5.00,NY\n2026-03-03,-2.00,TX\n", "", "bank -700 in 2")]
    [InlineData("Date,Amount,State\n2026-03-02,-5.00,OK\n2026-03-03,-2.00,TX\n", "", "? booked TX | not-booked TX")]
    [InlineData("Date,Payee,Amount\n2026-03-02,Total,-5.00\n2026-03-03,Pending,-2.00\n", "", "bank -700 in 2")]
    [InlineData(Opening, "", "? booked Opening balance | not-booked Opening balance")]
    [InlineData(Opening, "--booked Opening_balance", "bank 9600 in 2")]
    [InlineData(Opening + "2026-03-31,Closing balance,96.00\n", "", "bank -400 in 1")]
    [InlineData(
        "Data;Paaiškinimai;Suma;D/K\n2026-03-01;Likutis pradžiai;100,00;K\n2026-03-02;Kava;4,00;D\n2026-03-31;Apyvarta;4,00;D\n"
        + "2026-03-31;Likutis pabaigai;96,00;K\n", "", "bank -400 in 1")]
    public async Task Reversed_unknown_and_informing_lines_are_told_apart(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, $"{Euro} {answers}"));

    [Theory]
    [InlineData("Date,Currency,Amount\n2026-03-02,EUR,-4.00\n2026-03-03,ETH,-0.25\n", "", "bank -400 in 1, refused 3")]
    [InlineData("Date,Zz,Amount\n2026-03-02,EUR,-4.00\n2026-03-03,ETH,-0.25\n", Euro, "? unrelated Zz | asset")]
    [InlineData(
        "Date,Currency,Amount\n2026-03-02,EUR,-4.00\n2026-03-03,ETH,-0.25\n", "--asset ETH/6", "bank:ETH -250000, bank:EUR -400 in 2")]
    [InlineData("Date,Currency,Amount\n2026-03-03,ETH,-0.25\n", Euro, "? unrelated Currency | asset")]
    [InlineData("Date,Currency,Amount\n2026-03-03,ETH,-0.25\n", "", "? asset")]
    [InlineData(
        "Date,Amount,Currency,Amount,Currency\n2026-03-02,-900,JPY,-6.00,EUR\n2026-03-03,-5.00,EUR,-5.00,EUR\n", "", "bank -1100 in 2")]
    [InlineData("Date,Amount (EUR),Amount (Foreign),Currency\n2026-03-02,-6.00,-900,JPY\n", "", "bank -600 in 1")]
    [InlineData(
        "Дата;Сумма операции;Валюта операции;Сумма платежа;Валюта платежа\n2026-03-02;-5,00;USD;-410,00;RUB\n", "", "bank -41000 in 1")]
    [InlineData(Two, Euro, "? accounts Account | accounts none")]
    [InlineData(Two, Euro + " --accounts Account", "bank:Card -200, bank:Giro -400 in 2")]
    [InlineData(Two, Euro + " --accounts none", "bank -600 in 2")]
    [InlineData("Auftragskonto;Buchungstag;Betrag\n11;22.03.2026;-4,00\n22;23.03.2026;-2,00\n", Euro, "bank:11 -400, bank:22 -200 in 2")]
    [InlineData(
        "Date,Account,Amount,Balance\n2026-03-02,A,-4.00,6.00\n2026-03-03,B,-2.00,50.00\n2026-03-04,A,-1.00,5.00\n", Euro,
        "bank:A -500, bank:B -200 in 3")]
    [InlineData(
        ",Date,Amount\nGiro,,\n,2026-03-02,-4.00\nTotal for Giro,,-4.00\nCard,,\n,2026-03-03,-2.00\n", Euro + " --accounts column_1",
        "bank:Card -200, bank:Giro -400 in 2")]
    public async Task Currencies_and_accounts_stay_apart(string file, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, answers));

    [Theory]
    [InlineData("a -900 <CURRENCY><CURRATE>0.006<CURSYM>JPY</CURRENCY>|b -5.00", "bank:EUR -500, bank:JPY -900 in 2")]
    [InlineData("a -5.40 <ORIGCURRENCY><CURRATE>0.006<CURSYM>JPY</ORIGCURRENCY>", "bank -540 in 1")]
    [InlineData("a 7.00", "bank 700 in 1")]
    [InlineData("a -70.00|b -7.00 <CORRECTFITID>a<CORRECTACTION>REPLACE", "bank -700 in 1")]
    [InlineData("c -8.00 <CORRECTFITID>b<CORRECTACTION>REPLACE|b -7.00 <CORRECTFITID>a<CORRECTACTION>REPLACE|a -70.00", "bank -800 in 1")]
    [InlineData("a -70.00|b -70.00 <CORRECTFITID>a<CORRECTACTION>DELETE|c -1.00", "bank -100 in 1")]
    [InlineData("a -7.00 <CORRECTFITID>a<CORRECTACTION>REPLACE", "bank -700 in 1")]
    [InlineData("a -70.00|a -7.00 <CORRECTFITID>a<CORRECTACTION>REPLACE", "bank -700 in 1")]
    [InlineData("a -70.00 <CORRECTFITID>a<CORRECTACTION>REPLACE|b -7.00 <CORRECTFITID>a<CORRECTACTION>REPLACE", "bank -700 in 1")]
    [InlineData("a -70.00|a -70.00 <CORRECTFITID>a<CORRECTACTION>DELETE|c -1.00", "bank -100 in 1")]
    [InlineData("b -7.00 <CORRECTFITID>a<CORRECTACTION>REPLACE|c -1.00", "bank -100 in 1, refused 1")]
    public async Task OFX_has_currencies_and_corrections_of_its_own(string lines, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(Ofx.Of(lines), ""));

    [Fact]
    public async Task An_entry_of_camt_that_only_informs_is_left_out_by_any_mapping()
    {
        static string Entry(string amount, string status) =>
            $"<Ntry><Amt Ccy='EUR'>{amount}</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>{status}</Sts>"
            + "<BookgDt><Dt>2026-03-02</Dt></BookgDt></Ntry>";
        var file = $"<Document><BkToCstmrStmt><Stmt>{Entry("5", "BOOK")}{Entry("70", "INFO")}</Stmt></BkToCstmrStmt></Document>";
        var map = await Downloads.MapOfAsync(file, "");

        Assert.Equal("bank 500 in 1", await Downloads.OutcomeAsync(map with { Status = [] }, Encoding.UTF8.GetBytes(file)));
    }

    [Fact]
    public async Task An_entry_of_camt_that_is_nested_without_end_is_refused()
    {
        var file = "<Document><BkToCstmrStmt><Ntry><Amt>" + string.Concat(Enumerable.Repeat("<a>", 200_000));

        Assert.Contains("levels", (await Assert.ThrowsAsync<FormatException>(() => Downloads.OutcomeAsync(file, ""))).Message);
    }

    [Theory]
    [InlineData("Buchungstag;Valuta;Betrag\n02.03.26;30.02.26;-9,90\n", "Valuta", "2026-02-28")]
    [InlineData("Buchungstag;Valuta;Betrag\n01.03.24;30.02.24;-9,90\n", "Valuta", "2024-02-29")]
    [InlineData(":20:X\n:25:1\n:60F:C260202EUR1,00\n:61:2602300302DR9,90NCHGNONREF\n", "valueDate", "2026-02-28")]
    public async Task A_value_date_of_30_February_is_the_last_day_of_the_month(string file, string column, string day)
    {
        var answers = file.StartsWith(':') ? "" : "--date-column Buchungstag --dates dmy";

        var row = Assert.Single(await Maps.ReadAsync(await Downloads.MapOfAsync(file, $"{Euro} {answers}"), Encoding.UTF8.GetBytes(file)));

        Assert.Contains(new(column, day), row.Transaction!.Metadata.Pairs);
    }

    [Theory]
    [InlineData("No.,Date,Text,Amount\n7,2026-03-02,Tea,-4.00", "No.,Date,Text,Amount\n1,2026-03-02,Tea,-4.00")]
    [InlineData("ID,Date,Text,Amount\n1,2026-03-01,Bus,-1.00\n2,2026-03-02,Tea,-4.00", "ID,Date,Text,Amount\n1,2026-03-02,Tea,-4.00")]
    [InlineData("Date,Payee,Category,Amount\n2026-03-02,Tea,Food,-4.00", "Date,Payee,Category,Amount\n2026-03-02,Tea,Fun,-4.00")]
    [InlineData("Date,Text,Amount,Balance\n2026-03-22,Tea,-4.00,1.00", "Betrag;Saldo;Text;Datum\n-4;9,00;TEA;22.03.2026")]
    [InlineData("Date,Reference,Amount\n2026-03-02,FEE,-4.00", "Date,Reference,Amount\n2026-02-02,FEE,-4.00\n2026-03-02,FEE,-4.00")]
    public async Task An_id_is_made_of_what_the_bank_never_changes(string one, string other)
    {
        static async Task<string> LastIdAsync(string file) =>
            (await Maps.ReadAsync(await Downloads.MapOfAsync(file, Euro), Encoding.UTF8.GetBytes(file)))[^1].Transaction!.Id.Value;

        Assert.Equal(await LastIdAsync(one), await LastIdAsync(other));
    }
}
