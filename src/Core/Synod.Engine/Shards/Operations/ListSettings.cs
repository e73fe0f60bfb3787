namespace Synod.Engine.Shards;

/// <summary>
/// Lists the shard's configuration entries, ordered by name, without the marks of freezes (see <see cref="FindSetting"/>). Leadership is
/// not confirmed.
/// </summary>
[WireName("list-settings")]
public sealed record ListSettings : ShardOperation<IReadOnlyList<Setting>>
{
    /// <summary>The one instance that callers need, since the operation has no arguments.</summary>
    public static ListSettings Instance { get; } = new();

    internal override ValueTask<IReadOnlyList<Setting>> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        shard.Life.ThrowIfUnavailable();
        return new(shard.Read(state => state.Settings).Values.ToArray());
    }
}
