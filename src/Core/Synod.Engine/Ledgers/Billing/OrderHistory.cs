namespace Synod.Engine.Ledgers;

/// <summary>The transactions that make up one order's price. Its refunds are not among them.</summary>
/// <param name="Steps">
/// The payment or reservation, its replacements, and a settlement after the timeout. Each reservation comes after its captures.
/// </param>
/// <param name="Corrections">The transactions that have corrected it, oldest first.</param>
internal sealed record OrderHistory(IReadOnlyList<TransactionView> Steps, IReadOnlyList<TransactionView> Corrections)
{
    /// <summary>The transaction with which the order began.</summary>
    public TransactionView First => Steps.First(step => step.Creation.Additions?.Capture is null);

    /// <summary>The newest step.</summary>
    public TransactionView Newest => Steps[^1];

    /// <summary>The newest step that reserved money; null for a payment that was posted at once.</summary>
    public TransactionView? Reservation => Steps.LastOrDefault(step => step.Creation is TransactionReserved);

    /// <summary>True if grants have paid for a part of it.</summary>
    public bool HasDraws =>
        Steps.Concat(Corrections).Any(one => (one.Resolution ?? (Entry)one.Creation).Additions?.GrantChanges is not null);

    /// <summary>The transfers that a transaction has posted under its own id, with those of 0.</summary>
    public static IReadOnlyList<Transfer> PostedBy(TransactionView transaction) =>
        Reversal.PostedBy(transaction.Creation, transaction.Resolution) ?? new TransferList([]);
}
