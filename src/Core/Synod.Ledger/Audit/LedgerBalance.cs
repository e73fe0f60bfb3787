using System.Numerics;

namespace Synod.Ledger;

/// <summary>The sums over all accounts of all shards of a ledger.</summary>
internal sealed class LedgerBalance
{
    private readonly SortedDictionary<string, (Asset Asset, int Accounts, AuditSums Sums)> _assets = new(StringComparer.Ordinal);

    /// <summary>The sums, an item an asset, in the order of their names.</summary>
    public IReadOnlyList<AssetTotals> Totals =>
        [.. _assets.Values.Select(a => new AssetTotals(a.Asset, a.Accounts, a.Sums.DebitsPosted, a.Sums.DebitsPending))];

    /// <summary>Adds a shard's books.</summary>
    public void Add(AuditBooks books)
    {
        foreach (var (asset, accounts, sums) in books.Sums)
        {
            Add(asset, accounts, sums);
        }
    }

    /// <summary>Adds the part of a hold that is decided but not booked yet.</summary>
    /// <param name="leg">The posted or reserved amount of each of its transfers.</param>
    /// <param name="layout">Where the ledger's accounts are.</param>
    /// <param name="shard">The shard that has the hold.</param>
    /// <param name="isPending">True if it is reserved, and not posted.</param>
    public void Add(TransactionPrepared hold, TransferList leg, ShardLayout layout, int shard, bool isPending)
    {
        for (var i = 0; i < leg.Count; i++)
        {
            BigInteger debit = layout.ShardOf(leg[i].Debit) == shard ? leg[i].Amount.Value : 0;
            BigInteger credit = layout.ShardOf(leg[i].Credit) == shard ? leg[i].Amount.Value : 0;
            Add(hold.Assets[i], 0, isPending ? new AuditSums(0, 0, debit, credit) : new AuditSums(debit, credit, 0, 0));
        }
    }

    /// <summary>Describes the first asset whose debits and credits differ; null if the ledger balances.</summary>
    public string? Imbalance()
    {
        foreach (var (asset, _, sums) in _assets.Values)
        {
            if (!sums.IsBalanced)
            {
                return $"Over all shards of the ledger the debits of {asset} are not equal to its credits.";
            }
        }

        return null;
    }

    private void Add(Asset asset, int accounts, AuditSums sums)
    {
        var known = _assets.GetValueOrDefault(asset.Value);
        _assets[asset.Value] = (asset, known.Accounts + accounts, known.Sums + sums);
    }
}
