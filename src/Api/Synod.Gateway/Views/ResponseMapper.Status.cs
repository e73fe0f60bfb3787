using Riok.Mapperly.Abstractions;
using Synod.Client;

namespace Synod.Gateway;

/// <content>The status of the service.</content>
internal static partial class ResponseMapper
{
    /// <summary>The status of the service.</summary>
    /// <param name="status">The status reported by the service's processes.</param>
    /// <param name="here">Why the process that was asked does not answer requests; null if it does.</param>
    public static ServiceDetails Of(ServiceStatus status, UnavailableException? here, IReadOnlyList<string> warnings)
    {
        var unavailable = here;
        var reason = here?.Message;
        if (here is null && status.Shards.FirstOrDefault(shard => shard.Unavailable is not null) is { Unavailable: { } why } shard)
        {
            unavailable = why;
            reason = $"{shard.Key}: {why.Message}";
        }

        return Map(status, StateOf(unavailable), reason, warnings, witnessed: status.Witnessed.Count > 0 ? status.Witnessed : null);
    }

    public static HeadList Of(ShardHeights heights) => new(heights.Now, [.. heights.Heights
        .Select(head => new HeadSummary(head.Key.Ledger, head.Key.Number, head.Value)
        {
            Hash = heights.Hashes.TryGetValue(head.Key, out var hash) ? hash : null,
        })
        .OrderBy(head => head.Ledger.Value, StringComparer.Ordinal).ThenBy(head => head.Shard)])
    {
        Sleeps = heights.Sleeps ? true : null,
        Complete = heights.HasAllChanges ? true : null,
    };

    public static NotedFollower Of(ReplicaReport answer) =>
        new(answer.Address, answer.Role is not null || answer.KeyChanges is not null, answer.Role?.NewestBlock);

    // The parameters replace the ignored sources, and the endpoint adds the ignored targets.
    [MapperIgnoreSource(nameof(ServiceStatus.Warnings)), MapperIgnoreSource(nameof(ServiceStatus.Witnessed))]
    [MapperIgnoreTarget(nameof(ServiceDetails.LastBackup))]
    [MapperIgnoreTarget(nameof(ServiceDetails.Followers)), MapperIgnoreTarget(nameof(ServiceDetails.Following))]
    private static partial ServiceDetails Map(
        ServiceStatus service, string status, string? reason, IReadOnlyList<string> warnings, IReadOnlyList<string>? witnessed);

    [MapperIgnoreSource(nameof(Copies.Acceptors))]
    private static partial CopiesDetails Of(Copies copies);

    [UserMapping]
    private static ProcessDetails Of(ProcessStatus process) => new(
        process.Name, StateOf(process.Unavailable), process.Unavailable?.Message, process.Version,
        [.. process.Acceptors.Select((why, i) => new AcceptorDetails(process.Copies?.Acceptors[i].Number ?? i + 1, why is null, why))],
        process.Disk is { } disk ? new DiskDetails(disk.Path, disk.FreeBytes) : null)
    {
        Label = process.Label,
    };

    [UserMapping]
    private static ShardDetails Of(ShardStatus shard) => new(
        shard.Key.Ledger, shard.Key.Number, StateOf(shard.Unavailable), shard.Unavailable?.Message, shard.Leader,
        shard.Led?.Height ?? shard.Standbys.Max(follower => follower.Height), shard.Led?.Timestamp,
        (long)(shard.Led?.AheadOfClock.TotalSeconds ?? 0), shard.Led?.Waiting ?? 0,
        [.. shard.Standbys.Select(follower => new FollowerDetails(follower.Name, follower.Height, follower.Behind))])
    {
        LedSince = shard.Led?.Term?.Since,
        LedFrom = shard.Led?.Term?.FirstSlot,
    };

    private static string StateOf(UnavailableException? unavailable) =>
        unavailable is null ? "ready" : ProblemMapper.StateOf(unavailable).Type.Name;
}
