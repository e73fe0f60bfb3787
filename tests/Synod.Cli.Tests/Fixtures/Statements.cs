using System.Text;

namespace Synod.Cli.Tests;

/// <summary>Small statements in the layouts of banks, payment services and spreadsheets, with what an import must come to.</summary>
/// <param name="Content">The file.</param>
/// <param name="Answers">What the file does not say, as options of <c>--suggest</c>.</param>
/// <param name="Balances">The balances of the accounts of the statement after the import, each with its asset.</param>
/// <param name="Transactions">How many transactions it has.</param>
/// <param name="Refusal">A part of the reason why lines are refused; empty if none is.</param>
internal sealed record Statements(byte[] Content, string Answers, string Balances, int Transactions, string Refusal = "")
{
    private const string Header = "Date,Reference,Type,Amount,Currency,Payee,Description\n";

    public static readonly IReadOnlyDictionary<string, Statements> All = new Dictionary<string, Statements>
    {
        ["a sign says the direction"] = Of(
            "Date,Reference,Amount,Description\n2026-02-03,A1,1800.00,Wages\n2026-02-04,A2,-31.40,Lunch\n2026-02-20,A3,-900.00,Rent\n",
            "--asset EUR/2", "bank 86860 EUR/2", 3),
        ["two equal lines are two purchases"] = Of(
            "Date,Details,Debit,Credit,Balance\n04/10/2026,Tea room,2.80,,57.20\n04/10/2026,Tea room,2.80,,54.40\n"
            + "05/10/2026,Stamps,9.00,,45.40\n",
            "--asset EUR/2 --dates dmy", "bank -1460 EUR/2", 3),
        ["lines that differ in their text alone"] = Of(
            "Date,Details,Debit,Credit,Balance\n04/10/2026,Tea room,2.80,,57.20\n04/10/2026,Kiosk,2.80,,54.40\n",
            "--asset EUR/2 --dates mdy", "bank -560 EUR/2", 2),
        ["three currencies in one file"] = Of(
            Header + "2026-02-03,A1,Debit,31.40,EUR,A,a\n2026-02-03,A2,Debit,7000,JPY,B,b\n2026-02-04,A3,Credit,80.00,USD,C,c\n",
            "", "bank:EUR -3140 EUR/2, bank:JPY -7000 JPY/0, bank:USD 8000 USD/2", 3),
        ["lines of a currency that nobody asked for"] = Of(
            Header + "2026-02-03,A1,Debit,31.40,EUR,A,a\n2026-02-03,A2,Debit,7000,JPY,B,b\n",
            "--asset EUR/2", "bank -3140 EUR/2", 1, "'JPY' is not among the mapping's assets"),
        ["a point between thousands, in whole numbers"] = Of(
            "Tanggal;Ref;Jumlah;Uraian\n03/02/2026;A1;-25.000;Makan\n04/02/2026;A2;-1.750.000;Sewa\n",
            "--asset IDR/2 --dates dmy", "bank -177500000 IDR/2", 2),
        ["three digits after a mark are not guessed"] = Of(
            Header + "2026-02-03,A1,Credit,3.400,EUR,A,Loan\n2026-02-04,A2,Debit,1.750,EUR,B,Rent\n",
            "", "", 0, "two ways"),
        ["windows-1252"] = new(
            [.. Encoding.Latin1.GetBytes(Header + "2026-02-03,A1,Debit,31.40,EUR,Caf\u00E9 \u0093Ana\u0094,M\u00FCsli \u0096 \u008030\n")],
            "--encoding windows-1252", "bank -3140 EUR/2", 1),
        ["a byte-order mark"] = new(
            [0xEF, 0xBB, 0xBF, .. Encoding.UTF8.GetBytes(Header + "2026-02-03,A1,Debit,31.40,EUR,Café Ana,Müsli\n")],
            "", "bank -3140 EUR/2", 1),
        ["titles above and a total below"] = Of(
            "Statement of account,AT00 1111\n\n" + Header + "2026-02-03,A1,Debit,31.40,EUR,A,a\nTotal,,,31.40,,,\n",
            "", "bank -3140 EUR/2", 1),
        ["a line for Excel"] = Of(
            "sep=;\n" + (Header + "2026-02-03,A1,Debit,31.40,EUR,A,a\n").Replace(',', ';'), "", "bank -3140 EUR/2", 1),
        ["a line for Excel that names no separator"] = Of(
            "sep=\n" + Header + "2026-02-03,A1,Debit,31.40,EUR,A,a\n", "", "bank -3140 EUR/2", 1),
        ["rows of bare separators"] = Of(Header + "2026-02-03,A1,Debit,31.40,EUR,A,a\n,,,,,,\n,,,,,,\n", "", "bank -3140 EUR/2", 1),
        ["a name that stands twice"] = Of(
            "Date,Reference,Type,Balance,Currency,Amount,Currency,Payee\n2026-02-03,A1,Debit,60.00,EUR,31.40,EUR,A\n",
            "", "bank -3140 EUR/2", 1),
        ["a cell of two lines"] = Of(
            Header + "2026-02-03,A1,Debit,31.40,EUR,A,\"Bill 7\nmany thanks\"\n2026-02-04,A2,Debit,2.00,EUR,B,b\n",
            "", "bank -3340 EUR/2", 2),
        ["a plus sign"] = Of(Header + "2026-02-03,A1,Credit,+31.40,EUR,A,a\n", "", "bank 3140 EUR/2", 1),
        ["the newest line first"] = Of(
            Header + "2026-02-20,A3,Debit,900.00,EUR,B,Rent\n2026-02-04,A2,Debit,31.40,EUR,C,Lunch\n"
            + "2026-02-03,A1,Credit,1800.00,EUR,A,Wages\n",
            "", "bank 86860 EUR/2", 3),
        ["a fee beside the amount"] = Of(
            "balance_transaction_id,created_utc,currency,gross,fee,net,reporting_category\n"
            + "txn_a,2026-02-03 09:30:00,eur,250.00,3.95,246.05,charge\ntxn_b,2026-02-09 09:30:00,eur,-246.05,0.00,-246.05,payout\n",
            "", "bank 0 EUR/2", 2),
        ["spaces between thousands, and a minus sign of typographers"] = Of(
            "Reskontradatum;Transaktionsdatum;Text;Belopp;Saldo\n2026-02-03;2026-02-03;Kund C;2\u00A0850,25;7\u00A0100,25\n"
            + "2026-02-04;2026-02-04;Kiosk;\u221251,00;7\u00A0049,25\n",
            "--asset SEK/2", "bank 279925 SEK/2", 2),
        ["unsigned amounts, and a balance that falls"] = Of(
            "Date;Text;Amount;Balance\n13.02.2026;Kiosk;4,20;95,80\n14.02.2026;Kino;11,00;84,80\n", "--asset EUR/2", "bank -1520 EUR/2", 2),
        ["pending lines"] = Of(
            "Type,Started Date,Completed Date,Description,Amount,Fee,Currency,State,Balance\n"
            + "CARD_PAYMENT,2026-02-04 10:00:00,2026-02-04 11:00:00,Kiosk,-4.20,0.00,EUR,COMPLETED,95.80\n"
            + "TRANSFER,2026-02-05 10:00:00,2026-02-05 11:00:00,To Ana,-20.00,0.50,EUR,COMPLETED,75.30\n"
            + "CARD_PAYMENT,2026-02-06 10:00:00,,Kino,-11.00,0.00,EUR,PENDING,\n",
            "", "bank -2470 EUR/2", 2),
    };

    private static Statements Of(string text, string answers, string balances, int transactions, string refusal = "") =>
        new(Encoding.UTF8.GetBytes(text), answers, balances, transactions, refusal);
}
