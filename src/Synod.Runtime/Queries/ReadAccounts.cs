namespace Synod.Runtime;

/// <summary>
/// Several accounts, on whatever shards, as they were together at one moment after the question; null for one that does not exist.
/// </summary>
/// <param name="Ids">The accounts.</param>
public sealed record ReadAccounts(IReadOnlyList<AccountId> Ids) : ILedgerQuestion<IReadOnlyList<AccountView?>>
{
    /// <summary>The most accounts at once over HTTP.</summary>
    public const int MaxIds = 100;

    /// <inheritdoc/>
    public string Kind => "read-accounts";

    async ValueTask<IReadOnlyList<AccountView?>> ILedgerQuestion<IReadOnlyList<AccountView?>>.AnswerAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        var contention = ledger.Across.NewContention();
        while (true)
        {
            // One shard answers from one block, which is one moment. Several shards are read twice, and the homes are asked about holds in
            // between. An unchanged account then had its state during the whole interval, and its holds were undecided at some moment in
            // it.
            var (first, reserved) = await ledger.Across.ReadAsync(
                () => ReadOnceAsync(ledger, cancellationToken),
                read => read.Select(r => (r.Shard, r.Version.View?.Holds ?? [])), cancellationToken);
            if (first.All(r => r.Shard == first[0].Shard) || AreUnchanged(first, await ReadOnceAsync(ledger, cancellationToken)))
            {
                return [.. first.Select(r => r.Version.View?.WithReserved(reserved))];
            }

            if (contention.IsOver)
            {
                throw new UnavailableException(
                    UnavailableReason.Overloaded,
                    "The accounts change faster than they can be read together. Try again, or read fewer accounts.");
            }
        }
    }

    private static bool AreUnchanged(
        IReadOnlyList<(IShard Shard, AccountVersion Version)> first, IReadOnlyList<(IShard Shard, AccountVersion Version)> second) =>
        first.Zip(second).All(pair => IsUnchanged(pair.First.Version, pair.Second.Version));

    private static bool IsUnchanged(AccountVersion first, AccountVersion second) =>
        first.LastEntry == second.LastEntry
        && (first.View is null) == (second.View is null)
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
                var versions = await group.Key.ReadAccountsAsync([.. indexes.Select(i => Ids[i])], cancellationToken);
                for (var i = 0; i < indexes.Length; i++)
                {
                    read[indexes[i]] = (group.Key, versions[i]);
                }
            }));
        return read;
    }
}
