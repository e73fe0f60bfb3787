using System.Numerics;

namespace Synod.Ledger;

/// <summary>An amount moved from one account to another of the same asset.</summary>
/// <param name="Debit">The account that is debited.</param>
/// <param name="Credit">The account that is credited.</param>
/// <param name="Amount">How much, in minor units.</param>
public readonly record struct Transfer(AccountId Debit, AccountId Credit, Amount Amount)
{
    /// <summary>The most transfers that a transaction may have.</summary>
    public const int MaxPerTransaction = 1_000;
}

/// <summary>The transfers of an entry.</summary>
/// <param name="items">The transfers, in order; the list keeps the reference, so the caller must not change them.</param>
public sealed class TransferList(IReadOnlyList<Transfer> items) : ValueList<Transfer>(items)
{
    /// <summary>True if none of them moves anything.</summary>
    internal bool IsNothing => this.All(transfer => transfer.Amount.IsZero);

    /// <summary>The sum of the amounts.</summary>
    internal BigInteger Sum => this.Aggregate(BigInteger.Zero, (sum, transfer) => sum + transfer.Amount.Value);

    /// <summary>The part that comes to a total, taken from the transfers in order.</summary>
    internal TransferList Fill(Amount total)
    {
        var part = this.ToArray();
        var rest = total.Value;
        for (var i = 0; i < part.Length; i++)
        {
            part[i] = part[i] with { Amount = new Amount(UInt128.Min(rest, part[i].Amount.Value)) };
            rest -= part[i].Amount.Value;
        }

        return new TransferList(part);
    }

    /// <summary>An account's debits in these transfers, less its credits.</summary>
    internal BigInteger NetDebitOf(AccountId id) => this.Aggregate(
        BigInteger.Zero, (sum, one) => sum + (one.Debit == id ? one.Amount.Value : 0) - (one.Credit == id ? one.Amount.Value : 0));

    /// <summary>The sum of the transfers that debit an account. It must fit, as those of an accepted entry do.</summary>
    internal UInt128 DebitsOf(AccountId id) => this.Aggregate(UInt128.Zero, (sum, one) => one.Debit == id ? sum + one.Amount.Value : sum);

    /// <summary>The same transfers less a part of each.</summary>
    public TransferList Less(TransferList part) => new([.. this.Zip(
        part, (transfer, less) => transfer with { Amount = new Amount(checked(transfer.Amount.Value - less.Amount.Value)) })]);

    /// <summary>
    /// Checks whether a reservation of these transfers can be posted as <paramref name="posted"/>. Returns the fault, or null.
    /// </summary>
    internal string? Problem(TransferList posted)
    {
        if (Count != posted.Count)
        {
            return $"it has {Count} transfers, not {posted.Count}";
        }

        for (var i = 0; i < Count; i++)
        {
            if (this[i].Debit != posted[i].Debit || this[i].Credit != posted[i].Credit)
            {
                return $"transfer {i} is between other accounts";
            }

            if (posted[i].Amount > this[i].Amount)
            {
                return $"transfer {i} reserved {this[i].Amount}, not {posted[i].Amount}";
            }
        }

        return null;
    }
}
