using Synod.Proofs;

namespace Synod.Runtime;

/// <content>The chain's part in an <see cref="ISharedIndex"/>, which other processes advance, and whose home may lose blocks.</content>
internal sealed partial class ShardChain
{
    // After a failed snapshot. The warning should end soon after an outage does.
    private const int RetrySnapshotAfterBlocks = 128;

    // Replaying fewer blocks is quicker than loading a snapshot.
    private const int BlocksWorthSkipping = 4 * ISharedIndex.SnapshotEveryBlocks;

    private static readonly TimeSpan SkipPause = TimeSpan.FromSeconds(5);

    private readonly ISharedIndex? _shared = index as ISharedIndex;

    // Used by the loop only: the timestamp of the last try to skip ahead.
    private long? _skippedAt;

    /// <summary>True until a leader takes the chain over from a standby.</summary>
    public bool IsStandby { get; set; }

    /// <inheritdoc cref="ISharedIndex.TimeSinceWait"/>
    public TimeSpan TimeSinceIndexWait => _shared?.TimeSinceWait(shard) ?? TimeSpan.MaxValue;

    private int BlocksBetweenSnapshots => SnapshotTrouble is null ? ISharedIndex.SnapshotEveryBlocks : RetrySnapshotAfterBlocks;

    private bool HasManyNewBlocks => _shared is not null && _state.Height - _snapshot.Height >= (ulong)BlocksBetweenSnapshots;

    /// <summary>Loads the snapshot, and applies the chosen blocks up to a known one at least, unless the votes end before it.</summary>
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

        // While an acceptor is down, the newest block may show no majority, and no successor names it.
        if (_state.Height + 1 == height && await FindBlockAsync(height, hash, cancellationToken) is { } newest)
        {
            await ApplyAsync(newest.Value, cancellationToken);
        }

        await Index.DrainAsync();
    }

    /// <summary>Appends the blocks again that the index's home has lost. A second chain replays them, since the state has them.</summary>
    /// <exception cref="StoreException">The index still lacks some.</exception>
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

    // A standby's snapshots were left to its leader, which may have died before it saved one.
    private void TakeIndexOver()
    {
        IsStandby = false;
        _shared?.SetRole(shard, isStandby: false);
        _snapshot.Height = Math.Min(_snapshot.Height, _shared?.StateOf(shard).SnapshotHeight ?? ulong.MaxValue);
    }

    // A shard that was opened during an outage replays from block 1, and a standby may fall far behind.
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
