using System.Numerics;

namespace Synod.Ledger.Tests;

public class AmountTests
{
    private const string Most = "340282366920938463463374607431768211455";

    [Theory]
    [InlineData("0")]
    [InlineData("1")]
    [InlineData("10")]
    [InlineData("18446744073709551616")]
    [InlineData(Most)]
    public void Decimal_digits_are_read_and_written_the_same(string text) => Assert.Equal(text, Amount.Parse(text).ToString());

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData(" ")]
    [InlineData("00")]
    [InlineData("01")]
    [InlineData("+1")]
    [InlineData("1\0")]
    [InlineData("-1")]
    [InlineData("-0")]
    [InlineData("1.0")]
    [InlineData("1,000")]
    [InlineData("1e3")]
    [InlineData("0x1")]
    [InlineData(" 1")]
    [InlineData("1 ")]
    [InlineData("1\n")]
    [InlineData("٣")]
    [InlineData("340282366920938463463374607431768211456")]
    [InlineData("1000000000000000000000000000000000000000")]
    public void Everything_else_is_refused(string? text)
    {
        Assert.False(Amount.TryParse(text, out var amount));
        Assert.Equal(default, amount);
        Assert.Throws<FormatException>(() => Amount.Parse(text!));
    }

    [Fact]
    public void Amounts_are_ordered()
    {
        Amount one = Make.Units(1), most = Make.Units(UInt128.MaxValue);
        Assert.True(one < most && most > one && one <= most && most >= one && one.CompareTo(most) < 0);
        Assert.True(Amount.Zero.IsZero && !one.IsZero);
        Assert.Equal(Most, most.ToString());
        Assert.Equal(Amount.MaxDigits, Most.Length);
    }

    [Fact]
    public void Amounts_are_added_subtracted_and_multiplied_beyond_64_bits()
    {
        var large = Make.Units(ulong.MaxValue);

        Assert.Equal(Amount.Parse("18446744073709551616"), large + Make.Units(1));
        Assert.Equal(Amount.Parse("55340232221128654845"), large * 3);
        Assert.Equal(large, (2 * large) - large);
        Assert.Equal(Amount.Zero, large - large);
    }

    [Fact]
    public void A_result_outside_the_range_throws_even_in_unchecked_code()
    {
        var one = Make.Units(1);
        var most = Amount.Parse(Most);

        Assert.Throws<OverflowException>(() => unchecked(most + one));
        Assert.Throws<OverflowException>(() => unchecked(Amount.Zero - one));
        Assert.Throws<OverflowException>(() => unchecked(most * 2));
        Assert.Throws<OverflowException>(() => unchecked(one * -1));
        Assert.Throws<OverflowException>(() => (Amount)BigInteger.MinusOne);
        Assert.Throws<OverflowException>(() => (Amount)(BigInteger.One + most));
        Assert.Throws<OverflowException>(() => Enumerable.Repeat(most, 2).Sum());
    }

    [Fact]
    public void An_amount_is_compared_with_a_balance_and_taken_from_it()
    {
        BigInteger balance = 5;
        var price = Make.Units(7);

        Assert.True(balance < price && price > balance && balance + 2 == price);
        Assert.Equal(new BigInteger(-2), balance - price);
        Assert.Equal(Make.Units(5), (Amount)balance);
        Assert.Equal(Amount.Parse(Most), (Amount)(BigInteger.Zero + Amount.Parse(Most)));
    }

    [Fact]
    public void Amounts_are_summed_like_other_numbers()
    {
        Transfer[] transfers = [Make.Move("a", "b", 2), Make.Move("a", "c", 3)];

        Assert.Equal(Make.Units(5), transfers.Sum(transfer => transfer.Amount));
        Assert.Equal(Amount.Zero, Array.Empty<Amount>().Sum());
        Assert.Equal(2, transfers.Sum(transfer => transfer.Debit.Value.Length));
    }

    [Fact]
    public void A_balance_is_signed_and_on_the_normal_side()
    {
        var totals = new Totals(Make.Units(UInt128.MaxValue), Make.Units(1), Make.Units(5), Make.Units(6));
        var owed = (BigInteger)UInt128.MaxValue - 1;
        Assert.Equal(owed, totals.Balance(NormalSide.Debit));
        Assert.Equal(-owed, totals.Balance(NormalSide.Credit));
    }

    [Theory]
    [InlineData("unlimited", true)]
    [InlineData("0", true)]
    [InlineData(Most, true)]
    [InlineData("Unlimited", false)]
    [InlineData("-1", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void An_overdraft_is_unlimited_or_an_amount(string? text, bool valid)
    {
        Assert.Equal(valid, Overdraft.TryParse(text, out var overdraft));
        Assert.True(!valid || overdraft.ToString() == text);
    }

    [Theory]
    [InlineData(NormalSide.Credit, "0", 5, 5, 0, true)]
    [InlineData(NormalSide.Credit, "0", 6, 5, 0, false)]
    [InlineData(NormalSide.Credit, "1", 6, 5, 0, true)]
    [InlineData(NormalSide.Credit, "1", 6, 5, 1, false)]
    [InlineData(NormalSide.Credit, "unlimited", 600, 5, 100, true)]
    [InlineData(NormalSide.Credit, Most, 600, 5, 100, true)]
    public void Reserved_amounts_count_against_the_overdraft(
        NormalSide side, string limit, int against, int favour, int reserved, bool within)
    {
        Assert.True(Overdraft.TryParse(limit, out var overdraft));
        var (a, f, r) = (Make.Units((UInt128)against), Make.Units((UInt128)favour), Make.Units((UInt128)reserved));

        // Pending credits (the last total) do not count as received.
        var totals = new Totals(a, f, r, Make.Units(1_000));
        var account = new Account(Make.Account("a"), Make.Usd, side, overdraft, 0, totals);
        Assert.Equal(within, account.IsWithinOverdraft);

        var mirrored = account with { NormalSide = NormalSide.Debit, Totals = new Totals(f, a, Make.Units(1_000), r) };
        Assert.Equal(within, mirrored.IsWithinOverdraft);
    }
}
