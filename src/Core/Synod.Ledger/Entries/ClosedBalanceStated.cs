using System.Numerics;

namespace Synod.Ledger;

/// <summary>An account's posted totals at a date whose books are closed, which makes them final. It changes nothing.</summary>
/// <param name="Timestamp">The block's time.</param>
/// <param name="Id">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="NormalSide">Its normal side.</param>
/// <param name="Before">The date.</param>
/// <param name="Debits">The sum of its debits that are effective before the date.</param>
/// <param name="Credits">The same of its credits.</param>
public sealed record ClosedBalanceStated(
    Timestamp Timestamp, AccountId Id, Asset Asset, NormalSide NormalSide, Timestamp Before, Amount Debits, Amount Credits)
    : Entry(Timestamp)
{
    /// <summary>The balance on the account's normal side.</summary>
    public BigInteger Balance => new Totals(Debits, Credits, Amount.Zero, Amount.Zero).Balance(NormalSide);
}
