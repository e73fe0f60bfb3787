namespace Synod.Import.Tests;

/// <summary>Amounts of different currencies are never added up.</summary>
public sealed class CurrencyTests
{
    private const string Coins = "Cryptocurrency,Amount,Date\nBTC,-0.75,2026-03-14\nUSDC,-52.50,2026-03-15\nETH,-2,2026-03-16\n";
    private const string Fees = "Date,Currency,Amount,Fee currency,Fee\n2026-03-14,EUR,-40.00,EUR,0.50\n";

    [Theory]
    [InlineData("Currency,Amount,Fee currency,Fee amount", "EUR,-40.00,*,0.50", "--fee extra")]
    [InlineData("Amount,Fees,Fee currency", "-40.00,0.50,*", "--fee extra --asset EUR")]
    [InlineData("Amount,Currency,Fee,Currency", "-40.00,EUR,0.50,*", "--fee extra")]
    [InlineData("Currency,Amount,Currency,Fee", "EUR,-40.00,*,0.50", "--fee extra")]
    [InlineData("Währung,Betrag,Gebührenwährung,Gebühr", "EUR,-40.00,*,0.50", "--fee extra")]
    [InlineData("Currency,Amount,Bank fee,Bank fee currency,Card fee,Card fee currency", "EUR,-40.00,0.20,EUR,0.30,*", "--fee extra")]
    [InlineData("Currency,Amount,Tip currency,Tip", "EUR,-40.00,*,0.50", "--deduct Tip")]
    public async Task A_charge_in_another_currency_refuses_its_line(string header, string cells, string answers)
    {
        string Line(string currency) => $"2026-03-14,{cells.Replace("*", currency, StringComparison.Ordinal)}\n";

        Assert.Matches(
            "^bank -4050(, fees 50)? in 1, refused 3$",
            await Downloads.OutcomeAsync($"Date,{header}\n{Line("EUR")}{Line("USD")}", answers));
    }

    [Theory]
    [InlineData("USD,0.50", " in 0, refused 2")]
    [InlineData("USD,0.00", "bank -900 in 1")]
    [InlineData(",0.50", "bank -950, fees 50 in 1")]
    public async Task A_fees_currency_that_was_empty_is_checked_next_month(string fee, string outcome)
    {
        const string start = "Date,Currency,Amount,Fee currency,Fee\n2026-03-14,EUR,-9.00,";
        var map = await Downloads.MapOfAsync(start + ",0.00\n", "--fee extra");

        Assert.Equal(outcome, await Downloads.OutcomeAsync(map, System.Text.Encoding.UTF8.GetBytes($"{start}{fee}\n")));
    }

    [Theory]
    [InlineData("Fee currency", "{}", "takes 'Fee currency' for the currency of the amounts")]
    [InlineData("Currency", "{}", "does not read 'Fee currency'")]
    [InlineData("Currency", """{ "Fee": "Fee currency" }""", "^$")]
    public async Task A_saved_mapping_that_may_mix_currencies_gets_a_warning(string currency, string ofFee, string warning) =>
        Assert.Matches(warning, await Downloads.ObjectionAsync(Saved(currency, ofFee), Fees) ?? "");

    [Theory]
    [InlineData("""{ "Fees": "Fee currency" }""")]
    [InlineData("""{ "Fee": null }""")]
    public void A_currency_that_would_check_nothing_is_refused(string ofFee) =>
        Assert.Contains("'currencies'", Assert.Throws<FormatException>(() => Saved("Currency", ofFee)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("", "? asset")]
    [InlineData("--asset BTC/2", "bank -75 in 1, refused 3 4")]
    [InlineData("--asset BTC/2 --asset ETH/3", "bank:BTC -75, bank:ETH -2000 in 2, refused 3")]
    [InlineData("--asset BTC/2,ETH/3,USDC/2", "bank:BTC -75, bank:ETH -2000, bank:USDC -5250 in 3")]
    [InlineData("--asset USDC/2 --unrelated Cryptocurrency", "bank -5525 in 3")]
    public async Task A_column_that_has_the_answer_names_the_currencies(string answers, string outcome) =>
        Assert.Equal(outcome, await Downloads.OutcomeAsync(Coins, answers));

    [Theory]
    [InlineData("--asset SOL/9 --asset ADA/6", "Give only one --asset")]
    [InlineData("--asset BTC/8 --asset BTC/2", "both BTC/8 and BTC/2")]
    public async Task Assets_that_no_line_can_choose_between_are_refused(string answers, string message) => Assert.Contains(
        message, (await Assert.ThrowsAsync<FormatException>(() => Downloads.MapOfAsync(Coins, answers))).Message, StringComparison.Ordinal);

    private static ImportMap Saved(string currency, string ofFee) => ImportMap.Parse($$"""
        { "version": 2, "assets": ["EUR/2"], "currency": "{{currency}}",
          "transaction": { "id": "{Date}", "account": "bank", "amount": { "column": "Amount" },
                           "fee": { "column": "Fee", "to": "fees", "currencies": {{ofFee}} } },
          "accounts": [{ "match": "*", "overdraft": "unlimited" }], "rules": [{ "from": "income", "to": "expenses" }] }
        """);
}
