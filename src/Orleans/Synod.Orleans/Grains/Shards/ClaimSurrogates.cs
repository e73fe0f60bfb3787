namespace Synod.Grains.Surrogates;

// The serialized forms of a command's Validity, and of the messages of the id register, which keeps transaction ids unique across shards.
// As in Grains.Abstractions, a field's id is its position.

[GenerateSerializer, Immutable, Alias("synod.Validity")]
internal record struct ValiditySurrogate(
    long Term, Timestamp? NotAfter, bool IsAtomic, bool IsPreview, bool IsRider, LeaderTime? BorrowedTime, bool IsGathered);

[GenerateSerializer, Immutable, Alias("synod.LeaderTime")]
internal record struct LeaderTimeSurrogate(Guid Process, Timestamp Time, TimeSpan Steady);

[GenerateSerializer, Immutable, Alias("synod.IdsAndHomes")]
internal record struct IdsAndHomesSurrogate(ulong[] Hashes, ReadOnlyMemory<byte> Homes);

[GenerateSerializer, Immutable, Alias("synod.IdClaim")]
internal record struct IdClaimSurrogate(long Term, long Number, ulong[] Heights, int[] Denied);

[GenerateSerializer, Immutable, Alias("synod.IdRelease")]
internal record struct IdReleaseSurrogate(long Term, long Number, ulong[] Heights, int[] Unknown, bool IsTermOver);

[RegisterConverter]
internal sealed class ClaimConverters :
    IConverter<Validity, ValiditySurrogate>,
    IConverter<LeaderTime, LeaderTimeSurrogate>,
    IConverter<IdsAndHomes, IdsAndHomesSurrogate>,
    IConverter<IdClaim, IdClaimSurrogate>,
    IConverter<IdRelease, IdReleaseSurrogate>
{
    public Validity ConvertFromSurrogate(in ValiditySurrogate surrogate) =>
        new(surrogate.Term, surrogate.NotAfter)
        {
            IsAtomic = surrogate.IsAtomic,
            IsPreview = surrogate.IsPreview,
            IsRider = surrogate.IsRider,
            BorrowedTime = surrogate.BorrowedTime,
            IsGathered = surrogate.IsGathered,
        };

    public ValiditySurrogate ConvertToSurrogate(in Validity value) =>
        new(value.Term, value.NotAfter, value.IsAtomic, value.IsPreview, value.IsRider, value.BorrowedTime, value.IsGathered);

    public LeaderTime ConvertFromSurrogate(in LeaderTimeSurrogate surrogate) => new(surrogate.Process, surrogate.Time, surrogate.Steady);

    public LeaderTimeSurrogate ConvertToSurrogate(in LeaderTime value) => new(value.Process, value.Time, value.Steady);

    public IdsAndHomes ConvertFromSurrogate(in IdsAndHomesSurrogate surrogate) => new(surrogate.Hashes, surrogate.Homes);

    public IdsAndHomesSurrogate ConvertToSurrogate(in IdsAndHomes value) => new(value.Hashes.ToArray(), value.Homes);

    public IdClaim ConvertFromSurrogate(in IdClaimSurrogate surrogate) =>
        new(surrogate.Term, surrogate.Number, surrogate.Heights, surrogate.Denied);

    public IdClaimSurrogate ConvertToSurrogate(in IdClaim value) => new(value.Term, value.Number, [.. value.Heights], [.. value.Denied]);

    public IdRelease ConvertFromSurrogate(in IdReleaseSurrogate surrogate) =>
        new(surrogate.Term, surrogate.Number, surrogate.Heights, surrogate.Unknown, surrogate.IsTermOver);

    public IdReleaseSurrogate ConvertToSurrogate(in IdRelease value) =>
        new(value.Term, value.Number, [.. value.Heights], [.. value.Unknown], value.IsTermOver);
}
