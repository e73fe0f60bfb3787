using Microsoft.EntityFrameworkCore;

namespace Synod.EntityFrameworkCore;

/// <summary>
/// An earlier save has committed this payment, together with its own changes. Nothing is saved or paid a second time. The handler of a
/// request that may be repeated can treat this as a success.
/// </summary>
/// <param name="ledger">The payment's ledger.</param>
/// <param name="id">The payment's id.</param>
/// <param name="inner">The failure of the second save; null for none.</param>
public sealed class PaymentAlreadySavedException(LedgerName ledger, TransactionId id, Exception? inner = null)
    : DbUpdateException($"The payment '{id}' in the ledger '{ledger}' was saved before. To pay again, use another id.", inner)
{
    /// <summary>The payment's ledger.</summary>
    public LedgerName Ledger { get; } = ledger;

    /// <summary>The payment's id.</summary>
    public TransactionId Id { get; } = id;
}
