namespace Synod.Ledger;

/// <summary>A shard's grants: by the account that holds them, by expiry, and as a sum for each giver.</summary>
internal sealed class GrantBook
{
    private readonly Dictionary<AccountId, AccountGrants> _byHolder = [];
    private readonly Dictionary<AccountId, UInt128> _byGiver = [];

    // Only grants with an amount left: the others have nothing to lapse.
    private readonly SortedSet<DueHolder> _byExpiry = [];

    public bool AreNone => _byHolder.Count == 0;

    /// <summary>How many grants there are.</summary>
    public long Count { get; private set; }

    public GrantNotes Notes { get; } = new();

    /// <summary>All accounts that hold grants, unordered.</summary>
    public IReadOnlyCollection<KeyValuePair<AccountId, AccountGrants>> ByHolder => _byHolder;

    /// <summary>The holder of each expiry that has an amount left, the earliest first.</summary>
    public IEnumerable<DueHolder> ByExpiry => _byExpiry;

    public Timestamp? NextExpiry => _byExpiry.Count == 0 ? null : _byExpiry.Min.Expiry;

    /// <summary>The earliest expiry after a time; null for none.</summary>
    public Timestamp? NextExpiryAfter(Timestamp time) => _byExpiry.Count == 0 || _byExpiry.Max.Expiry <= time
        ? null
        : _byExpiry.GetViewBetween(new DueHolder(new Timestamp(time.Microseconds + 1), default), _byExpiry.Max).Min.Expiry;

    /// <summary>The part of <see cref="ByExpiry"/> from a place on.</summary>
    public IEnumerable<DueHolder> ByExpiryFrom(DueHolder first) =>
        _byExpiry.Count == 0 || _byExpiry.Max.CompareTo(first) < 0 ? [] : _byExpiry.GetViewBetween(first, _byExpiry.Max);

    public AccountGrants Of(AccountId holder) => _byHolder.TryGetValue(holder, out var grants) ? grants : AccountGrants.None;

    /// <summary>The amounts left and reserved of all grants that an account gave.</summary>
    public UInt128 GivenBy(AccountId giver) => _byGiver.GetValueOrDefault(giver);

    public void Set(AccountId holder, AccountGrants grants)
    {
        Count += grants.Count - Of(holder).Count;
        if (grants.Count == 0)
        {
            _byHolder.Remove(holder);
        }
        else
        {
            _byHolder[holder] = grants;
        }
    }

    /// <summary>Frees the room of grants and notes that have ended.</summary>
    public void Trim()
    {
        _byHolder.TrimIfSparse();
        _byGiver.TrimIfSparse();
        Notes.Trim();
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
        if (Of(holder).LeftAt(expiry).Any())
        {
            _byExpiry.Add(new DueHolder(expiry, holder));
        }
        else
        {
            _byExpiry.Remove(new DueHolder(expiry, holder));
        }
    }
}

/// <summary>An account that has something to lapse at a time.</summary>
internal readonly record struct DueHolder(Timestamp Expiry, AccountId Holder) : IComparable<DueHolder>
{
    /// <inheritdoc/>
    public int CompareTo(DueHolder other) =>
        Expiry != other.Expiry ? Expiry.CompareTo(other.Expiry) : Holder.AsSpan().SequenceCompareTo(other.Holder.AsSpan());
}
