using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.Held")]
internal record struct HeldSurrogate(UInt128 Debits, UInt128 Credits, UInt128 NetDebits, UInt128 NetCredits);

[GenerateSerializer, Immutable, Alias("synod.LegSummary")]
internal record struct LegSummarySurrogate(
    Held Unlisted, Held Marked, int MarkedCount, ulong Newest, bool HasMore, HomeCursor[]? Cursors, Held Unposted);

[GenerateSerializer, Immutable, Alias("synod.HomeCursor")]
internal record struct HomeCursorSurrogate(int Home, ulong Position);

[GenerateSerializer, Immutable, Alias("synod.NewestLeg")]
internal record struct NewestLegSurrogate(AccountId Account, ulong Position);

[GenerateSerializer, Immutable, Alias("synod.OpenLegs")]
internal record struct OpenLegsSurrogate(Hold[] Holds, HomeCursor[] Cursors, bool HasMore, ulong? Newest);

[GenerateSerializer, Immutable, Alias("synod.ReservationChanges")]
internal record struct ReservationChangesSurrogate(TransactionId[] Ids, ulong Through, bool HasMore, bool AffectsRead);

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class LegConverters :
    IGeneratedConverter<Held, HeldSurrogate>,
    IGeneratedConverter<LegSummary, LegSummarySurrogate>,
    IGeneratedConverter<HomeCursor, HomeCursorSurrogate>,
    IGeneratedConverter<NewestLeg, NewestLegSurrogate>,
    IGeneratedConverter<OpenLegs, OpenLegsSurrogate>,
    IGeneratedConverter<ReservationChanges, ReservationChangesSurrogate>
{
    public partial Held FromSurrogate(HeldSurrogate surrogate);
    public partial HeldSurrogate ToSurrogate(Held value);

    public partial LegSummary FromSurrogate(LegSummarySurrogate surrogate);
    public partial LegSummarySurrogate ToSurrogate(LegSummary value);

    public partial HomeCursor FromSurrogate(HomeCursorSurrogate surrogate);
    public partial HomeCursorSurrogate ToSurrogate(HomeCursor value);

    public partial NewestLeg FromSurrogate(NewestLegSurrogate surrogate);
    public partial NewestLegSurrogate ToSurrogate(NewestLeg value);

    public partial OpenLegs FromSurrogate(OpenLegsSurrogate surrogate);
    public partial OpenLegsSurrogate ToSurrogate(OpenLegs value);

    public partial ReservationChanges FromSurrogate(ReservationChangesSurrogate surrogate);
    public partial ReservationChangesSurrogate ToSurrogate(ReservationChanges value);
}
