using System.Globalization;
using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>The charge for one call of a model.</summary>
/// <param name="Reservation">The call's pending transaction, by which the log names the charge, and by which you can correct it.</param>
/// <param name="Price">The price, in major units of the price list's asset.</param>
/// <param name="Model">The model whose prices apply.</param>
/// <param name="Tokens">The tokens that the price is for.</param>
public sealed record ChatCharge(TransactionId Reservation, decimal Price, string Model, BilledTokens Tokens)
{
    /// <summary>
    /// The posted transaction, for example to get its receipt or to refund it. Null if the ledger has not confirmed it: the charge is then
    /// still being retried, or was given up, and the log has it.
    /// </summary>
    public TransactionId? Id { get; init; }

    /// <summary>The transaction's reference, which its receipt proves. The guide documents the format.</summary>
    internal Reference ToReference()
    {
        var mark = Tokens.IsEstimate ? " estimated" : "";
        return Reference.Parse(string.Create(
            CultureInfo.InvariantCulture, $"{Model} in={Tokens.Input} cached={Tokens.CachedInput} out={Tokens.Output}{mark}"));
    }
}
