using System.Runtime.CompilerServices;

namespace Synod.Grains;

/// <summary>
/// Limits how often a grain waits for the look-up of a wrong API key. A grain that is not reentrant takes no other call during that wait,
/// so a few wrong keys a second would otherwise stop it.
/// </summary>
internal sealed class KeyWaits(TimeProvider time)
{
    internal const int MaxMisses = 5;

    internal static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly ConditionalWeakTable<IGrainContext, Misses> _misses = [];

    /// <summary>True if a call of this grain may wait for a look-up.</summary>
    public bool Allow(IGrainContext grain) =>
        !_misses.TryGetValue(grain, out var misses) || misses.Count < MaxMisses || HasLapsed(misses);

    /// <summary>Counts a look-up that has found no key.</summary>
    public void CountMiss(IGrainContext grain)
    {
        // Routers are reentrant, and serve all callers of a ledger.
        if (grain.GrainInstance is ILedgerGrain)
        {
            return;
        }

        if (!_misses.TryGetValue(grain, out var misses) || HasLapsed(misses))
        {
            misses = new Misses(time.GetTimestamp(), 0);
        }

        _misses.AddOrUpdate(grain, misses with { Count = misses.Count + 1 });
    }

    private bool HasLapsed(Misses misses) => time.GetElapsedTime(misses.Since) >= Window;

    private sealed record Misses(long Since, int Count);
}
