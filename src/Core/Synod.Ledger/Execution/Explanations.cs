using System.Globalization;
using System.Numerics;

namespace Synod.Ledger;

/// <summary>Why an account cannot pay.</summary>
/// <param name="Available">Its available amount before the transaction.</param>
/// <param name="Needed">The net amount that the transaction takes from it.</param>
/// <param name="UnusableGrants">The amount of its grants that the transaction cannot draw on.</param>
internal readonly record struct Shortfall(BigInteger Available, BigInteger Needed, UInt128 UnusableGrants);

/// <summary>The sentences of refusals that give amounts, in major units.</summary>
internal static class Explanations
{
    public const string GrantRule = "they pay for no refund, and for no debit that another shard decides.";

    public static string InsufficientFunds(Account account, Shortfall shortfall)
    {
        var (available, needed, granted) = shortfall;
        var grants = granted > 0 ? $" Its grants of {Money(granted, account.Asset)} do not count: {GrantRule}" : "";
        var overdraft = account.Overdraft.Limit is { IsZero: false } limit
            ? $" with an overdraft of {Money(limit.Value, account.Asset)}"
            : "";
        var has = $"Account '{account.Id}' has {Money(available, account.Asset)} available{overdraft}";

        // An account that is past its overdraft may be refused although the transaction takes nothing from it on balance.
        return needed > 0
            ? $"{has}, and this transaction needs {Money(needed, account.Asset)}.{grants}"
            : $"{has}, and would be past its overdraft after this transaction.{grants}";
    }

    /// <param name="after">The account after the transaction.</param>
    /// <param name="held">Its held amounts.</param>
    public static string OutOfBounds(Bound bound, Account after, Held held)
    {
        if (bound.AtLeast is { } least && after.Free(held) < least.Value)
        {
            return $"Account '{after.Id}' would have {Money(after.Free(held), after.Asset)} available, "
                + $"and the transaction's bound is at least {Money(least.Value, after.Asset)}.";
        }

        return $"Account '{after.Id}' would reach a balance of {Money(Bound.Highest(after, held), after.Asset)} with its pending amounts, "
            + $"and the transaction's bound is at most {Money(bound.AtMost!.Value.Value, after.Asset)}.";
    }

    public static string AccountNotEmpty(Account account) => account.Totals.Balance(account.NormalSide) is { IsZero: false } balance
        ? $"Account '{account.Id}' has a balance of {Money(balance, account.Asset)}. Bring it to zero before you close the account."
        : $"Account '{account.Id}' has pending or held amounts. Post or void its pending transactions before you close the account.";

    /// <summary>Names the first amount that is more than its transfer has reserved; null if there is none.</summary>
    public static string? MoreThanReserved(TransactionId id, TransferList reserved, TransferList posted, Asset?[] assets) =>
        FirstExcess([.. reserved.Select(one => one.Amount)], [.. posted.Select(one => one.Amount)]) is { } i
            ? $"{Subject(id, i, reserved.Count)} has {Money(reserved[i].Amount.Value, assets[i])} reserved, "
                + $"and this request posts {Money(posted[i].Amount.Value, assets[i])}."
            : null;

    public static string MoreThanReserved(TransactionId id, BigInteger reserved, Amount total, Asset? asset) =>
        $"Transaction '{id}' has {Money(reserved, asset)} reserved, and this request posts {Money(total.Value, asset)}.";

    /// <summary>Names the first amount that is more than its transfer has left to refund; null if there is none.</summary>
    public static string? MoreThanRefundable(TransactionId id, Refund refund, Asset?[] assets)
    {
        if (refund.Now.Count != refund.Original.Count)
        {
            return AmountCount(id, refund.Original.Count, refund.Now.Count);
        }

        Amount[] left = [.. refund.Original.Zip(refund.Before, (transfer, before) => new Amount(transfer.Amount.Value - before.Value))];
        return FirstExcess(left, [.. refund.Now]) is { } i
            ? $"{Subject(id, i, left.Length)} has {Money(left[i].Value, assets[i])} left to refund, "
                + $"and this request refunds {Money(refund.Now[i].Value, assets[i])}."
            : null;
    }

    /// <summary>Names the first remaining amount that differs from what the caller has read.</summary>
    public static string RemainingChanged(TransactionId id, TransferList left, IReadOnlyList<Amount> read, Asset?[] assets)
    {
        if (read.Count != left.Count)
        {
            return AmountCount(id, left.Count, read.Count);
        }

        var i = Enumerable.Range(0, left.Count).First(number => left[number].Amount != read[number]);
        return $"{Subject(id, i, left.Count)} has {Money(left[i].Amount.Value, assets[i])} remaining, "
            + $"and this request expects {Money(read[i].Value, assets[i])}. Leave its captures out of the new amounts, and try again.";
    }

    public static string AmountCount(TransactionId id, int transfers, int amounts) =>
        $"Give one amount for each transfer: transaction '{id}' has {transfers}, and this request gives {amounts}.";

    /// <summary>An amount with its code. The asset is unknown if both accounts of a transfer are on other shards.</summary>
    public static string Money(BigInteger minor, Asset? asset) => asset is { } known
        ? $"{known.ToMajor(minor)} {known.Value.Split('/')[0]}"
        : minor.ToString(CultureInfo.InvariantCulture) + " minor units";

    private static int? FirstExcess(Amount[] limits, Amount[] amounts)
    {
        for (var i = 0; i < Math.Min(limits.Length, amounts.Length); i++)
        {
            if (amounts[i] > limits[i])
            {
                return i;
            }
        }

        return null;
    }

    private static string Subject(TransactionId id, int transfer, int transfers) =>
        transfers == 1 ? $"Transaction '{id}'" : $"Transfer {transfer} of transaction '{id}', counted from 0,";
}
