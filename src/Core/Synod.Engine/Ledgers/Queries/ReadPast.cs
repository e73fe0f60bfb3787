using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Several accounts, on any shards, as of one moment (docs/internals/cross-shard.md, "Sums"). Their totals include only postings effective
/// before a date. A future date is refused.
/// </summary>
/// <param name="Ids">The accounts.</param>
/// <param name="Past">The effective date, and how much of each shard's chain to include.</param>
[WireName("read-past")]
public sealed record ReadPast([Field(1)] IReadOnlyList<AccountId> Ids, [Field(2)] Past Past)
    : ShardOperation<IReadOnlyList<AccountView?>>, ILedgerQuery<PastAccounts>
{
    /// <inheritdoc/>
    public string Kind => "read-past";

    // First waits until every shard's ledger time has reached the date. Transactions that are decided later are then effective after the
    // date, unless they are backdated.
    async ValueTask<PastAccounts> ILedgerQuery<PastAccounts>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.Info.Name == LedgerName.Directory)
        {
            // The ledger list only names the other ledgers, and has no accounts to read.
            throw new LedgerNotFoundException(ledger.Info.Name.Value);
        }

        var known = Past.Known;
        if (known.Count == 0)
        {
            await ledger.Across.ReachAsync(Past.Before, cancellationToken);
            known = await CutAsync(ledger, cancellationToken);
        }

        ledger.RequireOnePerShard(known.Count);
        return new PastAccounts(await ReadAsync(ledger, known, cancellationToken), known);
    }

    internal override async ValueTask<IReadOnlyList<AccountView?>> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var cut = Past.Known[shard.Key.Number];
        return shard.Reads.FindFork(new ShardPosition(cut.Last, cut.Timeline)) is null
            ? await shard.Reads.ReadPastAsync(Ids, Past.Before, cut.Size, cancellationToken)
            : throw new HistoryLostException(
                "The ledger was recovered with data loss, and has lost entries that the earlier response included.");
    }

    /// <summary>
    /// Chooses how much of each shard's chain the read includes. Then it makes the accounts' shards post their parts (legs) of all decided
    /// cross-shard transactions. That misses no included transaction, because a leg is always prepared before its transaction is decided.
    /// Another process may have posted a leg already, so each of these shards first confirms its leadership once more.
    /// </summary>
    private async Task<IReadOnlyList<ShardCut>> CutAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var first = await ledger.Across.HeadsAsync(cancellationToken);
        if (first is [var only])
        {
            return [ShardCut.After(only)];
        }

        var heads = await ledger.Across.HeadsAsync(cancellationToken);
        var last = heads.ToArray();
        await Task.WhenAll(Ids.GroupBy(ledger.ShardOf).Select(async group =>
        {
            await group.Key.RunAsync(ConfirmLeadership.Instance, cancellationToken);
            await ledger.Across.Reconciler.ReconcileAsync(group.Key, [.. group], cancellationToken);
            last[group.Key.Key.Number] = await group.Key.RunAsync(ReadHead.Instance, cancellationToken);
        }));
        return [.. last.Select((end, i) => new ShardCut(first[i].Entries, heads[i].Entries, end.Entries) { Timeline = end.Timeline })];
    }

    private async Task<IReadOnlyList<AccountView?>> ReadAsync(
        LedgerShards ledger, IReadOnlyList<ShardCut> known, CancellationToken cancellationToken)
    {
        var views = new AccountView?[Ids.Count];
        var sizes = known.Select(cut => cut.Size).ToArray();
        await Task.WhenAll(Enumerable.Range(0, Ids.Count).GroupBy(i => ledger.ShardOf(Ids[i])).Select(async group =>
        {
            var shard = group.Key;
            var indexes = group.ToArray();
            var cut = known[group.Key.Key.Number];
            var query = new ReadPast([.. indexes.Select(i => Ids[i])], Past with { Known = known });
            var read = await shard.RunAsync(query, cancellationToken);
            var divided = await shard.RunAsync(new FindCutLegs(sizes, cut.First, cut.Last), cancellationToken);
            var legs = Array.FindAll(divided, leg => leg.EffectiveAt < Past.Before);
            for (var i = 0; i < indexes.Length; i++)
            {
                views[indexes[i]] = read[i] is { } view ? legs.Aggregate(view, (view, leg) => Correct(view, leg, cut.Size)) : null;
            }
        }));
        return views;
    }

    /// <summary>
    /// Corrects an account's totals for a leg (this shard's part of a cross-shard transaction) when the read includes only one of the leg
    /// and its decision. A leg posted before position <paramref name="size"/> is in the totals although its decision is not included, so it
    /// is subtracted. A leg posted later is missing although its decision is included, so it is added.
    /// </summary>
    private static AccountView Correct(AccountView view, PostedLeg leg, ulong size)
    {
        var id = view.Account.Id;
        var totals = view.Account.Totals;
        var debits = totals.DebitsPosted.Value;
        var credits = totals.CreditsPosted.Value;
        foreach (var (debit, credit, amount) in leg.Transfers)
        {
            var change = leg.Position < size ? unchecked(UInt128.Zero - amount.Value) : amount.Value;
            if (debit == id)
            {
                debits = unchecked(debits + change);
            }

            if (credit == id)
            {
                credits = unchecked(credits + change);
            }
        }

        totals = totals with { DebitsPosted = new Amount(debits), CreditsPosted = new Amount(credits) };
        return view with { Account = view.Account with { Totals = totals } };
    }
}
