using System.Numerics;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The range in which a transaction has to leave one of its accounts.</summary>
/// <param name="Account">The account.</param>
/// <param name="AtLeast">The least available amount; null for any.</param>
/// <param name="AtMost">The highest balance, with all reserved and held amounts that would raise it; null for any.</param>
public readonly record struct Bound(
    AccountId Account,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Amount? AtLeast = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Amount? AtMost = null)
{
    /// <summary>The most bounds of a transaction.</summary>
    public const int MaxPerTransaction = 16;

    /// <summary>An error message if a transaction's bounds are invalid; otherwise null.</summary>
    internal static string? Problem(IReadOnlyList<Transfer> transfers, IReadOnlyList<Bound> bounds) =>
        bounds.Count is 0 or > MaxPerTransaction ? $"Give 1 to {MaxPerTransaction} bounds."
        : bounds.DistinctBy(bound => bound.Account).Count() < bounds.Count ? "Give at most one bound for each account."
        : !bounds.All(bound => transfers.Any(transfer => transfer.Debit == bound.Account || transfer.Credit == bound.Account))
            ? "A bound must be for an account of the transaction."
        : bounds.Any(bound => bound is { AtLeast: null, AtMost: null } || bound.AtLeast > bound.AtMost)
            ? "A bound needs atLeast, atMost or both, and atLeast must not be above atMost."
        : null;

    /// <summary>True if the account is within the bound, however its reservations and holds end.</summary>
    internal bool Contains(Account account, Held held) =>
        (AtLeast is not { } least || account.Free(held) >= least.Value)
        && (AtMost is not { } most || Highest(account, held) <= most.Value);

    /// <summary>The balance with all reserved and held amounts that would raise it.</summary>
    internal static BigInteger Highest(Account account, Held held)
    {
        var coming = account.NormalSide == NormalSide.Credit
            ? account.Totals.CreditsPending.Value + held.NetCredits
            : account.Totals.DebitsPending.Value + held.NetDebits;
        return account.Totals.Balance(account.NormalSide) + coming;
    }
}
