using Synod.Engine.Ports;

namespace Synod.Engine.Ledgers;

/// <summary>Tracks the shards that answer slowly or not at all, so that a group of payments does not wait for them.</summary>
/// <param name="count">How many shards the ledger has.</param>
internal sealed class LateShards(int count, TimeProvider time)
{
    /// <summary>A shard counts as late once a call to it takes longer than this, and until a later call is faster.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(50);

    // Needs no lock: a stale value only changes how long one step waits.
    private readonly bool[] _isLate = new bool[count];

    /// <summary>Waits until each shard has answered or is late.</summary>
    /// <param name="calls">Indexed by shard number: a call that has just begun, or a completed task if the shard was not called.</param>
    public Task WaitAsync(Task[] calls) => Task.WhenAll(calls.Select((call, shard) =>
    {
        var watching = call.IsCompleted ? call : WatchAsync(shard, call);
        return _isLate[shard] ? Task.CompletedTask : watching;
    }));

    private async Task WatchAsync(int shard, Task call)
    {
        await call.WaitAtMostAsync(Patience, time);
        _isLate[shard] = !call.IsCompleted;
    }
}
