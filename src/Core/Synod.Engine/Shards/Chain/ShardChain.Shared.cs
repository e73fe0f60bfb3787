using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <content>
/// Support for an <see cref="ISharedIndex"/>. Other processes also append to such an index, and its blob storage may lose blocks.
/// </content>
internal sealed partial class ShardChain
{
    // The shorter snapshot interval that applies after a failed snapshot, so that the health warning clears soon after an outage ends.
    private const int RetrySnapshotAfterBlocks = 128;

    // A catch-up jumps to a newer snapshot only if that skips more blocks than this. Fewer are quicker to replay.
    private const int BlocksWorthSkipping = 4 * ISharedIndex.SnapshotEveryBlocks;

    private static readonly TimeSpan SkipPause = TimeSpan.FromSeconds(5);

    private readonly ISharedIndex? _shared = index as ISharedIndex;

    // Used by the loop only: when the chain last tried to skip blocks by loading a newer snapshot.
    private long? _skippedAt;

    /// <summary>True while this chain belongs to a standby. It becomes false when the process takes over as the shard's leader.</summary>
    public bool IsStandby { get; set; }

    /// <inheritdoc cref="ISharedIndex.TimeSinceWait"/>
    public TimeSpan TimeSinceIndexWait => _shared?.TimeSinceWait(shard) ?? TimeSpan.MaxValue;

    private int BlocksBetweenSnapshots => SnapshotWarning is null ? ISharedIndex.SnapshotEveryBlocks : RetrySnapshotAfterBlocks;

    private bool HasManyNewBlocks => _shared is not null && _state.Height - _snapshot.Height >= (ulong)BlocksBetweenSnapshots;

    /// <summary>
    /// Loads the newest snapshot, and applies the chosen blocks at least up to the block with this height and hash. Stops earlier only if
    /// the votes end before that block.
    /// </summary>
    public async Task ReplayAsync(ulong height, Hash256 hash, CancellationToken cancellationToken)
    {
        await LoadAsync(cancellationToken);
        ulong before;
        do
        {
            before = _state.Height;
            await CatchUpAsync(ReadUntil.LastRange, cancellationToken, cancellationToken);
        }
        while (_state.Height > before && _state.Height < height);

        // While an acceptor is down, the newest block may show no majority, and there is no later block that identifies it as chosen. So
        // find it by the hash that the caller knows.
        if (_state.Height + 1 == height && await FindBlockAsync(height, hash, cancellationToken) is { } newest)
        {
            await ApplyAsync(newest.Value, cancellationToken);
        }

        await Index.DrainAsync();
    }

    /// <summary>
    /// If the shared index has lost blocks from its storage, appends them again. This chain's state is already past those blocks, so a
    /// second, temporary chain replays them.
    /// </summary>
    /// <exception cref="StoreException">The index still lacks some blocks.</exception>
    public async ValueTask RefillIndexAsync(CancellationToken cancellationToken)
    {
        if (_shared?.StateOf(shard).LacksBlocks != true)
        {
            return;
        }

        var second = new ShardChain(shard, acceptors, index, signer, options, clock, log, decisionOf) { IsStandby = IsStandby };
        try
        {
            await second.ReplayAsync(_state.Height, _state.HeadHash, cancellationToken);
        }
        finally
        {
            await second.CloseAsync();
        }

        if (_shared.StateOf(shard).LacksBlocks)
        {
            throw new StoreException($"The index of {shard} lacks blocks that the acceptors do not show yet.") { IsOfBlobs = true };
        }
    }

    // Tells the shared index that this process is now the leader. A standby saves no snapshots, and the old leader may have died before it
    // saved one. So the next snapshot is scheduled from the last one that the index really has.
    private void TakeIndexOver()
    {
        IsStandby = false;
        _shared?.SetRole(shard, isStandby: false);
        _snapshot.Height = Math.Min(_snapshot.Height, _shared?.StateOf(shard).SnapshotHeight ?? ulong.MaxValue);
    }

    // Loads the shared index's snapshot if it is far ahead of the state, and returns true if the state has advanced. That happens when a
    // shard was opened during a blob outage and replays from block 1, or when a standby has fallen far behind.
    private async ValueTask<bool> TrySkipAheadAsync(CancellationToken cancellationToken)
    {
        var before = _state.Height;
        if (_shared?.StateOf(shard).SnapshotHeight > before + BlocksWorthSkipping
            && (_skippedAt is not { } at || clock.GetElapsedTime(at) > SkipPause))
        {
            _skippedAt = clock.GetTimestamp();
            await LoadAsync(cancellationToken);
        }

        return _state.Height > before;
    }
}
