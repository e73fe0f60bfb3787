namespace Synod.Engine.Shards;

/// <summary>Reads one configuration entry before it is replaced, with leadership confirmed; null if the shard has none.</summary>
/// <param name="Name">The entry's name.</param>
internal sealed record FindSetting(string Name) : ShardQuery<Setting?>
{
    internal override async ValueTask<Setting?> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);

        // A shard that cannot write would fail the replacement.
        shard.ThrowIfUnavailable();
        return shard.Read(state => state.FindSetting(Name));
    }
}
