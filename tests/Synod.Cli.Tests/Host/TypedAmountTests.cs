using Synod.Ledger;

namespace Synod.Cli.Tests;

public class TypedAmountTests
{
    [Theory]
    [InlineData("2500", "JPY/0", 2_500)]
    [InlineData("25.00", "USD/2", 2_500)]
    [InlineData("25.0", "USD/2", 2_500)]
    [InlineData("25 USD", "USD/2", 2_500)]
    [InlineData("25USD", "USD/2", 2_500)]
    [InlineData("0.25 USD", "USD/2", 25)]
    [InlineData("0.00", "USD/2", 0)]
    [InlineData("0", "USD/2", 0)]
    [InlineData("25 JPY", "JPY/0", 25)]
    [InlineData("0.00000001", "BTC/8", 1)]
    public void An_amount_is_in_major_units(string text, string asset, int minor) =>
        Assert.Equal(new Amount((UInt128)minor), TypedAmount.Parse(text).Of(Asset.Parse(asset), inMinorUnits: false));

    [Theory]
    [InlineData("", "2500 with --minor-units")]
    [InlineData("-25", "cannot have a sign")]
    [InlineData("+25.00", "cannot have a sign")]
    [InlineData("1,000", "no thousands separators")]
    [InlineData("1.000.000", "no thousands separators")]
    [InlineData("1'000.00", "no thousands separators")]
    [InlineData("1 000 USD", "no thousands separators")]
    [InlineData("25,00", "Use a decimal point")]
    [InlineData("25.", "2500 with --minor-units")]
    [InlineData(".25", "2500 with --minor-units")]
    [InlineData("USD 25", "2500 with --minor-units")]
    [InlineData("٢٥", "2500 with --minor-units")]
    [InlineData("25 usd", "'usd' is not a currency code")]
    [InlineData("25 USD/2", "is not a currency code")]
    [InlineData("007", "whole number of minor units")]
    [InlineData("340282366920938463463374607431768211456", "2^128 - 1")]
    public void Malformed_amounts_are_refused_with_the_reason(string text, string says) =>
        Assert.Contains(says, Assert.Throws<FormatException>(() => TypedAmount.Parse(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("25", "USD/2", "Write 25.00 or 0.25. With --minor-units, 25 means 0.25 USD.")]
    [InlineData("25.00", "JPY/0", "has 2 decimal places, but JPY/0 allows only 0")]
    [InlineData("25 EUR", "USD/2", "than the account, which holds USD/2")]
    [InlineData("25 US", "USD/2", "in another currency")]
    [InlineData("3402823669209384634633746074317682115 USD", "USD/2", "maximum is 2^128 - 1")]
    public void Amounts_that_do_not_fit_the_asset_are_refused_with_the_reason(string text, string asset, string says)
    {
        var refusal = Assert.Throws<CliException>(() => TypedAmount.Parse(text).Of(Asset.Parse(asset), inMinorUnits: false));

        Assert.Equal(ExitCode.Usage, refusal.Code);
        Assert.Contains(says, refusal.Message, StringComparison.Ordinal);
    }
}
