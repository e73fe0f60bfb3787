using System.Collections.Concurrent;

namespace Synod.Grains;

/// <summary>The shards that this silo leads. It calls them without a message, on the caller's thread.</summary>
/// <remarks>Call filters do not see these calls.</remarks>
internal sealed class LocalShards(ShardLocations places)
{
    private readonly ConcurrentDictionary<string, LocalInbox> _inboxes = new();

    public void Add(string shard, LocalInbox inbox) => _inboxes[shard] = inbox;

    /// <summary>Removes a shard's inbox, unless the inbox of a newer activation has replaced it.</summary>
    public void Remove(string shard, LocalInbox inbox) => _inboxes.TryRemove(KeyValuePair.Create(shard, inbox));

    /// <summary>
    /// Runs a call on the shard's local activation. Returns null if there is no such activation, and the caller must then call the grain.
    /// Call it only on the thread pool (<see cref="OnPool"/>).
    /// </summary>
    /// <param name="confirmed">The caller's <see cref="ConfirmedHeight"/>.</param>
    public Task<CallOutcome?>? TryCall(string shard, IShardCall call, ulong confirmed) =>
        _inboxes.TryGetValue(shard, out var inbox) && places.Here.Equals(places.LeaderOf(shard)) ? inbox.TryCall(call, confirmed) : null;
}

/// <summary>
/// Runs and counts the calls that reach one shard activation without a grain call. Orleans does not know of these calls, so the activation
/// must wait for them itself when it deactivates.
/// </summary>
/// <param name="execute">Executes a call, given its caller's <see cref="ConfirmedHeight"/>.</param>
internal sealed class LocalInbox(Func<IShardCall, ulong, Task<object?>> execute)
{
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private int _running;
    private bool _isClosed;

    /// <summary>Starts a call on this thread; null if the inbox is closed.</summary>
    public Task<CallOutcome?>? TryCall(IShardCall call, ulong confirmed)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return null;
            }

            _running++;
        }

        return RunAsync(call, confirmed);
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

    private async Task<CallOutcome?> RunAsync(IShardCall call, ulong confirmed)
    {
        try
        {
            return new CallOutcome(await execute(call, confirmed));
        }
        catch (Exception e)
        {
            return new CallOutcome(null, e);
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
