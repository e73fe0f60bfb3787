using System.Numerics;
using System.Text;

namespace Synod.Client;

/// <summary>
/// The year-end entries of a period, with their posted transfers. A year-end entry has the metadata <c>year-end=true</c>, or reverses
/// another one, which may be of an earlier period.
/// </summary>
internal sealed class YearEndEntries
{
    // The most ids of one query.
    private const int MaxIds = 100;

    // The oldest date first.
    private readonly List<(TransactionId Id, Transfer Transfer, Asset Asset)> _posted = [];

    public static async Task<YearEndEntries> ReadAsync(
        ISynodClient client, LedgerName ledger, LedgerPeriod period, CancellationToken cancellationToken)
    {
        var entries = new YearEndEntries();
        var ofPeriod =
            from entry in await ReadAllAsync(client, ledger, cancellationToken)
            where entry.EffectiveAt >= period.From && (period.Before is null || entry.EffectiveAt < period.Before)
            orderby entry.EffectiveAt, entry.Shard, entry.Index
            select entry;
        foreach (var entry in ofPeriod)
        {
            var transfers = entry.Resolution?.Transfers ?? entry.Transfers;
            for (var i = 0; i < transfers.Count; i++)
            {
                entries._posted.Add((entry.Id, transfers[i], entry.Assets![i]));
            }
        }

        return entries;
    }

    public bool AreSameAs(YearEndEntries other) => _posted.SequenceEqual(other._posted);

    /// <summary>The entries that move an asset, oldest first.</summary>
    public IReadOnlyList<TransactionId> IdsOf(Asset asset) =>
        [.. _posted.Where(posted => posted.Asset == asset).Select(posted => posted.Id).Distinct()];

    /// <summary>The sums of the period without these entries.</summary>
    /// <param name="sums">The sums with them.</param>
    /// <param name="parts">The number of leading parts by which the sums are grouped.</param>
    /// <param name="under">The prefixes that have sums of their own.</param>
    public IEnumerable<PeriodBalance> SubtractFrom(IEnumerable<PeriodBalance> sums, int parts, IReadOnlyList<string> under)
    {
        var debited = ByGroup(transfer => transfer.Debit);
        var credited = ByGroup(transfer => transfer.Credit);
        return
            from sum in sums
            let debits = debited[(sum.Group, sum.Asset)].Aggregate(sum.Debits, BigInteger.Subtract)
            let credits = credited[(sum.Group, sum.Asset)].Aggregate(sum.Credits, BigInteger.Subtract)
            select sum with { Debits = debits, Credits = credits, Balance = credits - debits, Closing = sum.Opening + credits - debits };

        ILookup<(string, Asset), BigInteger> ByGroup(Func<Transfer, AccountId> side) => _posted.ToLookup(
            posted => (Encoding.ASCII.GetString(AccountSum.GroupOf(side(posted.Transfer).AsSpan(), parts, under)), posted.Asset),
            posted => (BigInteger)posted.Transfer.Amount.Value);
    }

    private static async Task<IEnumerable<TransactionDetails>> ReadAllAsync(
        ISynodClient client, LedgerName ledger, CancellationToken cancellationToken)
    {
        var all = new Dictionary<TransactionId, TransactionDetails>();
        var queries = new Queue<TransactionQuery>([new TransactionQuery { Metadata = YearEndMark.Alone }]);
        while (queries.TryDequeue(out var query))
        {
            var reversals = new List<TransactionId>();
            await foreach (var entry in client.ListTransactionsAsync(ledger, query, cancellationToken: cancellationToken))
            {
                all[entry.Id] = entry;
                reversals.AddRange(entry.Reversals);
            }

            foreach (var ids in reversals.Except(all.Keys).Chunk(MaxIds))
            {
                queries.Enqueue(new TransactionQuery { Ids = ids });
            }
        }

        return all.Values;
    }
}
