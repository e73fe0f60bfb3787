using System.Numerics;

namespace Synod.Engine.Ledgers;

/// <summary>A signed amount for each pair of a debited and a credited account, in the order in which the pairs first appear.</summary>
internal sealed class PairAmounts
{
    private readonly OrderedDictionary<(AccountId Debit, AccountId Credit), BigInteger> _amounts = [];

    /// <summary>The pairs whose amount is above zero.</summary>
    public (AccountId Debit, AccountId Credit)[] Positive => [.. _amounts.Where(pair => pair.Value > 0).Select(pair => pair.Key)];

    /// <summary>The pairs whose amount is below zero.</summary>
    public (AccountId Debit, AccountId Credit)[] Negative => [.. _amounts.Where(pair => pair.Value < 0).Select(pair => pair.Key)];

    public BigInteger this[AccountId debit, AccountId credit]
    {
        get => _amounts.GetValueOrDefault((debit, credit));
        set => _amounts[(debit, credit)] = value;
    }

    /// <summary>True if moving these amounts would change no account's balance.</summary>
    public bool CancelOut() => _amounts
        .SelectMany(pair => new[] { (Account: pair.Key.Debit, Change: -pair.Value), (Account: pair.Key.Credit, Change: pair.Value) })
        .AggregateBy(side => side.Account, BigInteger.Zero, (sum, side) => sum + side.Change)
        .All(account => account.Value.IsZero);

    /// <summary>Adds the amounts of transfers, times a sign.</summary>
    public void Add(IEnumerable<Transfer> transfers, int sign = 1)
    {
        foreach (var (debit, credit, amount) in transfers)
        {
            this[debit, credit] += sign * (BigInteger)amount.Value;
        }
    }

    /// <summary>Takes as much of a transfer's amount as its pair has, and returns that part.</summary>
    public Amount Take(Transfer transfer)
    {
        var taken = BigInteger.Clamp(this[transfer.Debit, transfer.Credit], 0, transfer.Amount.Value);
        this[transfer.Debit, transfer.Credit] -= taken;
        return new Amount((UInt128)taken);
    }
}
