namespace Synod.Runtime;

/// <content>
/// Keeps an outage of the storage that all silos share from demoting a silo. A leader whose write hangs cannot tell whether the others
/// are cut off too, and an idle silo would offer to take over without knowing. So the leader withdraws its own offer long before its
/// write fails. The others then probe the acceptors, and withdraw theirs if that hangs too.
/// </content>
internal sealed partial class FailoverRule
{
    // A wait for storage counts as slow after this fraction of the storage's timeout. The rest leaves time for a probe and two heartbeats.
    private const double SlowShareOfStorageTimeout = 0.2;

    // After an outage, a failed leader may need one timeout for its last request, and then its backoff, before it has recovered.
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
