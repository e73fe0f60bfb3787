using Synod.Proofs;

namespace Synod.Grains.Surrogates;

// The status reports that silos exchange. As in Synod.Grains.Abstractions, a field's id is its position.

[GenerateSerializer, Immutable, Alias("synod.ProcessStatus")]
internal record struct ProcessStatusSurrogate(
    string Name, Trouble? Trouble, string? Version, string?[] Acceptors, string? DiskPath, long FreeBytes, LedShard[] Led,
    FollowedSurrogate[] Followed, string[]? Warnings, string[]? Mending, CopiesSurrogate? Copies, string[]? Witnessed, string? Label,
    string[]? MissingVotes);

[GenerateSerializer, Immutable, Alias("synod.Copies")]
internal record struct CopiesSurrogate(int[] Numbers, bool SurviveALoss, string Verdict);

/// <summary>
/// A nullable form of <see cref="UnavailableException"/>. It is needed because an Orleans converter cannot serialize a null exception.
/// </summary>
[GenerateSerializer, Immutable, Alias("synod.Trouble")]
internal record struct Trouble(UnavailableReason Reason, string Message)
{
    public static Trouble? Of(UnavailableException? why) => why is null ? null : new Trouble(why.Reason, why.Message);

    public readonly UnavailableException Exception => new(Reason, Message);
}

[GenerateSerializer, Immutable, Alias("synod.Followed")]
internal record struct FollowedSurrogate(LedgerName Ledger, int Shard, ulong Height, bool AwaitsRepair);

[GenerateSerializer, Immutable, Alias("synod.LedShard")]
internal record struct LedShardSurrogate(
    LedgerName Ledger, int Shard, Trouble? Trouble, ulong Height, Timestamp Timestamp, TimeSpan AheadOfClock, int Waiting,
    bool HasJustWoken, Hash256? Hash, Timestamp? Since, ulong FirstSlot);

[GenerateSerializer, Immutable, Alias("synod.ShardLag")]
internal record struct ShardLagSurrogate(LedgerName Ledger, int Shard, string Silo, ulong Height, ulong Tip, bool Answers);

[RegisterConverter]
internal sealed class ShardLagConverter : IConverter<ShardLag, ShardLagSurrogate>
{
    public ShardLag ConvertFromSurrogate(in ShardLagSurrogate surrogate) =>
        new(new ShardKey(surrogate.Ledger, surrogate.Shard), surrogate.Silo, surrogate.Height, surrogate.Tip, surrogate.Answers);

    public ShardLagSurrogate ConvertToSurrogate(in ShardLag value) =>
        new(value.Shard.Ledger, value.Shard.Number, value.Silo, value.Height, value.Tip, value.Answers);
}

[RegisterConverter]
internal sealed class StatusConverters : IConverter<ProcessStatus, ProcessStatusSurrogate>, IConverter<LedShard, LedShardSurrogate>
{
    public ProcessStatus ConvertFromSurrogate(in ProcessStatusSurrogate surrogate) => new(surrogate.Name, surrogate.Trouble?.Exception)
    {
        Version = surrogate.Version,
        Label = surrogate.Label,
        Acceptors = surrogate.Acceptors,
        Copies = surrogate.Copies is var (numbers, survive, verdict)
            ? new Copies([.. numbers.Zip(surrogate.Acceptors)], survive, verdict)
            : null,
        Warnings = surrogate.Warnings ?? [],
        Mending = surrogate.Mending ?? [],
        MissingVotes = surrogate.MissingVotes,
        Witnessed = surrogate.Witnessed ?? [],
        Disk = surrogate.DiskPath is { } path ? new DiskSpace(path, surrogate.FreeBytes) : null,
        Led = surrogate.Led,
        Followed = [.. surrogate.Followed.Select(followed => (new ShardKey(followed.Ledger, followed.Shard), followed.Height))],
        AwaitingRepair = [.. surrogate.Followed.Where(one => one.AwaitsRepair).Select(one => new ShardKey(one.Ledger, one.Shard))],
    };

    public ProcessStatusSurrogate ConvertToSurrogate(in ProcessStatus value) => new(
        value.Name, Trouble.Of(value.Unavailable), value.Version, [.. value.Acceptors], value.Disk?.Path, value.Disk?.FreeBytes ?? 0,
        [.. value.Led], FollowedIn(value), [.. value.Warnings], [.. value.Mending],
        value.Copies is var (acceptors, survive, verdict) ? new([.. acceptors.Select(one => one.Number)], survive, verdict) : null,
        [.. value.Witnessed], value.Label, value.MissingVotes?.ToArray());

    public LedShard ConvertFromSurrogate(in LedShardSurrogate surrogate) => new(
        new ShardKey(surrogate.Ledger, surrogate.Shard), surrogate.Trouble?.Exception, surrogate.Height, surrogate.Timestamp,
        surrogate.AheadOfClock, surrogate.Waiting)
    {
        HasJustWoken = surrogate.HasJustWoken,
        Hash = surrogate.Hash,
        Term = surrogate.Since is { } since ? new LeaderTerm(since, surrogate.FirstSlot) : null,
    };

    public LedShardSurrogate ConvertToSurrogate(in LedShard value) => new(
        value.Key.Ledger, value.Key.Number, Trouble.Of(value.Unavailable), value.Height, value.Timestamp, value.AheadOfClock,
        value.Waiting, value.HasJustWoken, value.Hash, value.Term?.Since, value.Term?.FirstSlot ?? 0);

    private static FollowedSurrogate[] FollowedIn(ProcessStatus status) =>
    [
        .. status.Followed.Select(
            one => new FollowedSurrogate(one.Key.Ledger, one.Key.Number, one.Height, status.AwaitingRepair.Contains(one.Key))),
    ];
}
