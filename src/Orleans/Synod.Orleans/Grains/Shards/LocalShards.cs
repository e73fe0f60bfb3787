using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Synod.Grains;

/// <summary>Hands batched calls to the shard grains of this silo without a message. They run on the grain's own scheduler.</summary>
/// <remarks>Call filters do not see these calls. A silo without this service sends messages instead.</remarks>
internal sealed class LocalShards(ShardLocations places, IOptions<SiloMessagingOptions> messaging)
{
    private readonly ConcurrentDictionary<string, LocalInbox> _inboxes = new();

    public void Add(string shard, LocalInbox inbox) => _inboxes[shard] = inbox;

    /// <summary>Removes a shard's inbox, unless the inbox of a newer activation has replaced it.</summary>
    public void Remove(string shard, LocalInbox inbox) => _inboxes.TryRemove(KeyValuePair.Create(shard, inbox));

    /// <summary>
    /// Runs the calls on the shard's local activation, with the same timeout as a message. Returns null if there is no such activation, and
    /// the caller must then go through Orleans.
    /// </summary>
    public Task<CallOutcome[]>? TryCallAll(string shard, IShardCall[] calls) =>
        _inboxes.TryGetValue(shard, out var inbox) && places.Here.Equals(places.LeaderOf(shard))
            ? inbox.TryCallAll(calls)?.WaitAsync(messaging.Value.ResponseTimeout, ClusterPorts.SiloTime)
            : null;
}

/// <summary>
/// Runs and counts the calls that reach one shard activation without a message. Orleans does not know of these calls, so the activation
/// must wait for them itself when it deactivates.
/// </summary>
internal sealed class LocalInbox(Func<IShardCall[], Task<CallOutcome[]>> answer, TaskScheduler scheduler)
{
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private int _running;
    private bool _isClosed;

    /// <summary>Queues the calls on the activation's scheduler; null if the inbox is closed.</summary>
    public Task<CallOutcome[]>? TryCallAll(IShardCall[] calls)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return null;
            }

            _running++;
        }

        return Task.Factory.StartNew(() => RunAsync(calls), CancellationToken.None, TaskCreationOptions.None, scheduler).Unwrap();
    }

    /// <summary>Takes no more calls, and completes when the running ones have ended.</summary>
    public Task CloseAsync()
    {
        lock (_lock)
        {
            _isClosed = true;
            return _running == 0 ? Task.CompletedTask : _drained.Task;
        }
    }

    private async Task<CallOutcome[]> RunAsync(IShardCall[] calls)
    {
        try
        {
            return await answer(calls);
        }
        finally
        {
            lock (_lock)
            {
                if (--_running == 0 && _isClosed)
                {
                    _drained.SetResult();
                }
            }
        }
    }
}
