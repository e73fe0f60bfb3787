namespace Synod.Ledger;

/// <summary>A shard's grants: by the account that holds them, by expiry, and as a sum for each giver.</summary>
internal sealed class GrantBook
{
    // Each array is in the order of drawing, and never changes. So copies of the state and answers share it.
    private readonly Dictionary<AccountId, Grant[]> _byHolder = [];
    private readonly Dictionary<AccountId, UInt128> _byGiver = [];

    // Only grants with an amount left: the others have nothing to lapse.
    private readonly SortedSet<DueHolder> _byExpiry = [];

    public bool AreNone => _byHolder.Count == 0;

    /// <summary>All accounts that hold grants, unordered.</summary>
    public IReadOnlyCollection<KeyValuePair<AccountId, Grant[]>> ByHolder => _byHolder;

    /// <summary>The holder of each expiry that has an amount left, the earliest first.</summary>
    public IEnumerable<DueHolder> ByExpiry => _byExpiry;

    public Timestamp? NextExpiry => _byExpiry.Count == 0 ? null : _byExpiry.Min.Expiry;

    /// <summary>The earliest expiry after a time; null for none.</summary>
    public Timestamp? NextExpiryAfter(Timestamp time) => _byExpiry.Count == 0 || _byExpiry.Max.Expiry <= time
        ? null
        : _byExpiry.GetViewBetween(new DueHolder(new Timestamp(time.Microseconds + 1), default), _byExpiry.Max).Min.Expiry;

    /// <summary>An account's grants in the order of drawing. The caller must not change the array.</summary>
    public Grant[] Of(AccountId holder) => _byHolder.TryGetValue(holder, out var grants) ? grants : [];

    /// <summary>The amounts left and reserved of all grants that an account gave.</summary>
    public UInt128 GivenBy(AccountId giver) => _byGiver.GetValueOrDefault(giver);

    public void Set(AccountId holder, Grant[] grants)
    {
        if (grants.Length == 0)
        {
            _byHolder.Remove(holder);
        }
        else
        {
            _byHolder[holder] = grants;
        }
    }

    public void SetGiven(AccountId giver, UInt128 sum)
    {
        if (sum == 0)
        {
            _byGiver.Remove(giver);
        }
        else
        {
            _byGiver[giver] = sum;
        }
    }

    /// <summary>Updates the order of expiries, after <see cref="Set"/> has changed whether a grant has an amount left.</summary>
    public void Schedule(AccountId holder, Timestamp expiry)
    {
        foreach (var grant in Of(holder))
        {
            if (grant.ExpiresAt == expiry && !grant.Left.IsZero)
            {
                _byExpiry.Add(new DueHolder(expiry, holder));
                return;
            }
        }

        _byExpiry.Remove(new DueHolder(expiry, holder));
    }
}

/// <summary>An account that has something to lapse at a time.</summary>
internal readonly record struct DueHolder(Timestamp Expiry, AccountId Holder) : IComparable<DueHolder>
{
    /// <inheritdoc/>
    public int CompareTo(DueHolder other) =>
        Expiry != other.Expiry ? Expiry.CompareTo(other.Expiry) : Holder.AsSpan().SequenceCompareTo(other.Holder.AsSpan());
}
