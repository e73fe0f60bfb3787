using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>Confirms leadership, and then reads several accounts, all as of the same block.</summary>
[WireName("read-account-versions")]
public sealed record ReadAccountVersions([Field(1)] IReadOnlyList<AccountId> Accounts) : ShardOperation<IReadOnlyList<AccountVersion>>
{
    /// <inheritdoc/>
    public override bool IsSmall => Accounts.Count <= LinkLimits.MaxItems;

    internal override async ValueTask<IReadOnlyList<AccountVersion>> ExecuteAsync(
        LoadedShard shard, CancellationToken cancellationToken)
    {
        var reads = shard.Reads;
        await reads.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var (found, seen, size) = reads.Read(
            state => (Accounts.Select(id => PresentAccount.FindIn(state, id)).ToArray(), reads.SeenIn(state), state.TreeSize));
        await reads.PrefetchAsync(found.Select(one => one?.Account), cancellationToken);
        var versions = new List<AccountVersion>(Accounts.Count);
        foreach (var present in found)
        {
            if (present is not { Account: var account, Place: var place })
            {
                versions.Add(new AccountVersion(null, 0));
                continue;
            }

            var lines = await reads.Index.StatementAsync(shard.Key, new AccountRef(account.Id, place), size, 1, cancellationToken);
            var view = await reads.ViewAsync(present, seen, cancellationToken);
            var changed = account.Change?.Index ?? account.OpenedAt;
            versions.Add(new AccountVersion(view, lines is [var last] ? Math.Max(last.Index, changed) : changed));
        }

        return versions;
    }
}
