using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Totals in bytes: for each amount, the number of its bytes and then the bytes without leading zeros.</summary>
public class TotalsBytesTests
{
    [Fact]
    public void Amounts_of_every_length_are_written_without_zeros_and_read_back()
    {
        for (var bits = 0; bits <= 128; bits++)
        {
            var value = bits == 0 ? UInt128.Zero : UInt128.MaxValue >> (128 - bits);
            var totals = new Totals(new Amount(value), new Amount(value / 3), default, new Amount(value - (value / 7)));

            var bytes = TotalsBytes.Encode(totals);

            Assert.Equal(
                [
                    .. Plain(totals.DebitsPosted), .. Plain(totals.CreditsPosted),
                    .. Plain(totals.DebitsPending), .. Plain(totals.CreditsPending),
                ],
                bytes);
            Assert.Equal(totals, TotalsBytes.Decode(bytes));
        }
    }

    private static byte[] Plain(Amount amount)
    {
        var digits = new List<byte>();
        for (var rest = amount.Value; rest > 0; rest >>= 8)
        {
            digits.Insert(0, (byte)rest);
        }

        return [(byte)digits.Count, .. digits];
    }
}
