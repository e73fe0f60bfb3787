namespace Synod.Import.Tests;

public class CategoryTests
{
    private const string File = "Date,Product,Payee,Text,Amount,Currency\n2026-03-02,Current,Ana,RENT March,-500.00,EUR\n"
        + "2026-03-03,Current,Rentals,Refund,20.00,EUR\n2026-03-04,Current,Shop,a=b,-4.00,EUR\n";

    [Theory]
    [InlineData("", "--category rent=costs:rent", "bank -48400, costs:rent 48000 in 3")]
    [InlineData("", "--category ana=one --category rent=two --category a=b=fees", "bank -48400, fees 400, one 50000, two -2000 in 3")]
    [InlineData("2026-03-05,Current,Bo,Rent,-9,JPY", "--category rent=r", "bank:EUR -48400, bank:JPY -9, r:EUR 48000, r:JPY 9 in 4")]
    public async Task The_first_category_whose_text_a_line_contains_is_its_other_side(string more, string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(File + more, answers));

    [Theory]
    [InlineData("--category rent")]
    [InlineData("--category _=costs")]
    [InlineData("--category rent=")]
    [InlineData("--category rent={Text}")]
    [InlineData("--category rent=bank")]
    [InlineData("--asset BTC")]
    public async Task An_answer_that_cannot_be_meant_is_refused(string answer) =>
        await Assert.ThrowsAsync<FormatException>(() => Downloads.OutcomeAsync(File, answer));

    [Theory]
    [InlineData("eur", "EUR/2")]
    [InlineData("JPY", "JPY/0")]
    [InlineData("EUR/4", "EUR/4")]
    public void A_currency_has_the_decimals_of_ISO_4217(string typed, string asset) => Assert.Equal(asset, AnswerOption.Asset.Check(typed));
}
