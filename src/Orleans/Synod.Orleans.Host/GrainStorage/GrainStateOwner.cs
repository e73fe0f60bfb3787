using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Silo;

/// <summary>
/// A service's grain state belongs to one store, which its origin names. A replacement keeps that origin. A test copy has the original's
/// service id, but an origin of its own.
/// </summary>
internal static class GrainStateOwner
{
    /// <summary>Names the other store whose state a place has, for a message; null if it has none of another store.</summary>
    /// <param name="origin">The prefix of the origins of the store that wants the place; null for a new copy.</param>
    /// <param name="noted">The address in that store's note; null if it has none.</param>
    public static async Task<string?> FindOtherOwnerAsync(
        this IGrainStateStore place, string serviceId, string? origin, string? noted, CancellationToken cancellationToken)
    {
        if (await place.InspectAsync(serviceId, GrainTable.States, cancellationToken) == TableContent.Absent)
        {
            return null;
        }

        // A silo writes the owner before the mark. These reads have the opposite order, so its start never looks like another store's.
        var marked = await place.ReadMarkedAddressAsync(serviceId, cancellationToken);
        if (await place.ReadOwnerAsync(serviceId, cancellationToken) is { } owner)
        {
            return origin is not null && AreOfOneStore(owner, origin) ? null : $"the store with the origin {owner}";
        }

        // Version 2.0 recorded no owner, but its silos wrote the same address into the mark and into their store's note.
        return marked is null || noted == marked || noted == place.Address ? null : "another store";
    }

    /// <summary>Refuses a place that has the state of another store.</summary>
    /// <inheritdoc cref="FindOtherOwnerAsync" path="/param"/>
    /// <exception cref="GrainStateException">It has such state.</exception>
    public static async Task RequireOwnAsync(
        this IGrainStateStore place, string serviceId, string origin, string? noted, CancellationToken cancellationToken)
    {
        if (await place.FindOtherOwnerAsync(serviceId, origin, noted, cancellationToken) is { } owner)
        {
            throw new GrainStateException(
                $"The grain storage '{place.Address}' belongs to {owner}, and this store has the origin {origin}. "
                + "Give --grain-storage a place of this store's own, such as its --store. If the other store is gone for good, "
                + "and this one should have its grains, run 'synod grain-storage adopt --store CONNECTION --grain-storage CONNECTION'.");
        }
    }

    private static bool AreOfOneStore(string origin, string other) =>
        Timeline.AreOfOneShard($"{origin}/{ShardKey.Directory}", $"{other}/{ShardKey.Directory}");
}
