using Synod.Ledger;

namespace Synod.Cli.Tests;

public class TypedAmountTests
{
    [Theory]
    [InlineData("2500", "USD/2", 2_500)]
    [InlineData("25.00", "USD/2", 2_500)]
    [InlineData("25.0", "USD/2", 2_500)]
    [InlineData("25 USD", "USD/2", 2_500)]
    [InlineData("25USD", "USD/2", 2_500)]
    [InlineData("0.25 USD", "USD/2", 25)]
    [InlineData("0.00", "USD/2", 0)]
    [InlineData("0", "USD/2", 0)]
    [InlineData("25 JPY", "JPY/0", 25)]
    [InlineData("0.00000001", "BTC/8", 1)]
    public void Digits_alone_are_minor_units_and_all_else_is_major(string text, string asset, int minor) =>
        Assert.Equal(new Amount((UInt128)minor), TypedAmount.Parse(text).Of(Asset.Parse(asset)));

    [Theory]
    [InlineData("", "written 2500")]
    [InlineData("-25", "no sign")]
    [InlineData("+25.00", "no sign")]
    [InlineData("1,000", "marks between thousands")]
    [InlineData("1.000.000", "marks between thousands")]
    [InlineData("1'000.00", "marks between thousands")]
    [InlineData("1 000 USD", "marks between thousands")]
    [InlineData("25,00", "follow a point")]
    [InlineData("25.", "written 2500")]
    [InlineData(".25", "written 2500")]
    [InlineData("USD 25", "written 2500")]
    [InlineData("٢٥", "written 2500")]
    [InlineData("25 usd", "'usd' is no currency")]
    [InlineData("25 USD/2", "is no currency")]
    [InlineData("007", "whole number of minor units")]
    [InlineData("340282366920938463463374607431768211456", "2^128 - 1")]
    public void What_is_no_amount_is_refused_with_the_reason(string text, string says) =>
        Assert.Contains(says, Assert.Throws<FormatException>(() => TypedAmount.Parse(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("25.00", "JPY/0", "has 2 decimals, and JPY/0 has 0")]
    [InlineData("25 EUR", "USD/2", "not of the account's asset, which is USD/2")]
    [InlineData("25 US", "USD/2", "not of the account's asset")]
    [InlineData("3402823669209384634633746074317682115 USD", "USD/2", "over 2^128 - 1")]
    public void What_an_asset_cannot_say_is_refused_with_the_reason(string text, string asset, string says)
    {
        var refusal = Assert.Throws<CliException>(() => TypedAmount.Parse(text).Of(Asset.Parse(asset)));

        Assert.Equal(ExitCode.Usage, refusal.Code);
        Assert.Contains(says, refusal.Message, StringComparison.Ordinal);
    }
}
