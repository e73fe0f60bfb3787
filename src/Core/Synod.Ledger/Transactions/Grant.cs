using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>A credit with an expiry, in the account that holds it. Transaction, giver and original expiry identify it there.</summary>
/// <param name="Transaction">The transaction that gave it.</param>
/// <param name="ExpiresAt">The block time from which nothing is drawn from it.</param>
/// <param name="Giver">The account that it debited. A lapse returns the rest to it.</param>
/// <param name="Left">The amount that is neither spent nor <paramref name="Reserved"/>.</param>
/// <param name="Reserved">
/// The amount that pending transactions hold. A read also counts the part that their postings would draw now.
/// </param>
public sealed record Grant(TransactionId Transaction, Timestamp ExpiresAt, AccountId Giver, Amount Left, Amount Reserved)
{
    /// <summary>An account with this many grants gets no new one. Refunds may still bring back spent grants.</summary>
    public const int MaxGrantsPerAccount = 1_000;

    /// <summary>The most draws of a transaction.</summary>
    public const int MaxDrawsPerTransaction = 1_000;

    /// <summary>The expiry that it was given with; null unless that differs from <see cref="ExpiresAt"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? OriginalExpiresAt { get; init; }

    /// <summary>The expiry by which entries name it.</summary>
    internal Timestamp OriginalExpiry => OriginalExpiresAt ?? ExpiresAt;

    /// <summary>The latest date after its expiry on which an amount came back; 0 for none, and whenever nothing is left.</summary>
    internal Timestamp ReturnedAt { get; init; }

    /// <summary>The part of <see cref="Reserved"/> that it keeps for estimates after its expiry; null for none.</summary>
    internal GrantKeep? Keep { get; init; }

    /// <summary>False if its amount left came back after its expiry. No estimate may count on such an amount.</summary>
    internal bool IsUsable => ReturnedAt == default;

    /// <summary>True if nothing of it remains, so that it leaves the state.</summary>
    internal bool IsSpent => Left.IsZero && Reserved.IsZero;

    /// <summary>The grant that a change names, with its original expiry and without any amount.</summary>
    internal static Grant Of(in GrantChange change) => new(change.Transaction, change.ExpiresAt, change.Giver, default, default);

    /// <summary>The same grant with another expiry.</summary>
    internal Grant ExpiringAt(Timestamp expiry) =>
        this with { ExpiresAt = expiry, OriginalExpiresAt = expiry == OriginalExpiry ? null : OriginalExpiry };

    /// <summary>True if both are states of one grant of an account.</summary>
    internal bool IsSameAs(Grant other) =>
        OriginalExpiry == other.OriginalExpiry && Transaction == other.Transaction && Giver == other.Giver;

    /// <summary>True if it must lapse before a block of this time debits its holder.</summary>
    internal bool IsDue(Timestamp blockTime) => ExpiresAt <= blockTime && !Left.IsZero;

    /// <summary>Compares two grants of an account in the order of drawing. The amounts are ignored.</summary>
    internal int CompareOrder(Grant other)
    {
        if (ExpiresAt != other.ExpiresAt)
        {
            return ExpiresAt.CompareTo(other.ExpiresAt);
        }

        var order = Transaction.AsSpan().SequenceCompareTo(other.Transaction.AsSpan());
        if (order == 0)
        {
            order = Giver.AsSpan().SequenceCompareTo(other.Giver.AsSpan());
        }

        return order != 0 ? order : OriginalExpiry.CompareTo(other.OriginalExpiry);
    }

    /// <summary>The grant after a refund or a release with this effective date has returned an amount.</summary>
    internal Grant Return(UInt128 amount, Timestamp date) => amount == 0 ? this : this with
    {
        Left = new Amount(checked(Left.Value + amount)),
        ReturnedAt = date > ExpiresAt && date > ReturnedAt ? date : ReturnedAt,
    };

    /// <summary>The expired grant after an amount has returned. It is not usable, even if the return is dated before the expiry.</summary>
    internal Grant ReturnLate(UInt128 amount, Timestamp date)
    {
        var returned = Return(amount, date);
        return amount > 0 && returned.IsUsable ? returned with { ReturnedAt = ExpiresAt } : returned;
    }

    /// <summary>The grant with another kept amount, which is part of <see cref="Reserved"/>.</summary>
    internal Grant Keeping(GrantKeep keep) => this with
    {
        Reserved = new Amount(Reserved.Value - (Keep?.Amount ?? 0) + keep.Amount),
        Keep = keep.Amount == 0 ? null : keep,
    };

    /// <summary>The record of a change to it.</summary>
    internal GrantChange Change(int transfer, GrantChangeKind kind, Amount amount) =>
        new(transfer, kind, Transaction, OriginalExpiry, Giver, amount);
}

/// <summary>The amount that an expired grant keeps for the estimates that were open at its expiry.</summary>
/// <param name="Position">The position of its <see cref="GrantKept"/> in the shard's tree.</param>
/// <param name="Amount">The amount that it still keeps.</param>
/// <param name="Needed">The sum of the debits that those estimates still reserve on its holder.</param>
internal sealed record GrantKeep(ulong Position, UInt128 Amount, UInt128 Needed)
{
    /// <summary>True if an estimate that debits the holder was open at the expiry.</summary>
    public bool IsFor(Reservation estimate) => estimate.MadeAt is not { } made || made < Position;
}

/// <summary>The expiry of a transfer, which makes the transfer a grant.</summary>
/// <param name="Transfer">The number of the transfer in its transaction, from 0.</param>
/// <param name="ExpiresAt">The block time at which the unused amount returns to the debited account.</param>
public readonly record struct TransferExpiry(int Transfer, Timestamp ExpiresAt);

/// <summary>The effect of one transfer of an entry on one grant.</summary>
/// <param name="Transfer">The number of the transfer in its entry, from 0.</param>
/// <param name="Kind">The effect.</param>
/// <param name="Transaction">The transaction that gave the grant.</param>
/// <param name="ExpiresAt">The expiry that the grant was given with, even if that was changed since.</param>
/// <param name="Giver">The account that the grant debited.</param>
/// <param name="Amount">The part of the transfer's amount that concerns the grant; not 0.</param>
public readonly record struct GrantChange(
    int Transfer, GrantChangeKind Kind, TransactionId Transaction, Timestamp ExpiresAt, AccountId Giver, Amount Amount);

/// <summary>The effect of a transfer on a grant.</summary>
[JsonConverter(typeof(WordConverter<GrantChangeKind>))]
public enum GrantChangeKind
{
    /// <summary>The transfer gave the grant to its credited account.</summary>
    [JsonStringEnumMemberName("given")]
    Given = 0,

    /// <summary>The transfer spent or reserved a grant of its debited account, or reversed that grant.</summary>
    [JsonStringEnumMemberName("drawn")]
    Drawn = 1,

    /// <summary>A refund returned a draw to a grant of its credited account.</summary>
    [JsonStringEnumMemberName("returned")]
    Returned = 2,

    /// <summary>The ledger returned the rest of an expired grant to its giver.</summary>
    [JsonStringEnumMemberName("lapsed")]
    Lapsed = 3,
}
