using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>Collects the failures of a process's work in the background.</summary>
internal static class ProcessTroubles
{
    /// <summary>Returns the health warnings of a process: those of vote repair, of a change of the acceptors, and of its shards.</summary>
    /// <param name="store">The store's acceptors; null if they cannot change.</param>
    /// <param name="mending">The store's vote repair; null if it has none.</param>
    /// <param name="ofShards">The shards' warnings. Only the first of each kind is kept, because a full disk would cause thousands.</param>
    public static IReadOnlyList<Trouble> Of(IStoreAcceptors? store, VoteRepair? mending, IEnumerable<Trouble> ofShards) =>
    [
        .. mending?.Troubles ?? [],
        .. Trouble.Of(BackgroundWork.Change, (store as StoreAcceptors)?.ChangeWarning),
        .. Trouble.Of(BackgroundWork.Retired, (store as StoreAcceptors)?.Unreached ?? []),
        .. ofShards.Distinct().GroupBy(trouble => (trouble.Work, trouble.Cause)).Select(same => same.Count() is > 1 and var count
            ? new Trouble(same.Key.Work, $"{same.First().Text} ({count - 1} more of this kind.)")
            : same.First()),
    ];
}
