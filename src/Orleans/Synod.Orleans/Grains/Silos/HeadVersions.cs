namespace Synod.Grains;

/// <summary>
/// Versions the heads (newest height and hash) of this silo's shards, so that another silo that polls them each second receives only the
/// changes.
/// </summary>
/// <param name="list">
/// Returns the current heads, and whether this silo closes idle ledgers. A ledger that is just being closed may be listed twice.
/// </param>
internal sealed class HeadVersions(Func<(LedShard[] Heads, bool Sleeps)> list)
{
    public const int MaxGone = 1_000;

    private readonly Lock _lock = new();

    // All guarded by _lock. _gone has the last heads of the shards that have left this silo. A caller whose version is before _oldest gets
    // all heads, and not only the changes.
    private readonly Queue<(LedShard Head, long Version)> _gone = [];
    private Dictionary<ShardKey, (LedShard[] Heads, long Version)> _shards = [];
    private long _version;
    private long _oldest = 1;

    /// <param name="known">The version in the caller's previous response; 0 if it has had none.</param>
    public HeadChanges After(long known)
    {
        lock (_lock)
        {
            // Read the heads under the lock, so that a higher version never has older heads.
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

/// <summary>The difference between two versions of the heads (newest height and hash) of a silo's shards.</summary>
/// <param name="Version">The newer version.</param>
/// <param name="Heads">The heads of the shards that have changed.</param>
/// <param name="Gone">
/// The last heads of the shards that have left the silo; null if <see cref="Heads"/> has all heads, and not only the changed ones.
/// </param>
/// <param name="Sleeps">True if that silo closes idle ledgers.</param>
[GenerateSerializer, Immutable, Alias("synod.HeadChanges")]
internal sealed record HeadChanges(long Version, LedShard[] Heads, LedShard[]? Gone, bool Sleeps)
{
    public static HeadChanges None { get; } = new(0, [], null, Sleeps: false);

    /// <summary>Applies these changes to the complete heads of the older version, and returns the complete heads of this version.</summary>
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
