using System.Numerics;

namespace Synod.Ledger;

/// <summary>A grant in an auditor's books.</summary>
internal sealed class AuditedGrant(GrantName name)
{
    public static Comparer<AuditedGrant> OrderOfDrawing { get; } = Comparer<AuditedGrant>.Create(Compare);

    public GrantName Name => name;

    public Timestamp Expiry { get; set; }

    /// <summary>All that was given and returned, less all that was drawn and has lapsed. Below 0 it is a charge.</summary>
    public BigInteger Net { get; set; }

    public BigInteger Left => BigInteger.Max(Net, 0);

    public BigInteger Reserved { get; set; }

    /// <summary>The latest date of a refund or release that left it an amount, since it last lapsed or was drawn whole.</summary>
    public Timestamp LastReturn { get; set; }

    /// <summary>True if its amount left came back after its expiry.</summary>
    public bool IsRefilled { get; set; }

    /// <summary>The amount left on which estimates may count.</summary>
    public BigInteger Usable => IsRefilled ? 0 : Left;

    public void Returned(Timestamp date)
    {
        if (Net > 0 && date > LastReturn)
        {
            LastReturn = date;
        }
    }

    private static int Compare(AuditedGrant one, AuditedGrant other)
    {
        ReadOnlySpan<int> orders =
        [
            one.Expiry.CompareTo(other.Expiry),
            one.Name.Transaction.AsSpan().SequenceCompareTo(other.Name.Transaction.AsSpan()),
            one.Name.Giver.AsSpan().SequenceCompareTo(other.Name.Giver.AsSpan()),
            one.Name.OriginalExpiry.CompareTo(other.Name.OriginalExpiry),
        ];
        var first = orders.IndexOfAnyExcept(0);
        return first < 0 ? 0 : orders[first];
    }
}

/// <summary>The fields by which entries name a grant.</summary>
internal readonly record struct GrantName(AccountId Holder, TransactionId Transaction, Timestamp OriginalExpiry, AccountId Giver)
{
    /// <summary>The record of a draw from the grant.</summary>
    public GrantChange Draw(int transfer, UInt128 amount) =>
        new(transfer, GrantChangeKind.Drawn, Transaction, OriginalExpiry, Giver, new Amount(amount));
}
