namespace Synod.Runtime;

/// <summary>Collects the failures of a process's work in the background.</summary>
public static class ProcessTroubles
{
    /// <summary>The troubles of a process that has a store open.</summary>
    /// <param name="store">The store's acceptors; null if they cannot change.</param>
    /// <param name="mending">Its repair; null for none.</param>
    /// <param name="ofShards">The shards' troubles. Only the first of each kind is kept: a full disk would cause thousands.</param>
    public static IReadOnlyList<Trouble> Of(IStoreAcceptors? store, VoteRepair? mending, IEnumerable<Trouble> ofShards) =>
    [
        .. mending?.Troubles ?? [],
        .. Trouble.Of(BackgroundWork.Change, (store as StoreAcceptors)?.Trouble),
        .. Trouble.Of(BackgroundWork.Retired, (store as StoreAcceptors)?.Unreached ?? []),
        .. ofShards.Distinct().GroupBy(trouble => (trouble.Work, trouble.Cause)).Select(same => same.Count() is > 1 and var count
            ? new Trouble(same.Key.Work, $"{same.First().Text} ({count - 1} more of this kind.)")
            : same.First()),
    ];
}
