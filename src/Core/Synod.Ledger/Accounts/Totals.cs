using System.ComponentModel;
using System.Numerics;

namespace Synod.Ledger;

/// <summary>An account's two pairs of running totals, in minor units.</summary>
/// <param name="DebitsPosted">All debits ever posted. Never falls.</param>
/// <param name="CreditsPosted">All credits ever posted. Never falls.</param>
/// <param name="DebitsPending">Debits that reservations hold now.</param>
/// <param name="CreditsPending">Credits that reservations hold now.</param>
public readonly record struct Totals(Amount DebitsPosted, Amount CreditsPosted, Amount DebitsPending, Amount CreditsPending)
{
    /// <summary>The posted balance on the account's normal side; negative if the account owes.</summary>
    public BigInteger Balance(NormalSide side)
    {
        BigInteger debits = DebitsPosted.Value, credits = CreditsPosted.Value;
        return side == NormalSide.Credit ? credits - debits : debits - credits;
    }
}

/// <summary>An account's totals at some time.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct AccountTotals
{
    private readonly PackedTotals _totals;

    /// <summary>An account's totals.</summary>
    /// <param name="place">Its number in the order in which the shard's accounts were opened, from 0.</param>
    /// <param name="totals">Its running totals.</param>
    public AccountTotals(AccountId id, int place, Totals totals)
        : this(id, place, new PackedTotals(totals))
    {
    }

    internal AccountTotals(AccountId id, int place, in PackedTotals totals)
    {
        Id = id;
        Place = place;
        _totals = totals;
    }

    /// <summary>The account.</summary>
    public AccountId Id { get; }

    /// <summary>Its number in the order in which the shard's accounts were opened, from 0.</summary>
    public int Place { get; }

    /// <summary>Its running totals.</summary>
    public Totals Totals => _totals.Unpack();
}

/// <summary>
/// Totals in a third of the size, for the usual case of 64 bits and nothing pending. Other totals are boxed. The size matters: a block has
/// thousands, and its execution is bound by memory access.
/// </summary>
internal readonly record struct PackedTotals
{
    private readonly WideTotals? _wide;

    /// <summary>Any totals.</summary>
    public PackedTotals(in Totals totals)
    {
        if (PostedTotals.CanHold(totals))
        {
            Posted = PostedTotals.Of(totals);
        }
        else
        {
            _wide = new WideTotals(totals);
        }
    }

    /// <summary>Totals without anything pending, in 64 bits.</summary>
    public PackedTotals(PostedTotals posted) => Posted = posted;

    /// <summary>True if nothing is pending and 64 bits are enough, so that <see cref="Posted"/> has the whole totals.</summary>
    public bool IsPosted => _wide is null;

    /// <summary>The totals, if <see cref="IsPosted"/>.</summary>
    public PostedTotals Posted { get; }

    /// <summary>The totals.</summary>
    public Totals Unpack() => _wide?.Totals ?? Posted.ToTotals();

    private sealed record WideTotals(Totals Totals);
}

/// <summary>The totals of an account with nothing pending, in minor units and 64 bits. Nearly all accounts have such totals.</summary>
internal readonly record struct PostedTotals(ulong Debits, ulong Credits)
{
    /// <summary>True if the totals fit this type.</summary>
    public static bool CanHold(in Totals totals) =>
        totals.DebitsPosted.Value <= ulong.MaxValue && totals.CreditsPosted.Value <= ulong.MaxValue
        && totals.DebitsPending.IsZero && totals.CreditsPending.IsZero;

    /// <summary>Converts totals that fit.</summary>
    public static PostedTotals Of(in Totals totals) => new((ulong)totals.DebitsPosted.Value, (ulong)totals.CreditsPosted.Value);

    /// <summary>Converts to the general form.</summary>
    public Totals ToTotals() => new(new Amount(Debits), new Amount(Credits), Amount.Zero, Amount.Zero);

    /// <summary>Adds a debit; false if it needs more than 64 bits.</summary>
    public bool TryDebit(ulong amount, out PostedTotals after)
    {
        after = this with { Debits = Debits + amount };
        return after.Debits >= amount;
    }

    /// <summary>Adds a credit; false if it needs more than 64 bits.</summary>
    public bool TryCredit(ulong amount, out PostedTotals after)
    {
        after = this with { Credits = Credits + amount };
        return after.Credits >= amount;
    }
}
