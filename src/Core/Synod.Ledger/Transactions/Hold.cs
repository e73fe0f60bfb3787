namespace Synod.Ledger;

/// <summary>
/// A leg that a participant has prepared, and whose outcome is not in its chain yet (docs/internals/cross-shard.md). It does not count in
/// the totals of its accounts: a balance must not show an undecided transaction.
/// </summary>
/// <param name="Id">The transaction.</param>
/// <param name="Position">The position of its <see cref="TransactionPrepared"/> in this shard's tree.</param>
/// <param name="Home">The number of the shard that decides the transaction.</param>
/// <param name="Attempt">The attempt that it belongs to, from 1.</param>
/// <param name="IsPending">True for a reservation, which may be posted in part.</param>
/// <param name="Since">The time of its block.</param>
/// <param name="Transfers">The transfers that touch this shard. Only the accounts of this shard are held.</param>
public sealed record Hold(
    TransactionId Id, ulong Position, int Home, int Attempt, bool IsPending, Timestamp Since, TransferList Transfers)
{
    /// <summary>
    /// Position in the home's tree of the newest part of the reservation that is recorded here; null for none. The hold's transfers have
    /// the remaining amounts.
    /// </summary>
    public ulong? LastCapture { get; init; }
}

/// <summary>The sum of the holds on an account.</summary>
/// <param name="Debits">All held debits, in minor units.</param>
/// <param name="Credits">All held credits, in minor units.</param>
/// <param name="NetDebits">
/// The most by which the holds can lower credits minus debits. A transaction that is posted as a whole counts with its net debit.
/// One that may be posted in part counts with all of its debits.
/// </param>
/// <param name="NetCredits">The same for debits minus credits.</param>
public readonly record struct Held(UInt128 Debits, UInt128 Credits, UInt128 NetDebits, UInt128 NetCredits)
{
    /// <summary>The sums of one hold on an account.</summary>
    public static Held Of(Hold hold, AccountId account)
    {
        ArgumentNullException.ThrowIfNull(hold);
        UInt128 debits = 0;
        UInt128 credits = 0;
        foreach (var transfer in hold.Transfers)
        {
            debits += transfer.Debit == account ? transfer.Amount.Value : 0;
            credits += transfer.Credit == account ? transfer.Amount.Value : 0;
        }

        return Of(debits, credits, hold.IsPending);
    }

    internal static Held Of(UInt128 debits, UInt128 credits, bool isPending) => isPending
        ? new(debits, credits, debits, credits)
        : new(debits, credits, debits > credits ? debits - credits : 0, credits > debits ? credits - debits : 0);

    /// <summary>The sum of both.</summary>
    public static Held operator +(Held left, Held right) => new(
        left.Debits + right.Debits, left.Credits + right.Credits,
        left.NetDebits + right.NetDebits, left.NetCredits + right.NetCredits);

    /// <summary>The sum without one of its parts.</summary>
    public static Held operator -(Held left, Held right) => new(
        left.Debits - right.Debits, left.Credits - right.Credits,
        left.NetDebits - right.NetDebits, left.NetCredits - right.NetCredits);
}
