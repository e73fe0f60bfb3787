namespace Synod.Import.Tests;

/// <summary>The journals of other bookkeeping programs, each with a sale and the rent.</summary>
public class JournalTests
{
    private const string Books = "Bank 7000, Rent 5000, Sales 10000, VAT 2000 in 2";
    private const string Header = "Date,Journal,Account,Debit,Credit\n";
    private const string Sale = "2026-03-02,1,Bank,120.00,\n2026-03-02,1,Sales,,100.00\n2026-03-02,1,VAT,,20.00\n";

    [Theory]
    [InlineData(Header + Sale + "2026-03-02,2,Rent,50.00,\n2026-03-02,2,Bank,,50.00\n")]
    [InlineData("""
        JournalNumber,JournalDate,AccountCode,AccountName,NetAmount,GrossAmount,TaxAmount
        7,2026-03-02,090,Bank,120.00,120.00,0.00
        7,2026-03-02,200,Sales,-100.00,-120.00,-20.00
        7,2026-03-02,820,VAT,-20.00,-20.00,0.00
        8,2026-03-03,469,Rent,50.00,50.00,0.00
        8,2026-03-03,090,Bank,-50.00,-50.00,0.00
        """)]
    [InlineData("""
        ,Date,Transaction Type,Num,Name,Account,Debit,Credit
        ,03/20/2026,Sales Receipt,,Ana,Bank,120.00,
        ,,,,,Sales,,100.00
        ,,,,,VAT,,20.00
        ,,,,,,$120.00,$120.00
        ,03/20/2026,Expense,,Ben,Rent,50.00,
        ,,,,,Bank,,50.00
        ,,,,,,$50.00,$50.00
        TOTAL,,,,,,$170.00,$170.00
        """)]
    [InlineData("""
        Date,Transaction ID,Description,Commodity/Currency,Full Account Name,Amount With Sym,Amount Num.,Rate/Price
        2026-03-02,c41f,Sale,CURRENCY::EUR,Bank,€120.00,120.00,1.00
        ,,,,Sales,-€100.00,-100.00,1.00
        ,,,,VAT,-€20.00,-20.00,1.00
        2026-03-03,9e07,March,CURRENCY::EUR,Rent,€50.00,50.00,1.00
        ,,,,Bank,-€50.00,-50.00,1.00
        """)]
    [InlineData("""
        txnidx,date,date2,status,code,description,account,amount,commodity,credit,debit
        1,2026-03-02,,*,,Sale,Bank,120.00,EUR,,120.00
        1,2026-03-02,,*,,Sale,Sales,-100.00,EUR,100.00,
        1,2026-03-02,,*,,Sale,VAT,-20.00,EUR,20.00,
        2,2026-03-02,,!,,March,Rent,50.00,EUR,,50.00
        2,2026-03-02,,!,,March,Bank,-50.00,EUR,50.00,
        """)]
    [InlineData("""
        Datum;Beleg;Konto;Betrag;S/H
        22.03.2026;A;Bank;120,00;S
        23.03.2026;B;Bank;50,00;H
        23.03.2026;B;Rent;50,00;S
        22.03.2026;A;Sales;100,00;H
        22.03.2026;A;VAT;20,00;H
        """)]
    [InlineData("""
        Date,Description,Account,Amount
        2026-03-02,Sale,Bank,120.00
        2026-03-02,Sale,Sales,-100.00
        2026-03-02,Sale,VAT,-20.00
        2026-03-02,March,Rent,50.00
        2026-03-02,March,Bank,-50.00
        """)]
    public async Task Lines_that_belong_together_are_one_transaction(string file) =>
        Assert.Equal(Books, await Downloads.OutcomeAsync(file, "--asset EUR/2"));

    [Theory]
    [InlineData(
        Header + Sale + "2026-03-03,2,Rent,50.00,\n2026-03-03,2,Bank,,5.00\n", "Bank 12000, Sales 10000, VAT 2000 in 1, refused 5 6")]
    [InlineData(Header + Sale + "2026-03-03,2,Rent,50.00,\n2026-03-03,2,,,50.00\n", "Bank 12000, Sales 10000, VAT 2000 in 1, refused 5 6")]
    [InlineData(Header + "2026-03-03,2,Rent,50.00,\n2026-03-03,2,Bank,,5.00\n", " in 0, refused 2 3")]
    [InlineData("Date,Debit account,Credit account,Amount\n2026-03-02,Bank,Sales,9.00\n2026-03-03,Rent,Bank,4.00\n",
        "Bank 500, Rent 400, Sales 900 in 2")]
    [InlineData(Header + "2026-03-03,2,Expenses:Tea,5.00,\n2026-03-03,2,Assets:Petty cash,,5.00\n",
        "Assets:Petty_20cash -500, Expenses:Tea 500 in 1")]
    public async Task An_entry_goes_in_whole_or_not_at_all(string file, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(file, "--asset EUR/2"));
}
