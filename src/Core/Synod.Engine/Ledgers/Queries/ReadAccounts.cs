using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Reads a consistent snapshot of several accounts, which may be on different shards. All are shown as of one moment after the query
/// arrived. The result has null for each account that does not exist.
/// </summary>
/// <param name="Ids">The accounts.</param>
public sealed record ReadAccounts(IReadOnlyList<AccountId> Ids) : ILedgerQuery<IReadOnlyList<AccountView?>>
{
    /// <summary>The maximum number of accounts in one HTTP request.</summary>
    public const int MaxIds = 100;

    /// <inheritdoc/>
    public string Kind => "read-accounts";

    async ValueTask<IReadOnlyList<AccountView?>> ILedgerQuery<IReadOnlyList<AccountView?>>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        var unrecorded = new UnrecordedLegs(ledger.Across);
        Contention? contention = null;
        while (true)
        {
            // Accounts on one shard are read from one block, which is already a snapshot. Accounts on several shards are read twice. If no
            // account changed, the result is a snapshot too, since all accounts had these states at once between the reads. Their prepared
            // legs (amounts set aside for cross-shard transactions) are checked with the deciding shards between the reads. So the legs
            // that remain were still undecided at some moment of that interval.
            var first = await ledger.Across.ReadAsync(
                () => ReadOnceAsync(ledger, cancellationToken),
                read => read.Select(r => SeenLegs.Of(r.Version.View)), cancellationToken, unrecorded);
            if (first.All(r => r.Shard == first[0].Shard) || AreUnchanged(first, await ReadOnceAsync(ledger, cancellationToken)))
            {
                return [.. first.Select(r => unrecorded.AddTo(r.Version.View)?.WithMarkedAsPending())];
            }

            // The first read does not count, since it may have had to ask about every leg.
            contention ??= ledger.Across.NewContention();
            if (contention.IsOver)
            {
                throw CrossShardLedger.TooBusy;
            }
        }
    }

    private static bool AreUnchanged(
        IReadOnlyList<(IShard Shard, AccountVersion Version)> first, IReadOnlyList<(IShard Shard, AccountVersion Version)> second) =>
        first.Zip(second).All(pair => IsUnchanged(pair.First.Version, pair.Second.Version));

    private static bool IsUnchanged(AccountVersion first, AccountVersion second) =>
        first.LastEntry == second.LastEntry
        && (first.View is null) == (second.View is null)
        && (first.View?.Legs?.Newest, first.View?.Legs?.MarkedCount) == (second.View?.Legs?.Newest, second.View?.Legs?.MarkedCount)
        && (first.View?.Holds ?? []).Select(h => h.Position).SequenceEqual((second.View?.Holds ?? []).Select(h => h.Position));

    private async ValueTask<IReadOnlyList<(IShard Shard, AccountVersion Version)>> ReadOnceAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        var read = new (IShard Shard, AccountVersion Version)[Ids.Count];
        await Task.WhenAll(Enumerable.Range(0, Ids.Count)
            .GroupBy(i => ledger.ShardOf(Ids[i]))
            .Select(async group =>
            {
                var indexes = group.ToArray();
                var versions = await group.Key.RunAsync(new ReadAccountVersions([.. indexes.Select(i => Ids[i])]), cancellationToken);
                for (var i = 0; i < indexes.Length; i++)
                {
                    read[indexes[i]] = (group.Key, versions[i]);
                }
            }));
        return read;
    }
}
