using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The facts of earlier blocks about a transaction.</summary>
/// <param name="Creation">The entry that gave it its id.</param>
/// <param name="Index">That entry's position in the shard's tree, from 0.</param>
/// <param name="Metadata">The metadata that it was made with; null if that was erased.</param>
/// <param name="Resolution">The entry that ended its reservation; null for none.</param>
/// <param name="ResolutionIndex">That entry's position in the shard's tree.</param>
/// <param name="ReversedBy">The reversal that undid the last remaining amount; null while some amount is not reversed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KnownTransaction(
    TransactionEntry Creation,
    ulong Index,
    Metadata? Metadata,
    ResolutionEntry? Resolution,
    ulong? ResolutionIndex,
    TransactionId? ReversedBy)
{
    /// <summary>Its newest partial or reserved refund, and that refund's position in the shard's tree; null for none.</summary>
    public (Refund Refund, ulong Index)? Refunded { get; init; }

    /// <summary>How much of each transfer counts as refunded, if it has a partial or reserved refund; otherwise null.</summary>
    public ValueList<Amount>? RefundedAmounts { get; init; }

    /// <summary>
    /// Its reserved refunds that count in full, the oldest first. Some may have ended since its newest refund: see <see cref="After"/>.
    /// </summary>
    public IReadOnlyList<TransactionId> PendingRefunds { get; init; } = [];

    /// <summary>The newest change of its metadata; null for none.</summary>
    public KnownChange? Change { get; init; }

    /// <summary>Its metadata now; null if that was erased.</summary>
    public Metadata? NewestMetadata => Change is { } change ? change.Metadata : Metadata;

    /// <summary>The same transaction with its newest refund.</summary>
    /// <param name="refund">The entry of the refund.</param>
    /// <param name="index">That entry's position in the shard's tree.</param>
    public KnownTransaction With(TransactionPosted refund, ulong index) => With((TransactionEntry)refund, index);

    /// <summary>The same transaction with its newest refund, posted or reserved.</summary>
    /// <param name="refund">The entry of the refund.</param>
    /// <param name="index">That entry's position in the shard's tree.</param>
    public KnownTransaction With(TransactionEntry refund, ulong index)
    {
        var part = refund.Additions?.Refund;
        IReadOnlyList<TransactionId> earlier = refund.Additions?.PendingRefunds ?? (IReadOnlyList<TransactionId>)[];
        return this with
        {
            ReversedBy = part?.IsLast == false ? null : refund.Id,
            Refunded = part is null ? null : (part, index),
            RefundedAmounts = part?.SoFar,
            PendingRefunds = refund is TransactionReserved ? [.. earlier, refund.Id] : earlier,
        };
    }

    /// <summary>The same transaction once the end of a reserved refund is counted: amounts that it released are refundable again.</summary>
    /// <param name="refund">One of <see cref="PendingRefunds"/>. Nothing changes if it is still reserved.</param>
    public KnownTransaction After(KnownTransaction refund)
    {
        if (refund.Resolution is not { } end)
        {
            return this;
        }

        var released = refund.Creation.Additions!.Refund!.ReleasedBy(end).ToArray();
        return this with
        {
            ReversedBy = released.All(amount => amount.IsZero) ? ReversedBy : null,
            RefundedAmounts = new([.. RefundedAmounts!.Zip(released, (refunded, back) => new Amount(refunded.Value - back.Value))]),
            PendingRefunds = [.. PendingRefunds.Where(id => id != refund.Creation.Id)],
        };
    }
}

/// <summary>A change of a transaction's metadata.</summary>
/// <param name="Revision">Its number, from 1.</param>
/// <param name="Index">The position of its entry in the shard's tree.</param>
/// <param name="Metadata">All of the metadata after it; null if that was erased.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct KnownChange(int Revision, ulong Index, Metadata? Metadata)
{
    /// <summary>True if the metadata is only the <see cref="YearEndMark"/>, and the version before it was erased.</summary>
    public bool IsLeftByErasure { get; init; }
}
