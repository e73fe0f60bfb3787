namespace Synod.Ledger;

/// <summary>
/// The grants that open scheduled payments will give, by the account sides that their lapses would use: the holder's debits and the
/// giver's credits.
/// </summary>
/// <param name="below">For a block's changes, those of the state; null for the state's own.</param>
internal sealed class PromisedGrants(PromisedGrants? below = null)
{
    private Dictionary<AccountSide, (int Count, UInt128 Sum)>? _bySide;

    /// <summary>True if no scheduled payment gives a grant.</summary>
    public bool AreNone => _bySide is null && below?.AreNone != false;

    /// <summary>The number and the sum of the grants whose lapses would use a side of an account.</summary>
    public (int Count, UInt128 Sum) Of(AccountSide side) =>
        _bySide is not null && _bySide.TryGetValue(side, out var promised) ? promised : below?.Of(side) ?? default;

    /// <summary>True if a scheduled payment will give a grant to an account.</summary>
    public bool HasHolder(AccountId id) => !AreNone && Of(new AccountSide(id, IsDebit: true)).Count > 0;

    /// <summary>Counts the gifts of a reservation that is made, or takes out those of one that ends.</summary>
    public void Count(Reservation reservation, bool isOpen)
    {
        if (reservation.Gifts is not { } gifts)
        {
            return;
        }

        foreach (var gift in gifts)
        {
            var (giver, holder, amount) = reservation.Transfers[gift.Transfer];
            Count(new AccountSide(holder, IsDebit: true), amount.Value, isOpen);
            Count(new AccountSide(giver, IsDebit: false), amount.Value, isOpen);
        }
    }

    /// <summary>Forgets all grants.</summary>
    public void Clear() => _bySide = null;

    private void Count(AccountSide side, UInt128 amount, bool isOpen)
    {
        var (count, sum) = Of(side);
        _bySide ??= [];
        _bySide[side] = isOpen ? (count + 1, sum + amount) : (count - 1, sum - amount);

        // A block must keep its zeros, which hide the state's values.
        if (below is null && _bySide[side].Count == 0 && _bySide.Remove(side) && _bySide.Count == 0)
        {
            Clear();
        }
    }
}
