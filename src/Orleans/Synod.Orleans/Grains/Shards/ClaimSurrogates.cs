using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

// The serialized forms of SubmitOptions, and of the messages of the id register, which keeps transaction ids unique across shards. As in
// Grains.Abstractions, a field's id is its position.

[GenerateSerializer, Immutable, Alias("synod.Validity")]
internal record struct SubmitOptionsSurrogate(
    long Term, Timestamp? NotAfter, bool IsAtomic, bool IsPreview, bool IsRider, LeaderTime? BorrowedTime, bool IsGathered);

[GenerateSerializer, Immutable, Alias("synod.LeaderTime")]
internal record struct LeaderTimeSurrogate(Guid Process, Timestamp Time, TimeSpan Steady);

[GenerateSerializer, Immutable, Alias("synod.IdsAndHomes")]
internal record struct IdsAndHomesSurrogate(ulong[] Hashes, ReadOnlyMemory<byte> Homes);

[GenerateSerializer, Immutable, Alias("synod.IdClaim")]
internal record struct IdClaimSurrogate(long Term, long Number, ulong[] Heights, int[] Denied);

[GenerateSerializer, Immutable, Alias("synod.IdRelease")]
internal record struct IdReleaseSurrogate(long Term, long Number, ulong[] Heights, int[] Unknown, bool IsTermOver);

[RegisterConverter, Mapper]
internal sealed partial class ClaimConverters :
    IGeneratedConverter<SubmitOptions, SubmitOptionsSurrogate>,
    IGeneratedConverter<LeaderTime, LeaderTimeSurrogate>,
    IGeneratedConverter<IdsAndHomes, IdsAndHomesSurrogate>,
    IGeneratedConverter<IdClaim, IdClaimSurrogate>,
    IGeneratedConverter<IdRelease, IdReleaseSurrogate>
{
    // The callback stays in the caller's process.
    [MapperIgnoreTarget(nameof(SubmitOptions.OnFinal))]
    public partial SubmitOptions FromSurrogate(SubmitOptionsSurrogate surrogate);

    [MapperIgnoreSource(nameof(SubmitOptions.OnFinal))]
    [MapperIgnoreSource(nameof(SubmitOptions.IsIndivisible))]
    public partial SubmitOptionsSurrogate ToSurrogate(SubmitOptions value);

    public partial LeaderTime FromSurrogate(LeaderTimeSurrogate surrogate);
    public partial LeaderTimeSurrogate ToSurrogate(LeaderTime value);

    public partial IdsAndHomes FromSurrogate(IdsAndHomesSurrogate surrogate);
    public partial IdsAndHomesSurrogate ToSurrogate(IdsAndHomes value);

    public partial IdClaim FromSurrogate(IdClaimSurrogate surrogate);
    public partial IdClaimSurrogate ToSurrogate(IdClaim value);

    public partial IdRelease FromSurrogate(IdReleaseSurrogate surrogate);
    public partial IdReleaseSurrogate ToSurrogate(IdRelease value);

    private static ReadOnlyMemory<ulong> ToMemory(ulong[] hashes) => hashes;
    private static ulong[] ToArray(ReadOnlyMemory<ulong> hashes) => hashes.ToArray();
}
