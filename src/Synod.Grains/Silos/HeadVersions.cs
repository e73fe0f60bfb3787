namespace Synod.Grains;

/// <summary>Numbers the changes of a silo's heads, so that a silo that asks each second gets only those that it lacks.</summary>
/// <param name="list">Lists the heads, and says whether ledgers sleep. A ledger that is falling asleep may have two.</param>
internal sealed class HeadVersions(Func<(LedShard[] Heads, bool Sleeps)> list)
{
    public const int MaxGone = 1_000;

    private readonly Lock _lock = new();

    // All guarded by _lock. A caller whose version is before _oldest gets all heads.
    private readonly Queue<(LedShard Head, long Version)> _gone = [];
    private Dictionary<ShardKey, (LedShard[] Heads, long Version)> _shards = [];
    private long _version;
    private long _oldest = 1;

    /// <param name="known">The version of an earlier answer; 0 for none.</param>
    public HeadChanges After(long known)
    {
        lock (_lock)
        {
            // Under the lock, so that a later version never has an older list.
            var (heads, sleeps) = list();
            Renew(heads);
            return known < _oldest
                ? new HeadChanges(_version, heads, Gone: null, sleeps)
                : new HeadChanges(
                    _version, [.. _shards.Values.Where(one => one.Version > known).SelectMany(one => one.Heads)],
                    [.. _gone.Where(one => one.Version > known).Select(one => one.Head)], sleeps);
        }
    }

    private static (ulong, UnavailableReason?) StateOf(LedShard head) => (head.Height, head.Unavailable?.Reason);

    private void Renew(LedShard[] heads)
    {
        var before = _shards;
        _shards = [];
        _version++;
        foreach (var shard in heads.GroupBy(head => head.Key))
        {
            var isSame = before.Remove(shard.Key, out var old) && old.Heads.Select(StateOf).SequenceEqual(shard.Select(StateOf));
            _shards[shard.Key] = isSame ? old : (shard.ToArray(), _version);
        }

        foreach (var (gone, _) in before.Values)
        {
            _gone.Enqueue((gone[0], _version));
        }

        while (_gone.Count > MaxGone)
        {
            _oldest = _gone.Dequeue().Version;
        }
    }
}

/// <summary>The difference between two versions of a silo's heads.</summary>
/// <param name="Version">The newer version.</param>
/// <param name="Heads">The heads of the shards that have changed.</param>
/// <param name="Gone">The last heads of the shards that have left the silo; null if the other list is whole.</param>
/// <param name="Sleeps">True if ledgers sleep on that silo.</param>
[GenerateSerializer, Immutable, Alias("synod.HeadChanges")]
internal sealed record HeadChanges(long Version, LedShard[] Heads, LedShard[]? Gone, bool Sleeps)
{
    public static HeadChanges None { get; } = new(0, [], null, Sleeps: false);

    /// <summary>The whole list, given the whole list of the older version.</summary>
    public HeadChanges AppliedTo(HeadChanges older)
    {
        if (Gone is null)
        {
            return this;
        }

        var replaced = Heads.Concat(Gone).Select(head => head.Key).ToHashSet();
        return this with { Heads = [.. older.Heads.Where(head => !replaced.Contains(head.Key)), .. Heads], Gone = null };
    }
}
