using System.ComponentModel;
using System.Globalization;

namespace Synod.Ledger;

/// <summary>
/// The ids of the transactions that settle or correct an order (docs/internals/billing.md). Such an id contains that of an earlier step.
/// So the link is in the chain and in receipts, and no step can be made twice. Clients cannot give these ids to their own transactions.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StepIds
{
    /// <summary>The longest id that fits whole into that of a later step. An order with a longer one cannot be corrected.</summary>
    public const int MaxLength = 107;

    // With a hyphen and a hash, this is longer than MaxLength. So a shortened id never equals a whole one.
    private const int KeptOfLongId = 46;

    private const string OfSettlement = "synod:settlement:";
    private const string OfCorrection = "synod:correction:";

    /// <summary>The id of the transaction that charges more than a reservation held, or charges it after its timeout.</summary>
    /// <param name="reservation">The reservation. Of an id longer than <see cref="MaxLength"/>, the start and a hash are used.</param>
    public static TransactionId ForSettlement(TransactionId reservation)
    {
        var id = reservation.Value;
        var name = id.Length <= MaxLength ? id : $"{id[..KeptOfLongId]}-{Hash256.Of(reservation.AsSpan())}";
        return TransactionId.Parse(OfSettlement + name);
    }

    /// <summary>The id of a transaction that corrects an order.</summary>
    /// <param name="order">The order's first transaction, whose id has at most <see cref="MaxLength"/> characters.</param>
    /// <param name="number">Its number among the order's corrections, from 1 to <see cref="CorrectTransaction.MaxPerOrder"/>.</param>
    public static TransactionId ForCorrection(TransactionId order, int number) =>
        TransactionId.Parse(string.Create(CultureInfo.InvariantCulture, $"{OfCorrection}{number}:{order.Value}"));

    /// <summary>True if only the ledger may give this id to a transaction.</summary>
    public static bool IsReserved(TransactionId id) => IsOfSettlement(id) || IsOfCorrection(id);

    /// <summary>The reservation that the transaction with this id settles; null if this id does not contain that one whole.</summary>
    public static TransactionId? SettledBy(TransactionId id) => IsOfSettlement(id) ? IdIn(id.AsSpan()[OfSettlement.Length..]) : null;

    /// <summary>The first transaction of the order that the transaction with this id corrects; null for any other id.</summary>
    public static TransactionId? CorrectedBy(TransactionId id)
    {
        if (!IsOfCorrection(id))
        {
            return null;
        }

        var numbered = id.AsSpan()[OfCorrection.Length..];
        return IdIn(numbered[(numbered.IndexOf((byte)':') + 1)..]);
    }

    // Every payment is checked, so these compare bytes.
    private static bool IsOfSettlement(TransactionId id) => id.AsSpan().StartsWith("synod:settlement:"u8);

    private static bool IsOfCorrection(TransactionId id) => id.AsSpan().StartsWith("synod:correction:"u8);

    private static TransactionId? IdIn(ReadOnlySpan<byte> text) =>
        text.Length <= MaxLength && TransactionId.TryParse(text, out var id) ? id : (TransactionId?)null;
}
