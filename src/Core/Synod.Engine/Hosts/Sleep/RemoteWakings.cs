using System.Collections.Concurrent;
using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>
/// Lets the poller (the silo that reads the ledgers' wake-up times for the whole cluster) ask other silos to wake their ledgers. It limits
/// how many workers wait for one slow silo, so that a silo that hangs does not delay the ledgers of the others.
/// </summary>
internal sealed class RemoteWakings(ISleepPeers peers)
{
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(5);

    // For each silo, the number of calls that have taken longer than LateAfter and are still awaited.
    private readonly ConcurrentDictionary<string, int> _late = new();

    /// <returns>Why the ledger could not be woken; null on success.</returns>
    public async Task<string?> ServeAsync(TimeKey timer, TimeProvider time, CancellationToken stop)
    {
        var silo = peers.NameLeaderOf(timer.Ledger!.Value);
        var refusal = $"The ledger '{timer.Ledger}' does not wake: {silo} is slow, or does not answer.";
        if (_late.GetValueOrDefault(silo) >= SleepLoop.WakingsAtOnce)
        {
            return refusal;
        }

        var call = CallAsync(timer, stop);
        if (await Task.WhenAny(call, Task.Delay(LateAfter, time, CancellationToken.None)) == call)
        {
            return await call;
        }

        var failure = CountLate(silo, 1) <= SleepLoop.WakingsAtOnce ? await call : refusal;
        CountLate(silo, -1);
        _late.TryRemove(KeyValuePair.Create(silo, 0));
        return failure;
    }

    private int CountLate(string silo, int change) => _late.AddOrUpdate(silo, change, (_, count) => count + change);

    private async Task<string?> CallAsync(TimeKey timer, CancellationToken stop)
    {
        try
        {
            return await peers.ServeAsync(timer, stop);
        }
        catch (Exception e)
        {
            // Return the failure instead of throwing: ServeAsync may have stopped waiting, and the exception would go unobserved.
            return stop.IsCancellationRequested ? null : $"The silo of the ledger '{timer.Ledger}' does not answer: {e.Message}";
        }
    }
}
