namespace Synod.Engine.Shards;

/// <summary>Reads one configuration entry before it is replaced, with leadership confirmed; null if the shard has none.</summary>
/// <param name="Name">The entry's name.</param>
[WireName("find-setting")]
internal sealed record FindSetting([Field(1)] string Name) : ShardOperation<Setting?>
{
    internal override async ValueTask<Setting?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);

        // A shard that cannot write would fail the replacement.
        shard.Life.ThrowIfUnavailable();
        return shard.Read(state => state.FindSetting(Name));
    }
}
