using Riok.Mapperly.Abstractions;
using Synod.Proofs;

namespace Synod.Grains.Surrogates;

// The status reports that silos exchange. As in Synod.Grains.Abstractions, a field's id is its position.

[GenerateSerializer, Immutable, Alias("synod.ProcessStatus")]
internal record struct ProcessStatusSurrogate(
    string Name, Unavailability? Unavailability, string? Version, string?[] Acceptors, string? DiskPath, long FreeBytes, LedShard[] Led,
    FollowedSurrogate[] Followed, string[]? Warnings, string[]? Mending, CopiesSurrogate? Copies, string[]? Witnessed, string? Label,
    string[]? MissingVotes);

[GenerateSerializer, Immutable, Alias("synod.Copies")]
internal record struct CopiesSurrogate(int[] Numbers, bool SurviveALoss, string Verdict);

/// <summary>
/// A nullable form of <see cref="UnavailableException"/>. It is needed because an Orleans converter cannot serialize a null exception.
/// </summary>
[GenerateSerializer, Immutable, Alias("synod.Trouble")]
internal record struct Unavailability(UnavailableReason Reason, string Message)
{
    public static Unavailability? Of(UnavailableException? why) => why is null ? null : new Unavailability(why.Reason, why.Message);

    public readonly UnavailableException Exception => new(Reason, Message);
}

[GenerateSerializer, Immutable, Alias("synod.Followed")]
internal record struct FollowedSurrogate(LedgerName Ledger, int Shard, ulong Height, bool AwaitsRepair);

[GenerateSerializer, Immutable, Alias("synod.LedShard")]
internal record struct LedShardSurrogate(
    LedgerName Ledger, int Shard, Unavailability? Unavailability, ulong Height, Timestamp Timestamp, TimeSpan AheadOfClock, int Waiting,
    bool HasJustWoken, Hash256? Hash, Timestamp? Since, ulong FirstSlot);

[GenerateSerializer, Immutable, Alias("synod.ShardLag")]
internal record struct ShardLagSurrogate(LedgerName Ledger, int Shard, string Silo, ulong Height, ulong Tip, bool Answers);

[RegisterConverter, Mapper]
internal sealed partial class ShardLagConverter : IGeneratedConverter<ShardLag, ShardLagSurrogate>
{
    public ShardLag FromSurrogate(ShardLagSurrogate surrogate) => Map(surrogate, shard: new(surrogate.Ledger, surrogate.Shard));

    [MapperRequiredMapping(RequiredMappingStrategy.Target)]
    private partial ShardLag Map(ShardLagSurrogate surrogate, ShardKey shard);

    public ShardLagSurrogate ToSurrogate(ShardLag value) =>
        new(value.Shard.Ledger, value.Shard.Number, value.Silo, value.Height, value.Tip, value.Answers);
}

[RegisterConverter, Mapper]
internal sealed partial class StatusConverters :
    IGeneratedConverter<ProcessStatus, ProcessStatusSurrogate>,
    IGeneratedConverter<LedShard, LedShardSurrogate>
{
    public ProcessStatus FromSurrogate(ProcessStatusSurrogate surrogate) => Map(
        surrogate,
        unavailable: surrogate.Unavailability?.Exception,
        copies: surrogate.Copies is var (numbers, survive, verdict) ? new([.. numbers.Zip(surrogate.Acceptors)], survive, verdict) : null,
        disk: surrogate.DiskPath is { } path ? new(path, surrogate.FreeBytes) : null,
        followed: [.. surrogate.Followed.Select(followed => (new ShardKey(followed.Ledger, followed.Shard), followed.Height))],
        awaitingRepair: [.. surrogate.Followed.Where(one => one.AwaitsRepair).Select(one => new ShardKey(one.Ledger, one.Shard))]);

    [MapperRequiredMapping(RequiredMappingStrategy.Target)]
    private partial ProcessStatus Map(
        ProcessStatusSurrogate surrogate, UnavailableException? unavailable, Copies? copies, DiskSpace? disk,
        IReadOnlyList<(ShardKey Key, ulong Height)> followed, IReadOnlyList<ShardKey> awaitingRepair);

    public ProcessStatusSurrogate ToSurrogate(ProcessStatus value) => new(
        value.Name, Unavailability.Of(value.Unavailable), value.Version, [.. value.Acceptors], value.Disk?.Path, value.Disk?.FreeBytes ?? 0,
        [.. value.Led], FollowedIn(value), [.. value.Warnings], [.. value.Mending],
        value.Copies is var (acceptors, survive, verdict) ? new([.. acceptors.Select(one => one.Number)], survive, verdict) : null,
        [.. value.Witnessed], value.Label, value.MissingVotes?.ToArray());

    public LedShard FromSurrogate(LedShardSurrogate surrogate) => Map(
        surrogate,
        key: new(surrogate.Ledger, surrogate.Shard),
        unavailable: surrogate.Unavailability?.Exception,
        term: surrogate.Since is { } since ? new(since, surrogate.FirstSlot) : null);

    [MapperRequiredMapping(RequiredMappingStrategy.Target)]
    private partial LedShard Map(LedShardSurrogate surrogate, ShardKey key, UnavailableException? unavailable, LeaderTerm? term);

    public LedShardSurrogate ToSurrogate(LedShard value) => new(
        value.Key.Ledger, value.Key.Number, Unavailability.Of(value.Unavailable), value.Height, value.Timestamp, value.AheadOfClock,
        value.Waiting, value.HasJustWoken, value.Hash, value.Term?.Since, value.Term?.FirstSlot ?? 0);

    internal static IReadOnlyList<string> OrEmpty(string[]? lines) => lines ?? [];

    // Mapperly would copy an array whose items may be null.
    internal static IReadOnlyList<string?> AsList(string?[] problems) => problems;

    private static FollowedSurrogate[] FollowedIn(ProcessStatus status) =>
    [
        .. status.Followed.Select(
            one => new FollowedSurrogate(one.Key.Ledger, one.Key.Number, one.Height, status.AwaitingRepair.Contains(one.Key))),
    ];
}
