using System.Collections.Concurrent;

namespace Synod.Runtime;

/// <summary>The poller's calls for timers. A silo that hangs keeps only some of the workers, so the other silos' timers go on.</summary>
internal sealed class RemoteWakings(ISleepPeers peers)
{
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(5);

    // How many late calls to each silo are awaited.
    private readonly ConcurrentDictionary<string, int> _late = new();

    /// <returns>Why the ledger does not wake; null if it does.</returns>
    public async Task<string?> ServeAsync(TimeKey timer, TimeProvider time, CancellationToken stop)
    {
        var silo = peers.NameLeaderOf(timer.Ledger!.Value);
        var refusal = $"The ledger '{timer.Ledger}' does not wake: {silo} is slow, or does not answer.";
        if (_late.GetValueOrDefault(silo) >= SleepKeeper.WakingsAtOnce)
        {
            return refusal;
        }

        var call = CallAsync(timer, stop);
        if (await Task.WhenAny(call, Task.Delay(LateAfter, time, CancellationToken.None)) == call)
        {
            return await call;
        }

        var failure = CountLate(silo, 1) <= SleepKeeper.WakingsAtOnce ? await call : refusal;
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
            // The worker may have stopped waiting.
            return stop.IsCancellationRequested ? null : $"The silo of the ledger '{timer.Ledger}' does not answer: {e.Message}";
        }
    }
}
