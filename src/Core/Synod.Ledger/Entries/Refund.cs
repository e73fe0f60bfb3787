using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// A partial or reserved refund, with the running totals for each transfer of its original. So the next refund needs to read only this one,
/// and the refunds that were still reserved when this one was made.
/// </summary>
/// <param name="Original">The transfers that the original posted.</param>
/// <param name="Before">How much of each transfer was refunded before, or is reserved for that.</param>
/// <param name="Now">How much of each is refunded now.</param>
/// <param name="Previous">Position in the shard's tree of the refund before; null for the first.</param>
public sealed record Refund(TransferList Original, ValueList<Amount> Before, ValueList<Amount> Now, ulong? Previous)
{
    /// <summary>How many refunds of one transaction may be reserved at a time.</summary>
    public const int MaxPending = 100;

    /// <summary>The amount refunded so far, for each transfer.</summary>
    public ValueList<Amount> SoFar => new([.. Before.Zip(Now, (before, now) => new Amount(before.Value + now.Value))]);

    /// <summary>The amount left to refund, for each transfer.</summary>
    public ValueList<Amount> Left =>
        new([.. Original.Zip(SoFar, (transfer, refunded) => new Amount(transfer.Amount.Value - refunded.Value))]);

    /// <summary>True if nothing is left to refund.</summary>
    public bool IsLast => Left.All(amount => amount.IsZero);

    /// <summary>The refund's own transfers: those of the original with the sides exchanged, without amounts of 0.</summary>
    public TransferList Transfers =>
        Reversal.Of(new TransferList([.. Original.Zip(Now, (transfer, now) => transfer with { Amount = now })]));

    /// <summary>The next refund of a transaction; null if it would give back nothing, or more than is left.</summary>
    /// <param name="original">The transfers that the transaction posted.</param>
    /// <param name="last">Its newest partial refund; null for none.</param>
    /// <param name="amounts">How much of each transfer; null for all that is left.</param>
    public static Refund? Of(TransferList original, Refund? last, IReadOnlyList<Amount>? amounts) =>
        After(original, last?.SoFar, amounts);

    /// <summary>The next refund of a transaction; null if it would give back nothing, or more than is left.</summary>
    /// <param name="original">The transfers that the transaction posted.</param>
    /// <param name="refunded">How much of each transfer counts as refunded; null for nothing.</param>
    /// <param name="amounts">How much of each transfer; null for all that is left.</param>
    public static Refund? After(TransferList original, ValueList<Amount>? refunded, IReadOnlyList<Amount>? amounts) =>
        Next(original, refunded, amounts) is var refund && refund.Problem() is null ? refund : null;

    /// <summary>The next refund of a transaction, without checks.</summary>
    internal static Refund Next(TransferList original, ValueList<Amount>? refunded, IReadOnlyList<Amount>? amounts)
    {
        var before = refunded ?? new ValueList<Amount>(new Amount[original.Count]);
        var now = amounts ?? [.. original.Zip(before, (transfer, part) => new Amount(transfer.Amount.Value - part.Value))];
        return new Refund(original, before, new ValueList<Amount>(now), null);
    }

    /// <summary>For each transfer of the original: the amount that becomes refundable again when this refund's reservation ends.</summary>
    internal IEnumerable<Amount> ReleasedBy(ResolutionEntry end)
    {
        // The refund has no transfer for an amount of 0.
        var transfer = 0;
        foreach (var now in Now)
        {
            var posted = !now.IsZero && end is PendingPosted post ? post.Transfers[transfer++].Amount : default;
            yield return new Amount(now.Value - posted.Value);
        }
    }

    /// <summary>An error message if the refund is inconsistent in itself; otherwise null.</summary>
    internal string? Problem()
    {
        if (Before.Count != Original.Count || Now.Count != Original.Count)
        {
            return $"It has {Now.Count} amounts for {Original.Count} transfers.";
        }

        for (var i = 0; i < Original.Count; i++)
        {
            // Subtracts, since the sum could overflow.
            var posted = Original[i].Amount.Value;
            var before = Before[i].Value;
            var now = Now[i].Value;
            if (before > posted || now > posted - before)
            {
                return $"It gives back {now} of transfer {i}, of which {(before > posted ? 0 : posted - before)} are left.";
            }
        }

        return Now.All(amount => amount.IsZero) ? "It gives back nothing." : null;
    }
}

/// <summary>The transfers that undo a transaction: its posted ones, with the sides exchanged.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Reversal
{
    /// <summary>The transfers that a transaction posted; null if it posted none.</summary>
    public static TransferList? PostedBy(TransactionEntry creation, ResolutionEntry? resolution) => (creation, resolution) switch
    {
        (TransactionPosted posted, _) => posted.Transfers,
        (TransactionReserved, PendingPosted { Transfers.IsNothing: false } posted) => posted.Transfers,
        _ => null,
    };

    /// <summary>The reversal's transfers, in the same order. Amounts of 0, which a partial posting may have, are left out.</summary>
    public static TransferList Of(TransferList posted)
    {
        var exchanged = new List<Transfer>(posted.Count);
        for (var i = 0; i < posted.Count; i++)
        {
            var transfer = posted[i];
            if (!transfer.Amount.IsZero)
            {
                exchanged.Add(new Transfer(transfer.Credit, transfer.Debit, transfer.Amount));
            }
        }

        return new TransferList(exchanged);
    }
}
