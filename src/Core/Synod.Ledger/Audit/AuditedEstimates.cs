using System.Numerics;

namespace Synod.Ledger;

/// <summary>The estimates that debit one account in an auditor's books, and the expired grants that are kept for them.</summary>
internal sealed class AuditedEstimates
{
    private BigInteger _sum;

    /// <summary>The amount that each open estimate still debits; never 0.</summary>
    public Dictionary<TransactionId, BigInteger> Amounts { get; } = [];

    /// <summary>The oldest first.</summary>
    public List<KeptGrant> Kept { get; } = [];

    /// <summary>The part of the estimates for which no grant is kept.</summary>
    public BigInteger BeyondKept => BigInteger.Max(0, Kept.Aggregate(_sum, (rest, kept) => rest - kept.Amount));

    public BigInteger SumOf(IEnumerable<TransactionId> ids) =>
        ids.Aggregate(BigInteger.Zero, (sum, id) => sum + Amounts.GetValueOrDefault(id));

    public void Add(TransactionId id, BigInteger amount)
    {
        _sum += amount;
        Amounts[id] = Amounts.GetValueOrDefault(id) + amount;
        if (Amounts[id].IsZero)
        {
            Amounts.Remove(id);
        }
    }
}

/// <summary>An expired grant that keeps an amount.</summary>
/// <param name="Grant">The grant.</param>
/// <param name="Reservations">The estimates that were open when it expired, and their successors.</param>
internal sealed record KeptGrant(GrantName Grant, HashSet<TransactionId> Reservations)
{
    public BigInteger Amount { get; set; }
}
