using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Estimates the length of a chain by exponential search. Use the result only to report progress: it is too low if a slot is missing or a
/// read fails.
/// </summary>
internal static class ChainEnd
{
    /// <summary>Returns the number of the last slot for which a record was found.</summary>
    /// <param name="known">The number of a slot that is known to have a record, or 0.</param>
    /// <param name="has">Returns whether a slot has a record.</param>
    public static async Task<ulong> EstimateAsync(ulong known, Func<Slot, Task<bool>> has)
    {
        try
        {
            var step = 1UL;
            while (await has(new Slot(known + step)))
            {
                known += step;
                step *= 2;
            }

            for (step /= 2; step > 0; step /= 2)
            {
                if (await has(new Slot(known + step)))
                {
                    known += step;
                }
            }
        }
        catch (Exception e) when (e is StoreException or NoQuorumException)
        {
            // Ignored: the replay or copy whose progress is being estimated reports such failures itself.
        }

        return known;
    }
}
