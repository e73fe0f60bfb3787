namespace Synod.Engine.Shards;

/// <content>
/// Prevents demotions during an outage of the storage that all silos share. A leader whose write hangs would step down if other silos
/// offered to take over, and idle silos would offer that because they have not noticed the outage. So long before the write fails, the
/// leader's heartbeats stop offering to take over shards. On that sign the other silos probe the acceptors, and stop offering too if the
/// probe hangs.
/// </content>
internal sealed partial class FailoverRule
{
    // A wait for storage counts as slow after this fraction of the storage's timeout. The rest of the timeout leaves time for other silos
    // to probe the acceptors, and for two heartbeats.
    private const double SlowShareOfStorageTimeout = 0.2;

    // For how many storage timeouts the storage still counts as slow after an outage. A failed leader may need one timeout for its last
    // request, and then its backoff, before it has recovered.
    private const int StorageTimeoutsToRecover = 2;

    private bool _sharesStorage;
    private bool _hasSlowTurn;

    // The tick from which storage counts as healthy again after a slow probe of the acceptors.
    private long _storageRecoveredAt;

    private bool IsStorageSlow => _hasSlowTurn || _ticks < _storageRecoveredAt;

    private bool MayLeaderLackStorage => _sharesStorage && OtherLeaders.Any(one => one.Value is { HasAnswered: true, CanTakeOver: false });

    private void WatchSharedStorage(ShardsHealth shards)
    {
        _sharesStorage = shards.StorageTimeout > TimeSpan.Zero;
        if (!_sharesStorage)
        {
            return;
        }

        var slow = SlowShareOfStorageTimeout * shards.StorageTimeout;
        _hasSlowTurn = shards.LongestTurn + shards.StorageTimeout > slow;
        if (shards.QuorumWait + shards.StorageTimeout > slow)
        {
            _storageRecoveredAt = _ticks + (long)(StorageTimeoutsToRecover * shards.StorageTimeout / tick);
        }
    }
}
